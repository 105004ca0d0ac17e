#include "protocol/base/error.h"

namespace sluice {

std::string_view errc_name(Errc code) {
  switch (code) {
    case Errc::malformed: return "malformed";
    case Errc::corrupt: return "corrupt";
    case Errc::unsupported: return "unsupported";
    case Errc::invalid_argument: return "invalid_argument";
    case Errc::too_large: return "too_large";
    case Errc::offset_out_of_range: return "offset_out_of_range";
    case Errc::offset_not_available: return "offset_not_available";
    case Errc::unknown_topic: return "unknown_topic";
    case Errc::unknown_topic_id: return "unknown_topic_id";
    case Errc::topic_exists: return "topic_exists";
    case Errc::invalid_topic: return "invalid_topic";
    case Errc::invalid_partitions: return "invalid_partitions";
    case Errc::invalid_replication: return "invalid_replication";
    case Errc::fenced_leader_epoch: return "fenced_leader_epoch";
    case Errc::unknown_leader_epoch: return "unknown_leader_epoch";
    case Errc::out_of_order_sequence: return "out_of_order_sequence";
    case Errc::invalid_producer_epoch: return "invalid_producer_epoch";
    case Errc::duplicate_sequence: return "duplicate_sequence";
    case Errc::invalid_timestamp: return "invalid_timestamp";
    case Errc::invalid_record: return "invalid_record";
    case Errc::not_leader: return "not_leader";
    case Errc::leadership_lost: return "leadership_lost";
    case Errc::not_ready: return "not_ready";
    case Errc::busy: return "busy";
    case Errc::no_space: return "no_space";
    case Errc::limit_reached: return "limit_reached";
    case Errc::timed_out: return "timed_out";
    case Errc::shutting_down: return "shutting_down";
    case Errc::invalid_group: return "invalid_group";
    case Errc::unknown_group: return "unknown_group";
    case Errc::group_not_empty: return "group_not_empty";
    case Errc::group_full: return "group_full";
    case Errc::subscribed: return "subscribed";
    case Errc::unknown_member: return "unknown_member";
    case Errc::member_id_required: return "member_id_required";
    case Errc::fenced_instance: return "fenced_instance";
    case Errc::illegal_generation: return "illegal_generation";
    case Errc::rebalance_in_progress: return "rebalance_in_progress";
    case Errc::inconsistent_protocol: return "inconsistent_protocol";
    case Errc::invalid_session_timeout: return "invalid_session_timeout";
    case Errc::metadata_too_large: return "metadata_too_large";
    case Errc::fenced_member_epoch: return "fenced_member_epoch";
    case Errc::stale_member_epoch: return "stale_member_epoch";
    case Errc::unreleased_instance: return "unreleased_instance";
    case Errc::unsupported_assignor: return "unsupported_assignor";
    case Errc::invalid_pattern: return "invalid_pattern";
    case Errc::no_responders: return "no_responders";
    case Errc::responders_busy: return "responders_busy";
    case Errc::responder_gone: return "responder_gone";
    case Errc::unauthenticated: return "unauthenticated";
    case Errc::unauthorized: return "unauthorized";
    case Errc::topic_unauthorized: return "topic_unauthorized";
    case Errc::group_unauthorized: return "group_unauthorized";
    case Errc::against_policy: return "against_policy";
    case Errc::unknown_transaction: return "unknown_transaction";
    case Errc::producer_fenced: return "producer_fenced";
    case Errc::concurrent_transactions: return "concurrent_transactions";
    case Errc::invalid_transaction_state: return "invalid_transaction_state";
    case Errc::invalid_transaction_timeout: return "invalid_transaction_timeout";
    case Errc::not_in_transaction: return "not_in_transaction";
    case Errc::not_verified: return "not_verified";
    case Errc::not_attempted: return "not_attempted";
    case Errc::unstable_position: return "unstable_position";
    case Errc::transaction_unauthorized: return "transaction_unauthorized";
    case Errc::unknown_queue: return "unknown_queue";
    case Errc::queue_exists: return "queue_exists";
    case Errc::name_taken: return "name_taken";
    case Errc::lease_lost: return "lease_lost";
    case Errc::io_error: return "io_error";
    case Errc::not_found: return "not_found";
    case Errc::in_use: return "in_use";
    case Errc::conflict: return "conflict";
    case Errc::config: return "config";
    case Errc::internal: return "internal";
  }
  return "unknown";
}

std::shared_ptr<const base::ErrorDetail> base::shared(ErrorDetail detail) {
  return std::make_shared<const ErrorDetail>(std::move(detail));
}

base::Cause base::Error::cause() const { return detail ? detail->cause : Cause::none; }

std::string_view base::Error::subject() const { return detail ? std::string_view(detail->subject) : ""; }

tl::unexpected<base::Error> fail(Errc code, std::string message, base::ErrorDetail detail) {
  return fail(base::Error{code, std::move(message), base::shared(std::move(detail))});
}

}  // namespace sluice
