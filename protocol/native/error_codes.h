// The native protocol's error codes. Their numbers are stable and do not depend
// on Errc. Each hundred is a family of errors. docs/internals/protocol.md lists the codes
// with the client's reaction to each, and a test compares the list with this one.
// Invariants: a number is never reused, and every Errc has exactly one code. Owner: protocol/native.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "protocol/base/error.h"

namespace sluice::native {

namespace pb {
class Error;
}

enum class ErrorCode : std::uint32_t {
  // The frame or the request can't be accepted as it is.
  malformed = 100,
  corrupt = 101,
  unsupported = 102,
  invalid_argument = 103,
  too_large = 104,
  unsupported_version = 105,
  protocol_violation = 106,  ///< valid, but in the wrong order: the connection is closed
  // Topics, partitions, offsets.
  offset_out_of_range = 200,
  offset_not_available = 201,
  unknown_topic = 202,
  unknown_topic_id = 203,
  topic_exists = 204,
  invalid_topic = 205,
  invalid_partitions = 206,
  invalid_replication = 207,
  invalid_setting = 208,
  fenced_leader_epoch = 209,
  unknown_leader_epoch = 210,
  // Producers and their records.
  out_of_order_sequence = 300,
  invalid_producer_epoch = 301,
  duplicate_sequence = 302,
  invalid_timestamp = 303,
  invalid_record = 304,
  unknown_transaction = 305,
  fenced = 306,  ///< another writer has taken the transactional id
  concurrent_transactions = 307,
  invalid_transaction_state = 308,
  invalid_transaction_timeout = 309,
  not_in_transaction = 310,
  not_verified = 311,
  not_attempted = 312,
  unstable_position = 313,
  // Where to ask.
  not_leader = 400,
  leadership_lost = 401,
  not_ready = 402,
  // Limits and time.
  busy = 500,
  no_space = 501,
  limit_reached = 502,
  timed_out = 503,
  shutting_down = 504,
  // Requests between clients.
  no_responders = 600,
  responders_busy = 601,
  responder_gone = 602,
  // Consumer groups.
  unknown_group = 700,
  group_not_empty = 701,
  group_full = 702,
  unknown_member = 703,
  fenced_member_epoch = 704,
  stale_member_epoch = 705,
  fenced_instance = 706,
  unreleased_instance = 707,
  // Work queues.
  unknown_queue = 710,
  queue_exists = 711,
  name_taken = 712,  ///< queues and consumer groups share their names
  lease_lost = 713,  ///< the worker does not hold the job, which may run again
  // Access.
  unauthenticated = 800,
  unauthorized = 801,
  // The machine.
  io_error = 900,
  not_found = 901,
  in_use = 902,
  conflict = 903,
  internal = 999,
};

struct ErrorInfo {
  ErrorCode code;
  std::string_view name;
  Errc errc;       ///< its meaning within the project
  bool retriable;  ///< the same request may succeed later, or at another node
};
/// All of them, ascending.
std::span<const ErrorInfo> error_codes();

/// Returns nullptr for a number that this version does not know.
const ErrorInfo* find_error(ErrorCode code);
/// The code's name, or "unknown".
std::string_view error_name(ErrorCode code);
bool is_retriable(ErrorCode code);

ErrorCode to_native(Errc code);
/// Converts a code that may come from a newer node. An unknown code becomes `internal`.
Errc to_errc(ErrorCode code);

/// Sets the code, the message, and whether the error is retriable.
void fill_error(pb::Error& into, ErrorCode code, std::string_view message);
void fill_error(pb::Error& into, const Error& error);
/// Converts an error from a node, with its message and Errc. If the code is unknown here, the message has its number.
Error to_error(const pb::Error& told);

}  // namespace sluice::native
