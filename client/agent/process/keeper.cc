#include "client/agent/process/keeper.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace sluice::agent {
namespace {

constexpr timespec kKeeperTurn{0, 20'000'000};
constexpr timespec kLeaseTurn{0, 100'000'000};
/// A process of another user, or one that hangs in the kernel, survives SIGKILL.
constexpr std::chrono::seconds kKillPatience{5};

/// Reads only our own descendants, because hundreds of keepers may end at once. Empty: the kernel has no such lists.
std::multimap<pid_t, pid_t> listed_descendants() {
  std::multimap<pid_t, pid_t> children;
  for (std::vector<pid_t> parents{getpid()}; !parents.empty();) {
    const pid_t parent = parents.back();
    parents.pop_back();
    std::error_code error;
    for (std::filesystem::directory_iterator at("/proc/" + std::to_string(parent) + "/task", error), end;
         !error && at != end; at.increment(error)) {
      std::ifstream list(at->path() / "children");
      for (pid_t child = 0; list >> child; parents.push_back(child)) children.emplace(parent, child);
    }
  }
  return children;
}

std::multimap<pid_t, pid_t> children_by_parent() {
  std::multimap<pid_t, pid_t> children;
  std::error_code error;
  // The /proc of another namespace has other numbers.
  if (std::filesystem::read_symlink("/proc/self", error) != std::to_string(getpid())) return children;
  children = listed_descendants();
  if (!children.empty()) return children;
  for (std::filesystem::directory_iterator at("/proc", error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    if (name.find_first_not_of("0123456789") != std::string::npos) continue;
    std::string text;  // PID (COMMAND) STATE PARENT ...
    std::getline(std::ifstream(at->path() / "stat"), text, '\0');
    char state = 0;
    pid_t parent = 0;
    if (std::istringstream(text.substr(text.rfind(')') + 1)) >> state >> parent)
      children.emplace(parent, std::stoi(name));
  }
  return children;
}

/// Without /proc, only the program is known.
void signal_descendants(pid_t program, int number) {
  std::multimap<pid_t, pid_t> children = children_by_parent();
  if (children.empty() && waitpid(program, nullptr, WNOHANG) == 0) kill(program, number);
  for (std::vector<pid_t> parents{getpid()}; !parents.empty();) {
    const pid_t parent = parents.back();
    parents.pop_back();
    while (const auto child = children.extract(parent)) {
      kill(child.mapped(), number);
      parents.push_back(child.mapped());
    }
  }
}

/// Without a signal in time, `si_signo` is 0. A SIGCHLD only ends the wait.
siginfo_t await_signal(const timespec* limit) {
  sigset_t all;
  sigfillset(&all);
  siginfo_t info{};
  const int number = sigtimedwait(&all, &info, limit);
  return number > 0 && number != SIGCHLD ? info : siginfo_t{};
}

/// The owner's requests for the end of the program.
struct KeeperRequests {
  bool stops_from_top = false, kills_all = false;

  static int stop_signal() { return SIGRTMAX - 1; }
  static int kill_signal() { return SIGRTMAX; }
  /// Takes a signal of the owner, and returns that for the program.
  int take(const siginfo_t& got) {
    if (got.si_code != SI_QUEUE) return got.si_signo;
    stops_from_top |= got.si_signo == stop_signal();
    kills_all |= got.si_signo == kill_signal();
    return got.si_signo == stop_signal() ? SIGTERM : SIGKILL;
  }
};

/// Sends one SIGTERM to each child of the keeper. `told` has those that have got it. When one ends, its children follow.
void stop_orphans(std::set<pid_t>& told) {
  if (std::erase_if(told, [](pid_t orphan) { return getpgid(orphan) < 0; }) == 0 && !told.empty()) return;
  const std::multimap<pid_t, pid_t> children = children_by_parent();
  for (auto [at, end] = children.equal_range(getpid()); at != end; ++at)
    if (told.insert(at->second).second)
      for (const int number : {SIGTERM, SIGCONT}) kill(at->second, number);
}

/// Returns the program's status, or nothing if the owner or the lease has ended first.
std::optional<int> await_program(pid_t owner, pid_t program, ProgramLease* lease, KeeperRequests& requests) {
  int stopped_by = 0;
  while (getppid() == owner) {
    int status = 0;
    for (pid_t changed = 0; (changed = waitpid(-1, &status, WNOHANG | WUNTRACED | WCONTINUED)) > 0;) {
      if (changed != program) continue;
      if (WIFSTOPPED(status)) {
        if (!is_job_stop(WSTOPSIG(status))) continue;
        stopped_by = WSTOPSIG(status);
        sigqueue(owner, stopped_by, {});
        continue;
      }
      if (std::exchange(stopped_by, 0) != 0) sigqueue(owner, SIGCONT, {});
      if (!WIFCONTINUED(status)) return status;
    }
    if (lease != nullptr && std::chrono::steady_clock::now() >= lease->until.load()) {
      lease->ended = true;
      if (stopped_by != 0) sigqueue(owner, SIGCONT, {});
      break;
    }
    // Other senders, such as pkill, reach the owner too. It drains the instance first.
    const siginfo_t got = await_signal(lease == nullptr ? nullptr : &kLeaseTurn);
    if (got.si_pid == owner) kill(program, requests.take(got));
    // The report is lost if the same signal was pending at the owner.
    if (got.si_pid == owner && got.si_signo == stopped_by) sigqueue(owner, stopped_by, {});
    if (got.si_pid == program) kill(owner, got.si_signo);
  }
  return std::nullopt;
}

/// Returns the new descriptor of the pipe.
int part_from_owner(int status_pipe) {
  setpgid(0, 0);  // a SIGKILL for the owner's group must spare the keeper
  // The owner's connections have to end with the owner.
  const int report = dup2(status_pipe, 0);
  closefrom(1);
  return report;
}

/// Returns the status of a command that has ended. It stays a zombie, so no other group can get its number.
std::optional<int> peek_at_end(pid_t command) {
  siginfo_t end{};
  if (waitid(P_PID, static_cast<id_t>(command), &end, WEXITED | WNOHANG | WNOWAIT) != 0 || end.si_pid == 0)
    return std::nullopt;
  return end.si_code == CLD_EXITED ? W_EXITCODE(end.si_status, 0) : end.si_status;
}

bool has_living_children() {
  while (true)
    if (const pid_t ended = waitpid(-1, nullptr, WNOHANG); ended <= 0) return ended == 0;
}

}  // namespace

bool is_job_stop(int signal) { return signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU; }

void stop_kept_processes(pid_t keeper) { sigqueue(keeper, KeeperRequests::stop_signal(), {}); }

void kill_kept_processes(pid_t keeper) { sigqueue(keeper, KeeperRequests::kill_signal(), {}); }

void release_keeper(pid_t keeper) { sigqueue(keeper, SIGRTMIN, {}); }

void become_keeper() {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, nullptr);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  prctl(PR_SET_PDEATHSIG, SIGCHLD);
  prctl(PR_SET_NAME, "service-keeper");
}

void keep_program(pid_t owner, pid_t program, int status_pipe, std::chrono::milliseconds kill_after,
                  ProgramLease* lease) {
  const auto now = [] { return std::chrono::steady_clock::now(); };
  const int report = part_from_owner(status_pipe);
  KeeperRequests requests;
  if (const std::optional<int> status = await_program(owner, program, lease, requests)) {
    (void)!write(report, &*status, sizeof *status);
    kill(owner, SIGCHLD);
  }
  const auto may_end_in_order = [&] {
    if (lease != nullptr && lease->kills_at_once && (lease->ended || now() >= lease->until.load())) return false;
    return !requests.kills_all && getppid() == owner && has_living_children();
  };
  if (may_end_in_order()) {
    const auto end = (lease == nullptr ? now() : std::min(now(), lease->until.load())) + kill_after;
    const bool from_top = requests.stops_from_top;
    if (!from_top)
      for (const int number : {SIGTERM, SIGCONT}) signal_descendants(program, number);
    for (std::set<pid_t> told; may_end_in_order() && now() < end;) {
      if (from_top) stop_orphans(told);
      if (const siginfo_t got = await_signal(&kKeeperTurn); got.si_pid == owner)
        signal_descendants(program, requests.take(got));
    }
  }
  for (const auto end = now() + kKillPatience; has_living_children() && now() < end; await_signal(&kKeeperTurn))
    signal_descendants(program, SIGKILL);
}

void keep_command(pid_t owner, pid_t command, int status_pipe) {
  prctl(PR_SET_CHILD_SUBREAPER, 0);
  const int report = part_from_owner(status_pipe);
  const auto signal_group = [&](int number) { kill(getpgid(command) == command ? -command : command, number); };
  KeeperRequests requests;
  for (bool has_reported = false; getppid() == owner;) {
    if (const auto status = peek_at_end(command); status && !std::exchange(has_reported, true))
      (void)!write(report, &*status, sizeof *status);
    const siginfo_t got = await_signal(nullptr);
    if (got.si_pid == command) kill(owner, got.si_signo);
    if (got.si_pid != owner) continue;
    const int number = requests.take(got);
    if (number == SIGKILL) break;
    signal_group(number);
  }
  if (requests.kills_all || !peek_at_end(command)) signal_group(SIGKILL);
  const auto end = std::chrono::steady_clock::now() + kKillPatience;
  while (waitpid(command, nullptr, WNOHANG) == 0 && std::chrono::steady_clock::now() < end) await_signal(&kKeeperTurn);
}

}  // namespace sluice::agent
