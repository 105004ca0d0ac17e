#include "client/agent/supervisor/supervisor.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <ranges>

#include "client/agent/mesh/membership.h"
#include "client/agent/process/quiet_thread.h"
#include "client/agent/supervisor/backlog_watch.h"
#include "client/agent/supervisor/copy_settings.h"
#include "client/agent/supervisor/plain_port.h"
#include "client/agent/supervisor/supervisor_signals.h"
#include "protocol/base/patience.h"

namespace sluice::agent {
namespace {

class CopySupervisor {
 public:
  CopySupervisor(const CopyContext& context, const Config& config, Membership* mesh);
  /// Returns the exit status when no copy is left.
  int run();
  /// Stores the last lines, and closes the client. If the output of copies hangs, the process ends with `status`.
  void close(int status);

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kIdleTurn{1'000}, kQuietTurn{200}, kBusyTurn{20};
  /// No copy starts within this time without the first backlog, because that may show a mistake in the command.
  static constexpr std::chrono::seconds kFirstLook{1};
  /// `timeout` signals a process, and then its group.
  static constexpr std::chrono::milliseconds kSameSignal{300};
  static constexpr int kStartsPerTurn = 16;

  int prepare_foreground();
  /// A program that only calls needs no instance, so its copy forgoes one that is forbidden.
  bool may_run_unregistered(ProgramCopy& copy, const Error& refusal);
  void follow_backlog();
  void resize(int wanted);
  void start_due_copies();
  void step_copies();
  bool have_all_finished();
  std::chrono::milliseconds patience() const;
  void take_in_foreground(const SupervisorSignals::Signal& signal);
  void take(const SupervisorSignals::Signal& signal);
  void reap();
  void say_last_words();
  ProgramCopy* copy_of(pid_t keeper);
  void stop_all(std::function<int()> complaint = {});

  const CopyContext& context_;
  const Notes& notes_;
  const bool in_foreground_;
  Membership* const mesh_;
  PortSurvey survey_;
  std::deque<PlainPort> ports_;  ///< empty in the mesh
  CopySettings settings_;
  std::optional<BacklogWatch> backlog_;
  std::deque<ProgramCopy> copies_;  ///< one for each number
  const Clock::time_point began_ = Clock::now();
  Clock::time_point now_ = began_;
  std::optional<Clock::time_point> stops_since_;
  /// A copy has started. Until then, a failure ends the verb.
  bool has_started_ = false;
  /// The first copy waits for its registration, unless that has failed for a passing reason.
  bool awaits_registration_ = true;
  bool skips_last_calls_ = false;
  std::function<int()> complaint_;
};

CopySupervisor::CopySupervisor(const CopyContext& context, const Config& config, Membership* mesh)
    : context_(context),
      notes_(context.notes),
      in_foreground_(context.plan.in_foreground),
      mesh_(mesh),
      survey_(context.given, context.client),
      settings_(context, config) {
  const ScalingRules& rules = context.plan.rules;
  for (int number = 0; number < rules.most; ++number) {
    const RegisterOptions instance = context.plan.registration_of(number);
    Ingress* const ingress =
        mesh != nullptr ? &mesh->ingress_of(number) : &ports_.emplace_back(notes_, survey_, instance);
    copies_.emplace_back(context, number, *ingress);
  }
  if (!context.given.backlog) return;
  backlog_.emplace(notes_, context.client, *context.given.backlog, rules, context.given.timeout);
  notes_.note(fmt::format("running {} to {} copies: one for each {} of the backlog of '{}'", rules.least, rules.most,
                          count_text(rules.per_copy), visible(*context.given.backlog)));
}

/// Signals still end this process meanwhile.
int CopySupervisor::prepare_foreground() {
  resize(1);
  ProgramCopy& copy = copies_.front();
  if (const auto made = copy.register_now(); !made && !may_run_unregistered(copy, made.error()))
    return complain_of_service(notes_, "cannot register the program", made.error());
  const auto opened = copy.open_log();
  return opened ? kDone : notes_.complain("cannot make the pipes for --logs", opened.error());
}

bool CopySupervisor::may_run_unregistered(ProgramCopy& copy, const Error& refusal) {
  if (mesh_ == nullptr || !mesh_->only_calls() || refusal.code != ErrorCode::unauthorized) return false;
  copy.deregister();
  return true;
}

int CopySupervisor::run() {
  if (const int status = in_foreground_ ? prepare_foreground() : kDone; status != kDone) return status;
  context_.given.warn_if_outside_mesh(notes_, context_.client);
  const SupervisorSignals signals(in_foreground_);
  for (SupervisorSignals::Signal signal;; signal = signals.await(patience(), copies_.front().keeper())) {
    now_ = Clock::now();
    take(signal);
    if (in_foreground_ && !stops_since_ && !copies_.front().is_hired()) stop_all();
    if (!stops_since_) {
      backlog_ ? follow_backlog() : resize(context_.plan.rules.most);
      settings_.follow(copies_, now_);
      start_due_copies();
    }
    step_copies();
    if (stops_since_ && have_all_finished()) break;
  }
  if (complaint_) return complaint_();
  return in_foreground_ ? shell_status(copies_.front().status().value_or(0)) : kDone;
}

bool CopySupervisor::have_all_finished() {
  if (!std::ranges::all_of(copies_, &ProgramCopy::is_idle)) return false;
  if (!has_started_ || skips_last_calls_) return true;
  // Each ingress is asked, so that their waits overlap.
  return std::ranges::count_if(copies_, [](const ProgramCopy& copy) { return !copy.ingress().has_finished(); }) == 0;
}

void CopySupervisor::follow_backlog() {
  if (const auto sound = backlog_->step(now_); !sound)
    return stop_all([this, why = sound.error()] {
      return complain_of_service(
          notes_, fmt::format("cannot follow the backlog of '{}'", visible(*context_.given.backlog)), why);
    });
  if (backlog_->has_looked() || now_ >= began_ + kFirstLook) resize(backlog_->copies());
}

void CopySupervisor::resize(int wanted) {
  auto hired = std::ranges::count_if(copies_, &ProgramCopy::is_hired);
  for (ProgramCopy& copy : copies_) {
    if (hired >= wanted || !copy.is_idle()) continue;
    copy.hire();
    if (mesh_ != nullptr && !mesh_->may_serve()) copy.deregister();
    ++hired;
  }
  // Copies that have crashed go first, and then the highest numbers.
  for (const bool running : {false, true})
    for (ProgramCopy& copy : std::views::reverse(copies_)) {
      if (hired <= wanted || !copy.is_hired() || copy.is_running() != running) continue;
      copy.retire(now_);
      --hired;
    }
  // A service whose instances all drain would be the problem `service_without_instances`.
  if (wanted == 0) std::ranges::for_each(copies_, &ProgramCopy::deregister);
}

void CopySupervisor::start_due_copies() {
  if (awaits_registration_ && std::ranges::none_of(copies_, &ProgramCopy::is_registered)) return;
  awaits_registration_ = false;
  if (!copies_.front().ingress().is_open()) return;  // it carries the outgoing calls of all copies
  int starts = 0;
  for (ProgramCopy& copy : copies_) {
    if (!copy.is_due(now_) || ++starts > kStartsPerTurn) continue;
    const auto started = copy.start(settings_.hand_to(copy), now_);
    if (started)
      has_started_ = true;
    else if (has_started_ && !in_foreground_)
      notes_.note(
          fmt::format("copy {} {}; it tries again", copy.number(), context_.given.start_problem(started.error())));
    else
      stop_all([this, why = started.error()] { return context_.given.complain_of_start(notes_, why); });
  }
}

void CopySupervisor::step_copies() {
  for (ProgramCopy& copy : copies_) {
    const auto stepped = copy.step(now_);
    if (const auto failure = has_started_ || stops_since_ ? std::nullopt : copy.ingress().start_failure())
      stop_all([this, why = *failure] { return notes_.complain(why.problem, why.advice); });
    if (stepped || in_foreground_ || may_run_unregistered(copy, stepped.error())) continue;
    if (std::exchange(awaits_registration_, false) && !stepped.error().retriable)
      stop_all(
          [this, why = stepped.error()] { return complain_of_service(notes_, "cannot register the program", why); });
    else
      notes_.note(fmt::format("copy {} is not registered yet: {}", copy.number(), visible(stepped.error().message)));
  }
}

std::chrono::milliseconds CopySupervisor::patience() const {
  const bool is_busy =
      (backlog_ && backlog_->is_asking()) ||
      std::ranges::any_of(copies_, [this](const ProgramCopy& copy) { return copy.is_asking() || copy.is_due(now_); });
  const auto now = Clock::now();
  auto due = now + (is_busy ? kBusyTurn : backlog_ || context_.given.follows() ? kQuietTurn : kIdleTurn);
  for (const ProgramCopy& copy : copies_) due = std::min(due, copy.due_at(now_));
  return std::chrono::ceil<std::chrono::milliseconds>(std::max(due, now) - now);
}

/// The first SIGTERM reaches the program after the drain, and each other signal at once.
void CopySupervisor::take_in_foreground(const SupervisorSignals::Signal& signal) {
  ProgramCopy& copy = copies_.front();
  const bool is_sidecar = context_.given.command.empty();
  if (signal.meaning == SupervisorSignals::Meaning::stop || (is_sidecar && signal.number == SIGQUIT)) {
    // A sidecar has started for its users once it is ready, which is one turn before its copy starts.
    if (!has_started_ && !(is_sidecar && copy.ingress().is_open()))
      return stop_all([number = signal.number] { return shell_status(W_EXITCODE(0, number)); });
    const bool is_first = !stops_since_, has_ended = copy.status() || copy.is_idle();
    if (is_first) stop_all();
    if (is_first && !has_ended && (signal.number == SIGTERM || is_sidecar)) return;
    skips_last_calls_ |= has_ended && !is_first;
    copy.skip_drain(now_);
  }
  if (!signal.from_terminal) copy.send(signal.number);
}

void CopySupervisor::take(const SupervisorSignals::Signal& signal) {
  using enum SupervisorSignals::Meaning;
  if (signal.meaning == child) return reap();
  if (signal.meaning == nothing) return;
  if (in_foreground_) return take_in_foreground(signal);
  // A program that signals its parent does not mean the other copies.
  if (copy_of(signal.sender) != nullptr) return;
  if (signal.meaning == pass_on) {
    for (const ProgramCopy& copy : copies_) copy.send(signal.number);
  } else if (!stops_since_) {
    if (std::ranges::any_of(copies_, &ProgramCopy::is_running))
      notes_.note(fmt::format("the copies have {} to stop; a second signal kills them",
                              duration_text((context_.given.drain() + context_.plan.grace).count())));
    stop_all();
  } else if (signal.number != SIGHUP && now_ - *stops_since_ > kSameSignal) {
    std::ranges::for_each(copies_, &ProgramCopy::kill_now);
    skips_last_calls_ = true;
    if (!complaint_) complaint_ = [] { return kInterrupted; };
  }
}

/// As the first process of a container, this one also inherits orphans.
void CopySupervisor::reap() {
  int status = 0;
  for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;)
    if (ProgramCopy* const copy = copy_of(ended)) copy->keeper_ended(status, now_);
  for (ProgramCopy& copy : copies_) copy.look_for_end(now_);
}

ProgramCopy* CopySupervisor::copy_of(pid_t keeper) {
  const auto found = std::ranges::find(copies_, keeper, &ProgramCopy::keeper);
  return keeper == 0 || found == copies_.end() ? nullptr : &*found;
}

void CopySupervisor::stop_all(std::function<int()> complaint) {
  stops_since_ = now_;
  complaint_ = std::move(complaint);
  for (ProgramCopy& copy : copies_) copy.retire(now_);
}

void CopySupervisor::say_last_words() {
  const auto end = Clock::now() + with_patience(kLastWordsOfRun);
  for (ProgramCopy& copy : copies_) copy.flush_log(std::chrono::ceil<std::chrono::milliseconds>(end - Clock::now()));
  context_.client.close(in_foreground_ ? std::max(std::chrono::milliseconds(100),
                                                  std::chrono::ceil<std::chrono::milliseconds>(end - Clock::now()))
                                       : kLastWordsOfRun);
  copies_.clear();
}

/// The last output of each copy waits for its reader. All of them together get one limit.
void CopySupervisor::close(int status) {
  for (const ProgramCopy& copy : copies_) copy.ingress().stop();
  if (in_foreground_) return say_last_words();
  std::promise<void> closed;
  std::thread guard = quiet_thread([status, done = closed.get_future().share()] {
    if (done.wait_for(std::chrono::seconds(10)) == std::future_status::timeout) std::_Exit(status);
  });
  say_last_words();
  closed.set_value();
  guard.join();
}

}  // namespace

int supervise_copies(const CopyContext& context, Membership* mesh) {
  const RunOptions& given = context.given;
  if (const int status = mesh != nullptr ? mesh->identify(context.client) : kDone; status != kDone) return status;
  // The configuration is followed, so that the cache has the latest one.
  const auto config = mesh != nullptr ? mesh->config(context.client)
                                      : context.client.config(given.name, {given.profile}, given.timeout).get();
  if (!config) return complain_of_service(context.notes, "cannot read the configuration", config.error());
  CopySupervisor supervisor(context, *config, mesh);
  const int status = supervisor.run();
  supervisor.close(context.notes.exit_status(status));
  return status;
}

}  // namespace sluice::agent
