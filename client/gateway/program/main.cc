// The entry of sluice-gateway. One thread serves. The main thread waits for signals and reads the certificates, so a slow
// disk delays no call.
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstring>

#include "client/gateway/program/alert_trial.h"
#include "client/gateway/program/process.h"
#include "protocol/base/last_words.h"
#include "protocol/base/start_thread.h"
#include "protocol/base/version.h"
#include "protocol/transport/process/log_writer.h"
#include "protocol/transport/process/open_files.h"

namespace sluice::gateway {
namespace {

WallTime wall_time() {
  return std::chrono::duration_cast<WallTime>(std::chrono::system_clock::now().time_since_epoch());
}

/// Connections to services, to receivers and to the broker get a quarter of the open files.
void fit_connections(Flags& flags) {
  constexpr std::uint64_t kOwnFiles = 128;
  const std::uint64_t wanted = 2 * flags.max_connections + 8 * kMostWebhooks + kOwnFiles,
                      files = broker::raise_open_files(wanted);
  broker::widen_descriptor_table(std::min(wanted, files));
  flags.max_connections = std::min(flags.max_connections, (files - std::min(kOwnFiles, files / 2)) * 3 / 4);
}

/// All threads inherit this, so only the main thread takes these signals.
sigset_t block_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2}) sigaddset(&signals, signal);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  return signals;
}

base::Result<void> serve(Flags flags) {
  const sigset_t signals = block_signals();
  const bool has_terminal = ::isatty(STDERR_FILENO) != 0;
  fit_connections(flags);
  if (auto started = broker::start_log(flags.log_level); !started) return started;
  const auto certificates = std::make_shared<CertificateFiles>(flags.tls_certs, flags.tls_keys);
  if (const auto read = certificates->read(wall_time()); !read) return fail(read.error());
  Process process(flags, flags.tls_certs.empty() ? nullptr : certificates);
  if (auto listening = process.listen(); !listening) return listening;
  log_info("sluice-gateway {} runs as process {}, for up to {} connections", kVersion, ::getpid(),
           flags.max_connections);

  base::Result<void> outcome;
  std::atomic<bool> has_ended = false;
  auto thread = start_thread([&] {
    outcome = process.run();
    has_ended = true;
    ::kill(::getpid(), SIGUSR1);
  });
  if (!thread) return fail(thread.error());
  constexpr Millis kSameSignalWithin(300);  // `timeout` signals the process and then its group
  std::optional<std::chrono::steady_clock::time_point> first_signal;
  while (!has_ended) {
    process.report(*certificates->read(wall_time()));
    const timespec read_again{30, 0};
    const int signal = ::sigtimedwait(&signals, nullptr, &read_again);
    if (signal != SIGTERM && signal != SIGINT && !(signal == SIGHUP && has_terminal)) continue;
    const auto now = std::chrono::steady_clock::now();
    if (!first_signal) {
      first_signal = now;
    } else if (now - *first_signal < kSameSignalWithin) {
      process.repeat_stop();
      continue;
    }
    log_info("{}: the gateway finishes its calls and ends; a second signal cuts them off", ::strsignal(signal));
    process.stop(signal != SIGTERM);
  }
  thread->join();
  return outcome;
}

}  // namespace
}  // namespace sluice::gateway

int main(int argc, char** argv) {
  using namespace sluice;
  broker::open_standard_streams();
  const auto outcome = gateway::parse_flags(argc, argv).and_then([](const auto& flags) {
    if (flags && flags->alerts.only_tests) return gateway::try_alerts(*flags);
    return flags ? gateway::serve(*flags) : base::Result<void>();
  });
  broker::finish_log();
  if (outcome) return 0;
  say_last_words(fmt::format("sluice-gateway: {}\n", outcome.error().message));
  return outcome.error().code == Errc::config ? 2 : outcome.error().code == Errc::in_use ? 3 : 1;
}
