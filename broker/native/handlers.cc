#include "broker/native/handlers.h"

#include <array>

#include "broker/core/access/access.h"
#include "broker/native/session.h"

namespace sluice::broker {
namespace {

using native::FrameKind;

// These templates pass a frame to a method of the part of the session that `Part` returns.
template <auto Part, auto Method>
void ask(NativeSession& session, NativeCallPtr call) {
  ((session.*Part)().*Method)(std::move(call));
}
template <auto Part, auto Method>
Result<void> tell(NativeSession& session, const native::Frame& frame) {
  return ((session.*Part)().*Method)(frame);
}
constexpr auto kSubscriptions = &NativeSession::subscriptions;
constexpr auto kServices = &NativeSession::services;
constexpr auto kReads = &NativeSession::reads;
constexpr auto kInstances = &NativeSession::instances;
constexpr auto kWorkers = &NativeSession::workers;

Result<void> take_ping(NativeSession& session, const native::Frame& frame) {
  session.answer_ping(frame);
  return {};
}
void handle_renew_login(NativeSession& session, NativeCallPtr call) { session.renew_login(std::move(call)); }
Result<void> take_pong(NativeSession&, const native::Frame&) { return {}; }

constexpr Right on_topic(Operation operation) { return {Resource::topic, operation}; }
constexpr Right on_group(Operation operation) { return {Resource::group, operation}; }
constexpr Right on_service(Operation operation) { return {Resource::service, operation}; }
constexpr Right on_config(Operation operation) { return {Resource::config, operation}; }
constexpr Right on_cluster(Operation operation) { return {Resource::cluster, operation}; }
/// For frames that only continue or end something that the connection was allowed to begin.
constexpr Right kNoRight = on_cluster(Operation::none);

// clang-format off
constexpr auto kRules = std::to_array<NativeRule>({
    {.kind = FrameKind::ping, .right = kNoRight, .order = take_ping},
    {.kind = FrameKind::pong, .right = kNoRight, .order = take_pong},
    {.kind = FrameKind::layout, .right = on_topic(Operation::describe), .handler = handle_layout,
     .may_be_long = true, .large_answer = true},
    {.kind = FrameKind::watch_layout, .right = kNoRight, .session_handler = handle_watch_layout},

    {.kind = FrameKind::publish, .right = on_topic(Operation::write), .handler = handle_publish,
     .memory = FrameMemory::as_sent, .may_be_long = true},
    {.kind = FrameKind::init_producer, .right = on_cluster(Operation::idempotent_write),
     .handler = handle_init_producer},
    {.kind = FrameKind::end_producer, .right = on_cluster(Operation::idempotent_write), .handler = handle_end_producer},
    {.kind = FrameKind::init_transactions, .right = kWriteTransactions, .handler = handle_init_transactions},
    {.kind = FrameKind::keep_transactions, .right = kWriteTransactions, .handler = handle_keep_transactions},
    {.kind = FrameKind::end_transaction, .right = kWriteTransactions, .handler = handle_end_transaction},

    {.kind = FrameKind::subscribe, .right = on_topic(Operation::read),
     .session_handler = ask<kSubscriptions, &NativeSubscriptions::subscribe>, .large_answer = true},
    {.kind = FrameKind::seek, .right = kNoRight, .order = tell<kSubscriptions, &NativeSubscriptions::seek>,
     .large_answer = true},
    {.kind = FrameKind::credit, .right = kNoRight, .order = tell<kSubscriptions, &NativeSubscriptions::credit>},
    {.kind = FrameKind::pause, .right = kNoRight, .order = tell<kSubscriptions, &NativeSubscriptions::pause>},
    {.kind = FrameKind::resume, .right = kNoRight, .order = tell<kSubscriptions, &NativeSubscriptions::resume>},
    {.kind = FrameKind::claim, .right = kNoRight, .order = tell<kSubscriptions, &NativeSubscriptions::claim>},
    {.kind = FrameKind::unsubscribe, .right = kNoRight,
     .order = tell<kSubscriptions, &NativeSubscriptions::unsubscribe>},

    {.kind = FrameKind::enlist, .right = on_group(Operation::read), .handler = handle_enlist},
    {.kind = FrameKind::work, .right = on_group(Operation::read),
     .session_handler = ask<kWorkers, &NativeWorkers::open>},
    {.kind = FrameKind::take, .right = kNoRight, .session_handler = ask<kWorkers, &NativeWorkers::take>},
    {.kind = FrameKind::settle, .right = kNoRight, .session_handler = ask<kWorkers, &NativeWorkers::settle>},
    {.kind = FrameKind::end_work, .right = kNoRight, .session_handler = ask<kWorkers, &NativeWorkers::close>},

    {.kind = FrameKind::serve, .right = on_service(Operation::serve),
     .session_handler = ask<kServices, &NativeServices::serve>},
    {.kind = FrameKind::reply, .right = kNoRight, .order = tell<kServices, &NativeServices::reply>,
     .memory = FrameMemory::header_grows},
    {.kind = FrameKind::unserve, .right = kNoRight, .order = tell<kServices, &NativeServices::unserve>},
    {.kind = FrameKind::request, .right = on_service(Operation::call), .handler = handle_request,
     .memory = FrameMemory::header_grows},

    {.kind = FrameKind::offsets, .right = on_topic(Operation::describe), .handler = handle_offsets,
     .may_be_long = true},
    {.kind = FrameKind::create_topic, .right = on_topic(Operation::create), .handler = handle_create_topic,
     .may_be_long = true},
    {.kind = FrameKind::delete_topic, .right = on_topic(Operation::remove), .handler = handle_delete_topic},
    {.kind = FrameKind::alter_topic, .right = on_topic(Operation::alter_configs), .handler = handle_alter_topic,
     .may_be_long = true},
    {.kind = FrameKind::grow_topic, .right = on_topic(Operation::alter), .handler = handle_grow_topic},
    {.kind = FrameKind::describe_topic, .right = on_topic(Operation::describe), .handler = handle_describe_topic,
     .may_be_long = true, .large_answer = true},
    {.kind = FrameKind::delete_records, .right = on_topic(Operation::remove), .handler = handle_delete_records,
     .may_be_long = true},
    {.kind = FrameKind::topic_usage, .right = on_topic(Operation::describe), .handler = handle_topic_usage},
    {.kind = FrameKind::status, .right = on_cluster(Operation::describe), .handler = handle_status},
    {.kind = FrameKind::list_problems, .right = on_cluster(Operation::describe), .handler = handle_list_problems,
     .large_answer = true},

    {.kind = FrameKind::group_beat, .right = on_group(Operation::read), .handler = handle_group_beat},
    {.kind = FrameKind::group_commit, .right = on_group(Operation::read), .handler = handle_group_commit,
     .may_be_long = true},
    {.kind = FrameKind::list_groups, .right = on_group(Operation::describe), .handler = handle_list_groups,
     .may_be_long = true, .large_answer = true},
    {.kind = FrameKind::describe_group, .right = on_group(Operation::describe), .handler = handle_describe_group,
     .may_be_long = true, .large_answer = true},
    {.kind = FrameKind::read_backlog, .right = on_group(Operation::describe), .handler = handle_read_backlog},
    {.kind = FrameKind::delete_group, .right = on_group(Operation::remove), .handler = handle_delete_group},
    {.kind = FrameKind::change_group, .right = on_group(Operation::read), .handler = handle_change_group,
     .may_be_long = true},

    {.kind = FrameKind::read_rows, .right = on_config(Operation::read),
     .session_handler = ask<kReads, &NativeReads::read_rows>},
    {.kind = FrameKind::read_config, .right = on_config(Operation::read),
     .session_handler = ask<kReads, &NativeReads::read_config>},
    {.kind = FrameKind::unfollow, .right = kNoRight, .order = tell<kReads, &NativeReads::unfollow>},
    {.kind = FrameKind::write_rows, .right = on_config(Operation::alter), .handler = handle_write_rows},
    {.kind = FrameKind::catch_up, .right = kNoRight, .handler = handle_catch_up},

    {.kind = FrameKind::lock, .right = on_config(Operation::alter), .handler = handle_lock},
    {.kind = FrameKind::unlock, .right = on_config(Operation::alter), .handler = handle_unlock},
    {.kind = FrameKind::list_sessions, .right = on_cluster(Operation::describe), .handler = handle_list_sessions,
     .large_answer = true},
    {.kind = FrameKind::end_session, .right = on_cluster(Operation::alter), .handler = handle_end_session},

    {.kind = FrameKind::register_instance, .right = on_service(Operation::serve),
     .session_handler = ask<kInstances, &NativeInstances::add>},
    {.kind = FrameKind::update_instance, .right = on_service(Operation::serve),
     .session_handler = ask<kInstances, &NativeInstances::update>},
    {.kind = FrameKind::deregister, .right = on_service(Operation::serve),
     .session_handler = ask<kInstances, &NativeInstances::remove>},
    {.kind = FrameKind::standing, .right = kNoRight, .session_handler = ask<kInstances, &NativeInstances::stand>},
    {.kind = FrameKind::list_servers, .right = on_service(Operation::describe), .handler = handle_list_servers,
     .large_answer = true},

    {.kind = FrameKind::auth_status, .right = kNoRight, .handler = handle_auth_status, .large_answer = true},
    {.kind = FrameKind::token, .right = kNoRight, .handler = handle_token},
    {.kind = FrameKind::renew_login, .right = kNoRight, .session_handler = handle_renew_login},
    {.kind = FrameKind::check_credential, .right = on_cluster(Operation::describe), .handler = handle_check_credential},
    {.kind = FrameKind::refresh_issuer, .right = kToActAsGateway, .handler = handle_refresh_issuer},
    {.kind = FrameKind::webhook_secrets, .right = on_config(Operation::alter), .handler = handle_webhook_secrets},

    {.kind = FrameKind::certify, .right = kToServeInMesh, .handler = handle_certify},
    {.kind = FrameKind::follow_mesh, .right = kToServeInMesh,
     .session_handler = ask<&NativeSession::mesh_follows, &NativeMeshFollows::follow>},
    {.kind = FrameKind::describe_mesh, .right = kNoRight, .handler = handle_describe_mesh, .may_be_long = true,
     .large_answer = true},
    {.kind = FrameKind::rotate_mesh_ca, .right = on_cluster(Operation::alter), .handler = handle_rotate_mesh_ca},

    {.kind = FrameKind::cluster_status, .right = on_cluster(Operation::describe), .handler = handle_cluster_status},
    {.kind = FrameKind::change_cluster, .right = on_cluster(Operation::alter), .handler = handle_change_cluster},

    {.kind = FrameKind::live_settings, .right = on_cluster(Operation::describe_configs),
     .handler = handle_live_settings},
    {.kind = FrameKind::alter_defaults, .right = on_cluster(Operation::alter_configs), .handler = handle_alter_defaults,
     .may_be_long = true},
    {.kind = FrameKind::set_log_level, .right = on_cluster(Operation::alter_configs), .handler = handle_set_log_level},

    {.kind = FrameKind::list_subjects, .right = on_service(Operation::describe), .handler = handle_list_subjects,
     .large_answer = true},
    {.kind = FrameKind::list_connections, .right = on_cluster(Operation::describe), .handler = handle_list_connections,
     .large_answer = true},
    {.kind = FrameKind::close_connection, .right = on_cluster(Operation::alter), .handler = handle_close_connection},
    {.kind = FrameKind::list_transactions, .right = kToDescribeTransactions, .handler = handle_list_transactions,
     .large_answer = true},
    {.kind = FrameKind::describe_transaction, .right = kToDescribeTransactions, .handler = handle_describe_transaction,
     .large_answer = true},
    {.kind = FrameKind::abort_transaction, .right = kToWriteTransactions, .handler = handle_abort_transaction},
    {.kind = FrameKind::read_schemas, .right = on_topic(Operation::read), .handler = handle_read_schemas,
     .large_answer = true},
    {.kind = FrameKind::set_schema, .right = on_topic(Operation::alter_configs), .handler = handle_set_schema},

    {.kind = FrameKind::edit_queue, .right = on_group(Operation::alter_configs), .handler = handle_edit_queue,
     .may_be_long = true},
    {.kind = FrameKind::delete_queue, .right = on_group(Operation::remove), .handler = handle_delete_queue},
    {.kind = FrameKind::list_queues, .right = on_group(Operation::describe), .handler = handle_list_queues,
     .may_be_long = true, .large_answer = true},
    {.kind = FrameKind::describe_queue, .right = on_group(Operation::describe), .handler = handle_describe_queue,
     .may_be_long = true, .large_answer = true},
    {.kind = FrameKind::peek_jobs, .right = on_group(Operation::read), .handler = handle_peek_jobs,
     .large_answer = true},
    {.kind = FrameKind::find_job, .right = on_group(Operation::read), .handler = handle_find_job, .large_answer = true},
    {.kind = FrameKind::redrive_jobs, .right = on_group(Operation::read), .handler = handle_redrive_jobs},
    {.kind = FrameKind::purge_jobs, .right = on_group(Operation::remove), .handler = handle_purge_jobs},
});
// clang-format on

constexpr bool every_kind_has_a_rule() {
  for (const native::KindInfo& kind : native::kKinds) {
    bool found = !kind.from_client() || kind.kind == FrameKind::hello;
    for (const NativeRule& rule : kRules) found |= rule.kind == kind.kind;
    if (!found) return false;
  }
  return true;
}
static_assert(every_kind_has_a_rule(), "a kind that clients send needs a row above");

/// The rules by the number of their kind, so that each frame finds
/// its own quickly. Other numbers have the rule of an unknown kind.
constexpr auto kByNumber = [] {
  std::array<NativeRule, static_cast<std::size_t>(native::kKinds.back().kind) + 1> rules{};
  for (const NativeRule& rule : kRules) rules[static_cast<std::size_t>(rule.kind)] = rule;
  return rules;
}();

}  // namespace

const NativeRule& rule_of(FrameKind kind) {
  const auto number = static_cast<std::size_t>(kind);
  return kByNumber[number < kByNumber.size() ? number : 0];
}

Result<TopicRef> topic_ref(const std::string& name, const std::string& id) {
  const Result<native::TopicKey> key = native::to_topic(name, id);
  if (!key) return fail(key.error());
  return TopicRef{std::string(key->name), key->id};
}

}  // namespace sluice::broker
