// The Protobuf message in the header of each kind. Dispatch is bound to one kind at a time,
// so this is for code that handles all of them: tests, fuzzers, tools that show frames.
#pragma once

#include "protocol/native/auth.pb.h"
#include "protocol/native/cluster.pb.h"
#include "protocol/native/groups.pb.h"
#include "protocol/native/inspection.pb.h"
#include "protocol/native/instances.pb.h"
#include "protocol/native/kinds.h"
#include "protocol/native/layout.pb.h"
#include "protocol/native/live_settings.pb.h"
#include "protocol/native/locks.pb.h"
#include "protocol/native/mesh.pb.h"
#include "protocol/native/publish.pb.h"
#include "protocol/native/queues.pb.h"
#include "protocol/native/request.pb.h"
#include "protocol/native/rows.pb.h"
#include "protocol/native/session.pb.h"
#include "protocol/native/status.pb.h"
#include "protocol/native/subscribe.pb.h"
#include "protocol/native/topics.pb.h"
#include "protocol/native/transaction_writer.pb.h"
#include "protocol/native/work.pb.h"

namespace sluice::native {

/// Calls `visit(message)` with an empty header of the kind. Returns false for an unknown kind.
template <class Visit>
bool visit_header(FrameKind kind, Visit&& visit) {
  switch (kind) {
    case FrameKind::hello: return visit(pb::Hello()), true;
    case FrameKind::welcome: return visit(pb::Welcome()), true;
    case FrameKind::error: return visit(pb::Error()), true;
    case FrameKind::notice: return visit(pb::Notice()), true;
    case FrameKind::flow: return visit(pb::Flow()), true;
    case FrameKind::ping: return visit(pb::Ping()), true;
    case FrameKind::pong: return visit(pb::Pong()), true;
    case FrameKind::go_away: return visit(pb::GoAway()), true;
    case FrameKind::done: return visit(pb::Done()), true;
    case FrameKind::layout: return visit(pb::Layout()), true;
    case FrameKind::layout_reply: return visit(pb::LayoutReply()), true;
    case FrameKind::watch_layout: return visit(pb::WatchLayout()), true;
    case FrameKind::layout_changed: return visit(pb::LayoutChanged()), true;
    case FrameKind::publish: return visit(pb::Publish()), true;
    case FrameKind::published: return visit(pb::Published()), true;
    case FrameKind::init_producer: return visit(pb::InitProducer()), true;
    case FrameKind::producer: return visit(pb::Producer()), true;
    case FrameKind::end_producer: return visit(pb::EndProducer()), true;
    case FrameKind::subscribe: return visit(pb::Subscribe()), true;
    case FrameKind::subscribed: return visit(pb::Subscribed()), true;
    case FrameKind::deliver: return visit(pb::Deliver()), true;
    case FrameKind::credit: return visit(pb::Credit()), true;
    case FrameKind::subscription_event: return visit(pb::SubscriptionEvent()), true;
    case FrameKind::seek: return visit(pb::Seek()), true;
    case FrameKind::sought: return visit(pb::Sought()), true;
    case FrameKind::pause: return visit(pb::Pause()), true;
    case FrameKind::resume: return visit(pb::Resume()), true;
    case FrameKind::unsubscribe: return visit(pb::Unsubscribe()), true;
    case FrameKind::unsubscribed: return visit(pb::Unsubscribed()), true;
    case FrameKind::claim: return visit(pb::Claim()), true;
    case FrameKind::claimed: return visit(pb::Claimed()), true;
    case FrameKind::serve: return visit(pb::Serve()), true;
    case FrameKind::serving: return visit(pb::Serving()), true;
    case FrameKind::invoke: return visit(pb::Invoke()), true;
    case FrameKind::reply: return visit(pb::Reply()), true;
    case FrameKind::unserve: return visit(pb::Unserve()), true;
    case FrameKind::unserved: return visit(pb::Unserved()), true;
    case FrameKind::request: return visit(pb::Request()), true;
    case FrameKind::response: return visit(pb::Response()), true;
    case FrameKind::offsets: return visit(pb::Offsets()), true;
    case FrameKind::offsets_reply: return visit(pb::OffsetsReply()), true;
    case FrameKind::create_topic: return visit(pb::CreateTopic()), true;
    case FrameKind::topic_created: return visit(pb::TopicCreated()), true;
    case FrameKind::delete_topic: return visit(pb::DeleteTopic()), true;
    case FrameKind::alter_topic: return visit(pb::AlterTopic()), true;
    case FrameKind::grow_topic: return visit(pb::GrowTopic()), true;
    case FrameKind::describe_topic: return visit(pb::DescribeTopic()), true;
    case FrameKind::topic_description: return visit(pb::TopicDescription()), true;
    case FrameKind::delete_records: return visit(pb::DeleteRecords()), true;
    case FrameKind::records_deleted: return visit(pb::RecordsDeleted()), true;
    case FrameKind::topic_usage: return visit(pb::TopicUsage()), true;
    case FrameKind::topic_usage_reply: return visit(pb::TopicUsageReply()), true;
    case FrameKind::status: return visit(pb::Status()), true;
    case FrameKind::status_reply: return visit(pb::StatusReply()), true;
    case FrameKind::list_problems: return visit(pb::ListProblems()), true;
    case FrameKind::problem_list: return visit(pb::ProblemList()), true;
    case FrameKind::read_backlog: return visit(pb::ReadBacklog()), true;
    case FrameKind::backlog: return visit(pb::Backlog()), true;
    case FrameKind::group_beat: return visit(pb::GroupBeat()), true;
    case FrameKind::group_beaten: return visit(pb::GroupBeaten()), true;
    case FrameKind::group_commit: return visit(pb::GroupCommit()), true;
    case FrameKind::group_committed: return visit(pb::GroupCommitted()), true;
    case FrameKind::list_groups: return visit(pb::ListGroups()), true;
    case FrameKind::group_list: return visit(pb::GroupList()), true;
    case FrameKind::describe_group: return visit(pb::DescribeGroup()), true;
    case FrameKind::group_description: return visit(pb::GroupDescription()), true;
    case FrameKind::delete_group: return visit(pb::DeleteGroup()), true;
    case FrameKind::change_group: return visit(pb::ChangeGroup()), true;
    case FrameKind::read_rows: return visit(pb::ReadRows()), true;
    case FrameKind::rows: return visit(pb::Rows()), true;
    case FrameKind::write_rows: return visit(pb::WriteRows()), true;
    case FrameKind::rows_written: return visit(pb::RowsWritten()), true;
    case FrameKind::read_config: return visit(pb::ReadConfig()), true;
    case FrameKind::config: return visit(pb::Config()), true;
    case FrameKind::unfollow: return visit(pb::Unfollow()), true;
    case FrameKind::catch_up: return visit(pb::CatchUp()), true;
    case FrameKind::register_instance: return visit(pb::Register()), true;
    case FrameKind::registered: return visit(pb::Registered()), true;
    case FrameKind::update_instance: return visit(pb::UpdateInstance()), true;
    case FrameKind::deregister: return visit(pb::Deregister()), true;
    case FrameKind::instance_event: return visit(pb::InstanceEvent()), true;
    case FrameKind::list_servers: return visit(pb::ListServers()), true;
    case FrameKind::servers: return visit(pb::Servers()), true;
    case FrameKind::auth_status: return visit(pb::AuthStatus()), true;
    case FrameKind::auth_status_reply: return visit(pb::AuthStatusReply()), true;
    case FrameKind::token: return visit(pb::Token()), true;
    case FrameKind::token_issued: return visit(pb::TokenIssued()), true;
    case FrameKind::renew_login: return visit(pb::RenewLogin()), true;
    case FrameKind::login_renewed: return visit(pb::LoginRenewed()), true;
    case FrameKind::check_credential: return visit(pb::CheckCredential()), true;
    case FrameKind::credential_checked: return visit(pb::CredentialChecked()), true;
    case FrameKind::cluster_status: return visit(pb::ClusterStatus()), true;
    case FrameKind::cluster_status_reply: return visit(pb::ClusterStatusReply()), true;
    case FrameKind::change_cluster: return visit(pb::ChangeCluster()), true;
    case FrameKind::cluster_changed: return visit(pb::ClusterChanged()), true;
    case FrameKind::refresh_issuer: return visit(pb::RefreshIssuer()), true;
    case FrameKind::webhook_secrets: return visit(pb::WebhookSecrets()), true;
    case FrameKind::webhook_secrets_reply: return visit(pb::WebhookSecretsReply()), true;
    case FrameKind::live_settings: return visit(pb::LiveSettings()), true;
    case FrameKind::live_settings_reply: return visit(pb::LiveSettingsReply()), true;
    case FrameKind::alter_defaults: return visit(pb::AlterDefaults()), true;
    case FrameKind::set_log_level: return visit(pb::SetLogLevel()), true;
    case FrameKind::lock: return visit(pb::Lock()), true;
    case FrameKind::locked: return visit(pb::Locked()), true;
    case FrameKind::unlock: return visit(pb::Unlock()), true;
    case FrameKind::list_sessions: return visit(pb::ListSessions()), true;
    case FrameKind::sessions: return visit(pb::Sessions()), true;
    case FrameKind::end_session: return visit(pb::EndSession()), true;
    case FrameKind::list_subjects: return visit(pb::ListSubjects()), true;
    case FrameKind::subject_list: return visit(pb::SubjectList()), true;
    case FrameKind::list_connections: return visit(pb::ListConnections()), true;
    case FrameKind::connection_list: return visit(pb::ConnectionList()), true;
    case FrameKind::close_connection: return visit(pb::CloseConnection()), true;
    case FrameKind::list_transactions: return visit(pb::ListTransactions()), true;
    case FrameKind::transaction_list: return visit(pb::TransactionList()), true;
    case FrameKind::describe_transaction: return visit(pb::DescribeTransaction()), true;
    case FrameKind::transaction_description: return visit(pb::TransactionDescription()), true;
    case FrameKind::abort_transaction: return visit(pb::AbortTransaction()), true;
    case FrameKind::read_schemas: return visit(pb::ReadSchemas()), true;
    case FrameKind::schemas: return visit(pb::Schemas()), true;
    case FrameKind::set_schema: return visit(pb::SetSchema()), true;
    case FrameKind::enlist: return visit(pb::Enlist()), true;
    case FrameKind::enlisted: return visit(pb::Enlisted()), true;
    case FrameKind::work: return visit(pb::Work()), true;
    case FrameKind::working: return visit(pb::Working()), true;
    case FrameKind::ready: return visit(pb::Ready()), true;
    case FrameKind::take: return visit(pb::Take()), true;
    case FrameKind::jobs: return visit(pb::Jobs()), true;
    case FrameKind::settle: return visit(pb::Settle()), true;
    case FrameKind::settled: return visit(pb::Settled()), true;
    case FrameKind::end_work: return visit(pb::EndWork()), true;
    case FrameKind::edit_queue: return visit(pb::EditQueue()), true;
    case FrameKind::queue_edited: return visit(pb::QueueEdited()), true;
    case FrameKind::delete_queue: return visit(pb::DeleteQueue()), true;
    case FrameKind::list_queues: return visit(pb::ListQueues()), true;
    case FrameKind::queue_list: return visit(pb::QueueList()), true;
    case FrameKind::describe_queue: return visit(pb::DescribeQueue()), true;
    case FrameKind::queue_description: return visit(pb::QueueDescription()), true;
    case FrameKind::peek_jobs: return visit(pb::PeekJobs()), true;
    case FrameKind::find_job: return visit(pb::FindJob()), true;
    case FrameKind::job_list: return visit(pb::JobList()), true;
    case FrameKind::redrive_jobs: return visit(pb::RedriveJobs()), true;
    case FrameKind::purge_jobs: return visit(pb::PurgeJobs()), true;
    case FrameKind::jobs_changed: return visit(pb::JobsChanged()), true;
    case FrameKind::init_transactions: return visit(pb::InitTransactions()), true;
    case FrameKind::keep_transactions: return visit(pb::KeepTransactions()), true;
    case FrameKind::end_transaction: return visit(pb::EndTransaction()), true;
    case FrameKind::standing: return visit(pb::Standing()), true;
    case FrameKind::certify: return visit(pb::Certify()), true;
    case FrameKind::certified: return visit(pb::Certified()), true;
    case FrameKind::follow_mesh: return visit(pb::FollowMesh()), true;
    case FrameKind::mesh_news: return visit(pb::MeshNews()), true;
    case FrameKind::describe_mesh: return visit(pb::DescribeMesh()), true;
    case FrameKind::mesh_description: return visit(pb::MeshDescription()), true;
    case FrameKind::rotate_mesh_ca: return visit(pb::RotateMeshCa()), true;
  }
  return false;
}

}  // namespace sluice::native
