// The main function of every C++ test program. It gives the tests the same surroundings, whoever starts the program.
// The tests see no ignored or blocked signal, one umask, UTC, and none of the user's variables that Sluice reads.
// Owner: the build links this file into each test program. tests/process/harness/surroundings.py is its counterpart.
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <csignal>
#include <cstdlib>
#include <ctime>
#include <initializer_list>

namespace {

/// The handlers of a sanitizer stay.
void restore_signals() {
  for (int number = 1; number < NSIG; ++number) {
    struct sigaction action{};
    if (::sigaction(number, nullptr, &action) != 0 || action.sa_handler != SIG_IGN) continue;
    // A run under nohup must outlive a hangup. Other programs do not inherit an empty handler.
    if (number == SIGHUP)
      std::signal(number, [](int) {});
    else
      std::signal(number, SIG_DFL);
  }
  sigset_t none;
  sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
}

void restore_variables() {
  for (const char* name : {"SLUICE_BROKER", "XDG_CONFIG_HOME", "XDG_CACHE_HOME", "NO_COLOR", "TERM", "BROWSER",
                           "JOURNAL_STREAM", "NOTIFY_SOCKET"})
    ::unsetenv(name);
  ::setenv("LC_ALL", "C.UTF-8", 1);
  ::setenv("TZ", "UTC", 1);
  ::tzset();
}

}  // namespace

int main(int count, char** arguments) {
  ::testing::InitGoogleTest(&count, arguments);
  restore_signals();
  restore_variables();
  ::umask(022);
  return RUN_ALL_TESTS();
}
