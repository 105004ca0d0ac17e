// Counts the requests between clients by subject and version. Each pair is a series, with totals for the metrics and with
// the figures of the last minute for people.
//
// Invariants: the series are bounded, in all and for each service. Only a subject that somebody serves, or has served, gets
// one. When room is short, quiet series make way, and the remaining requests count as kOtherSubjects. Counting in an
// existing series allocates nothing. Pure. Owner: Responders (broker/service/requests). Thread safety: one thread.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "protocol/base/clock.h"

namespace sluice::broker {

/// The ways in which a request ends. `error` is a server's own error.
enum class RequestEnd : std::uint8_t { ok, error, timed_out, responder_gone, no_responders, busy, too_large };
inline constexpr std::array<std::string_view, 7> kRequestEnds = {
    "ok", "error", "timed_out", "responder_gone", "no_responders", "busy", "too_large"};
using RequestCounts = std::array<std::uint64_t, kRequestEnds.size()>;

/// These two stand for many subjects. No subject has such a name.
inline constexpr std::string_view kOtherSubjects = "(other)", kUnservedSubjects = "(unserved)";
constexpr bool stands_for_many(std::string_view subject) {
  return subject == kOtherSubjects || subject == kUnservedSubjects;
}

/// The upper bounds of the buckets in the metrics.
inline constexpr std::array<std::uint64_t, 14> kRequestBoundsUs = {
    100, 250, 1'000, 2'500, 5'000, 10'000, 25'000, 50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 10'000'000};

struct RequestTotals {
  std::string subject, version;
  RequestCounts ends = {};
  std::array<std::uint64_t, kRequestBoundsUs.size() + 1> buckets = {};  ///< the last one has no bound
  std::uint64_t sum_us = 0;
};

struct RecentRequests {
  RequestCounts ends = {};
  /// The first buckets of a Histogram of microseconds. They reach to 9 minutes.
  std::array<std::uint32_t, 216> buckets = {};
};

class RequestSeries {
 public:
  RequestSeries(std::string_view subject, std::string_view version)
      : totals_{std::string(subject), std::string(version)} {}

  /// A server has a request. The series stays until end() is called for it.
  void begin() { ++under_way_; }
  void end(RequestEnd how, Nanos took, SteadyTime now);
  /// Counts a request without a time.
  void count(RequestEnd how, SteadyTime now);

  const RequestTotals& totals() const { return totals_; }
  /// The requests of the last 50 to 60 seconds.
  RecentRequests recent(SteadyTime now) const;
  /// The time that recent() covers. It is shorter in a new series, but at least a second.
  Nanos recent_span(SteadyTime now) const;
  bool is_quiet(SteadyTime now) const { return under_way_ == 0 && now / kSlot - newest_ >= kSlots; }

 private:
  static constexpr Nanos kSlot = std::chrono::seconds(10);
  static constexpr std::int64_t kSlots = 6;
  static std::size_t place_of(std::int64_t slot) { return static_cast<std::size_t>(slot % kSlots); }

  RequestTotals totals_;
  std::array<RecentRequests, kSlots> slots_ = {};
  std::int64_t newest_ = 0;  ///< the number of the last request's slot
  std::optional<SteadyTime> first_;
  std::size_t under_way_ = 0;
};

class RequestFigures {
 public:
  static constexpr std::size_t kMostSeries = 1'000, kMostSeriesAService = 250, kMostAbandoned = 1'000;

  /// The series of a subject that is served. It is valid until the next call, or while it has requests under way.
  RequestSeries& series(const std::string& subject, std::string_view version, SteadyTime now);
  /// Counts a request that no server got.
  void refused(const std::string& subject, bool is_served, RequestEnd how, SteadyTime now);
  /// A subject has lost its servers. The requests that fail now still count under its name.
  void abandoned(const std::string& subject);

  template <class Visit>
  void for_each(Visit visit) const {
    for (const auto& [subject, versions] : subjects_)
      for (const RequestSeries& one : versions) visit(one);
    for (const RequestSeries& one : shared_) visit(one);
  }

 private:
  RequestSeries& shared(std::string_view name);
  bool has_room(const std::string& service) const;
  void drop_quiet(const std::string& for_service, SteadyTime now);

  std::unordered_map<std::string, std::list<RequestSeries>> subjects_;
  std::list<RequestSeries> shared_;  ///< kOtherSubjects and kUnservedSubjects, from their first request on
  std::unordered_map<std::string, std::size_t> by_service_;
  std::size_t count_ = 0;
  std::unordered_set<std::string> abandoned_, abandoned_before_;
  SteadyTime next_drop_{0};
};

/// Whether the subject begins with the words of the service, which is in lower case.
bool belongs_to_service(std::string_view subject, std::string_view service);
/// The service under which a list shows a subject: the longest one that `is_known`, or else the first word. It is in lower case.
std::string service_of_subject(std::string_view subject, const std::function<bool(const std::string&)>& is_known = {});

}  // namespace sluice::broker
