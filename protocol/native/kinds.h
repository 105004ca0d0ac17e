// The kinds of frames. The kind's number in a frame's prefix determines the message in its header.
// One constexpr table drives dispatch; docs/internals/protocol.md has the same table, and a test compares them.
// Invariants: numbers are never reused; the table ascends. Owner: protocol/native.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace sluice::native {

/// The protocol version of this code. HELLO and WELCOME agree on one.
inline constexpr std::uint32_t kProtocolVersion = 1;

/// Bits of `features` in WELCOME: the node's extensions since the first release.
inline constexpr std::uint64_t kFeatureFirstOffsets = 1;    ///< CREATE_TOPIC accepts `first_offsets`
inline constexpr std::uint64_t kFeatureGroups = 2;          ///< the node serves consumer groups
inline constexpr std::uint64_t kFeatureConfig = 4;          ///< the node has the table `_config`
inline constexpr std::uint64_t kFeatureDiscovery = 8;       ///< the node has the table `_discovery`
inline constexpr std::uint64_t kFeatureAuth = 16;           ///< the node has logins, tokens and the table `_auth`
inline constexpr std::uint64_t kFeatureCluster = 32;        ///< the node can be a member of a cluster
inline constexpr std::uint64_t kFeatureLiveSettings = 64;   ///< defaults for topics and log levels change while it runs
inline constexpr std::uint64_t kFeatureLocks = 128;         ///< the node has sessions and locks
inline constexpr std::uint64_t kFeatureGroupChanges = 256;  ///< the node serves CHANGE_GROUP
inline constexpr std::uint64_t kFeatureInspection = 512;    ///< the node lists subjects, connections and schemas
inline constexpr std::uint64_t kFeatureStandings = 1024;    ///< the node takes STANDING
inline constexpr std::uint64_t kFeatureFillers = 2048;  ///< PUBLISH takes `restores`, and readers may be `uncommitted`
inline constexpr std::uint64_t kFeatureConditions = 4096;         ///< PUBLISH takes `unchanged_since`
inline constexpr std::uint64_t kFeatureTransactions = 8192;       ///< the node serves the writers of transactions
inline constexpr std::uint64_t kFeatureTransactionTools = 16384;  ///< the node lists and aborts transactions
inline constexpr std::uint64_t kFeatureQueues = 32768;            ///< the node has work queues
inline constexpr std::uint64_t kFeatureIssuers = 65536;           ///< the node has outside issuers, and serves gateways
inline constexpr std::uint64_t kFeatureProblems = 131072;         ///< the node serves LIST_PROBLEMS
inline constexpr std::uint64_t kFeatureBalance = 262144;          ///< the node tells and pauses the moves of replicas
inline constexpr std::uint64_t kFeatureGroupWatch = 524288;       ///< SUBSCRIBE takes `watches_groups`
inline constexpr std::uint64_t kFeatureBacklog = 1048576;         ///< the node serves READ_BACKLOG
inline constexpr std::uint64_t kFeatureRollouts = 2097152;        ///< a Route has its `rollout`
inline constexpr std::uint64_t kFeatureMesh = 4194304;            ///< the node has the mesh's CA, and tells callers
inline constexpr std::uint64_t kFeaturePolicies = 8388608;        ///< `_discovery` takes rows `policy/SERVICE`
inline constexpr std::uint64_t kFeatureRetries = 16777216;        ///< REDRIVE_JOBS takes `retries`
inline constexpr std::uint64_t kFeatureSavedJobs = 33554432;      ///< EDIT_QUEUE takes `restore`
inline constexpr std::uint64_t kFeatureArchive = 67108864;        ///< the archive, and the recovery of lost groups

enum class FrameKind : std::uint16_t {
  hello = 1,
  welcome = 2,
  error = 3,
  notice = 4,
  flow = 5,
  ping = 6,
  pong = 7,
  go_away = 8,
  done = 9,

  layout = 16,
  layout_reply = 17,
  watch_layout = 18,
  layout_changed = 19,

  publish = 32,
  published = 33,
  init_producer = 34,
  producer = 35,
  end_producer = 36,

  subscribe = 48,
  subscribed = 49,
  deliver = 50,
  credit = 51,
  subscription_event = 52,
  seek = 53,
  sought = 54,
  pause = 55,
  resume = 56,
  unsubscribe = 57,
  unsubscribed = 58,
  claim = 59,
  claimed = 60,

  serve = 64,
  serving = 65,
  invoke = 66,
  reply = 67,
  unserve = 68,
  unserved = 69,
  request = 70,
  response = 71,

  offsets = 80,
  offsets_reply = 81,
  create_topic = 82,
  topic_created = 83,
  delete_topic = 84,
  alter_topic = 85,
  grow_topic = 86,
  describe_topic = 87,
  topic_description = 88,
  delete_records = 89,
  records_deleted = 90,
  topic_usage = 91,
  topic_usage_reply = 92,
  status = 93,
  status_reply = 94,

  group_beat = 96,
  group_beaten = 97,
  group_commit = 98,
  group_committed = 99,
  list_groups = 100,
  group_list = 101,
  describe_group = 102,
  group_description = 103,
  delete_group = 104,

  read_rows = 112,
  rows = 113,
  write_rows = 114,
  rows_written = 115,
  read_config = 116,
  config = 117,
  unfollow = 118,
  catch_up = 119,

  register_instance = 120,
  registered = 121,
  update_instance = 122,
  deregister = 123,
  instance_event = 124,
  list_servers = 125,
  servers = 126,

  auth_status = 128,
  auth_status_reply = 129,
  token = 130,
  token_issued = 131,
  renew_login = 132,
  login_renewed = 133,
  check_credential = 134,
  credential_checked = 135,

  cluster_status = 136,
  cluster_status_reply = 137,
  change_cluster = 138,
  cluster_changed = 139,

  refresh_issuer = 140,
  webhook_secrets = 141,
  webhook_secrets_reply = 142,

  live_settings = 144,
  live_settings_reply = 145,
  alter_defaults = 146,
  set_log_level = 147,

  lock = 152,
  locked = 153,
  unlock = 154,
  list_sessions = 155,
  sessions = 156,
  end_session = 157,
  change_group = 160,
  list_subjects = 168,
  subject_list = 169,
  list_connections = 170,
  connection_list = 171,
  close_connection = 172,
  read_schemas = 173,
  schemas = 174,
  set_schema = 175,
  list_problems = 176,
  problem_list = 177,
  read_backlog = 178,
  backlog = 179,

  standing = 184,
  init_transactions = 185,
  keep_transactions = 186,
  end_transaction = 187,

  list_transactions = 200,
  transaction_list = 201,
  describe_transaction = 202,
  transaction_description = 203,
  abort_transaction = 204,

  enlist = 210,
  enlisted = 211,
  work = 212,
  working = 213,
  ready = 214,
  take = 215,
  jobs = 216,
  settle = 217,
  settled = 218,
  end_work = 219,

  edit_queue = 230,
  queue_edited = 231,
  delete_queue = 232,
  list_queues = 233,
  queue_list = 234,
  describe_queue = 235,
  queue_description = 236,
  peek_jobs = 237,
  find_job = 238,
  job_list = 239,
  redrive_jobs = 240,
  purge_jobs = 241,
  jobs_changed = 242,

  certify = 243,
  certified = 244,
  follow_mesh = 245,
  mesh_news = 246,
  describe_mesh = 247,
  mesh_description = 248,
  rotate_mesh_ca = 249,
};

enum class Sender : std::uint8_t { client, node, both };

/// The object that the id in a frame's prefix refers to.
enum class IdOf : std::uint8_t {
  nothing,       ///< none: the id is 0
  request,       ///< the side that asks chooses it, and the answer repeats it
  subscription,  ///< chosen with SUBSCRIBE
  service,       ///< chosen with SERVE
  read,          ///< chosen with READ_ROWS, READ_CONFIG or FOLLOW_MESH
  instance,      ///< chosen with REGISTER
  worker,        ///< chosen with WORK
  any,           ///< that of the frame it answers; only ERROR
};

struct KindInfo {
  FrameKind kind{};
  std::string_view name;  ///< as documented, for example "PUBLISH"
  Sender sender{};
  IdOf id{};
  bool needs_handshake = true;  ///< it is not allowed before WELCOME
  bool has_payload = false;     ///< bytes may follow its header

  constexpr bool from_client() const { return sender != Sender::node; }
  constexpr bool from_node() const { return sender != Sender::client; }
};

inline constexpr std::array kKinds = {
    KindInfo{FrameKind::hello, "HELLO", Sender::client, IdOf::request, false},
    KindInfo{FrameKind::welcome, "WELCOME", Sender::node, IdOf::request, false},
    KindInfo{FrameKind::error, "ERROR", Sender::node, IdOf::any, false},
    KindInfo{FrameKind::notice, "NOTICE", Sender::node, IdOf::nothing},
    KindInfo{FrameKind::flow, "FLOW", Sender::node, IdOf::nothing},
    KindInfo{FrameKind::ping, "PING", Sender::both, IdOf::request, true, true},
    KindInfo{FrameKind::pong, "PONG", Sender::both, IdOf::request, true, true},
    KindInfo{FrameKind::go_away, "GOAWAY", Sender::node, IdOf::nothing},
    KindInfo{FrameKind::done, "DONE", Sender::node, IdOf::request},

    KindInfo{FrameKind::layout, "LAYOUT", Sender::client, IdOf::request},
    KindInfo{FrameKind::layout_reply, "LAYOUT_REPLY", Sender::node, IdOf::request},
    KindInfo{FrameKind::watch_layout, "WATCH_LAYOUT", Sender::client, IdOf::request},
    KindInfo{FrameKind::layout_changed, "LAYOUT_CHANGED", Sender::node, IdOf::request},

    KindInfo{FrameKind::publish, "PUBLISH", Sender::client, IdOf::request, true, true},
    KindInfo{FrameKind::published, "PUBLISHED", Sender::node, IdOf::request},
    KindInfo{FrameKind::init_producer, "INIT_PRODUCER", Sender::client, IdOf::request},
    KindInfo{FrameKind::producer, "PRODUCER", Sender::node, IdOf::request},
    KindInfo{FrameKind::end_producer, "END_PRODUCER", Sender::client, IdOf::request},

    KindInfo{FrameKind::subscribe, "SUBSCRIBE", Sender::client, IdOf::subscription},
    KindInfo{FrameKind::subscribed, "SUBSCRIBED", Sender::node, IdOf::subscription},
    KindInfo{FrameKind::deliver, "DELIVER", Sender::node, IdOf::subscription, true, true},
    KindInfo{FrameKind::credit, "CREDIT", Sender::client, IdOf::subscription},
    KindInfo{FrameKind::subscription_event, "SUBSCRIPTION_EVENT", Sender::node, IdOf::subscription},
    KindInfo{FrameKind::seek, "SEEK", Sender::client, IdOf::subscription},
    KindInfo{FrameKind::sought, "SOUGHT", Sender::node, IdOf::subscription},
    KindInfo{FrameKind::pause, "PAUSE", Sender::client, IdOf::subscription},
    KindInfo{FrameKind::resume, "RESUME", Sender::client, IdOf::subscription},
    KindInfo{FrameKind::unsubscribe, "UNSUBSCRIBE", Sender::client, IdOf::subscription},
    KindInfo{FrameKind::unsubscribed, "UNSUBSCRIBED", Sender::node, IdOf::subscription},
    KindInfo{FrameKind::claim, "CLAIM", Sender::client, IdOf::subscription},
    KindInfo{FrameKind::claimed, "CLAIMED", Sender::node, IdOf::subscription},

    KindInfo{FrameKind::serve, "SERVE", Sender::client, IdOf::service},
    KindInfo{FrameKind::serving, "SERVING", Sender::node, IdOf::service},
    KindInfo{FrameKind::invoke, "INVOKE", Sender::node, IdOf::service, true, true},
    KindInfo{FrameKind::reply, "REPLY", Sender::client, IdOf::service, true, true},
    KindInfo{FrameKind::unserve, "UNSERVE", Sender::client, IdOf::service},
    KindInfo{FrameKind::unserved, "UNSERVED", Sender::node, IdOf::service},
    KindInfo{FrameKind::request, "REQUEST", Sender::client, IdOf::request, true, true},
    KindInfo{FrameKind::response, "RESPONSE", Sender::node, IdOf::request, true, true},

    KindInfo{FrameKind::offsets, "OFFSETS", Sender::client, IdOf::request},
    KindInfo{FrameKind::offsets_reply, "OFFSETS_REPLY", Sender::node, IdOf::request},
    KindInfo{FrameKind::create_topic, "CREATE_TOPIC", Sender::client, IdOf::request},
    KindInfo{FrameKind::topic_created, "TOPIC_CREATED", Sender::node, IdOf::request},
    KindInfo{FrameKind::delete_topic, "DELETE_TOPIC", Sender::client, IdOf::request},
    KindInfo{FrameKind::alter_topic, "ALTER_TOPIC", Sender::client, IdOf::request},
    KindInfo{FrameKind::grow_topic, "GROW_TOPIC", Sender::client, IdOf::request},
    KindInfo{FrameKind::describe_topic, "DESCRIBE_TOPIC", Sender::client, IdOf::request},
    KindInfo{FrameKind::topic_description, "TOPIC_DESCRIPTION", Sender::node, IdOf::request},
    KindInfo{FrameKind::delete_records, "DELETE_RECORDS", Sender::client, IdOf::request},
    KindInfo{FrameKind::records_deleted, "RECORDS_DELETED", Sender::node, IdOf::request},
    KindInfo{FrameKind::topic_usage, "TOPIC_USAGE", Sender::client, IdOf::request},
    KindInfo{FrameKind::topic_usage_reply, "TOPIC_USAGE_REPLY", Sender::node, IdOf::request},
    KindInfo{FrameKind::status, "STATUS", Sender::client, IdOf::request},
    KindInfo{FrameKind::status_reply, "STATUS_REPLY", Sender::node, IdOf::request},

    KindInfo{FrameKind::group_beat, "GROUP_BEAT", Sender::client, IdOf::request},
    KindInfo{FrameKind::group_beaten, "GROUP_BEATEN", Sender::node, IdOf::request},
    KindInfo{FrameKind::group_commit, "GROUP_COMMIT", Sender::client, IdOf::request},
    KindInfo{FrameKind::group_committed, "GROUP_COMMITTED", Sender::node, IdOf::request},
    KindInfo{FrameKind::list_groups, "LIST_GROUPS", Sender::client, IdOf::request},
    KindInfo{FrameKind::group_list, "GROUP_LIST", Sender::node, IdOf::request},
    KindInfo{FrameKind::describe_group, "DESCRIBE_GROUP", Sender::client, IdOf::request},
    KindInfo{FrameKind::group_description, "GROUP_DESCRIPTION", Sender::node, IdOf::request},
    KindInfo{FrameKind::delete_group, "DELETE_GROUP", Sender::client, IdOf::request},

    KindInfo{FrameKind::read_rows, "READ_ROWS", Sender::client, IdOf::read},
    KindInfo{FrameKind::rows, "ROWS", Sender::node, IdOf::read},
    KindInfo{FrameKind::write_rows, "WRITE_ROWS", Sender::client, IdOf::request, true, true},
    KindInfo{FrameKind::rows_written, "ROWS_WRITTEN", Sender::node, IdOf::request},
    KindInfo{FrameKind::read_config, "READ_CONFIG", Sender::client, IdOf::read},
    KindInfo{FrameKind::config, "CONFIG", Sender::node, IdOf::read},
    KindInfo{FrameKind::unfollow, "UNFOLLOW", Sender::client, IdOf::read},
    KindInfo{FrameKind::catch_up, "CATCH_UP", Sender::client, IdOf::request},

    KindInfo{FrameKind::register_instance, "REGISTER", Sender::client, IdOf::instance},
    KindInfo{FrameKind::registered, "REGISTERED", Sender::node, IdOf::instance},
    KindInfo{FrameKind::update_instance, "UPDATE_INSTANCE", Sender::client, IdOf::request},
    KindInfo{FrameKind::deregister, "DEREGISTER", Sender::client, IdOf::request},
    KindInfo{FrameKind::instance_event, "INSTANCE_EVENT", Sender::node, IdOf::instance},
    KindInfo{FrameKind::list_servers, "LIST_SERVERS", Sender::client, IdOf::request},
    KindInfo{FrameKind::servers, "SERVERS", Sender::node, IdOf::request},

    KindInfo{FrameKind::auth_status, "AUTH_STATUS", Sender::client, IdOf::request},
    KindInfo{FrameKind::auth_status_reply, "AUTH_STATUS_REPLY", Sender::node, IdOf::request},
    KindInfo{FrameKind::token, "TOKEN", Sender::client, IdOf::request},
    KindInfo{FrameKind::token_issued, "TOKEN_ISSUED", Sender::node, IdOf::request},
    KindInfo{FrameKind::renew_login, "RENEW_LOGIN", Sender::client, IdOf::request},
    KindInfo{FrameKind::login_renewed, "LOGIN_RENEWED", Sender::node, IdOf::request},
    KindInfo{FrameKind::check_credential, "CHECK_CREDENTIAL", Sender::client, IdOf::request},
    KindInfo{FrameKind::credential_checked, "CREDENTIAL_CHECKED", Sender::node, IdOf::request},

    KindInfo{FrameKind::cluster_status, "CLUSTER_STATUS", Sender::client, IdOf::request},
    KindInfo{FrameKind::cluster_status_reply, "CLUSTER_STATUS_REPLY", Sender::node, IdOf::request},
    KindInfo{FrameKind::change_cluster, "CHANGE_CLUSTER", Sender::client, IdOf::request},
    KindInfo{FrameKind::cluster_changed, "CLUSTER_CHANGED", Sender::node, IdOf::request},

    KindInfo{FrameKind::refresh_issuer, "REFRESH_ISSUER", Sender::client, IdOf::request},
    KindInfo{FrameKind::webhook_secrets, "WEBHOOK_SECRETS", Sender::client, IdOf::request},
    KindInfo{FrameKind::webhook_secrets_reply, "WEBHOOK_SECRETS_REPLY", Sender::node, IdOf::request},

    KindInfo{FrameKind::live_settings, "LIVE_SETTINGS", Sender::client, IdOf::request},
    KindInfo{FrameKind::live_settings_reply, "LIVE_SETTINGS_REPLY", Sender::node, IdOf::request},
    KindInfo{FrameKind::alter_defaults, "ALTER_DEFAULTS", Sender::client, IdOf::request},
    KindInfo{FrameKind::set_log_level, "SET_LOG_LEVEL", Sender::client, IdOf::request},

    KindInfo{FrameKind::lock, "LOCK", Sender::client, IdOf::request},
    KindInfo{FrameKind::locked, "LOCKED", Sender::node, IdOf::request},
    KindInfo{FrameKind::unlock, "UNLOCK", Sender::client, IdOf::request},
    KindInfo{FrameKind::list_sessions, "LIST_SESSIONS", Sender::client, IdOf::request},
    KindInfo{FrameKind::sessions, "SESSIONS", Sender::node, IdOf::request},
    KindInfo{FrameKind::end_session, "END_SESSION", Sender::client, IdOf::request},
    KindInfo{FrameKind::change_group, "CHANGE_GROUP", Sender::client, IdOf::request},
    KindInfo{FrameKind::list_subjects, "LIST_SUBJECTS", Sender::client, IdOf::request},
    KindInfo{FrameKind::subject_list, "SUBJECT_LIST", Sender::node, IdOf::request},
    KindInfo{FrameKind::list_connections, "LIST_CONNECTIONS", Sender::client, IdOf::request},
    KindInfo{FrameKind::connection_list, "CONNECTION_LIST", Sender::node, IdOf::request},
    KindInfo{FrameKind::close_connection, "CLOSE_CONNECTION", Sender::client, IdOf::request},
    KindInfo{FrameKind::read_schemas, "READ_SCHEMAS", Sender::client, IdOf::request},
    KindInfo{FrameKind::schemas, "SCHEMAS", Sender::node, IdOf::request},
    KindInfo{FrameKind::set_schema, "SET_SCHEMA", Sender::client, IdOf::request},
    KindInfo{FrameKind::list_problems, "LIST_PROBLEMS", Sender::client, IdOf::request},
    KindInfo{FrameKind::problem_list, "PROBLEM_LIST", Sender::node, IdOf::request},
    KindInfo{FrameKind::read_backlog, "READ_BACKLOG", Sender::client, IdOf::request},
    KindInfo{FrameKind::backlog, "BACKLOG", Sender::node, IdOf::request},

    KindInfo{FrameKind::standing, "STANDING", Sender::client, IdOf::request},
    KindInfo{FrameKind::init_transactions, "INIT_TRANSACTIONS", Sender::client, IdOf::request},
    KindInfo{FrameKind::keep_transactions, "KEEP_TRANSACTIONS", Sender::client, IdOf::request},
    KindInfo{FrameKind::end_transaction, "END_TRANSACTION", Sender::client, IdOf::request},

    KindInfo{FrameKind::list_transactions, "LIST_TRANSACTIONS", Sender::client, IdOf::request},
    KindInfo{FrameKind::transaction_list, "TRANSACTION_LIST", Sender::node, IdOf::request},
    KindInfo{FrameKind::describe_transaction, "DESCRIBE_TRANSACTION", Sender::client, IdOf::request},
    KindInfo{FrameKind::transaction_description, "TRANSACTION_DESCRIPTION", Sender::node, IdOf::request},
    KindInfo{FrameKind::abort_transaction, "ABORT_TRANSACTION", Sender::client, IdOf::request},

    KindInfo{FrameKind::enlist, "ENLIST", Sender::client, IdOf::request},
    KindInfo{FrameKind::enlisted, "ENLISTED", Sender::node, IdOf::request},
    KindInfo{FrameKind::work, "WORK", Sender::client, IdOf::worker, true, true},
    KindInfo{FrameKind::working, "WORKING", Sender::node, IdOf::worker},
    KindInfo{FrameKind::ready, "READY", Sender::node, IdOf::worker},
    KindInfo{FrameKind::take, "TAKE", Sender::client, IdOf::request},
    KindInfo{FrameKind::jobs, "JOBS", Sender::node, IdOf::request, true, true},
    KindInfo{FrameKind::settle, "SETTLE", Sender::client, IdOf::request},
    KindInfo{FrameKind::settled, "SETTLED", Sender::node, IdOf::request},
    KindInfo{FrameKind::end_work, "END_WORK", Sender::client, IdOf::request},

    KindInfo{FrameKind::edit_queue, "EDIT_QUEUE", Sender::client, IdOf::request},
    KindInfo{FrameKind::queue_edited, "QUEUE_EDITED", Sender::node, IdOf::request},
    KindInfo{FrameKind::delete_queue, "DELETE_QUEUE", Sender::client, IdOf::request},
    KindInfo{FrameKind::list_queues, "LIST_QUEUES", Sender::client, IdOf::request},
    KindInfo{FrameKind::queue_list, "QUEUE_LIST", Sender::node, IdOf::request},
    KindInfo{FrameKind::describe_queue, "DESCRIBE_QUEUE", Sender::client, IdOf::request},
    KindInfo{FrameKind::queue_description, "QUEUE_DESCRIPTION", Sender::node, IdOf::request},
    KindInfo{FrameKind::peek_jobs, "PEEK_JOBS", Sender::client, IdOf::request},
    KindInfo{FrameKind::find_job, "FIND_JOB", Sender::client, IdOf::request},
    KindInfo{FrameKind::job_list, "JOB_LIST", Sender::node, IdOf::request},
    KindInfo{FrameKind::redrive_jobs, "REDRIVE_JOBS", Sender::client, IdOf::request},
    KindInfo{FrameKind::purge_jobs, "PURGE_JOBS", Sender::client, IdOf::request},
    KindInfo{FrameKind::jobs_changed, "JOBS_CHANGED", Sender::node, IdOf::request},

    KindInfo{FrameKind::certify, "CERTIFY", Sender::client, IdOf::request},
    KindInfo{FrameKind::certified, "CERTIFIED", Sender::node, IdOf::request},
    KindInfo{FrameKind::follow_mesh, "FOLLOW_MESH", Sender::client, IdOf::read},
    KindInfo{FrameKind::mesh_news, "MESH_NEWS", Sender::node, IdOf::read},
    KindInfo{FrameKind::describe_mesh, "DESCRIBE_MESH", Sender::client, IdOf::request},
    KindInfo{FrameKind::mesh_description, "MESH_DESCRIPTION", Sender::node, IdOf::request},
    KindInfo{FrameKind::rotate_mesh_ca, "ROTATE_MESH_CA", Sender::client, IdOf::request},
};

namespace detail {
inline constexpr std::size_t kKindNumbers = static_cast<std::size_t>(kKinds.back().kind) + 1;
/// The position in kKinds by number, from 1; 0 = no such kind.
inline constexpr auto kPlaces = [] {
  std::array<std::uint8_t, kKindNumbers> places{};
  for (std::size_t i = 0; i < kKinds.size(); ++i) {
    places[static_cast<std::size_t>(kKinds[i].kind)] = static_cast<std::uint8_t>(i + 1);
  }
  return places;
}();
}  // namespace detail

/// Returns nullptr for a kind that this version does not know.
constexpr const KindInfo* find_kind(FrameKind kind) {
  const auto number = static_cast<std::size_t>(kind);
  if (number >= detail::kKindNumbers || detail::kPlaces[number] == 0) return nullptr;
  return &kKinds[detail::kPlaces[number] - 1U];
}

/// The kind's documented name, or "UNKNOWN".
constexpr std::string_view kind_name(FrameKind kind) {
  const KindInfo* info = find_kind(kind);
  return info ? info->name : "UNKNOWN";
}

}  // namespace sluice::native
