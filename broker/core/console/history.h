// Series of figures over time: one value a minute for an hour, and one every 15 minutes for a day. Pure.
//
// A series that gets no value in a sample has 0 there, so quiet topics take no memory. If the sample lacks the answer
// of a leader, such a series has a gap instead. A partial sum is never stored. Invariant: all series together take
// at most `most_bytes`. Beyond that, those that changed least recently are dropped. A series also ends when its last
// value is older than the longest span. Owner: Survey.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/core/console/figures.h"

namespace sluice::broker {

class History {
 public:
  static constexpr std::size_t kMinutes = 60, kQuarters = 96;
  enum class Span : std::uint8_t { hour, day };
  struct Points {
    std::int64_t from_ms = 0, step_ms = 0;
    std::vector<std::optional<double>> values;  ///< nullopt: no sample was taken, or it lacks the figure
  };

  /// The length of a sample in the history of the last five minutes.
  static constexpr std::int64_t kRecentSampleMs = 5'000;

  /// The names here assume a sample each minute. With another `sample_ms`, all spans shrink in proportion.
  explicit History(std::size_t most_bytes = 16U << 20, std::int64_t sample_ms = 60'000, Span longest = Span::day)
      : most_bytes_(most_bytes), sample_ms_(sample_ms), longest_(longest) {}

  /// Takes the rates of `figures` as the sample of their minute. A second sample of a minute is ignored, and a clock that
  /// has gone back begins a new history.
  void record(const Figures& figures);
  /// The sum of some series. The last value is that of the minute, or the quarter, of `now_ms`.
  Points points(std::span<const std::string> names, Span span, std::int64_t now_ms) const;
  std::size_t bytes() const { return bytes_; }

  /// The figures of the cluster have these names.
  static constexpr std::array<std::string_view, 8> kOfCluster = {
      "records_in", "bytes_in", "bytes_out", "write_p99_ms", "lag", "disk_used_bytes", "memory_bytes", "connections"};
  /// `figure` is records_in or bytes_in.
  static std::string of_topic(std::string_view topic, std::string_view figure);
  static std::string of_lag(std::string_view group, std::string_view topic);
  static constexpr std::array<std::string_view, 3> kOfQueue = {"ready", "done", "failed"};
  static std::string of_queue(std::string_view queue, std::string_view topic, std::string_view figure);

 private:
  /// The sums of each minute and quarter. Both are rings, and have nothing that is older than their length.
  struct Series {
    std::array<float, kMinutes> minutes = {};
    std::array<float, kQuarters> quarters = {};
    std::int64_t minute = 0, changed = 0;  ///< of the last value, and of the last one that differed
    /// These count the incomplete samples in which the series has got a value.
    std::array<std::uint8_t, kMinutes> incomplete_minutes = {};
    std::array<std::uint8_t, kQuarters> incomplete_quarters = {};

    void add(std::int64_t at, float value, bool in_incomplete_sample);
    float sum(Span span, std::int64_t step) const;
    int incomplete_samples(Span span, std::int64_t step) const;
  };
  void record_lags(const Figures& figures);
  void add(std::string_view name, double value);
  /// The same, but a 0 makes no new series.
  void add_sparse(std::string_view name, double value);
  void drop_oldest();
  void drop_ended();
  static std::size_t bytes_of(std::string_view name);

  const std::size_t most_bytes_;
  const std::int64_t sample_ms_;
  const Span longest_;
  Series samples_;  ///< has 1 for each sample
  std::map<std::string, Series, std::less<>> series_;
  std::size_t bytes_ = 0;
  bool has_dropped_ = false;
  bool is_incomplete_ = false;  ///< the last sample
};

}  // namespace sluice::broker
