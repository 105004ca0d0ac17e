#include "broker/core/console/history.h"

#include <algorithm>

namespace sluice::broker {
namespace {

constexpr std::int64_t kMinutesAQuarter = 15;
constexpr std::size_t kBytesOfNode = 96;

template <std::size_t kSize>
void add_to_ring(std::array<float, kSize>& ring, std::int64_t last, std::int64_t at, float value) {
  for (std::int64_t stale = std::max(last, at - std::ssize(ring)) + 1; stale <= at; ++stale)
    ring[static_cast<std::size_t>(stale) % kSize] = 0;
  ring[static_cast<std::size_t>(at) % kSize] += value;
}

template <std::size_t kSize>
float value_in_ring(const std::array<float, kSize>& ring, std::int64_t last, std::int64_t at) {
  return at < 0 || at > last || at <= last - std::ssize(ring) ? 0 : ring[static_cast<std::size_t>(at) % kSize];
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

void History::Series::add(std::int64_t at, float value) {
  if (value != value_in_ring(minutes, minute, at - 1)) changed = at;
  add_to_ring(minutes, minute, at, value);
  add_to_ring(quarters, minute / kMinutesAQuarter, at / kMinutesAQuarter, value);
  minute = at;
}

float History::Series::sum(Span span, std::int64_t step) const {
  return span == Span::hour ? value_in_ring(minutes, minute, step)
                            : value_in_ring(quarters, minute / kMinutesAQuarter, step);
}

void History::record(const Figures& figures) {
  const std::int64_t minute = figures.time_ms / sample_ms_;
  if (minute == samples_.minute || minute < 0) return;
  if (minute < samples_.minute) {
    samples_ = {};
    series_.clear();
    bytes_ = 0;
  }
  samples_.add(minute, 1);
  for (const TopicFigures& topic : figures.topics) {
    if (topic.bytes_a_second == 0) continue;
    add(of_topic(topic.name, "records_in"), topic.records_a_second);
    add(of_topic(topic.name, "bytes_in"), topic.bytes_a_second);
  }
  for (const GroupFigures& group : figures.groups)
    for (const PositionFigures& position : group.positions)
      if (const auto lag = static_cast<double>(position.lag().value_or(0)); lag > 0) {
        add(of_lag(group.id, position.topic), lag);
        add("lag", lag);
      }
  for (const QueueFigures& queue : figures.queues)
    for (const auto& [topic, jobs] : queue.topics) {
      const std::array<double, kOfQueue.size()> values = {static_cast<double>(jobs.ready), jobs.done_a_second,
                                                          jobs.failed_a_second};
      for (std::size_t nth = 0; nth < values.size(); ++nth)
        if (values[nth] > 0) add(of_queue(queue.name, topic, kOfQueue[nth]), values[nth]);
    }
  const Totals totals = totals_of(figures);
  add("records_in", totals.records_a_second);
  add("bytes_in", totals.bytes_a_second);
  add("bytes_out", figures.fetched_a_second);
  add("write_p99_ms", static_cast<double>(totals.write_p99_us) / 1000);
  if (totals.fullest != nullptr)
    add("disk_used_bytes", static_cast<double>(totals.fullest->disk_total_bytes() - totals.fullest->disk_free_bytes()));
  for (const pb::NodeFigures& node : figures.nodes) {
    add("memory_bytes", static_cast<double>(node.memory_bytes()));
    add("connections", static_cast<double>(node.kafka_connections() + node.native_connections()));
  }
}

void History::add(std::string_view name, double value) {
  auto found = series_.find(name);
  if (found == series_.end()) {
    const std::size_t bytes = kBytesOfNode + sizeof(Series) + name.size();
    while (bytes_ + bytes > most_bytes_ && !series_.empty()) drop_oldest();
    bytes_ += bytes;
    found = series_.emplace(name, Series{.changed = samples_.minute}).first;
  }
  found->second.add(samples_.minute, static_cast<float>(value));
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
    bytes_ -= kBytesOfNode + sizeof(Series) + at->second->first.size();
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
    double sum = 0;
    for (const Series* const series : chosen) sum += series->sum(span, step);
    if (const double samples = samples_.sum(span, step); samples > 0) points.values[nth] = sum / samples;
  }
  return points;
}

}  // namespace sluice::broker
