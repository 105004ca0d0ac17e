#include "broker/core/console/history.h"

#include <algorithm>

namespace sluice::broker {
namespace {

constexpr std::int64_t kMinutesAQuarter = 15;
constexpr std::size_t kBytesOfNode = 96;

template <class Value, std::size_t kSize>
void add_to_ring(std::array<Value, kSize>& ring, std::int64_t last, std::int64_t at, Value value) {
  for (std::int64_t stale = std::max(last, at - std::ssize(ring)) + 1; stale <= at; ++stale)
    ring[static_cast<std::size_t>(stale) % kSize] = 0;
  ring[static_cast<std::size_t>(at) % kSize] += value;
}

template <class Value, std::size_t kSize>
Value value_in_ring(const std::array<Value, kSize>& ring, std::int64_t last, std::int64_t at) {
  return at < 0 || at > last || at <= last - std::ssize(ring) ? 0 : ring[static_cast<std::size_t>(at) % kSize];
}

bool lacks_an_answer(const Figures& figures) {
  for (const QueueFigures& queue : figures.queues)
    for (const auto& [topic, jobs] : queue.topics)
      if (!jobs.is_whole()) return true;
  return !figures.has_all_groups || !std::ranges::all_of(figures.topics, &TopicFigures::has_rates) ||
         !std::ranges::all_of(figures.groups, &GroupFigures::has_all_ends);
}

}  // namespace

std::string History::of_topic(std::string_view topic, std::string_view figure) {
  return std::string(topic).append(" ").append(figure);
}
std::string History::of_lag(std::string_view group, std::string_view topic) {
  return of_topic(topic, "lag ").append(group);
}
std::string History::of_queue(std::string_view queue, std::string_view topic, std::string_view figure) {
  return of_topic(topic, figure).append(" ").append(queue);
}

void History::Series::add(std::int64_t at, float value, bool in_incomplete_sample) {
  if (value != value_in_ring(minutes, minute, at - 1)) changed = at;
  add_to_ring(minutes, minute, at, value);
  add_to_ring(quarters, minute / kMinutesAQuarter, at / kMinutesAQuarter, value);
  const std::uint8_t more = in_incomplete_sample && incomplete_samples(Span::hour, at) == 0 ? 1 : 0;
  add_to_ring(incomplete_minutes, minute, at, more);
  add_to_ring(incomplete_quarters, minute / kMinutesAQuarter, at / kMinutesAQuarter, more);
  minute = at;
}

float History::Series::sum(Span span, std::int64_t step) const {
  return span == Span::hour ? value_in_ring(minutes, minute, step)
                            : value_in_ring(quarters, minute / kMinutesAQuarter, step);
}

int History::Series::incomplete_samples(Span span, std::int64_t step) const {
  return span == Span::hour ? value_in_ring(incomplete_minutes, minute, step)
                            : value_in_ring(incomplete_quarters, minute / kMinutesAQuarter, step);
}

void History::record(const Figures& figures) {
  const std::int64_t minute = figures.time_ms / sample_ms_;
  if (minute == samples_.minute || minute < 0) return;
  if (minute < samples_.minute) {
    samples_ = {};
    series_.clear();
    bytes_ = 0;
  }
  is_incomplete_ = lacks_an_answer(figures);
  samples_.add(minute, 1, is_incomplete_);
  drop_ended();
  for (const TopicFigures& topic : figures.topics) {
    if (!topic.has_rates || (topic.bytes_a_second == 0 && !is_incomplete_)) continue;
    add_sparse(of_topic(topic.name, "records_in"), topic.records_a_second);
    add_sparse(of_topic(topic.name, "bytes_in"), topic.bytes_a_second);
  }
  record_lags(figures);
  for (const QueueFigures& queue : figures.queues)
    for (const auto& [topic, jobs] : queue.topics) {
      if (!jobs.is_whole()) continue;
      const std::array<double, kOfQueue.size()> values = {static_cast<double>(jobs.ready), jobs.done_a_second,
                                                          jobs.failed_a_second};
      for (std::size_t nth = 0; nth < values.size(); ++nth)
        if (values[nth] > 0 || is_incomplete_) add_sparse(of_queue(queue.name, topic, kOfQueue[nth]), values[nth]);
    }
  const Totals totals = totals_of(figures);
  if (totals.without_rates == 0) {
    add("records_in", totals.records_a_second);
    add("bytes_in", totals.bytes_a_second);
  }
  add("bytes_out", figures.fetched_a_second);
  add("write_p99_ms", static_cast<double>(totals.write_p99_us) / 1000);
  if (totals.fullest != nullptr)
    add("disk_used_bytes", static_cast<double>(totals.fullest->disk_total_bytes() - totals.fullest->disk_free_bytes()));
  for (const pb::NodeFigures& node : figures.nodes) {
    add("memory_bytes", static_cast<double>(node.memory_bytes()));
    add("connections", static_cast<double>(node.kafka_connections() + node.native_connections()));
  }
}

void History::record_lags(const Figures& figures) {
  std::uint64_t of_all = 0;
  for (const GroupFigures& group : figures.groups)
    for (auto next = group.positions.begin(); next != group.positions.end();) {
      const std::string& topic = next->topic;
      std::uint64_t lag = 0;
      bool is_known = true;
      for (; next != group.positions.end() && next->topic == topic; ++next) {
        lag += next->lag().value_or(0);
        is_known &= next->end >= 0;
      }
      if (is_known && (lag > 0 || is_incomplete_)) add_sparse(of_lag(group.id, topic), static_cast<double>(lag));
      of_all += lag;
    }
  if (figures.has_all_groups && std::ranges::all_of(figures.groups, &GroupFigures::has_all_ends))
    add("lag", static_cast<double>(of_all));
}

void History::add_sparse(std::string_view name, double value) {
  if (value > 0 || series_.contains(name)) add(name, value);
}

void History::add(std::string_view name, double value) {
  auto found = series_.find(name);
  if (found == series_.end()) {
    const std::size_t bytes = bytes_of(name);
    while (bytes_ + bytes > most_bytes_ && !series_.empty()) drop_oldest();
    bytes_ += bytes;
    found = series_.emplace(name, Series{.changed = samples_.minute}).first;
  }
  found->second.add(samples_.minute, static_cast<float>(value), is_incomplete_);
}

std::size_t History::bytes_of(std::string_view name) { return kBytesOfNode + sizeof(Series) + name.size(); }

void History::drop_ended() {
  const std::int64_t kept =
      longest_ == Span::hour ? std::int64_t{kMinutes} : kMinutesAQuarter * std::int64_t{kQuarters};
  std::erase_if(series_, [&](const auto& named) {
    const bool has_ended = named.second.minute + kept <= samples_.minute;
    if (has_ended) bytes_ -= bytes_of(named.first);
    return has_ended;
  });
}

/// It drops a sixteenth at once, so that a new series costs little on average. Those of the cluster go last.
void History::drop_oldest() {
  std::vector<std::pair<std::int64_t, decltype(series_)::iterator>> all;
  all.reserve(series_.size());
  for (auto at = series_.begin(); at != series_.end(); ++at)
    all.emplace_back(at->first.find(' ') == std::string::npos ? INT64_MAX : at->second.changed, at);
  const auto last = all.begin() + std::ssize(all) / 16;
  std::nth_element(all.begin(), last, all.end(),
                   [](const auto& one, const auto& other) { return one.first < other.first; });
  for (auto at = all.begin(); at <= last; ++at) {
    bytes_ -= bytes_of(at->second->first);
    series_.erase(at->second);
  }
  has_dropped_ = true;
}

History::Points History::points(std::span<const std::string> names, Span span, std::int64_t now_ms) const {
  const std::int64_t step_ms = span == Span::hour ? sample_ms_ : sample_ms_ * kMinutesAQuarter;
  const std::size_t count = span == Span::hour ? kMinutes : kQuarters;
  const std::int64_t first = now_ms / step_ms - static_cast<std::int64_t>(count) + 1;
  Points points{first * step_ms, step_ms, std::vector<std::optional<double>>(count)};
  std::vector<const Series*> chosen;
  for (const std::string& name : names)
    if (const auto found = series_.find(name); found != series_.end()) chosen.push_back(&found->second);
  if (chosen.empty() && has_dropped_) return points;
  for (std::size_t nth = 0; nth < count; ++nth) {
    const std::int64_t step = first + static_cast<std::int64_t>(nth);
    const double complete = double{samples_.sum(span, step)} - samples_.incomplete_samples(span, step);
    bool is_known = complete > 0 || (!chosen.empty() && chosen.size() == names.size());
    double sum = 0;
    for (const Series* const series : chosen) {
      const double samples = complete + series->incomplete_samples(span, step);
      is_known &= samples > 0;
      if (is_known) sum += series->sum(span, step) / samples;
    }
    if (is_known) points.values[nth] = sum;
  }
  return points;
}

}  // namespace sluice::broker
