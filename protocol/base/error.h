// Errors are values. The whole project has one Errc. Kafka's codes exist only in protocol/kafka and in
// the listeners, which translate them. An Error's message says what happened, to what, and what to do.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>

namespace sluice {

enum class Errc {
  // Input that can't be accepted, now or later.
  malformed,         ///< the bytes do not follow their format
  corrupt,           ///< a checksum or an order is wrong
  unsupported,       ///< understood, but not offered here
  invalid_argument,  ///< a value is outside its range
  too_large,         ///< larger than a configured limit
  // The log.
  offset_out_of_range,   ///< below the log's start or beyond its end, according to a ready leader
  offset_not_available,  ///< not known yet; ask again
  unknown_topic,         ///< no such topic or partition
  unknown_topic_id,      ///< no topic with that id
  topic_exists,
  invalid_topic,         ///< an illegal or internal name
  invalid_partitions,    ///< an impossible number of partitions
  invalid_replication,   ///< an impossible replication factor
  fenced_leader_epoch,   ///< the caller's leader epoch is older than ours
  unknown_leader_epoch,  ///< the caller's leader epoch is newer than ours
  // Producers.
  out_of_order_sequence,
  invalid_producer_epoch,
  duplicate_sequence,  ///< a duplicate that is older than the remembered ones
  invalid_timestamp,
  invalid_record,
  // Replication.
  not_leader,       ///< ask again after refreshing metadata
  leadership_lost,  ///< outcome unknown: retry with the same sequence
  not_ready,        ///< starting; ask again
  // Resources.
  busy,           ///< a limit is reached; retry later
  no_space,       ///< the disk is full; service resumes by itself
  limit_reached,  ///< the configured number of these exists already
  timed_out,
  shutting_down,
  // Consumer groups.
  invalid_group,            ///< the group's id can't be used
  unknown_group,            ///< no such group
  group_not_empty,          ///< the group has members
  group_full,               ///< the group has as many members as a group may have
  subscribed,               ///< a member of the group reads the topic
  unknown_member,           ///< not a member, or not any more: join again
  member_id_required,       ///< join again with the id that the answer has
  fenced_instance,          ///< another member has taken this instance's place
  illegal_generation,       ///< the group has gone on to another generation
  rebalance_in_progress,    ///< join again
  inconsistent_protocol,    ///< the member and the group have no protocol in common
  invalid_session_timeout,  ///< outside of the allowed range
  metadata_too_large,       ///< the text beside a position is too long
  fenced_member_epoch,      ///< the member's epoch is not the group's: join again
  stale_member_epoch,       ///< the request has an earlier epoch of the member
  unreleased_instance,      ///< another member has the instance, and has not left
  unsupported_assignor,
  invalid_pattern,  ///< not a regular expression
  // Requests between clients.
  no_responders,    ///< nobody serves the subject
  responders_busy,  ///< all responders of the subject have as many requests as they accept
  responder_gone,   ///< the responder with the request went away: the outcome is unknown
  // Access. Kafka has a code for each type of resource.
  unauthenticated,     ///< the client has not logged in, or its login is wrong
  unauthorized,        ///< the caller lacks a right on the cluster, a service or a key
  topic_unauthorized,  ///< the caller lacks a right on the topic
  group_unauthorized,  ///< the caller lacks a right on the consumer group
  // Compaction and transactions.
  against_policy,               ///< the topic's cleanup.policy does not allow this
  unknown_transaction,          ///< no such transactional id, or it has another producer id
  producer_fenced,              ///< the transactional id has a newer epoch
  concurrent_transactions,      ///< the last transaction is still ending; ask again
  invalid_transaction_state,    ///< the request does not fit the state of the transaction
  invalid_transaction_timeout,  ///< outside of the allowed range
  not_in_transaction,           ///< the partition is not in the open transaction, which must abort
  not_verified,                 ///< the coordinator could not confirm the transaction; ask again
  not_attempted,                ///< another part of the request failed
  unstable_position,            ///< an open transaction has a position for this partition; ask again
  transaction_unauthorized,     ///< the caller lacks a right on the transactional id
  // Work queues.
  unknown_queue,  ///< no such queue, or it has another id
  queue_exists,
  name_taken,  ///< a consumer group has the queue's name, or a queue has the consumer group's
  lease_lost,  ///< the worker does not hold the job, which may run again
  // The machine.
  io_error,   ///< the device failed; see the message
  not_found,  ///< no such file or directory
  in_use,     ///< locked by another process
  config,     ///< a setting is wrong
  conflict,   ///< a row does not have the revision that its write expects
  internal,
};

/// The Errc's name in the source, for example "offset_out_of_range".
std::string_view errc_name(Errc code);

/// The public headers of libsluice define names like these in `sluice` for its users. So every folder's
/// namespace imports them from here. Code in `sluice` itself writes base::Error and base::Result.
namespace base {
/// Tells errors of one code apart where their remedies differ. The numbers are those of the wire and of sluice/error.h.
enum class Cause : std::uint32_t {
  none = 0,
  damaged_partition = 1,  ///< the partition has stopped serving after a disk error
  user_limit = 2,         ///< the user has taken its share of connections, partitions or bytes
  name_lookup = 3,        ///< the host's name has no address, or no name server answers
  tls_handshake = 4,      ///< the server has no TLS, or the handshake has failed
  bad_certificate = 5,    ///< the server's certificate has expired, has another name, or is not valid otherwise
  unknown_ca = 6,         ///< the server's certificate is from no trusted CA
  other_ca = 7,           ///< the server's certificate is not from the CA with the given hash
  unknown_partition = 8,  ///< the topic exists, but has no such partition
};

struct MissingRight {
  std::string operation = {}, resource = {};  ///< such as `write` and `topic`; empty = the error is no denial
  std::string grant = {};                     ///< the flags of `sluice auth allow`; empty = another command is needed
};

/// Programs decide by these fields, and never by the words of a message.
struct ErrorDetail {
  Cause cause = Cause::none;
  std::string subject = {};  ///< the key, topic or setting that the error is about
  MissingRight missing_right = {};
};
std::shared_ptr<const ErrorDetail> shared(ErrorDetail detail);

struct Error {
  Errc code = Errc::internal;
  std::string message;
  std::shared_ptr<const ErrorDetail> detail =
      {};  ///< a pointer, because few errors have one and each Result has the room

  Cause cause() const;
  std::string_view subject() const;
};

template <class T>
using Result = tl::expected<T, Error>;
}  // namespace base

namespace storage {
using base::Error, base::Result;
}
namespace kafka {
using base::Error, base::Result;
}
namespace native {
using base::Error, base::Result;
}
namespace broker {
using base::Error, base::Result;
}
namespace sim {
using base::Error, base::Result;
}

/// `return fail(Errc::malformed, "batch length 12 is shorter than its header (61 bytes)");`
inline tl::unexpected<base::Error> fail(Errc code, std::string message) {
  return tl::unexpected<base::Error>(base::Error{code, std::move(message)});
}
/// `return fail(Errc::conflict, "...", {.subject = key});`
tl::unexpected<base::Error> fail(Errc code, std::string message, base::ErrorDetail detail);
/// Passes an error on. `doing` says in a few words what was being done, and precedes the message.
inline tl::unexpected<base::Error> fail(std::string_view doing, base::Error error) {
  error.message = std::string(doing) + ": " + error.message;
  return tl::unexpected<base::Error>(std::move(error));
}
inline tl::unexpected<base::Error> fail(base::Error error) { return tl::unexpected<base::Error>(std::move(error)); }

}  // namespace sluice
