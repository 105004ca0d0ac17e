// One function per kind of question. It turns bytes into the internal requests of broker/api/broker_api.h, and
// their outcomes into answers. Handlers decide only what the protocol itself forbids. Owner: broker/native.
#pragma once

#include "broker/native/call.h"
#include "protocol/base/right.h"
#include "protocol/native/layout.pb.h"
#include "protocol/native/session.pb.h"
#include "protocol/native/transaction_writer.pb.h"

namespace sluice::broker {

class NativeSession;

/// Answers a question on any thread.
using NativeHandler = void (*)(NativeCallPtr call);
/// Answers a question that changes its connection, for example SUBSCRIBE.
using SessionHandler = void (*)(NativeSession& session, NativeCallPtr call);
/// Takes a frame that is not a question, for example CREDIT. After an error the connection can't go on.
using OrderHandler = Result<void> (*)(NativeSession& session, const native::Frame& frame);

/// The memory that a decoded frame takes.
enum class FrameMemory : std::uint8_t {
  as_sent,       ///< the batches stay in the frame
  header_grows,  ///< the payload stays in the frame, too, but the header grows
  grows,         ///< the frame consists of lists of names and numbers
};
/// How a session treats frames of one kind that clients send. A kind that is served has one of the three handlers.
struct NativeRule {
  native::FrameKind kind{};
  Right right;  ///< the first right that it requires. It has no default, so that no row can forget it
  NativeHandler handler = nullptr;
  SessionHandler session_handler = nullptr;
  OrderHandler order = nullptr;
  FrameMemory memory = FrameMemory::grows;
  bool may_be_long = false;   ///< it may go to the thread that answers long questions
  bool large_answer = false;  ///< room for its answer is reserved before it starts

  /// A question counts as under way until it is answered. An order with a large answer counts, too.
  constexpr bool is_question() const { return order == nullptr || large_answer; }
};
/// The rule of that kind. An unknown kind has a rule without a handler.
const NativeRule& rule_of(native::FrameKind kind);

void handle_layout(NativeCallPtr call);
void handle_watch_layout(NativeSession& session, NativeCallPtr call);
void handle_publish(NativeCallPtr call);
void handle_init_producer(NativeCallPtr call);
void handle_end_producer(NativeCallPtr call);
void handle_enlist(NativeCallPtr call);
void handle_init_transactions(NativeCallPtr call);
void handle_keep_transactions(NativeCallPtr call);
void handle_end_transaction(NativeCallPtr call);
void handle_request(NativeCallPtr call);
void handle_offsets(NativeCallPtr call);
void handle_create_topic(NativeCallPtr call);
void handle_delete_topic(NativeCallPtr call);
void handle_alter_topic(NativeCallPtr call);
void handle_grow_topic(NativeCallPtr call);
void handle_describe_topic(NativeCallPtr call);
void handle_delete_records(NativeCallPtr call);
void handle_topic_usage(NativeCallPtr call);
void handle_status(NativeCallPtr call);
void handle_list_problems(NativeCallPtr call);
void handle_group_beat(NativeCallPtr call);
void handle_group_commit(NativeCallPtr call);
void handle_list_groups(NativeCallPtr call);
void handle_describe_group(NativeCallPtr call);
void handle_change_group(NativeCallPtr call);
void handle_delete_group(NativeCallPtr call);
void handle_write_rows(NativeCallPtr call);
void handle_catch_up(NativeCallPtr call);
void handle_lock(NativeCallPtr call);
void handle_unlock(NativeCallPtr call);
void handle_list_sessions(NativeCallPtr call);
void handle_end_session(NativeCallPtr call);
void handle_list_servers(NativeCallPtr call);
void handle_auth_status(NativeCallPtr call);
void handle_token(NativeCallPtr call);
void handle_check_credential(NativeCallPtr call);
void handle_refresh_issuer(NativeCallPtr call);
void handle_webhook_secrets(NativeCallPtr call);
void handle_certify(NativeCallPtr call);
void handle_describe_mesh(NativeCallPtr call);
void handle_rotate_mesh_ca(NativeCallPtr call);
void handle_cluster_status(NativeCallPtr call);
void handle_change_cluster(NativeCallPtr call);
void handle_list_subjects(NativeCallPtr call);
void handle_list_connections(NativeCallPtr call);
void handle_close_connection(NativeCallPtr call);
void handle_read_backlog(NativeCallPtr call);
void handle_list_transactions(NativeCallPtr call);
void handle_describe_transaction(NativeCallPtr call);
void handle_abort_transaction(NativeCallPtr call);
void handle_read_schemas(NativeCallPtr call);
void handle_set_schema(NativeCallPtr call);
void handle_live_settings(NativeCallPtr call);
void handle_alter_defaults(NativeCallPtr call);
void handle_set_log_level(NativeCallPtr call);
void handle_edit_queue(NativeCallPtr call);
void handle_delete_queue(NativeCallPtr call);
void handle_list_queues(NativeCallPtr call);
void handle_describe_queue(NativeCallPtr call);
void handle_peek_jobs(NativeCallPtr call);
void handle_find_job(NativeCallPtr call);
void handle_redrive_jobs(NativeCallPtr call);
void handle_purge_jobs(NativeCallPtr call);

inline constexpr Right kSeeTopic{Resource::topic, Operation::describe};
inline constexpr Right kWriteTransactions{Resource::transactional_id, Operation::write};

/// Adds the nodes whose native listeners are known.
void fill_nodes(const ClusterView& cluster, proto::Repeated<native::pb::Node>& nodes);
/// Fills in a topic for a LAYOUT_REPLY.
void fill_topic(const NativeCall& call, const TopicInfo& topic, bool with_settings, native::pb::TopicLayout& into);
/// Converts a topic's name or id in a message for the service.
Result<TopicRef> topic_ref(const std::string& name, const std::string& id);
/// Errors: invalid_argument.
Result<TransactionWriter> transaction_writer(const native::pb::WriterIdentity& told);

}  // namespace sluice::broker
