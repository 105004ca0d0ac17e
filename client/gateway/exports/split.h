// Divides an export request into the records that client/telemetry/topics.h describes.
//
// Invariants: each span, line or metric is in exactly one record, or is counted as rejected. A record is only a plan that
// refers to the request. So a resource that many traces repeat takes no memory until their records are written.
// Pure. Owner: client/gateway/exports.
#pragma once

#include <sluice/record.h>

#include <list>
#include <map>
#include <string>
#include <vector>

#include "client/gateway/exports/items.h"
#include "client/gateway/exports/signals.h"
#include "protocol/base/error.h"

namespace sluice::gateway::otlp {

/// The content of a partial success.
struct Rejections {
  /// It keeps the first few different reasons.
  void add(std::uint64_t count, std::string_view why);

  std::uint64_t items = 0;
  std::string reasons = {};
};

inline constexpr std::size_t kBytesAroundARecord = 640;

struct RecordPlan {
  /// Items that follow each other in the request, with their tags.
  struct Run {
    const Envelope* scope;
    std::string_view items;
  };

  std::string_view service = {};  ///< one of Split::services
  const Envelope* resource = nullptr;
  std::string_view key = {};          ///< a trace's id as bytes, or an instance's id
  std::string_view linked_from = {};  ///< with it, the record has no items
  std::vector<Run> runs = {};
  std::size_t items = 0, most_bytes = 0;
  std::uint64_t highest = 0;  ///< the severity of lines, or the milliseconds of spans
  bool has_error = false;

  /// The memory of the written record, with its headers and the producer's notes about it.
  std::size_t written_bytes() const { return most_bytes + kBytesAroundARecord; }
};

/// Its plans refer to its other members, so it can only be moved.
struct Split {
  Split() = default;
  Split(Split&&) = default;
  Split& operator=(Split&&) = default;

  std::map<std::string, std::string, std::less<>> services;  ///< each telemetry::service_label(), with its former label
  std::list<Envelope> envelopes;
  std::list<RecordPlan> records;
  Rejections rejections;
  std::size_t plan_bytes = 0;    ///< the memory of this object
  std::size_t record_bytes = 0;  ///< the sum of the records' written_bytes()
};

/// `request` is a result of decode(), and must outlive the result. Errors: too_large.
base::Result<Split> split(Signal signal, std::string_view request, Limits limits);

std::string topic_of(Signal signal, std::string_view service);

class RecordWriter {
 public:
  /// The result is valid until the next call.
  Message write(Signal signal, const RecordPlan& plan);

 private:
  void write_value(const RecordPlan& plan);

  std::string key_, value_, header_text_;
  std::vector<Header> headers_;
};

}  // namespace sluice::gateway::otlp
