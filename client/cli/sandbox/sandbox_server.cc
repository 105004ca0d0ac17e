#include "client/cli/sandbox/sandbox_server.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "client/agent/process/kept_program.h"
#include "client/cli/sandbox/sandbox_directory.h"

namespace sluice::cli {
namespace {

constexpr char kSandboxLog[] = "/broker.log";
/// The kernel picks the ports, so sandboxes can't race for them. The journal grows in small steps.
/// Half of its capacity must hold the largest batch.
constexpr std::array kSandboxSettings = {"shards=1",
                                         "kafka.listen=127.0.0.1:0",
                                         "native.listen=127.0.0.1:0",
                                         "http.listen=127.0.0.1:0",
                                         "dns.listen=127.0.0.1:0",
                                         "journal.file_bytes=4MiB",
                                         "journal.capacity_bytes=160MiB",
                                         "disk.reserve_bytes=1MiB",
                                         "disk.min_free_bytes=8MiB",
                                         "loop.spin_us=0"};

/// The one beside `sluice` goes first, because it has the same release.
std::optional<std::string> find_server(const std::string& program) {
  const char* const path = std::getenv("PATH");
  std::istringstream places(path != nullptr ? path : "");
  std::string place = own_program_directory();
  do {
    if (!place.empty() && ::access((place + "/" + program).c_str(), X_OK) == 0) return place + "/" + program;
  } while (std::getline(places, place, ':'));
  return std::nullopt;
}

bool becomes_readable(int fd, std::chrono::milliseconds limit) {
  pollfd watched{fd, POLLIN, 0};
  return ::poll(&watched, 1, static_cast<int>(std::max<std::int64_t>(limit.count(), 0))) > 0;
}

[[noreturn]] void become_server(std::vector<std::string> words, pid_t warden, int output, const std::string& log) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const agent::Descriptor nothing(::open("/dev/null", O_RDONLY));
  const agent::Descriptor errors(::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600));
  if (::getppid() != warden || nothing.fd() < 0) ::_exit(kFailed);
  ::dup2(nothing.fd(), STDIN_FILENO);
  ::dup2(output, STDOUT_FILENO);
  if (errors.fd() >= 0) ::dup2(errors.fd(), STDERR_FILENO);
  ::closefrom(STDERR_FILENO + 1);
  ::unsetenv("NOTIFY_SOCKET");  // it belongs to the caller's unit of systemd
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  std::vector<char*> pointers(words.size() + 1);
  std::ranges::transform(words, pointers.begin(), [](std::string& word) { return word.data(); });
  ::execv(words.front().c_str(), pointers.data());
  say(fmt::format("{}: {}\n", words.front(), std::strerror(errno)));
  ::_exit(kFailed);
}

[[noreturn]] void become_warden(const std::vector<std::string>& words, const std::string& directory, int socket,
                                int output) {
  sigset_t signals;
  sigfillset(&signals);
  ::sigprocmask(SIG_SETMASK, &signals, nullptr);
  ::setsid();
  ::prctl(PR_SET_NAME, "sandbox-warden");
  std::signal(SIGCHLD, [](int) {});  // it only interrupts the wait
  const pid_t warden = ::getpid();
  pid_t broker = ::fork();
  if (broker == 0) become_server(words, warden, output, directory + kSandboxLog);
  if (broker < 0) ::_exit(kFailed);
  ::dup2(socket, STDIN_FILENO);
  ::closefrom(STDIN_FILENO + 1);
  sigdelset(&signals, SIGCHLD);
  for (pollfd owner{STDIN_FILENO, POLLIN, 0}; ::ppoll(&owner, 1, nullptr, &signals) < 0 && errno == EINTR;) {
    int status = 0;
    if (::waitpid(-1, &status, WNOHANG) <= 0) continue;
    broker = 0;
    (void)!::write(STDIN_FILENO, &status, sizeof status);
  }
  if (broker > 0 && ::kill(broker, SIGKILL) == 0) ::waitpid(broker, nullptr, 0);
  remove_sandbox_directory(directory);
  ::_exit(kDone);
}

}  // namespace

std::string own_program_directory() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
}

SandboxServer::~SandboxServer() {
  socket_.reset();
  if (warden_ > 0) ::waitpid(warden_, nullptr, 0);
  if (!directory_.empty()) remove_sandbox_directory(directory_);  // the warden may have been killed
}

std::optional<std::string> SandboxServer::prepare(const Session& session, const std::string& role,
                                                  const std::string& program) {
  auto path = find_server(program);
  if (!path) {
    session.complain("a sandbox needs the program " + program + ", which is neither beside sluice nor on the PATH",
                     "install the " + role + "'s package; its service does not have to run");
    return std::nullopt;
  }
  const auto made = make_sandbox_directory(lock_);
  if (!made) {
    session.complain(made.error().message, "set TMPDIR to a directory that you may write");
    return std::nullopt;
  }
  directory_ = *made;
  return path;
}

bool SandboxServer::start_broker(const Session& session, const std::vector<std::string>& settings) {
  const auto program = prepare(session, "broker", "sluiced");
  if (!program) return false;
  std::vector<std::string> words = {*program, "--data-dir", data_directory()};
  for (const char* const setting : kSandboxSettings) words.insert(words.end(), {"--set", setting});
  for (const std::string& setting : settings) words.push_back("--set=" + setting);
  if (!launch(session, "broker", words)) return false;
  if (address("native").empty())
    session.complain("the sandbox's broker has no native address", "do not set native.listen");
  return !address("native").empty();
}

bool SandboxServer::start_gateway(const Session& session, const std::string& line) {
  const auto program = prepare(session, "gateway", "sluice-gateway");
  if (!program) return false;
  // Other users can read the arguments of a process.
  const bool has_secret = line.starts_with("sluice://");
  if (has_secret) std::ofstream(directory_ + "/line") << line;
  return launch(session, "gateway",
                {*program, "--broker", has_secret ? "file:" + directory_ + "/line" : line, "--name", kSandboxGatewaySet,
                 "--listen", "127.0.0.1:0", "--nats", "127.0.0.1:0", "--cache-dir", directory_ + "/cache"});
}

bool SandboxServer::launch(const Session& session, const std::string& role, const std::vector<std::string>& words) {
  const auto failed = [&](std::string_view problem, std::string_view advice) {
    session.complain(problem, advice);
    return false;
  };
  if (std::array<int, 2> ends{};
      output_.open() && ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0) {
    socket_.reset(ends[0]);
    const agent::Descriptor theirs(ends[1]);
    warden_ = ::fork();
    if (warden_ == 0) become_warden(words, directory_, theirs.fd(), output_.write_end.fd());
  }
  if (warden_ < 0)
    return failed(fmt::format("cannot start the sandbox's {}: {}", role, std::strerror(errno)),
                  "look at the limits of processes and open files");
  output_.write_end.reset();

  if (!await_ready_line(session.timeout()))
    return failed("the sandbox's " + role + " is not ready in time" + end_of_log(),
                  "try again with a longer --timeout");
  if (!ready_line_.ends_with('\n'))
    return failed("the sandbox's " + role + " has not started: " + ending(session.timeout()).value_or("it is silent"),
                  "correct what its log says; TMPDIR chooses its disk, and --set changes its settings");
  return true;
}

/// Returns false if the time is over first. The line is incomplete if the broker has ended.
bool SandboxServer::await_ready_line(std::chrono::milliseconds limit) {
  constexpr std::size_t kMostLineBytes = 16U << 10;
  const auto end = std::chrono::steady_clock::now() + limit;
  while (!ready_line_.ends_with('\n') && ready_line_.size() < kMostLineBytes) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now());
    if (!becomes_readable(output_.read_end.fd(), left)) return false;
    std::array<char, kMostLineBytes> bytes{};
    const ssize_t count = ::read(output_.read_end.fd(), bytes.data(), bytes.size());
    if (count <= 0) break;
    ready_line_.append(bytes.data(), static_cast<std::size_t>(count));
  }
  // The path may contain anything, also words that look like addresses.
  if (const std::size_t at = ready_line_.find(directory_); at != std::string::npos)
    ready_line_.erase(at, directory_.size());
  return true;
}

std::string SandboxServer::address(std::string_view listener) const {
  std::istringstream words(ready_line_);
  for (std::string word; words >> word;)
    if (word.starts_with(fmt::format("{}=", listener))) return word.substr(listener.size() + 1);
  return {};
}

std::optional<std::string> SandboxServer::ending(std::chrono::milliseconds wait) const {
  if (!becomes_readable(socket_.fd(), wait)) return std::nullopt;
  int status = 0;
  const bool is_told = ::recv(socket_.fd(), &status, sizeof status, MSG_PEEK) > 0;
  return (is_told ? agent::ending_text(status) : "its parent process has ended") + end_of_log();
}

std::string SandboxServer::end_of_log(std::string_view words) const {
  constexpr std::size_t kShownLines = 20;
  std::ifstream log(directory_ + kSandboxLog);
  std::deque<std::string> lines;
  for (std::string line; std::getline(log, line);) {
    if (line.find(words) != std::string::npos) lines.push_back(line);
    if (lines.size() > kShownLines) lines.pop_front();
  }
  std::string text;
  for (const std::string& line : lines) text += "\n  log:    " + visible(line);
  return text;
}

}  // namespace sluice::cli
