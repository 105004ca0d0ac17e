#include "client/core/transactions/process_loop.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/core/workers.h"

namespace sluice {

Result<void> ProcessLoop::run(Poller& poller) {
  constexpr Millis kLookEvery{100};  // for a failure, and for a partition that is to leave
  while (true) {
    if (open_ && (now() >= commit_at_ || open_->failure() || open_->positions().is_awaited())) (void)commit();
    const Millis wait = open_ ? std::min(kLookEvery, std::chrono::ceil<Millis>(commit_at_ - now())) : kLongest;
    const auto polled = poller.poll(Poller::Use::records, wait);
    if (!polled) break;
    if (*polled) take(**polled);
  }
  handler_ = nullptr;
  return open_ ? commit() : Result<void>();
}

void ProcessLoop::take(Poller::Held& held) {
  const TopicPartition& name = held.slice.part()->name;
  const auto suspect = suspects_.find({name.topic, name.partition});
  if (suspect == suspects_.end()) return call_function(held, SIZE_MAX);
  if (held.offset_of(0) >= suspect->second.until) {
    suspects_.erase(suspect);
    return call_function(held, SIZE_MAX);
  }
  if (open_) (void)commit();
  call_function(held, suspect->second.most_records);
  (void)commit();
}

void ProcessLoop::call_function(Poller::Held& held, std::size_t most_records) {
  if (!open_) {
    open_ = writer_.begin();
    open_->is_lent = true;
    commit_at_ = now() + std::min(options_.commit_every, kLongest);
  }
  Transaction out(open_);
  const Record* const first = held.slice.records.data();
  std::size_t count = 0;
  std::optional<std::string> failure;
  try {
    do {
      if (const Result<void> done = handler_.function(first[count++], out); !done) failure = done.error().message;
    } while (!failure && count < most_records && first + count < held.until.load(std::memory_order_relaxed));
  } catch (...) {
    failure = exception_text();
  }
  if (failure) {
    const Record& record = first[count - 1];
    failed_in_ = held.slice.part().get();
    open_->fail(
        make_error(ErrorCode::aborted, fmt::format("the record at offset {} of '{}' partition {} has failed: {}",
                                                   record.offset, record.topic, record.partition, *failure)));
  }
  open_->consume(held, count);
  held.put_back(count, false);
}

Result<void> ProcessLoop::commit() {
  std::vector<std::pair<Inbox::PartPtr, Suspect>> involved;
  std::size_t records = 0;
  for (const ConsumedPositions::Range& range : open_->positions().ranges()) {
    const Inbox::PartPtr& part = range.pin.slice.part();
    records += range.records;
    if (failed_in_ != nullptr && failed_in_ != part.get()) continue;
    const std::size_t fewer = failed_in_ != nullptr ? range.records - 1 : range.records / 2;
    involved.emplace_back(part, Suspect{range.to, std::max<std::size_t>(fewer, 1)});
  }
  failed_in_ = nullptr;
  Result<void> outcome = std::exchange(open_, nullptr)->end(Decision::commit, kLongest).get();
  if (outcome) {
    ++commits_;
    records_ += records;
    return outcome;
  }
  ++aborts_;
  for (const auto& [part, suspect] : involved) suspects_[{part->name.topic, part->name.partition}] = suspect;
  if (warnings_.take(now()))
    writer_.core->log(LogLevel::warn, fmt::format("group '{}' goes back to its committed positions: {}", options_.group,
                                                  outcome.error().message));
  return outcome;
}

}  // namespace sluice
