#include "client/cli/rollout/driver.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <csignal>
#include <random>
#include <thread>

#include "client/cli/rollout/evidence.h"
#include "client/cli/rollout/health.h"
#include "client/cli/rollout/hook.h"
#include "client/cli/rollout/report.h"
#include "client/cli/rollout/split_row.h"
#include "client/cli/services/service.h"
#include "client/cli/services/shares.h"
#include "client/telemetry/topics.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli::rollout {
namespace {

constexpr int kWentBack = 3, kUndecided = 4;
constexpr Millis kLookEvery{500}, kQuickestLook{50}, kLongestCall{8'000};
constexpr Millis kLateSpans{6'000}, kLateAccessLog{500};

/// Gives SIGHUP the handler of an Interrupt, except under nohup.
void take_hangup_as_interrupt() {
  struct sigaction action{};
  sigaction(SIGHUP, nullptr, &action);
  if (action.sa_handler == SIG_IGN) return;
  sigaction(SIGTERM, nullptr, &action);
  sigaction(SIGHUP, &action, nullptr);
}

class Driver {
 public:
  Driver(const Session& session, const Client& client, Task task)
      : session_(session), task_(std::move(task)), lookup_{client, std::min(session.timeout(), kLongestCall)} {
    take_hangup_as_interrupt();
  }

  int run() {
    if (const auto read = row_.read(); !read) return complain("cannot read the instances", read.error());
    if (task_.aborts) return abort();
    if (!row_.rollout() && has_all_calls(task_.version, row_.split(), row_.instances())) {
      report_.print({"unchanged", 100, "nothing to do", task_.version + " gets all calls already"});
      if (!task_.deploy.empty()) session_.note("the command that deploys was not run");
      return kDone;
    }
    if (const int status = start(); status != kDone) return status;
    Course course(task_.rules, *row_.rollout(), counted(), steady_now());
    for (;; interrupt_.sleep(std::clamp(task_.rules.each / 4, kQuickestLook, kLookEvery))) {
      if (interrupt_.raised()) return finish({Ending::Kind::interrupted, "the rollout was interrupted"});
      if (const std::string fault = look_at_hooks(); !fault.empty()) return finish({Ending::Kind::back, fault});
      if (const auto status = take_turn(course)) return *status;
    }
  }

 private:
  ServiceSnapshot service() const { return {true, row_.instances(), row_.split(), row_.policy()}; }
  std::vector<Instance> counted() const { return instances_that_count(task_.version, service()); }

  int abort() {
    const std::optional<RolloutState> found = row_.rollout();
    if (!found && !task_.version.empty() && is_shut_out(task_.version, row_.split())) {
      report_.print({"unchanged", 0, "nothing to do", task_.version + " has the weight 0 already"});
      return kDone;
    }
    if (!found)
      return session_.complain(
          fmt::format("'{}' has no rollout under way", task_.service),
          fmt::format("`sluice service split {} VERSION=100` gives all calls to an earlier version", task_.service));
    if (!task_.version.empty() && task_.version != found->version)
      return session_.complain(fmt::format("the rollout of '{}' has the version {}", task_.service, found->version),
                               abort_advice());
    report_.version = found->version;
    if (const auto ended = row_.end(0, "aborted", session_.timeout()); !ended)
      return complain("cannot go back", ended.error());
    report_.print({"aborted", found->percent, "going back", "the rollout was aborted",
                   result_of_going_back(report_.version, row_)});
    return kDone;
  }

  int start() {
    const bool continues = row_.rollout().has_value();
    const RolloutState state = row_.rollout().value_or(first_state(task_.version, row_.split(), row_.instances()));
    if (!continues && count_old(state, row_.instances()) == 0)
      return session_.complain(
          fmt::format("'{}' has no instance of another version that is up and has a weight", task_.service),
          advice_without_old_instances());
    for (const RoutePart& part : state.before)
      if (part.weight == 0) evidence_.leave_out(part.versions);
    if (const int status = open_evidence(); status != kDone) return status;
    if (continues && row_.rollout()->version == task_.version)
      session_.note("this rollout has begun already; it continues here unless its process answers within 10 seconds");
    const auto claimed = row_.claim(task_.version, session_.timeout());
    if (!claimed) return interrupt_.raised() ? kInterrupted : complain("cannot begin the rollout", claimed.error());
    if (row_.rollout()->percent != 0)
      evidence_.begin();
    else if (!task_.deploy.empty() && !interrupt_.raised())
      deployment_.emplace(task_.deploy, variables(), true);
    return kDone;
  }

  /// Nothing could take the calls back, so only a person may decide to switch.
  std::string advice_without_old_instances() const {
    std::string command;
    if (count_fresh(task_.version, row_.instances()) == 0)
      for (const std::string& word : task_.deploy) command += shell_word(word) + " ";
    if (!command.empty()) command = fmt::format("{} {}", fmt::join(variables(), " "), command);
    const bool needs_start = command.empty() && count_fresh(task_.version, row_.instances()) == 0;
    return fmt::format(
        "{}to give {} all calls without steps, {}run: {}{}sluice service route {} --split {}=100",
        row_.instances().empty() && row_.split().empty() ? "check the name with `sluice service list`; " : "",
        task_.version, needs_start ? "start it and " : "", command, command.empty() ? "" : "&& ", task_.service,
        task_.version);
  }

  int open_evidence() {
    if (const auto opened = evidence_.refresh(); !opened)
      return session_.complain("cannot read the evidence", opened.error());
    const std::vector<std::string> sources = evidence_.sources();
    if (sources.empty() && task_.rules.min_calls != 0)
      return session_.complain("there is no evidence to judge the calls by: no access log and no spans can be read",
                               "run a gateway, and ask for the right --consume sluice-gateway.access or --consume "
                               "otlp_spans; --min-calls 0 goes by health alone");
    session_.note(sources.empty() ? "evidence: only the health of the instances"
                                  : fmt::format("evidence: {}", fmt::join(sources, ", ")));
    for (const std::string& topic : evidence_.missing_figures())
      session_.note(fmt::format("{} can't be read, so a call that hangs counts only at its end", topic));
    if (!row_.split().empty() && row_.split().front().versions == task_.version)
      task_.rules.settle = std::ranges::count(sources, telemetry::kSpanTopic) != 0 ? kLateSpans : kLateAccessLog;
    return kDone;
  }

  /// Returns the exit status if the rollout has ended.
  std::optional<int> take_turn(Course& course) {
    Result<void> done = row_.read();
    if (done && !row_.is_ours()) return give_way();
    // Health alone would pass such a version, and the calls would fail when the old instances stop.
    const std::string fault = fault_of_policy(task_.version, service());
    if (done && !fault.empty() && row_.rollout()->percent != 0) return finish({Ending::Kind::back, fault});
    if (done) done = row_.keep_alive();
    if (done) done = evidence_.refresh();
    const std::uint32_t percent = row_.rollout()->percent;
    const Findings findings = evidence_.findings();
    const Orders orders = done ? course.look({percent, counted(), findings, !deployment_, checked_at_}, steady_now())
                               : course.miss(steady_now());
    if (std::exchange(told_percent_, percent) != percent) {
      report_.print({"step", percent});
      session_.note(fmt::format("{} gets {} % of the calls", task_.version, percent));
    }
    for (const std::string& note : orders.notes) session_.note(visible(note));
    if (orders.passed) report_.print({"passed", percent, "passed", *orders.passed, "", "", findings});
    if (orders.ending) return finish(*orders.ending);
    if (orders.raise_to) {
      evidence_.begin();
      done = row_.raise(*orders.raise_to);
    } else if (orders.wants_check && !check_) {
      check_began_ = steady_now();
      check_.emplace(std::vector<std::string>{"/bin/sh", "-c", task_.check}, variables(), false);
    }
    if (!done && !may_pass(done.error())) return leave_unfinished(done.error());
    const bool is_away = !done && done.error().code != ErrorCode::conflict;
    if (std::exchange(is_away_, is_away) != is_away)
      session_.note(is_away ? "no step is taken while the broker is away: " + visible(done.error().message)
                            : "the broker is back");
    return std::nullopt;
  }

  /// Returns the failure of a command; empty: there is none.
  std::string look_at_hooks() {
    if (const auto outcome = deployment_ ? deployment_->outcome() : std::nullopt) {
      if (!outcome->empty()) return "the deployment " + *outcome;
      deployment_.reset();
    }
    if (const auto outcome = check_ ? check_->outcome() : std::nullopt) {
      if (!outcome->empty()) return "the check " + *outcome;
      checked_at_ = check_began_;
      check_.reset();
    }
    return check_ && steady_now() - check_began_ > session_.timeout() ? "the check has not ended within --timeout" : "";
  }

  int finish(const Ending& ending) {
    using enum Ending::Kind;
    const std::uint32_t percent = row_.rollout()->percent;
    Event event{"back",
                percent,
                "going back",
                ending.reason,
                "",
                "sluice service describe " + task_.service,
                evidence_.findings()};
    is_ending_ = true;
    const bool hurries = ending.kind == interrupted || ending.kind == undecided;
    const auto ended =
        row_.end(ending.kind == done ? percent : 0,
                 ending.kind == done ? "the rollout has passed" : "going back: " + ending.reason,
                 hurries ? session_.timeout() : std::max(session_.timeout(), task_.rules.patience), ending.stray);
    if (!ended && !ending.reason.empty()) session_.note(visible(ending.reason));
    if (!ended) return row_.is_ours() ? leave_unfinished(ended.error()) : give_way();
    if (ending.kind == done) {
      event.name = "done";
      event.heading = {};
      event.result = result_of_passing(task_.version, percent, row_);
      event.next = fmt::format("sluice service split {}{}", task_.service, percent == 100 ? " --clear" : "");
    } else {
      event.name = ending.kind == back          ? "back"
                   : ending.kind == undecided   ? "undecided"
                   : ending.kind == interrupted ? "interrupted"
                                                : "error";
      event.result = result_of_going_back(report_.version, row_);
      if (evidence_.has_nameless_servers())
        event.result += " But some servers of requests name no version, so stop it to be sure.";
      if (!ending.stray.empty() && is_shut_out(ending.stray, row_.split()))
        event.result += fmt::format(" {} has the weight 0, too.", visible(ending.stray));
      if (!ending.source.empty()) event.next = evidence_.command_for(ending.source, ending.of_refusals);
    }
    report_.print(event);
    constexpr int kStatusByKind[] = {kDone, kWentBack, kUndecided, kInterrupted, kFailed};
    return kStatusByKind[static_cast<std::size_t>(ending.kind)];
  }

  int give_way() const {
    const std::string reason = row_.rollout() ? "another process has taken the rollout over"
                               : is_shut_out(task_.version, row_.split())
                                   ? fmt::format("somebody has aborted it: {} has the weight 0", task_.version)
                                   : "somebody else has changed the split";
    report_.print({"error", told_percent_, "", reason});
    return session_.complain(
        "the rollout ends, because " + reason,
        fmt::format("`sluice service split {}` shows the split, and `sluice changes` its author", task_.service));
  }

  int leave_unfinished(const Error& why) const {
    report_.print({"error", row_.rollout()->percent, "", why.message});
    session_.note(
        fmt::format("{} may still get {} % of the calls; {}", task_.version, row_.rollout()->percent, abort_advice()));
    return complain("cannot finish the rollout", why);
  }

  int complain(std::string_view attempt, const Error& why) const {
    if (why.code == ErrorCode::unauthorized)
      session_.note(fmt::format(
          "a rollout needs --serve {0} --call {0}, and --consume for its evidence; see docs/operate/rollout.md",
          task_.service));
    if (why.code != ErrorCode::in_use && why.code != ErrorCode::conflict)
      return complain_of_service(session_, attempt, why);
    const std::string problem = fmt::format("{}: {}", attempt, why.message);
    if (!row_.rollout()) return session_.complain(problem, "run the command again");
    return session_.complain(
        problem, fmt::format("wait for its end. If its process has died, `sluice rollout {} {}` continues it, and {}",
                             task_.service, row_.rollout()->version, abort_advice()));
  }

  std::string abort_advice() const { return fmt::format("`sluice rollout {} --abort` goes back", task_.service); }
  std::vector<std::string> variables() const {
    return {"SLUICE_ROLLOUT_SERVICE=" + task_.service, "SLUICE_ROLLOUT_VERSION=" + task_.version,
            fmt::format("SLUICE_ROLLOUT_PERCENT={}", row_.rollout() ? row_.rollout()->percent : 0U)};
  }
  SplitRow::Seams seams() {
    return {[this] { return lookup_.client.admin().catalog(task_.service, lookup_.timeout).get(); },
            [this](const RouteWrite& write) {
              return lookup_.client.admin().write_route(task_.service, write, lookup_.timeout).get();
            },
            steady_now,
            [this] {
              std::this_thread::sleep_for(kLookEvery / 2);
              return is_ending_ || !interrupt_.raised();
            }};
  }

  const Session& session_;
  Task task_;
  const Lookup lookup_;
  Interrupt interrupt_;
  Report report_{session_, task_.service, task_.version, task_.is_json};
  SplitRow row_{seams(), task_.service, std::random_device()(), task_.comment};
  Evidence evidence_{lookup_, task_.service, task_.version};
  std::optional<Hook> deployment_, check_;  ///< while they run
  SteadyTime check_began_{0};
  std::optional<SteadyTime> checked_at_;
  std::uint32_t told_percent_ = 0;
  bool is_away_ = false, is_ending_ = false;
};

}  // namespace

int drive(const Session& session, const Client& client, Task task) {
  return Driver(session, client, std::move(task)).run();
}

}  // namespace sluice::cli::rollout
