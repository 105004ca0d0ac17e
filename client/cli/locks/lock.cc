// `sluice lock`: runs a program while it holds a lock.
#include <fmt/format.h>
#include <sluice/lock.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "client/agent/process/child_process.h"
#include "client/cli/base/moment.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using std::chrono::milliseconds;

// Exit statuses besides those of all verbs, and those of the program.
constexpr int kLockIsTaken = 75, kLockIsLost = 76;
constexpr const char* kFenceVariable = "SLUICE_LOCK_FENCE";
/// The lock's delay is so much longer than --kill-after.
constexpr milliseconds kTimeToKill{1'000};
constexpr milliseconds kLookAtLockEvery{100};

struct LockVerbOptions {
  std::string name, value, ttl = "10s";
  std::optional<std::string> wait;
  double kill_after_s = 2;
  std::vector<std::string> command;
};

/// A number alone means seconds, as in the other flags of this verb.
std::optional<milliseconds> lock_time(const std::string& text) {
  const auto time = parse_duration(text.find_first_not_of("0123456789") == std::string::npos ? text + "s" : text);
  return time && *time >= 0 ? std::optional(milliseconds(*time)) : std::nullopt;
}

Result<Lock> take_lock(const Session& session, const Client& client, const std::string& name, LockOptions options,
                       std::optional<milliseconds> wait) {
  options.wait = false;
  auto lock = client.lock(name, options, session.timeout()).get();
  if (lock || lock.error().code != ErrorCode::in_use || wait == milliseconds(0)) return lock;
  session.note(fmt::format("waiting for the lock '{}'; `sluice session list` shows its holder", visible(name)));
  options.wait = true;
  lock = client.lock(name, options, wait.value_or(milliseconds(0))).get();
  if (!lock && lock.error().code == ErrorCode::timed_out) return Error{ErrorCode::in_use, lock.error().message};
  return lock;
}

/// A pause between the two readings must not prolong the lease, so the clock is read first.
void renew_lease(agent::ProgramLease& lease, const Lock& lock) {
  const auto now = std::chrono::steady_clock::now();
  const milliseconds left = lock.time_left();
  lease.until = left > milliseconds(0) ? now + left : std::min(now, lease.until.load());
}

/// Passes signals on until all processes of the program have ended.
int supervise_holder(const Session& session, agent::ChildProcess& child, const Lock& lock, agent::ProgramLease& lease,
                     milliseconds kill_after) {
  bool is_lost = false;
  while (child.has_processes()) {
    if (const auto signal = child.next_signal(kLookAtLockEvery); signal && !signal->from_terminal)
      child.send(signal->number);
    if (is_lost) continue;
    is_lost = lease.ended || !lock.held();
    renew_lease(lease, lock);
    if (!is_lost) continue;
    const Result<void> ended = lock.held() ? Result<void>() : lock.ended().get();
    session.complain("the lock is lost, so the program is stopped: " +
                         visible(ended ? "its renewal came too late" : ended.error().message),
                     "start this command again, and it waits for the lock");
  }
  // A process may have survived SIGKILL, so no release shortens the delay.
  if (is_lost && std::chrono::steady_clock::now() >= lease.until.load() + kill_after) std::_Exit(kLockIsLost);
  return is_lost ? kLockIsLost : child.exit_status().value_or(kFailed);
}

int run_with_lock(Session& session, const LockVerbOptions& given) {
  const auto ttl = lock_time(given.ttl), wait = given.wait ? lock_time(*given.wait) : std::nullopt;
  if (!ttl || *ttl < std::chrono::seconds(1) || *ttl > std::chrono::hours(24))
    return session.misused("--ttl is 1s to 24h", "for example --ttl 30s");
  if (given.wait && !wait) return session.misused("--wait takes a time", "for example --wait 5m, or --wait 0");
  if (!(given.kill_after_s >= 0 && given.kill_after_s <= 59))
    return session.misused("--kill-after is 0 to 59 seconds", "for example --kill-after 10");
  if (given.name.empty()) return session.misused("the name is empty", "name the lock before --");
  const milliseconds kill_after(static_cast<std::int64_t>(given.kill_after_s * 1000));
  unsetenv(kFenceVariable);  // of an outer lock
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto lock = take_lock(
      session, *client, given.name,
      {.value = given.value, .ttl = *ttl, .delay = kill_after + kTimeToKill, .on_lost = [](const Error&) {}}, wait);
  if (!lock) {
    const std::string attempt = fmt::format("cannot take the lock '{}'", visible(given.name));
    if (lock.error().code != ErrorCode::in_use) return session.complain(attempt, lock.error());
    session.complain(ErrorCode::in_use, attempt + ": " + visible(lock.error().message),
                     "`sluice session list` shows its holder");
    return kLockIsTaken;
  }
  const auto lease = agent::ProgramLease::make();
  if (!lease) {
    session.complain("there is no memory to start the program", "end other programs, and try again");
    return kFailed;
  }
  renew_lease(*lease, *lock);
  agent::ChildProcess child;
  const auto started =
      child.start(given.command, {{kFenceVariable, std::to_string(lock->fence())}}, kill_after, lease.get());
  if (!started)
    session.complain(fmt::format("cannot start '{}': {}", visible(given.command.front()), started.error().message),
                     "name the program behind --, with its path; a line for the shell needs `sh -c`");
  const int status =
      started ? supervise_holder(session, child, *lock, *lease, kill_after) : started.error().service_code;
  child.finish();
  return status;
}

}  // namespace

Command lock_verb(Session& session) {
  auto given = std::make_shared<LockVerbOptions>();
  Command verb;
  verb.name = "lock";
  verb.summary = "run a program while no other one holds the same lock";
  verb.details = {
      "The program starts when the lock is free. It gets the fencing number in SLUICE_LOCK_FENCE, and every later "
      "holder "
      "gets a higher one. `consul lock NAME` and the library take the same lock.",
      "Signals go to the program. If the lock is lost, all its processes get SIGTERM, and SIGKILL after --kill-after "
      "seconds. Only then can another program get the lock. A `sluice` that is stopped loses the lock after --ttl.",
      "The exit status is the program's. It is 75 if --wait is over, and 76 if the lock was lost."};
  verb.arguments = {{"NAME", "the lock; its key is NAME/.lock", &given->name},
                    {"COMMAND", "the program and its arguments, behind --", &given->command}};
  verb.flags = {{"--wait", "TIME", "how long to wait for the lock, such as 5m; 0 tries once [no limit]", &given->wait},
                {"--ttl", "TIME", "the lock is lost if no broker is reached for so long [10s]", &given->ttl},
                {"--kill-after", "SECONDS", "the time between SIGTERM and SIGKILL [2]", &given->kill_after_s},
                {"--value", "TEXT", "the value of the lock's key, which others can read", &given->value}};
  verb.instead = "put -- before the program, so that its flags are not read as ours";
  verb.examples = {{"sluice lock jobs/billing -- ./billing", "one host runs it, and the others stand by"},
                   {"sluice lock jobs/report --wait 0 -- ./report", "skip it if it runs elsewhere"}};
  verb.run = [given, &session] { return run_with_lock(session, *given); };
  return verb;
}

}  // namespace sluice::cli
