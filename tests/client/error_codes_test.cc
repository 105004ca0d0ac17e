// The library's error codes from 100 on are the protocol's: each of one is one of the other, of the same name.
#include "protocol/native/error_codes.h"

#include <gtest/gtest.h>
#include <sluice/error.h>

namespace sluice::client {
namespace {

/// The compiler wants every code of the library here; those of the protocol that the library lacks give nothing.
std::optional<native::ErrorCode> of_protocol(ErrorCode code) {
  using Native = native::ErrorCode;
  switch (code) {
    case ErrorCode::not_connected:
    case ErrorCode::connection_lost:
    case ErrorCode::closed:
    case ErrorCode::buffer_full:
    case ErrorCode::dropped:
    case ErrorCode::outcome_unknown:
    case ErrorCode::would_deadlock:
    case ErrorCode::decode_failed:
    case ErrorCode::service_error:
    case ErrorCode::encode_failed:
    case ErrorCode::aborted:
    case ErrorCode::cancelled: return std::nullopt;
    case ErrorCode::malformed: return Native::malformed;
    case ErrorCode::corrupt: return Native::corrupt;
    case ErrorCode::unsupported: return Native::unsupported;
    case ErrorCode::invalid_argument: return Native::invalid_argument;
    case ErrorCode::too_large: return Native::too_large;
    case ErrorCode::unsupported_version: return Native::unsupported_version;
    case ErrorCode::protocol_violation: return Native::protocol_violation;
    case ErrorCode::offset_out_of_range: return Native::offset_out_of_range;
    case ErrorCode::offset_not_available: return Native::offset_not_available;
    case ErrorCode::unknown_topic: return Native::unknown_topic;
    case ErrorCode::unknown_topic_id: return Native::unknown_topic_id;
    case ErrorCode::topic_exists: return Native::topic_exists;
    case ErrorCode::invalid_topic: return Native::invalid_topic;
    case ErrorCode::invalid_partitions: return Native::invalid_partitions;
    case ErrorCode::invalid_replication: return Native::invalid_replication;
    case ErrorCode::invalid_setting: return Native::invalid_setting;
    case ErrorCode::fenced_leader_epoch: return Native::fenced_leader_epoch;
    case ErrorCode::unknown_leader_epoch: return Native::unknown_leader_epoch;
    case ErrorCode::out_of_order_sequence: return Native::out_of_order_sequence;
    case ErrorCode::invalid_producer_epoch: return Native::invalid_producer_epoch;
    case ErrorCode::duplicate_sequence: return Native::duplicate_sequence;
    case ErrorCode::invalid_timestamp: return Native::invalid_timestamp;
    case ErrorCode::invalid_record: return Native::invalid_record;
    case ErrorCode::unknown_transaction: return Native::unknown_transaction;
    case ErrorCode::fenced: return Native::fenced;
    case ErrorCode::concurrent_transactions: return Native::concurrent_transactions;
    case ErrorCode::invalid_transaction_state: return Native::invalid_transaction_state;
    case ErrorCode::invalid_transaction_timeout: return Native::invalid_transaction_timeout;
    case ErrorCode::not_in_transaction: return Native::not_in_transaction;
    case ErrorCode::not_verified: return Native::not_verified;
    case ErrorCode::not_attempted: return Native::not_attempted;
    case ErrorCode::unstable_position: return Native::unstable_position;
    case ErrorCode::not_leader: return Native::not_leader;
    case ErrorCode::leadership_lost: return Native::leadership_lost;
    case ErrorCode::not_ready: return Native::not_ready;
    case ErrorCode::busy: return Native::busy;
    case ErrorCode::no_space: return Native::no_space;
    case ErrorCode::limit_reached: return Native::limit_reached;
    case ErrorCode::timed_out: return Native::timed_out;
    case ErrorCode::shutting_down: return Native::shutting_down;
    case ErrorCode::no_responders: return Native::no_responders;
    case ErrorCode::responders_busy: return Native::responders_busy;
    case ErrorCode::responder_gone: return Native::responder_gone;
    case ErrorCode::io_error: return Native::io_error;
    case ErrorCode::not_found: return Native::not_found;
    case ErrorCode::in_use: return Native::in_use;
    case ErrorCode::unknown_group: return Native::unknown_group;
    case ErrorCode::group_not_empty: return Native::group_not_empty;
    case ErrorCode::group_full: return Native::group_full;
    case ErrorCode::unknown_member: return Native::unknown_member;
    case ErrorCode::fenced_member_epoch: return Native::fenced_member_epoch;
    case ErrorCode::stale_member_epoch: return Native::stale_member_epoch;
    case ErrorCode::fenced_instance: return Native::fenced_instance;
    case ErrorCode::unreleased_instance: return Native::unreleased_instance;
    case ErrorCode::unknown_queue: return Native::unknown_queue;
    case ErrorCode::queue_exists: return Native::queue_exists;
    case ErrorCode::name_taken: return Native::name_taken;
    case ErrorCode::lease_lost: return Native::lease_lost;
    case ErrorCode::unauthenticated: return Native::unauthenticated;
    case ErrorCode::unauthorized: return Native::unauthorized;
    case ErrorCode::conflict: return Native::conflict;
    case ErrorCode::internal: return Native::internal;
  }
  return std::nullopt;
}

TEST(ErrorCodesTest, AreTheProtocolsByNumberAndName) {
  for (const native::ErrorInfo& info : native::error_codes()) {
    const auto code = static_cast<ErrorCode>(info.code);
    EXPECT_EQ(of_protocol(code), info.code) << info.name << " is not one of the library's, or has another number there";
    EXPECT_EQ(error_name(code), info.name);
  }
}

TEST(ErrorCodesTest, OfTheLibraryHaveNamesAndAdvice) {
  for (std::uint16_t number = 1; number <= static_cast<std::uint16_t>(ErrorCode::aborted); ++number) {
    const Error error{static_cast<ErrorCode>(number), "it", false, 0};
    EXPECT_NE(error_name(error.code), "unknown") << number;
    EXPECT_NE(error.advice(), "") << number;
    EXPECT_EQ(native::find_error(native::ErrorCode{number}), nullptr) << "a number of both: " << number;
  }
}

}  // namespace
}  // namespace sluice::client
