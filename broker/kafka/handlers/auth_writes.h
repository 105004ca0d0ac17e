// The handlers of ACLs, SCRAM credentials and quotas share this code. They read the thread's view of `_auth`, and write
// rows.
//
// Invariants: the rows of one element of a request are written together or not at all. Elements take effect in their
// order. One write is under way at a time. Thread safety: the call's thread. Owner: broker/kafka.
#pragma once

#include <cstddef>
#include <tl/expected.hpp>
#include <vector>

#include "broker/api/table_api.h"
#include "broker/core/access/auth_view.h"
#include "broker/kafka/handlers.h"

namespace sluice::broker {

inline const AuthView& auth_view_of(const KafkaCall& call) { return call.broker().access().view(); }

/// The refusal for a caller that lacks the API's right on the cluster. Its code is `none` if the caller has the right.
Refusal cluster_refusal(const KafkaCall& call);

/// Sets the fields `error_code` and `error_message` of a response, or of one of its results.
template <class Entry>
void set_refusal(Entry& entry, const Refusal& refusal) {
  entry.error_code = refusal.code;
  if (refusal.code != kafka::ErrorCode::none) entry.error_message = refusal.message;
}

inline tl::unexpected<Refusal> refused_with(kafka::ErrorCode code, std::string message) {
  return tl::unexpected(Refusal{code, std::move(message)});
}

/// The rows that one element of a request changes. There are none if the table is as the element wants it.
using PlannedRows = tl::expected<std::vector<RowChange>, Refusal>;

struct AuthWrites {
  std::size_t elements = 0;
  /// It is called again for the same element if a row did not have the expected revision.
  UniqueFunction<PlannedRows(const AuthView& view, std::size_t element)> plan;
  /// Gets the outcome of each element, and replies.
  UniqueFunction<void(KafkaCall& call, const std::vector<Refusal>& outcomes)> finish;
  bool validate_only = false;
};

/// Plans and writes all elements, many in one write. If the caller lacks the API's right, all elements are refused. If
/// a write fails, its elements and all later ones get its error.
void write_auth_rows(CallPtr call, AuthWrites writes);

}  // namespace sluice::broker
