#include "protocol/native/error_codes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "protocol/base/check.h"
#include "protocol/base/utf8.h"
#include "protocol/native/error_details.h"
#include "protocol/native/session.pb.h"

namespace sluice::native {
namespace {

using C = ErrorCode;

/// If several codes have the same Errc, to_native returns the first of them.
constexpr std::array kErrors = {
    ErrorInfo{C::malformed, "malformed", Errc::malformed, false},
    // It may arrive intact if it is sent again.
    ErrorInfo{C::corrupt, "corrupt", Errc::corrupt, true},
    ErrorInfo{C::unsupported, "unsupported", Errc::unsupported, false},
    ErrorInfo{C::invalid_argument, "invalid_argument", Errc::invalid_argument, false},
    ErrorInfo{C::too_large, "too_large", Errc::too_large, false},
    ErrorInfo{C::unsupported_version, "unsupported_version", Errc::unsupported, false},
    ErrorInfo{C::protocol_violation, "protocol_violation", Errc::malformed, false},

    ErrorInfo{C::offset_out_of_range, "offset_out_of_range", Errc::offset_out_of_range, false},
    ErrorInfo{C::offset_not_available, "offset_not_available", Errc::offset_not_available, true},
    ErrorInfo{C::unknown_topic, "unknown_topic", Errc::unknown_topic, false},
    ErrorInfo{C::unknown_topic_id, "unknown_topic_id", Errc::unknown_topic_id, false},
    ErrorInfo{C::topic_exists, "topic_exists", Errc::topic_exists, false},
    ErrorInfo{C::invalid_topic, "invalid_topic", Errc::invalid_topic, false},
    ErrorInfo{C::invalid_partitions, "invalid_partitions", Errc::invalid_partitions, false},
    ErrorInfo{C::invalid_replication, "invalid_replication", Errc::invalid_replication, false},
    ErrorInfo{C::invalid_setting, "invalid_setting", Errc::config, false},
    ErrorInfo{C::fenced_leader_epoch, "fenced_leader_epoch", Errc::fenced_leader_epoch, true},
    ErrorInfo{C::unknown_leader_epoch, "unknown_leader_epoch", Errc::unknown_leader_epoch, true},

    ErrorInfo{C::out_of_order_sequence, "out_of_order_sequence", Errc::out_of_order_sequence, false},
    ErrorInfo{C::invalid_producer_epoch, "invalid_producer_epoch", Errc::invalid_producer_epoch, false},
    ErrorInfo{C::duplicate_sequence, "duplicate_sequence", Errc::duplicate_sequence, false},
    ErrorInfo{C::invalid_timestamp, "invalid_timestamp", Errc::invalid_timestamp, false},
    ErrorInfo{C::invalid_record, "invalid_record", Errc::invalid_record, false},
    ErrorInfo{C::unknown_transaction, "unknown_transaction", Errc::unknown_transaction, false},
    ErrorInfo{C::fenced, "fenced", Errc::producer_fenced, false},
    ErrorInfo{C::concurrent_transactions, "concurrent_transactions", Errc::concurrent_transactions, true},
    ErrorInfo{C::invalid_transaction_state, "invalid_transaction_state", Errc::invalid_transaction_state, false},
    ErrorInfo{C::invalid_transaction_timeout, "invalid_transaction_timeout", Errc::invalid_transaction_timeout, false},
    ErrorInfo{C::not_in_transaction, "not_in_transaction", Errc::not_in_transaction, false},
    ErrorInfo{C::not_verified, "not_verified", Errc::not_verified, true},
    ErrorInfo{C::not_attempted, "not_attempted", Errc::not_attempted, false},
    ErrorInfo{C::unstable_position, "unstable_position", Errc::unstable_position, true},

    ErrorInfo{C::not_leader, "not_leader", Errc::not_leader, true},
    ErrorInfo{C::leadership_lost, "leadership_lost", Errc::leadership_lost, true},
    ErrorInfo{C::not_ready, "not_ready", Errc::not_ready, true},

    ErrorInfo{C::busy, "busy", Errc::busy, true},
    ErrorInfo{C::no_space, "no_space", Errc::no_space, true},
    ErrorInfo{C::limit_reached, "limit_reached", Errc::limit_reached, false},
    ErrorInfo{C::timed_out, "timed_out", Errc::timed_out, true},
    ErrorInfo{C::shutting_down, "shutting_down", Errc::shutting_down, true},

    // A responder may come later. The caller knows how long that is worth waiting for.
    ErrorInfo{C::no_responders, "no_responders", Errc::no_responders, true},
    ErrorInfo{C::responders_busy, "responders_busy", Errc::responders_busy, true},
    // The responder may have done the work. Only the caller knows whether doing it twice is harmless.
    ErrorInfo{C::responder_gone, "responder_gone", Errc::responder_gone, false},

    // A member that is unknown or at another epoch joins again.
    ErrorInfo{C::unknown_group, "unknown_group", Errc::unknown_group, false},
    ErrorInfo{C::group_not_empty, "group_not_empty", Errc::group_not_empty, false},
    ErrorInfo{C::group_full, "group_full", Errc::group_full, false},
    ErrorInfo{C::unknown_member, "unknown_member", Errc::unknown_member, false},
    ErrorInfo{C::fenced_member_epoch, "fenced_member_epoch", Errc::fenced_member_epoch, false},
    ErrorInfo{C::stale_member_epoch, "stale_member_epoch", Errc::stale_member_epoch, false},
    ErrorInfo{C::fenced_instance, "fenced_instance", Errc::fenced_instance, false},
    ErrorInfo{C::unreleased_instance, "unreleased_instance", Errc::unreleased_instance, true},

    ErrorInfo{C::unknown_queue, "unknown_queue", Errc::unknown_queue, false},
    ErrorInfo{C::queue_exists, "queue_exists", Errc::queue_exists, false},
    ErrorInfo{C::name_taken, "name_taken", Errc::name_taken, false},
    ErrorInfo{C::lease_lost, "lease_lost", Errc::lease_lost, false},

    ErrorInfo{C::unauthenticated, "unauthenticated", Errc::unauthenticated, false},
    ErrorInfo{C::unauthorized, "unauthorized", Errc::unauthorized, false},

    ErrorInfo{C::io_error, "io_error", Errc::io_error, true},
    ErrorInfo{C::not_found, "not_found", Errc::not_found, false},
    ErrorInfo{C::in_use, "in_use", Errc::in_use, false},
    ErrorInfo{C::conflict, "conflict", Errc::conflict, false},
    ErrorInfo{C::internal, "internal", Errc::internal, false},
};

}  // namespace

std::span<const ErrorInfo> error_codes() { return kErrors; }

const ErrorInfo* find_error(ErrorCode code) {
  const auto found = std::lower_bound(kErrors.begin(), kErrors.end(), code,
                                      [](const ErrorInfo& info, ErrorCode wanted) { return info.code < wanted; });
  return found != kErrors.end() && found->code == code ? &*found : nullptr;
}

std::string_view error_name(ErrorCode code) {
  const ErrorInfo* info = find_error(code);
  return info ? info->name : "unknown";
}

bool is_retriable(ErrorCode code) {
  const ErrorInfo* info = find_error(code);
  return info && info->retriable;
}

ErrorCode to_native(Errc code) {
  for (const ErrorInfo& info : kErrors) {
    if (info.errc == code) return info.code;
  }
  switch (code) {
    // These concern members of Kafka's classic protocol, which native clients are not.
    case Errc::member_id_required:
    case Errc::illegal_generation:
    case Errc::rebalance_in_progress:
    case Errc::inconsistent_protocol:
    case Errc::invalid_session_timeout:
    case Errc::unsupported_assignor:
    // These have their reason in the message.
    case Errc::invalid_group:
    case Errc::subscribed:
    case Errc::against_policy:
    case Errc::metadata_too_large:
    case Errc::invalid_pattern: return ErrorCode::invalid_argument;
    case Errc::topic_unauthorized:
    case Errc::transaction_unauthorized:
    case Errc::group_unauthorized: return ErrorCode::unauthorized;
    default: return ErrorCode::internal;
  }
}

Errc to_errc(ErrorCode code) {
  const ErrorInfo* info = find_error(code);
  return info ? info->errc : Errc::internal;
}

void fill_error(pb::Error& into, ErrorCode code, std::string_view message) {
  into.set_code(static_cast<std::uint32_t>(code));
  into.set_message(to_utf8(message));  // it may quote a path, or a name that a client of Kafka has chosen
  into.set_retriable(is_retriable(code));
}

void fill_error(pb::Error& into, const Error& error) {
  fill_error(into, to_native(error.code), error.message);
  if (error.detail) fill_detail(into, *error.detail);
}

Error to_error(const pb::Error& told) {
  const ErrorCode code{told.code()};
  if (find_error(code)) return {to_errc(code), told.message(), detail_of(told)};
  return {Errc::internal, fmt::format("{} (error {}, which is not known here)", told.message(), told.code())};
}

}  // namespace sluice::native
