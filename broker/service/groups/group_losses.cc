#include "broker/service/groups/group_losses.h"

#include <algorithm>

#include "broker/core/groups/missed_records.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostLossChecks = 256, kMostGroupsWithLosses = 100, kMostCountedPositions = 1'000;
constexpr Millis kLossIsRecentFor = std::chrono::hours(1);
constexpr Millis kLossCheckLimit{1'000};

}  // namespace

void GroupLosses::restore(const std::string& group, std::string_view value) {
  const auto stored = decode_losses(value);
  if (!stored || groups_.size() == kMostGroupsWithLosses) return;
  const Millis age = std::clamp(context_.cluster_time() - Millis(stored->latest_ms), Millis(0), kLossIsRecentFor);
  groups_[group] = {stored->total,
                    {stored->recent, stored->topic},
                    context_.clock.steady() + kLossIsRecentFor - age,
                    stored->latest_ms};
}

void GroupLosses::check(const std::string& group, bool by_member, std::vector<Advance> advances) {
  Advances asked;
  for (Advance& advance : advances) {
    advance.committed_ms = context_.cluster_time().count();
    if (!by_member) advance.to = advance.to.plus(-1);  // a tool accepts a loss by a reset to the start
    if (checks_ >= kMostLossChecks)
      postpone(group, advance);
    else
      asked.emplace_back(group, advance);
  }
  ask(std::move(asked), false);
}

void GroupLosses::resume(const std::string& group, Advance advance) {
  if (const auto known = groups_.find(group); known != groups_.end() && known->second.latest_ms >= advance.committed_ms)
    return;
  advance.to = advance.to.plus(-1);  // the record does not tell whether a tool has made the commit, as in check()
  postpone(group, advance);
}

std::optional<Offset> GroupLosses::unchecked_from(const std::string& group, const PartitionId& partition) const {
  if (retried_.empty() && postponed_.empty()) return std::nullopt;
  for (const auto* const checks : {&retried_, &postponed_})
    if (const auto at = checks->find({group, partition}); at != checks->end()) return at->second.from;
  return std::nullopt;
}

void GroupLosses::ask(Advances advances, bool are_postponed) {
  if (advances.empty()) return;
  ++checks_;
  std::vector<WantedLog> logs;
  logs.reserve(advances.size());
  for (const auto& [group, advance] : advances) logs.push_back(advance.log);
  auto take = [this, weak = weak_from_this(), are_postponed,
               advances = std::move(advances)](const std::vector<LogFigures>& told) {
    if (weak.expired()) return;
    --checks_;
    if (are_postponed) retried_.clear();
    for (std::size_t nth = 0; nth < told.size(); ++nth) {
      const auto& [group, advance] = advances[nth];
      const LogFigures& log = told[nth];
      // Then the records may have been deleted because the group had committed them.
      const bool has_moved_since = are_postponed && log.start_moved_ms >= advance.committed_ms;
      // A consumer below the start still has records in its buffer.
      if (log.error)
        postpone(group, advance);
      else if (advance.to >= log.start && !has_moved_since)
        count(group, advance, log.start.plus(-log.aborted_before_start));
    }
  };
  ask_log_figures(context_, std::move(logs), {.limit = kLossCheckLimit, .also_unserved = true}, std::move(take));
}

void GroupLosses::postpone(const std::string& group, const Advance& advance) {
  if (context_.view.find(advance.log.id.topic) == nullptr) return;
  Advance& all = postponed_.try_emplace(Position(group, advance.log.id), advance).first->second;
  all.from = std::min(all.from, advance.from);
  all.to = std::max(all.to, advance.to);
  all.committed_ms = std::min(all.committed_ms, advance.committed_ms);
  if (!retry_.is_set()) retry_.set(kLossCheckLimit);
}

/// It needs no room among the checks, because the previous call has timed out by now.
void GroupLosses::ask_postponed() {
  Advances asked;
  asked.reserve(postponed_.size());
  for (const auto& [position, advance] : postponed_) asked.emplace_back(position.first, advance);
  retried_ = std::exchange(postponed_, {});
  ask(std::move(asked), true);
}

void GroupLosses::count(const std::string& group, const Advance& advance, Offset start) {
  const TopicInfo* const topic = context_.view.find(advance.log.id.topic);
  if (topic == nullptr || missed_records(advance.from.value, start.value) == 0) return;
  if (counted_below_.size() == kMostCountedPositions) counted_below_.clear();
  Offset& counted = counted_below_[{group, advance.log.id}];
  const Offset from = std::max(advance.from, counted);
  if (from >= start) return;
  counted = start;
  if (groups_.size() == kMostGroupsWithLosses && !groups_.contains(group)) {
    const auto oldest = std::ranges::min_element(groups_, {}, [](const auto& one) { return one.second.recent_until; });
    store_(oldest->first, std::nullopt);
    groups_.erase(oldest);
  }
  const auto records = static_cast<std::uint64_t>(start.value - from.value);
  const SteadyTime now = context_.clock.steady();
  OfGroup& own = groups_[group];
  own = {own.total + records,
         {recent(group).records + records, topic->name},
         now + kLossIsRecentFor,
         context_.cluster_time().count()};
  store_(group, encode_losses({own.total, own.recent.records, topic->name, own.latest_ms}));
  if (lines_.take(now))
    log_warn(
        "group {:?} may have missed the offsets {} to {} in partition {} of topic '{}': they were deleted before its "
        "commit",
        group, from.value, start.value - 1, advance.log.id.index.value, topic->name);
}

void GroupLosses::forget(const std::string& group) {
  groups_.erase(group);
  std::erase_if(postponed_, [&](const auto& one) { return one.first.first == group; });
  std::erase_if(counted_below_, [&](const auto& one) { return one.first.first == group; });
}

PassedLoss GroupLosses::recent(std::string_view group) const {
  const auto at = groups_.find(group);
  return at != groups_.end() && context_.clock.steady() < at->second.recent_until ? at->second.recent : PassedLoss();
}

std::uint64_t GroupLosses::total(std::string_view group) const {
  const auto at = groups_.find(group);
  return at == groups_.end() ? 0 : at->second.total;
}

}  // namespace sluice::broker
