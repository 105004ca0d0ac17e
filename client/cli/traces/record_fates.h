// Says what a consumer group or a queue has done with a record, and so why a span is missing. Pure.
#pragma once

#include <sluice/admin.h>
#include <sluice/queues.h>

#include <optional>
#include <string>
#include <vector>

#include "client/cli/traces/span.h"
#include "protocol/platform/job_id.h"

namespace sluice::cli {

struct Fate {
  std::string kind;  ///< `group`, `queue` or `topic`
  std::string name;
  /// A group has `not_reached`, `failing`, `passed` or `deleted`, and a queue the state of its job. A topic has `deleted`,
  /// `uncommitted`, `aborted`, `not_found` or `hidden`. Each of them may be `unknown`.
  std::string state;
  std::string text;
  std::string next = {};  ///< a command
};

struct TracedRecord {
  JobIdParts id;
  bool is_deleted = false;
  std::int64_t time_ms = -1;                ///< -1: unknown
  std::vector<const Span*> consumers = {};  ///< their spans for this record
};

/// Returns nothing if the group does not read the topic, or if its spans tell all.
std::optional<Fate> fate_in_group(const TracedRecord& record, const std::string& name, const GroupDescription& group,
                                  std::int64_t now_ms);
/// `cause` says why the queue's jobs don't move, and may be empty.
Fate fate_in_queue(const std::string& name, const JobInfo& job, std::string_view cause, std::int64_t now_ms);

}  // namespace sluice::cli
