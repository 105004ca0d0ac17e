#include "client/agent/supervisor/supervisor.h"

#include <fmt/core.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <ranges>

#include "client/agent/process/quiet_thread.h"
#include "client/agent/supervisor/backlog_watch.h"
#include "client/agent/supervisor/copy_settings.h"
#include "client/agent/supervisor/supervisor_signals.h"
#include "protocol/base/patience.h"

namespace sluice::agent {
namespace {

class CopySupervisor {
 public:
  CopySupervisor(const CopyContext& context, const Config& config);
  /// Returns the exit status when no copy is left.
  int run();
  /// Stores the last lines, and closes the client.
  void close();

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kQuietTurn{200}, kBusyTurn{20};
  /// No copy starts within this time without the first backlog, because that may show a mistake in the command.
  static constexpr std::chrono::seconds kFirstLook{1};
  /// `timeout` signals a process, and then its group.
  static constexpr std::chrono::milliseconds kSameSignal{300};
  static constexpr int kStartsPerTurn = 16;

  void follow_backlog();
  void resize(int wanted);
  void start_due_copies();
  void step_copies();
  bool is_busy() const;
  void take(const SupervisorSignals::Signal& signal);
  void reap();
  ProgramCopy* copy_of(pid_t keeper);
  void stop_all(std::function<int()> complaint = {});

  const CopyContext& context_;
  const Notes& notes_;
  const SupervisorSignals signals_;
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
  std::function<int()> complaint_;
};

CopySupervisor::CopySupervisor(const CopyContext& context, const Config& config)
    : context_(context), notes_(context.notes), settings_(context, config) {
  const ScalingRules& rules = context.plan.rules;
  for (int number = 0; number < rules.most; ++number) copies_.emplace_back(context, number);
  if (!context.given.backlog) return;
  backlog_.emplace(notes_, context.client, *context.given.backlog, rules, context.given.timeout);
  notes_.note(fmt::format("running {} to {} copies: one for each {} of the backlog of '{}'", rules.least, rules.most,
                          count_text(rules.per_copy), visible(*context.given.backlog)));
}

int CopySupervisor::run() {
  while (true) {
    if (!stops_since_) {
      backlog_ ? follow_backlog() : resize(context_.plan.rules.most);
      settings_.follow(copies_, now_);
      start_due_copies();
    }
    step_copies();
    if (stops_since_ && std::ranges::all_of(copies_, &ProgramCopy::is_idle)) return complaint_ ? complaint_() : kDone;
    const auto signal = signals_.await(is_busy() ? kBusyTurn : kQuietTurn);
    now_ = Clock::now();
    take(signal);
  }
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
  int starts = 0;
  for (ProgramCopy& copy : copies_) {
    if (!copy.is_due(now_) || ++starts > kStartsPerTurn) continue;
    const auto started = copy.start(settings_.hand_to(copy), now_);
    if (started)
      has_started_ = true;
    else if (has_started_)
      notes_.note(
          fmt::format("copy {} {}; it tries again", copy.number(), context_.given.start_problem(started.error())));
    else
      stop_all([this, why = started.error()] { return context_.given.complain_of_start(notes_, why); });
  }
}

void CopySupervisor::step_copies() {
  for (ProgramCopy& copy : copies_) {
    const auto stepped = copy.step(now_);
    if (stepped) continue;
    if (std::exchange(awaits_registration_, false) && !stepped.error().retriable)
      stop_all(
          [this, why = stepped.error()] { return complain_of_service(notes_, "cannot register the program", why); });
    else
      notes_.note(fmt::format("copy {} is not registered yet: {}", copy.number(), visible(stepped.error().message)));
  }
}

bool CopySupervisor::is_busy() const {
  return (backlog_ && backlog_->is_asking()) || std::ranges::any_of(copies_, [this](const ProgramCopy& copy) {
           return copy.is_asking() || copy.is_due(now_);
         });
}

void CopySupervisor::take(const SupervisorSignals::Signal& signal) {
  using enum SupervisorSignals::Meaning;
  if (signal.meaning == child) return reap();
  // A program that signals its parent does not mean the other copies.
  if (signal.meaning == nothing || copy_of(signal.sender) != nullptr) return;
  if (signal.meaning == pass_on) {
    for (const ProgramCopy& copy : copies_) copy.send(signal.number);
  } else if (!stops_since_) {
    if (std::ranges::any_of(copies_, &ProgramCopy::is_running))
      notes_.note(fmt::format("the copies have {} to stop; a second signal kills them",
                              duration_text((context_.given.drain() + context_.plan.grace).count())));
    stop_all();
  } else if (signal.number != SIGHUP && now_ - *stops_since_ > kSameSignal) {
    std::ranges::for_each(copies_, &ProgramCopy::kill_now);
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

void CopySupervisor::close() {
  const auto end = Clock::now() + with_patience(kLastWordsOfRun);
  for (ProgramCopy& copy : copies_) copy.flush_log(std::chrono::ceil<std::chrono::milliseconds>(end - Clock::now()));
  context_.client.close(kLastWordsOfRun);
  copies_.clear();
}

/// The last output of each copy waits for its reader. All of them together get one limit.
void close_or_exit(CopySupervisor& supervisor, int status) {
  std::promise<void> closed;
  std::thread guard = quiet_thread([status, done = closed.get_future().share()] {
    if (done.wait_for(std::chrono::seconds(10)) == std::future_status::timeout) std::_Exit(status);
  });
  supervisor.close();
  closed.set_value();
  guard.join();
}

}  // namespace

int supervise_copies(const CopyContext& context) {
  const RunOptions& given = context.given;
  const auto config = context.client.config(given.name, {given.profile}, given.timeout).get();
  if (!config) return complain_of_service(context.notes, "cannot read the configuration", config.error());
  given.warn_if_outside_mesh(context.notes, context.client);
  CopySupervisor supervisor(context, *config);
  const int status = supervisor.run();
  close_or_exit(supervisor, context.notes.exit_status(status));
  return status;
}

}  // namespace sluice::agent
