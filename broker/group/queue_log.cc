#include "broker/group/queue_log.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kQueueCommandBytes = 64U << 10;
constexpr Nanos kQueueChangesWait = std::chrono::milliseconds(50);
}  // namespace

QueueLog::QueueLog(GroupShared& group, Appends& appends)
    : group_(&group),
      appends_(appends),
      command_bytes_(std::min<std::size_t>(kQueueCommandBytes, group.context.journal.options().max_entry_bytes / 8)) {}

void QueueLog::cut() {
  urgent_ = false;
  std::string changes = changes_.take();
  if (!is_open()) return;
  full_.push_back({std::move(changes), std::exchange(waiting_, {})});
  if (!in_flight_) group_->context.wake();
}

void QueueLog::commit(Committed done) {
  CHECK(is_open());
  waiting_.push_back(std::move(done));
  if (!std::exchange(urgent_, true) && !in_flight_) group_->context.wake();
  may_cut();
}

void QueueLog::commit_soon() {
  if (!is_open() || urgent_ || changes_.size_bytes() == 0 || std::exchange(timer_runs_, true)) return;
  group_->context.clock.call_after(kQueueChangesWait, [weak = weak_from_this()] {
    const auto log = weak.lock();
    if (!log || !log->is_open()) return;
    log->timer_runs_ = false;
    if (log->changes_.size_bytes() != 0) log->commit([](const Result<void>&) {});
  });
}

void QueueLog::submit() {
  in_flight_ = true;
  if (full_.empty()) cut();
  Cut next = std::move(full_.front());
  full_.pop_front();
  submitted_ = std::move(next.waiting);
  group_->context.journal_shared = group_->context.clock.steady();
  appends_.submit(ChangeQueuesCommand{std::move(next.changes)},
                  [self = shared_from_this()](const Result<std::uint64_t>& result) { self->applied(result); });
}

void QueueLog::applied(const Result<std::uint64_t>& result) {
  if (!is_open()) return;
  if (!result) {
    log_warn("group {}: its queues go back to their applied state: {}", group_->id.value, result.error().message);
    return fail_all(result.error());
  }
  in_flight_ = false;
  for (Committed& done : std::exchange(submitted_, {})) done({});
}

std::vector<QueueLog::Committed> QueueLog::close() {
  group_ = nullptr;
  std::vector<Committed> all = std::exchange(submitted_, {});
  for (Cut& command : std::exchange(full_, {})) std::ranges::move(command.waiting, std::back_inserter(all));
  std::ranges::move(std::exchange(waiting_, {}), std::back_inserter(all));
  return all;
}

void QueueLog::fail_all(const Error& why) {
  if (!is_open()) return;
  group_->context.observer.queues_changed(group_->id, std::nullopt);
  const Result<void> lost = fail(Errc::leadership_lost, why.message);
  for (Committed& done : close()) done(lost);
}

}  // namespace sluice::broker
