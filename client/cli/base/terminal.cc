#include "client/cli/base/terminal.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <termios.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <iostream>

#include "client/cli/base/status_line.h"

namespace sluice::cli {
namespace {

constexpr auto kFirstAfter = std::chrono::milliseconds(500);
constexpr auto kRedrawEvery = std::chrono::milliseconds(200);
constexpr int kInterruptedStatus = 130;
constexpr std::int64_t kSameMs = 300;  ///< `timeout` signals the process and then its group

std::atomic<int> interrupt_fd{-1};
std::atomic<bool> interrupted{false};
std::atomic<std::int64_t> interrupted_at{0};  ///< milliseconds

std::int64_t steady_ms() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return std::int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
}

extern "C" void on_signal(int) {
  const std::int64_t now = steady_ms();
  if (interrupted.exchange(true)) {
    if (now - interrupted_at > kSameMs) _exit(kInterruptedStatus);
    return;
  }
  interrupted_at = now;
  const int saved = errno;
  const std::uint64_t one = 1;
  (void)!write(interrupt_fd.load(), &one, sizeof one);
  errno = saved;
}

}  // namespace

Terminal Terminal::look() {
  Terminal found{isatty(STDIN_FILENO) == 1, isatty(STDOUT_FILENO) == 1, isatty(STDERR_FILENO) == 1};
  struct stat target{};
  found.piped_out = fstat(STDOUT_FILENO, &target) == 0 && (S_ISFIFO(target.st_mode) || S_ISSOCK(target.st_mode));
  const char* no_color = std::getenv("NO_COLOR");
  const bool colour = !(no_color && *no_color) && !terminal_is_dumb();
  found.colour_out = found.out && colour;
  found.colour_err = found.err && colour;
  winsize size{};
  if (found.out && ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col != 0) found.columns_out = size.ws_col;
  return found;
}

std::optional<std::string> read_secret_input(const Terminal& terminal, std::string_view what) {
  constexpr std::size_t kMostBytes = 64U << 10;
  const Interrupt interrupt;
  termios before{};
  const bool typed = terminal.in && ::tcgetattr(STDIN_FILENO, &before) == 0;
  if (typed) {
    termios hidden = before;
    hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    ::tcsetattr(STDIN_FILENO, TCSANOW, &hidden);
    say(fmt::format("{} (it is not shown): ", what));
  }
  std::string input;
  while (input.size() < kMostBytes && !interrupt.raised() && !(typed && input.ends_with('\n'))) {
    pollfd waited[] = {{STDIN_FILENO, POLLIN, 0}, {interrupt.fd(), POLLIN, 0}};
    if (::poll(waited, 2, -1) <= 0 || waited[0].revents == 0) continue;
    char piece[4096];
    const ssize_t size = ::read(STDIN_FILENO, piece, sizeof piece);
    if (size == 0 || (size < 0 && errno != EINTR && errno != EAGAIN)) break;
    if (size > 0) input.append(piece, static_cast<std::size_t>(size));
  }
  if (typed) {
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);  // the shell must not get the rest of what was pasted
    say("\n");
  }
  return interrupt.raised() ? std::nullopt : std::optional(std::move(input));
}

bool confirm(std::string_view question) {
  say(fmt::format("{} [y/N] ", question));
  std::string answer;
  if (!std::getline(std::cin, answer)) say("\n");
  return answer == "y" || answer == "Y" || answer == "yes";
}

Interrupt::Interrupt() {
  interrupt_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  struct sigaction action{};
  action.sa_handler = on_signal;
  sigemptyset(&action.sa_mask);
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
}

Interrupt::~Interrupt() {
  signal(SIGINT, SIG_DFL);
  signal(SIGTERM, SIG_DFL);
  close(interrupt_fd.exchange(-1));
  interrupted = false;
}

bool Interrupt::raised() const { return interrupted; }
int Interrupt::fd() const { return interrupt_fd; }

bool Interrupt::sleep(std::chrono::milliseconds time) const {
  pollfd waited{fd(), POLLIN, 0};
  (void)poll(&waited, 1, static_cast<int>(time.count()));
  return !raised();
}

Progress::Progress(bool shown, std::string what, std::string thing)
    : shown_(shown && !terminal_is_dumb()), what_(std::move(what)), thing_(std::move(thing)) {}

void Progress::update(std::uint64_t records, std::uint64_t bytes) {
  if (!shown_) return;
  const auto now = Clock::now();
  if (now - last_ < kRedrawEvery || now - start_ < kFirstAfter) return;
  const auto since = std::chrono::duration<double>(now - (last_ == Clock::time_point{} ? start_ : last_)).count();
  const double latest = since > 0 ? static_cast<double>(bytes - last_bytes_) / since : 0;
  bytes_a_second_ = last_ == Clock::time_point{} ? latest : 0.7 * bytes_a_second_ + 0.3 * latest;
  last_ = now;
  last_records_ = records;
  last_bytes_ = bytes;
  on_screen_ = true;
  overwrite_line(fmt::format("{} {}  {}  {}/s", count_of(records, thing_), what_, size_text(bytes),
                             size_text(static_cast<std::uint64_t>(bytes_a_second_))));
}

void Progress::clear() {
  if (!on_screen_) return;
  on_screen_ = false;
  overwrite_line("");
}

}  // namespace sluice::cli
