#include "broker/core/request_figures.h"

#include <algorithm>
#include <utility>

#include "protocol/base/histogram.h"
#include "protocol/base/words.h"

namespace sluice::broker {

bool belongs_to_service(std::string_view subject, std::string_view service) {
  return lower_cased(subject.substr(0, subject.find('.', service.size()))) == service;
}

std::string service_of_subject(std::string_view subject, const std::function<bool(const std::string&)>& is_known) {
  std::string name = lower_cased(subject);
  while (name.find('.') != std::string::npos && !(is_known && is_known(name))) name.resize(name.rfind('.'));
  return name;
}

void RequestSeries::count(RequestEnd how, SteadyTime now) {
  if (!first_) first_ = now;
  const std::int64_t slot = now / kSlot;
  for (newest_ = std::max(newest_, slot - kSlots); newest_ < slot;) slots_[place_of(++newest_)] = {};
  ++slots_[place_of(newest_)].ends[static_cast<std::size_t>(how)];
  ++totals_.ends[static_cast<std::size_t>(how)];
}

void RequestSeries::end(RequestEnd how, Nanos took, SteadyTime now) {
  --under_way_;
  count(how, now);
  // The clocks of two shards may differ by a turn.
  const auto us = static_cast<std::uint64_t>(std::max(took, Nanos(0)).count()) / 1000;
  auto& buckets = slots_[place_of(newest_)].buckets;
  ++buckets[std::min(Histogram::bucket_of(us), buckets.size() - 1)];
  ++totals_
        .buckets[static_cast<std::size_t>(std::ranges::lower_bound(kRequestBoundsUs, us) - kRequestBoundsUs.begin())];
  totals_.sum_us += us;
}

RecentRequests RequestSeries::recent(SteadyTime now) const {
  RecentRequests sum;
  for (std::int64_t slot = std::max<std::int64_t>(0, now / kSlot - kSlots + 1); slot <= newest_; ++slot) {
    const RecentRequests& one = slots_[place_of(slot)];
    for (std::size_t nth = 0; nth < sum.ends.size(); ++nth) sum.ends[nth] += one.ends[nth];
    for (std::size_t nth = 0; nth < sum.buckets.size(); ++nth) sum.buckets[nth] += one.buckets[nth];
  }
  return sum;
}

Nanos RequestSeries::recent_span(SteadyTime now) const {
  return std::clamp<Nanos>(now - first_.value_or(now), std::chrono::seconds(1), (kSlots - 1) * kSlot + now % kSlot);
}

RequestSeries& RequestFigures::series(const std::string& subject, std::string_view version, SteadyTime now) {
  if (const auto found = subjects_.find(subject); found != subjects_.end())
    for (RequestSeries& one : found->second)
      if (one.totals().version == version) return one;
  const std::string service = service_of_subject(subject);
  if (!has_room(service) && now >= next_drop_) drop_quiet(service, now);
  if (!has_room(service)) return shared(kOtherSubjects);
  ++count_;
  ++by_service_[service];
  return subjects_[subject].emplace_front(subject, version);
}

void RequestFigures::refused(const std::string& subject, bool is_served, RequestEnd how, SteadyTime now) {
  const bool is_known =
      is_served || subjects_.contains(subject) || abandoned_.contains(subject) || abandoned_before_.contains(subject);
  (is_known ? series(subject, {}, now) : shared(kUnservedSubjects)).count(how, now);
}

void RequestFigures::abandoned(const std::string& subject) {
  if (abandoned_.size() == kMostAbandoned) abandoned_before_ = std::exchange(abandoned_, {});
  abandoned_.insert(subject);
}

RequestSeries& RequestFigures::shared(std::string_view name) {
  for (RequestSeries& one : shared_)
    if (one.totals().subject == name) return one;
  return shared_.emplace_back(name, "");
}

bool RequestFigures::has_room(const std::string& service) const {
  const auto found = by_service_.find(service);
  return count_ < kMostSeries && (found == by_service_.end() || found->second < kMostSeriesAService);
}

/// A service that has only reached its own limit takes no series from others.
void RequestFigures::drop_quiet(const std::string& for_service, SteadyTime now) {
  next_drop_ = now + std::chrono::seconds(1);
  const bool of_all = count_ == kMostSeries;
  for (auto& [subject, versions] : subjects_) {
    const std::string service = service_of_subject(subject);
    if (!of_all && service != for_service) continue;
    const std::size_t dropped = versions.remove_if([&](const RequestSeries& one) { return one.is_quiet(now); });
    count_ -= dropped;
    by_service_[service] -= dropped;
  }
  std::erase_if(subjects_, [](const auto& one) { return one.second.empty(); });
  std::erase_if(by_service_, [](const auto& one) { return one.second == 0; });
}

}  // namespace sluice::broker
