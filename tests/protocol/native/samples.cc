// See samples.h. The values are the same as in vectors() of foreign/generate.py.
#include "tests/protocol/native/samples.h"

#include "protocol/base/record_batch.h"
#include "protocol/native/headers.h"
#include "tests/protocol/base/hex.h"

namespace sluice::native {
namespace {

constexpr std::int64_t kNoon = 1'800'000'000'000;

std::string id_text(std::string_view hex) { return std::string(as_text(from_hex(hex))); }
const std::string& topic_id() {
  static const std::string id = id_text("c0ffee00112233445566778899aabbcc");
  return id;
}
const std::string& other_id() {
  static const std::string id = id_text("0badcafe112233445566778899aabbcc");
  return id;
}

SharedBytes batch_of(std::initializer_list<const char*> values, std::int64_t base = 0, std::int32_t epoch = -1) {
  BatchBuilder builder({});
  std::int64_t time = kNoon;
  for (const char* value : values) {
    builder.add(time, as_bytes("k"), as_bytes(value));
    time += 1000;
  }
  std::vector<std::byte> batch = builder.build();
  stamp_batch(batch, Offset(base), LeaderEpoch(epoch));
  return SharedBytes::take(std::move(batch));
}
SharedBytes text(std::string_view bytes) { return SharedBytes::copy_of(as_bytes(bytes)); }

class Samples {
 public:
  template <class Message, class Fill>
  void add(FrameKind kind, std::uint32_t id, Fill fill, std::vector<SharedBytes> payload = {}) {
    auto message = std::make_unique<Message>();
    fill(*message);
    list_.push_back({kind, id, std::move(message), std::move(payload)});
  }
  template <class Message>
  void add(FrameKind kind, std::uint32_t id) {
    add<Message>(kind, id, [](Message&) {});
  }
  std::vector<Sample> take() { return std::move(list_); }

 private:
  std::vector<Sample> list_;
};

void fill_sample_error(pb::Error& error, std::uint32_t code = 202,
                       const std::string& message = "there is no topic 'orders.paid'") {
  error.set_code(code);
  error.set_message(message);
}
void fill_node(pb::Node& node, int id) {
  node.set_id(id);
  node.set_host("broker-" + std::to_string(id) + ".example");
  node.set_port(4150);
}
void set_setting(pb::Setting& setting, const std::string& name, const std::string& value) {
  setting.set_name(name);
  setting.set_value(value);
}
void fill_layout(pb::TopicLayout& topic) {
  topic.set_name("orders.created");
  topic.set_topic_id(topic_id());
  topic.set_storage(pb::STORAGE_LOG);
  topic.add_partitions()->set_leader_node(1);
  topic.mutable_partitions(0)->set_leader_epoch(7);
  topic.add_partitions()->set_leader_epoch(-1);
  set_setting(*topic.add_settings(), "retention.ms", "3600000");
}
void fill_position(pb::Position& position, pb::Position::At at, std::int64_t value = 0) {
  position.set_at(at);
  position.set_value(value);
}
void fill_partition(pb::Subscribed::Partition& partition) {
  partition.set_handle(3);
  partition.set_topic("orders.created");
  partition.set_topic_id(topic_id());
  partition.set_partition(1);
  partition.set_offset(42);
  partition.set_leader_epoch(7);
  partition.set_high_watermark(99);
  partition.set_storage(pb::STORAGE_MEMORY);
  partition.set_awaits_seek(true);
}
template <class Message>
void add_headers(Message& message) {
  auto& trace = *message.add_headers();
  trace.set_key("traceparent");
  trace.set_value("00-ab-cd-01");
  auto& bytes = *message.add_headers();
  bytes.set_key("n");
  bytes.set_value(std::string("\0\xff", 2));
}
void fill_failed(pb::ServiceError& error) {
  error.set_code(-4);
  error.set_message("no such order");
}

void add_session(Samples& out) {
  out.add<pb::Hello>(FrameKind::hello, 1, [](pb::Hello& m) {
    m.set_min_version(1);
    m.set_max_version(2);
    m.set_client_name("shop");
    m.set_client_software("libsluice/0.1.0");
    m.set_features(5);
    m.set_credential("slu_example");
    m.set_user("billing");
    m.set_max_frame_bytes(1 << 20);
  });
  out.add<pb::Welcome>(FrameKind::welcome, 1, [](pb::Welcome& m) {
    m.set_version(1);
    m.set_cluster_id("c-1");
    m.set_node_id(1);
    fill_node(*m.add_nodes(), 1);
    fill_node(*m.add_nodes(), 2);
    m.set_max_frame_bytes(64 << 20);
    m.set_max_header_bytes(256 << 10);
    m.set_max_requests_in_flight(64);
    m.set_publish_window_bytes(16 << 20);
    m.set_server_software("sluiced/0.1.0");
    m.set_features(4);
    m.set_idle_timeout_ms(600'000);
    m.set_principal("User:billing");
    m.set_in_cluster(true);
    m.set_cut_off(true);
    m.set_login_lifetime_ms(300'000);
  });
  out.add<pb::Error>(FrameKind::error, 2, [](pb::Error& m) {
    fill_sample_error(m);
    m.set_retriable(true);
    m.set_retry_after_ms(250);
    m.set_topic("orders.paid");
    m.set_partition(0);
  });
  out.add<pb::Notice>(FrameKind::notice, 0, [](pb::Notice& m) {
    fill_sample_error(*m.mutable_error());
    m.set_count(17);
  });
  out.add<pb::Flow>(FrameKind::flow, 0, [](pb::Flow& m) { m.set_publish_window_bytes(1 << 20); });
  out.add<pb::Ping>(FrameKind::ping, 3, [](pb::Ping&) {}, {text("are you there")});
  out.add<pb::Pong>(FrameKind::pong, 3, [](pb::Pong&) {}, {text("are you there")});
  out.add<pb::GoAway>(FrameKind::go_away, 0, [](pb::GoAway& m) {
    m.set_why("the node is shutting down");
    m.set_grace_ms(5000);
  });
  out.add<pb::Done>(FrameKind::done, 4);
}

void add_layout(Samples& out) {
  out.add<pb::Layout>(FrameKind::layout, 5, [](pb::Layout& m) {
    m.add_names("orders.created");
    m.add_patterns("orders.*");
    m.add_patterns("audit.>");
    m.set_all(true);
    m.set_with_settings(true);
    m.set_create_missing(true);
  });
  out.add<pb::LayoutReply>(FrameKind::layout_reply, 5, [](pb::LayoutReply& m) {
    m.set_revision(9);
    fill_node(*m.add_nodes(), 1);
    fill_node(*m.add_nodes(), 2);
    fill_layout(*m.add_topics());
    fill_sample_error(*m.add_errors());
    m.mutable_errors(0)->set_topic("orders.paid");
  });
  out.add<pb::WatchLayout>(FrameKind::watch_layout, 6, [](pb::WatchLayout& m) { m.set_known_revision(9); });
  out.add<pb::LayoutChanged>(FrameKind::layout_changed, 6, [](pb::LayoutChanged& m) { m.set_revision(10); });
}

void add_publish(Samples& out) {
  const SharedBytes one = batch_of({"first"}), two = batch_of({"second", "third"});
  out.add<pb::Publish>(FrameKind::publish, 7,
                       [&](pb::Publish& m) {
                         m.set_acks(pb::ACKS_LEADER);
                         m.set_timeout_ms(1500);
                         m.set_restores(true);
                         auto& first = *m.add_parts();
                         first.set_topic("orders.created");
                         first.set_partition(1);
                         first.set_batch_bytes(static_cast<std::uint32_t>(one.size()));
                         auto& second = *m.add_parts();
                         second.set_topic_id(other_id());
                         second.set_batch_bytes(static_cast<std::uint32_t>(two.size()));
                         second.set_unchanged_since(0);
                       },
                       {one, two});
  out.add<pb::Published>(FrameKind::published, 7, [](pb::Published& m) {
    auto& first = *m.add_parts();
    first.set_base_offset(42);
    first.set_append_time_ms(kNoon);
    first.set_leader_epoch(7);
    first.set_memory(true);
    auto& second = *m.add_parts();
    second.set_leader_epoch(-1);
    fill_sample_error(*second.mutable_error(), 503, "no acknowledgement within 1500 ms");
    second.mutable_error()->set_retriable(true);
  });
  out.add<pb::InitProducer>(FrameKind::init_producer, 8, [](pb::InitProducer& m) {
    m.set_producer_id(7000);
    m.set_producer_epoch(3);
  });
  out.add<pb::Producer>(FrameKind::producer, 8, [](pb::Producer& m) {
    m.set_producer_id(7000);
    m.set_producer_epoch(4);
  });
  out.add<pb::EndProducer>(FrameKind::end_producer, 8, [](pb::EndProducer& m) {
    m.set_producer_id(7000);
    m.set_producer_epoch(5);
  });
}

void add_subscribe(Samples& out) {
  out.add<pb::Subscribe>(FrameKind::subscribe, 9, [](pb::Subscribe& m) {
    m.add_names("orders.created");
    m.add_patterns("audit.>");
    auto& first = *m.add_partitions();
    first.set_topic("orders.paid");
    first.set_partition(2);
    fill_position(*first.mutable_from(), pb::Position::AT_OFFSET, 7);
    auto& second = *m.add_partitions();
    second.set_topic_id(other_id());
    fill_position(*second.mutable_from(), pb::Position::AT_END);
    fill_position(*m.mutable_from(), pb::Position::AT_TIME, kNoon);
    m.set_uncommitted(true);
    m.set_queue_group("workers");
    m.set_credit_records(1000);
    m.set_credit_bytes(1 << 20);
    m.set_max_deliver_bytes(1 << 16);
    m.set_member(0x0123456789abcdef);
    auto& known = *m.add_known();
    known.set_topic_id(other_id());
    known.set_partition(1);
    known.set_offset(50);
    known.add_unclaimed()->set_from(40);
    known.mutable_unclaimed(0)->set_to(45);
  });
  out.add<pb::Subscribed>(FrameKind::subscribed, 9, [](pb::Subscribed& m) {
    fill_partition(*m.add_partitions());
    auto& second = *m.add_partitions();
    second.set_handle(4);
    second.set_topic("orders.paid");
    second.set_topic_id(other_id());
    second.set_offset(-1);
    second.set_leader_epoch(-1);
    second.set_storage(pb::STORAGE_LOG);
    m.set_claims(true);
  });
  const SharedBytes first = batch_of({"first"}, 42, 7), second = batch_of({"second", "third"}, 43, 7);
  out.add<pb::Deliver>(FrameKind::deliver, 9,
                       [&](pb::Deliver& m) {
                         auto& one = *m.add_parts();
                         one.set_handle(3);
                         one.set_bytes(static_cast<std::uint32_t>(first.size() + second.size()));
                         one.set_base_offset(42);
                         one.set_generation(2);
                         one.set_high_watermark(99);
                         one.set_purged_below(30);
                         one.set_leader_epoch(7);
                         auto& two = *m.add_parts();
                         two.set_handle(4);
                         two.set_bytes(static_cast<std::uint32_t>(second.size()));
                         two.set_base_offset(1000);
                         two.set_high_watermark(1002);
                         two.set_leader_epoch(1);
                       },
                       {first, second, batch_of({"second", "third"}, 1000, 1)});
  out.add<pb::Credit>(FrameKind::credit, 9, [](pb::Credit& m) {
    m.set_records(500);
    m.set_bytes(1 << 19);
  });
  out.add<pb::SubscriptionEvent>(FrameKind::subscription_event, 9, [](pb::SubscriptionEvent& m) {
    fill_partition(*m.add_joined());
    m.add_gone()->set_handle(4);
    fill_sample_error(*m.mutable_gone(0)->mutable_why());
    auto& reset = *m.add_reset();
    reset.set_handle(3);
    reset.set_from(5);
    reset.set_to(40);
    fill_sample_error(*reset.mutable_why(), 200, "the log begins at 40");
  });
  out.add<pb::Seek>(FrameKind::seek, 9, [](pb::Seek& m) {
    auto& part = *m.add_parts();
    part.set_handle(3);
    fill_position(*part.mutable_to(), pb::Position::AT_TIME, kNoon);
    part.set_generation(3);
  });
  out.add<pb::Sought>(FrameKind::sought, 9, [](pb::Sought& m) {
    auto& one = *m.add_parts();
    one.set_handle(3);
    one.set_generation(3);
    one.set_offset(77);
    auto& two = *m.add_parts();
    two.set_handle(4);
    two.set_generation(1);
    fill_sample_error(*two.mutable_error());
  });
  out.add<pb::Pause>(FrameKind::pause, 9, [](pb::Pause& m) {
    m.add_handles(3);
    m.add_handles(4);
  });
  out.add<pb::Resume>(FrameKind::resume, 9, [](pb::Resume& m) { m.add_handles(300); });
  const auto fill_records = [](pb::Claim::Part& part, std::int64_t to) {
    part.set_handle(3);
    part.set_from(42);
    part.set_to(to);
  };
  out.add<pb::Unsubscribe>(FrameKind::unsubscribe, 9, [&](pb::Unsubscribe& m) {
    fill_records(*m.add_unclaimed(), 44);
    m.set_comes_back(true);
  });
  out.add<pb::Unsubscribed>(FrameKind::unsubscribed, 9);
  out.add<pb::Claim>(FrameKind::claim, 9, [&](pb::Claim& m) { fill_records(*m.add_parts(), 45); });
  out.add<pb::Claimed>(FrameKind::claimed, 9);
}

void add_requests(Samples& out) {
  constexpr std::uint64_t kToken = (1ULL << 40) + 5;
  out.add<pb::Serve>(FrameKind::serve, 10, [](pb::Serve& m) {
    m.set_subject("orders.price");
    m.set_max_in_flight(32);
  });
  out.add<pb::Serving>(FrameKind::serving, 10);
  out.add<pb::Invoke>(FrameKind::invoke, 10,
                      [](pb::Invoke& m) {
                        m.set_token(kToken);
                        m.set_timeout_ms(900);
                        m.set_caller("User:shop");
                        add_headers(m);
                      },
                      {text("42 apples")});
  out.add<pb::Reply>(FrameKind::reply, 10,
                     [](pb::Reply& m) {
                       m.set_token(kToken);
                       fill_failed(*m.mutable_error());
                       add_headers(m);
                     },
                     {text("12.60")});
  out.add<pb::Unserve>(FrameKind::unserve, 10);
  out.add<pb::Unserved>(FrameKind::unserved, 10);
  out.add<pb::Request>(FrameKind::request, 11,
                       [](pb::Request& m) {
                         m.set_subject("orders.price");
                         m.set_timeout_ms(1000);
                         add_headers(m);
                       },
                       {text("42 apples")});
  out.add<pb::Response>(FrameKind::response, 11,
                        [](pb::Response& m) {
                          fill_failed(*m.mutable_error());
                          add_headers(m);
                        },
                        {text("12.60")});
}

void add_offsets(Samples& out) {
  out.add<pb::Offsets>(FrameKind::offsets, 12, [](pb::Offsets& m) {
    m.set_uncommitted(true);
    auto& one = *m.add_parts();
    one.set_topic("orders.created");
    one.set_partition(1);
    fill_position(*one.mutable_position(), pb::Position::AT_TIME, kNoon);
    auto& two = *m.add_parts();
    two.set_topic_id(other_id());
    fill_position(*two.mutable_position(), pb::Position::AT_MAX_TIME);
  });
  out.add<pb::OffsetsReply>(FrameKind::offsets_reply, 12, [](pb::OffsetsReply& m) {
    auto& one = *m.add_parts();
    one.set_offset(42);
    one.set_timestamp_ms(kNoon);
    one.set_leader_epoch(7);
    auto& two = *m.add_parts();
    two.set_offset(-1);
    two.set_timestamp_ms(-1);
    two.set_leader_epoch(-1);
    fill_sample_error(*two.mutable_error());
  });
  out.add<pb::DeleteRecords>(FrameKind::delete_records, 18, [](pb::DeleteRecords& m) {
    auto& one = *m.add_parts();
    one.set_topic("orders.created");
    one.set_partition(1);
    one.set_before(0);
    m.add_parts()->set_topic_id(other_id());
    m.set_timeout_ms(2000);
  });
  out.add<pb::RecordsDeleted>(FrameKind::records_deleted, 18, [](pb::RecordsDeleted& m) {
    m.add_parts()->set_start_offset(42);
    fill_sample_error(*m.add_parts()->mutable_error());
  });
  out.add<pb::TopicUsage>(FrameKind::topic_usage, 19, [](pb::TopicUsage& m) {
    m.add_topics("orders.created");
    m.add_topics("audit.>");
    m.set_after("orders.a");
  });
  out.add<pb::TopicUsageReply>(FrameKind::topic_usage_reply, 19, [](pb::TopicUsageReply& m) {
    auto& one = *m.add_topics();
    one.set_name("orders.created");
    one.set_records(57);
    one.set_size_bytes(123456);
    one.set_newest_ms(kNoon);
    auto& two = *m.add_topics();
    two.set_name("orders.paid");
    two.set_newest_ms(-1);
    fill_sample_error(*two.mutable_error());
    m.set_more(true);
  });
}

void add_groups(Samples& out) {
  out.add<pb::GroupBeat>(FrameKind::group_beat, 21, [](pb::GroupBeat& m) {
    m.set_group("billing");
    m.set_member("m-1");
    m.set_epoch(-2);
    m.set_instance("pod-1");
    m.set_max_hold_ms(300'000);
    m.add_topics("orders.created");
    m.add_topics("audit.>");
    auto& owned = *m.add_owned();
    owned.set_topic_id(topic_id());
    owned.add_partitions(0);
    owned.add_partitions(7);
  });
  out.add<pb::GroupBeaten>(FrameKind::group_beaten, 21, [](pb::GroupBeaten& m) {
    m.set_epoch(3);
    m.set_interval_ms(5'000);
    m.set_assigned(true);
    auto& one = *m.add_partitions();
    one.set_topic("orders.created");
    one.set_topic_id(topic_id());
    one.set_partition(7);
    one.set_position(0);
    auto& two = *m.add_partitions();
    two.set_topic("orders.paid");
    two.set_topic_id(other_id());
  });
  out.add<pb::GroupCommit>(FrameKind::group_commit, 22, [](pb::GroupCommit& m) {
    m.set_group("billing");
    m.set_member("m-1");
    m.set_epoch(3);
    m.set_instance("pod-1");
    auto& part = *m.add_parts();
    part.set_topic("orders.created");
    part.set_partition(7);
    part.set_offset(42);
  });
  out.add<pb::GroupCommitted>(FrameKind::group_committed, 22, [](pb::GroupCommitted& m) {
    m.add_parts();
    fill_sample_error(*m.add_parts()->mutable_error());
  });
  out.add<pb::ListGroups>(FrameKind::list_groups, 23, [](pb::ListGroups&) {});
  out.add<pb::GroupList>(FrameKind::group_list, 23, [](pb::GroupList& m) {
    auto& group = *m.add_groups();
    group.set_name("billing");
    group.set_state("Stable");
    group.set_members(2);
  });
  out.add<pb::DescribeGroup>(FrameKind::describe_group, 24, [](pb::DescribeGroup& m) { m.set_name("billing"); });
  out.add<pb::GroupDescription>(FrameKind::group_description, 24, [](pb::GroupDescription& m) {
    m.set_state("Stable");
    auto& member = *m.add_members();
    member.set_id("m-1");
    member.set_instance("pod-1");
    member.set_client("shop");
    member.set_host("/127.0.0.1");
    member.set_connection("open");
    m.set_muted(true);
    m.add_missing_topics("orders.plcaed");
    m.set_joins(3);
    m.set_leaves(2);
    m.set_restarts(1);
    auto& event = *m.add_history();
    event.set_time_ms(kNoon);
    event.set_event("left");
    event.set_text("left on request");
    event.set_member("pod-1");
    event.set_host("127.0.0.1");
    auto& part = *m.add_partitions();
    part.set_topic("orders.created");
    part.set_partition(7);
    part.set_member(-1);
    part.set_position(42);
    part.set_committed_ms(kNoon);
    part.set_since_ms(-1);
    part.set_start_offset(5);
    part.set_end_offset(99);
  });
  out.add<pb::DeleteGroup>(FrameKind::delete_group, 25, [](pb::DeleteGroup& m) { m.set_name("billing"); });
  out.add<pb::ChangeGroup>(FrameKind::change_group, 25, [](pb::ChangeGroup& m) {
    m.set_check_rights(true);
    m.set_name("billing");
    auto& part = *m.add_positions();
    part.set_topic("orders.created");
    part.set_partition(7);
    part.set_offset(43);
    m.set_remove_member("pod-1");
    m.set_muted(false);
  });
}

void add_topics(Samples& out) {
  out.add<pb::CreateTopic>(FrameKind::create_topic, 13, [](pb::CreateTopic& m) {
    m.set_name("orders.paid");
    m.set_partitions(8);
    m.set_replication_factor(1);
    set_setting(*m.add_settings(), "storage", "memory");
    m.set_validate_only(true);
    m.set_timeout_ms(2000);
  });
  out.add<pb::TopicCreated>(FrameKind::topic_created, 13, [](pb::TopicCreated& m) { fill_layout(*m.mutable_topic()); });
  out.add<pb::DeleteTopic>(FrameKind::delete_topic, 14, [](pb::DeleteTopic& m) {
    m.set_name("orders.paid");
    m.set_topic_id(other_id());
    m.set_timeout_ms(2000);
  });
  out.add<pb::AlterTopic>(FrameKind::alter_topic, 15, [](pb::AlterTopic& m) {
    m.set_name("orders.paid");
    m.add_changes()->set_name("retention.ms");
    m.mutable_changes(0)->set_value("");
    m.add_changes()->set_name("retention.bytes");
    m.set_validate_only(true);
    m.set_timeout_ms(2000);
  });
  out.add<pb::GrowTopic>(FrameKind::grow_topic, 16, [](pb::GrowTopic& m) {
    m.set_name("orders.paid");
    m.set_partitions(16);
    m.set_validate_only(true);
    m.set_timeout_ms(2000);
  });
  out.add<pb::DescribeTopic>(FrameKind::describe_topic, 17, [](pb::DescribeTopic& m) {
    m.set_name("orders.paid");
    m.set_topic_id(other_id());
  });
  out.add<pb::TopicDescription>(FrameKind::topic_description, 17, [](pb::TopicDescription& m) {
    fill_layout(*m.mutable_topic());
    m.set_replication_factor(3);
    auto& setting = *m.add_settings();
    setting.set_name("retention.ms");
    setting.set_value("3600000");
    setting.set_default_value("604800000");
    setting.set_is_default(true);
    setting.set_help("How long records are kept.");
    auto& one = *m.add_partitions();
    one.set_start_offset(5);
    one.set_end_offset(99);
    one.set_size_bytes(123'456);
    fill_sample_error(*m.add_partitions()->mutable_error());
  });
}

void fill_disk(pb::StatusReply::Disk& disk, std::uint64_t free, std::uint64_t total) {
  disk.set_free_bytes(free);
  disk.set_total_bytes(total);
}

void add_status(Samples& out) {
  out.add<pb::Status>(FrameKind::status, 20, [](pb::Status&) {});
  out.add<pb::StatusReply>(FrameKind::status_reply, 20, [](pb::StatusReply& m) {
    m.set_version("0.2.0");
    m.set_uptime_ms(60'000);
    m.set_shards(2);
    m.set_topics(10'000);
    m.set_partitions(20'000);
    fill_disk(*m.mutable_disk(), 1ULL << 40, 1ULL << 41);
    fill_disk(*m.mutable_journal_disk(), 5, 6);
    m.mutable_journal()->set_used_bytes(7);
    m.mutable_journal()->set_capacity_bytes(8);
    m.mutable_connections()->set_kafka(9);
    m.mutable_connections()->set_native(10);
    m.set_max_connections(11);
    m.set_memory_bytes(12);
    m.set_memory_budget_bytes(13);
    auto& full = *m.add_problems();
    full.set_code("disk_full");
    full.set_severity(pb::StatusReply::ERROR);
    full.set_text("The disk is full.");
    full.set_advice("Delete topics.");
    m.add_problems()->set_code("clock_not_trusted");
  });
}

void fill_row(pb::Row& row) {
  row.set_key("config/orders,prod/db.pool");
  row.set_value("64");
  row.set_revision(91);
  row.set_created(12);
  row.set_changed_time_ms(kNoon);
  row.set_ephemeral(true);
  row.set_flags(7);
  row.set_by("ops@laptop");
  row.set_from("10.0.0.7");
  row.set_comment("black friday");
}

void add_rows(Samples& out) {
  out.add<pb::ReadRows>(FrameKind::read_rows, 26, [](pb::ReadRows& m) {
    m.set_table("_config");
    m.add_prefixes("config/");
    m.add_prefixes("other/");
    m.add_names("db.pool");
    m.set_revision(90);
    m.set_follow(true);
    m.set_with_verifiers(true);
    m.set_with_hashes(true);
    m.set_only_versions(true);
    m.set_only_current(true);
  });
  out.add<pb::Rows>(FrameKind::rows, 26, [](pb::Rows& m) {
    fill_row(*m.add_rows());
    pb::Row& gone = *m.add_rows();
    gone.set_key("other/gone");
    gone.set_removed(true);
    gone.set_revision(92);
    m.set_whole(true);
    m.set_synced(true);
    m.set_revision(92);
  });
  out.add<pb::WriteRows>(FrameKind::write_rows, 27,
                         [](pb::WriteRows& m) {
                           m.set_table("_config");
                           m.set_comment("black friday");
                           m.set_validate_only(true);
                           auto& set = *m.add_parts();
                           set.set_key("a");
                           set.set_value_bytes(2);
                           set.set_expected_revision(0);
                           set.set_flags(7);
                           m.add_parts()->set_key("b");
                         },
                         {text("64")});
  out.add<pb::RowsWritten>(FrameKind::rows_written, 27, [](pb::RowsWritten& m) { m.set_revision(93); });
  out.add<pb::ReadConfig>(FrameKind::read_config, 28, [](pb::ReadConfig& m) {
    m.set_service("orders");
    m.set_profile("prod");
    m.set_revision(90);
    m.set_follow(true);
  });
  out.add<pb::Config>(FrameKind::config, 28, [](pb::Config& m) {
    auto& entry = *m.add_entries();
    entry.set_name("db.pool");
    entry.set_layer(3);
    fill_row(*entry.mutable_row());
    m.set_whole(true);
    m.set_synced(true);
    m.set_revision(91);
    m.set_profile("prod");
  });
  out.add<pb::Unfollow>(FrameKind::unfollow, 28);
}

void fill_instance(pb::Instance& instance) {
  instance.set_service("orders");
  instance.set_id("a");
  instance.set_node("10.0.0.7");
  instance.set_version("1.4.2");
  instance.set_state(pb::UP);
  instance.set_weight(2);
  instance.add_tags("v1");
  auto& meta = *instance.add_meta();
  meta.set_key("team");
  meta.set_value("shop");
  auto& endpoint = *instance.add_endpoints();
  endpoint.set_name("http");
  endpoint.set_host("10.0.0.7");
  endpoint.set_port(8080);
  auto& check = *instance.add_checks();
  check.set_id("service:a");
  check.set_by("ttl");
  check.set_status("passing");
}

void add_instances(Samples& out) {
  static constexpr char kKey[] = "instance/orders/10.0.0.7/a";
  out.add<pb::Register>(FrameKind::register_instance, 29, [](pb::Register& m) {
    fill_instance(*m.mutable_instance());
    m.set_external(true);
    m.set_token(77);
    m.set_resumes(true);
    m.set_check_path("/health");
    m.set_check_interval_ms(5000);
  });
  out.add<pb::Registered>(FrameKind::registered, 29, [](pb::Registered& m) {
    m.set_key(kKey);
    m.set_state(pb::UP);
  });
  out.add<pb::UpdateInstance>(FrameKind::update_instance, 30, [](pb::UpdateInstance& m) {
    m.set_key(kKey);
    m.set_token(77);
    m.set_drain(true);
    m.set_reason("an upgrade");
  });
  out.add<pb::Deregister>(FrameKind::deregister, 31, [](pb::Deregister& m) {
    m.set_key(kKey);
    m.set_token(77);
  });
  out.add<pb::InstanceEvent>(FrameKind::instance_event, 29, [](pb::InstanceEvent& m) {
    m.set_what(pb::InstanceEvent::REMOVED);
    m.set_state(pb::DOWN);
  });
  out.add<pb::ListServers>(FrameKind::list_servers, 32, [](pb::ListServers& m) { m.set_service("orders"); });
  out.add<pb::Servers>(FrameKind::servers, 32, [](pb::Servers& m) {
    auto& server = *m.add_servers();
    server.set_subject("orders.price");
    server.set_client_name("shop");
    server.set_address("10.0.0.7:51234");
    server.set_registered(true);
  });
}

void add_auth(Samples& out) {
  out.add<pb::AuthStatus>(FrameKind::auth_status, 33, [](pb::AuthStatus& m) {
    m.set_with_ca(true);
    m.mutable_denied()->set_user("ci");
    m.mutable_denied()->set_operation("write");
    m.mutable_denied()->set_repository("shop/orders");
  });
  out.add<pb::AuthStatusReply>(FrameKind::auth_status_reply, 33, [](pb::AuthStatusReply& m) {
    m.set_principal("User:anna");
    m.set_administrator(true);
    m.add_roles("admin");
    m.set_requires_login(true);
    m.set_requires_tls(true);
    m.set_complete(true);
    auto& client = *m.add_clients();
    client.set_address("10.0.0.7");
    client.set_client_id("shop");
    client.set_software("libsluice/0.1.0");
    client.set_protocol("native");
    client.set_principal("User:ANONYMOUS");
    client.set_anonymous(true);
    client.set_plaintext(true);
    client.set_last_time_ms(kNoon - 1);
    auto& denial = *m.add_denials();
    denial.set_principal("User:web");
    denial.set_operation("Read");
    denial.set_resource("topic");
    denial.set_name("payments");
    denial.set_command("sluice auth allow web --consume payments");
    denial.set_count(3);
    denial.set_last_time_ms(kNoon - 2);
    m.set_node_time_ms(kNoon);
    m.set_ca_pem("PEM");
    m.set_ca_pin("sha256:00");
    m.set_certificate_expiry_time_ms(kNoon + 1);
    m.set_offers_tls(true);
    m.set_kafka_address("broker-1.example:9092");
  });
  out.add<pb::Token>(FrameKind::token, 34, [](pb::Token& m) { m.set_audience("payments"); });
  out.add<pb::TokenIssued>(FrameKind::token_issued, 34, [](pb::TokenIssued& m) {
    m.set_token("a.b.c");
    m.set_lifetime_ms(900'000);
  });
}

void add_issuers(Samples& out) {
  out.add<pb::RenewLogin>(FrameKind::renew_login, 34, [](pb::RenewLogin& m) { m.set_token("d.e.f"); });
  out.add<pb::LoginRenewed>(FrameKind::login_renewed, 34, [](pb::LoginRenewed& m) { m.set_lifetime_ms(300'000); });
  out.add<pb::CheckCredential>(FrameKind::check_credential, 34,
                               [](pb::CheckCredential& m) { m.set_credential("d.e.f"); });
  out.add<pb::CredentialChecked>(FrameKind::credential_checked, 34, [](pb::CredentialChecked& m) {
    m.set_failure("none");
    m.set_issuer("corp");
    m.set_subject("anna");
    m.set_principal("User:corp:anna");
    m.add_roles("ops");
    m.set_expiry_time_ms(kNoon);
    m.set_logs_in(true);
  });
  out.add<pb::RefreshIssuer>(FrameKind::refresh_issuer, 34, [](pb::RefreshIssuer& m) { m.set_name("corp"); });
  out.add<pb::WebhookSecrets>(FrameKind::webhook_secrets, 34,
                              [](pb::WebhookSecrets& m) { m.set_key("sluice-gateway/webhook/acme"); });
  out.add<pb::WebhookSecretsReply>(FrameKind::webhook_secrets_reply, 34, [](pb::WebhookSecretsReply& m) {
    m.add_secrets("new");
    m.add_secrets("\xff");
  });
  out.add<pb::CatchUp>(FrameKind::catch_up, 34, [](pb::CatchUp&) {});
}

void add_mesh(Samples& out) {
  out.add<pb::Certify>(FrameKind::certify, 130, [](pb::Certify& m) {
    m.set_public_key("\x30\xff");
    m.add_services("payments");
  });
  out.add<pb::Certified>(FrameKind::certified, 130, [](pb::Certified& m) {
    m.set_certificate_pem("leaf");
    m.set_authority_id("1f");
    m.set_user("payments");
    m.set_lifetime_ms(6000);
    m.set_expiry_time_ms(kNoon);
  });
  out.add<pb::FollowMesh>(FrameKind::follow_mesh, 131, [](pb::FollowMesh& m) { m.add_services("payments"); });
  out.add<pb::MeshNews>(FrameKind::mesh_news, 131, [](pb::MeshNews& m) {
    auto& callers = *m.mutable_mesh()->add_callers();
    callers.set_service("payments");
    callers.set_refusal("no right");
  });
  out.add<pb::DescribeMesh>(FrameKind::describe_mesh, 132, [](pb::DescribeMesh& m) { m.add_services("payments"); });
  out.add<pb::MeshDescription>(FrameKind::mesh_description, 132, [](pb::MeshDescription& m) {
    m.set_domain("c0ffee");
    m.set_certificate_lifetime_ms(6000);
    auto& callers = *m.add_callers();
    callers.set_service("payments");
    callers.add_users("shop");
    auto& ca = *m.add_authorities();
    ca.set_id("1f");
    ca.set_stage(1);
    ca.set_certificate_pem("ca");
    ca.set_created_time_ms(1);
    ca.set_expiry_time_ms(3);
    ca.set_until_time_ms(2);
  });
  out.add<pb::RotateMeshCa>(FrameKind::rotate_mesh_ca, 133, [](pb::RotateMeshCa& m) { m.set_now(true); });
}

void add_cluster(Samples& out) {
  out.add<pb::ClusterStatus>(FrameKind::cluster_status, 35, [](pb::ClusterStatus& m) { m.set_with_balance(true); });
  out.add<pb::ClusterStatusReply>(FrameKind::cluster_status_reply, 35, [](pb::ClusterStatusReply& m) {
    auto& member = *m.add_members();
    member.set_id(2);
    member.set_address("m2:4151");
    member.set_state("up");
    member.set_drained(true);
    member.set_leads(1);
    member.set_votes(9);
    member.set_in_sync(8);
    member.set_level(2);
    member.set_zone("a");
    member.set_replicas(5);
    member.set_replicas_in_sync(4);
    member.set_replaced(true);
    auto& fault = *m.add_faults();
    fault.set_node(2);
    fault.set_code("disk_full");
    fault.set_text("It is full.");
    m.set_groups(9);
    m.set_groups_without_leader(1);
    m.set_groups_without_failover(2);
    m.set_whole(true);
    m.set_level(1);
    m.set_downgrade_until_ms(1700000000000);
    m.set_groups_without_zone_failover(3);
    m.set_zones_text("One zone.");
    m.set_paused(true);
    m.set_balance_error("late");
    auto& balance = *m.mutable_balance();
    balance.add_notes("It waits.");
    balance.set_bytes_to_go(30);
    balance.set_balanced(true);
    balance.set_text("Soon.");
    auto& usage = *balance.add_nodes();
    usage.set_node(2);
    usage.set_disk_bytes(900);
    usage.set_free_bytes(500);
    usage.set_replica_bytes(300);
    usage.set_load_bytes_per_s(60);
    auto& move = *balance.add_moves();
    move.set_group(7);
    move.set_from_node(2);
    move.set_to_node(4);
    move.set_reason("zone");
    move.set_state("stuck");
    move.set_size_bytes(50);
    move.set_copied_bytes(20);
    move.set_blocked_by("A disk.");
  });
  out.add<pb::ChangeCluster>(FrameKind::change_cluster, 36, [](pb::ChangeCluster& m) {
    m.set_what(pb::ChangeCluster::JOIN);
    m.set_node(2);
    m.set_invitation("line");
  });
  out.add<pb::ClusterChanged>(FrameKind::cluster_changed, 36, [](pb::ClusterChanged& m) {
    m.set_invitation("line");
    m.set_node(3);
  });
}

void add_transaction_tools(Samples& out) {
  out.add<pb::ListTransactions>(FrameKind::list_transactions, 80, [](pb::ListTransactions& m) { m.set_find("flink"); });
  out.add<pb::TransactionList>(FrameKind::transaction_list, 80, [](pb::TransactionList& m) {
    m.add_transactions()->set_id("flink-0");
    m.set_total(2);
    m.set_incomplete(true);
  });
  out.add<pb::DescribeTransaction>(FrameKind::describe_transaction, 81,
                                   [](pb::DescribeTransaction& m) { m.set_id("flink-0"); });
  out.add<pb::TransactionDescription>(FrameKind::transaction_description, 81, [](pb::TransactionDescription& m) {
    m.set_id("flink-0");
    m.set_state("open");
    m.set_owner("User:flink");
    m.set_producer_id(7);
    m.set_producer_epoch(2);
    m.set_start_ms(1700000000000);
    m.set_age_ms(9000);
    m.set_timeout_ms(60000);
    m.set_partition_count(1);
    m.set_held_back(30);
    auto& one = *m.add_partitions();
    one.set_topic("orders");
    one.set_partition(3);
    one.set_first_offset(12);
    one.set_held_back(30);
  });
  out.add<pb::AbortTransaction>(FrameKind::abort_transaction, 82, [](pb::AbortTransaction& m) { m.set_id("flink-0"); });
}

void add_inspection(Samples& out) {
  out.add<pb::ListSubjects>(FrameKind::list_subjects, 60, [](pb::ListSubjects& m) { m.set_service("stock"); });
  out.add<pb::SubjectList>(FrameKind::subject_list, 60, [](pb::SubjectList& m) {
    auto& one = *m.add_subjects();
    one.set_subject("stock.reserve");
    one.set_version("1.2");
    one.set_servers(2);
    one.set_requests(60);
    one.set_requests_an_hour(3600);
    one.set_p50_us(200);
    one.set_p99_us(900);
    one.set_total_requests(70);
    one.set_total_errors(4);
    one.set_only_figures(true);
    auto& failure = *one.add_failures();
    failure.set_outcome("timed_out");
    failure.set_count(3);
    m.add_missing_nodes(3);
  });
  out.add<pb::ListConnections>(FrameKind::list_connections, 61, [](pb::ListConnections& m) {
    m.set_find("bill");
    m.set_after("1-0");
    m.set_order(pb::ListConnections::SENT);
    m.set_limit(50);
  });
  out.add<pb::ConnectionList>(FrameKind::connection_list, 61, [](pb::ConnectionList& m) {
    auto& one = *m.add_connections();
    one.set_id("1-00c0ffee00");
    one.set_node(1);
    one.set_protocol("kafka");
    one.set_name("billing");
    one.set_principal("User:billing");
    one.set_software("librdkafka/2.0.2");
    one.set_address("10.0.0.7:51234");
    one.set_tls(true);
    one.set_age_ms(9000);
    one.set_idle_ms(20);
    one.set_received_bytes(900);
    one.set_sent_bytes(1800);
    one.set_received_bytes_a_second(100);
    one.set_sent_bytes_a_second(200);
    one.set_requests_an_hour(7200);
    m.set_total(1);
    m.add_missing_nodes(3);
  });
  out.add<pb::CloseConnection>(FrameKind::close_connection, 62,
                               [](pb::CloseConnection& m) { m.set_id("1-00c0ffee00"); });
  add_transaction_tools(out);
  out.add<pb::ReadSchemas>(FrameKind::read_schemas, 63, [](pb::ReadSchemas& m) { m.set_topic("orders"); });
  out.add<pb::Schemas>(FrameKind::schemas, 63, [](pb::Schemas& m) {
    auto& one = *m.add_schemas();
    one.set_topic("orders");
    one.set_of_key(true);
    one.set_name("id.proto");
    one.set_message_type("Id");
    one.add_texts("message Id {}");
  });
  out.add<pb::SetSchema>(FrameKind::set_schema, 64, [](pb::SetSchema& m) { m.mutable_schema()->set_topic("orders"); });
  out.add<pb::ListProblems>(FrameKind::list_problems, 66, [](pb::ListProblems&) {});
  out.add<pb::ProblemList>(FrameKind::problem_list, 66, [](pb::ProblemList& m) {
    m.set_complete(true);
    m.add_missing_nodes(3);
    m.set_node(1);
    pb::ProblemList::Problem& problem = *m.add_problems();
    problem.set_code("disk_full");
    problem.set_subject("2");
    problem.set_severity("error");
    problem.set_text("it is full");
    problem.set_advice("make room");
    problem.set_node(2);
  });
  out.add<pb::ReadBacklog>(FrameKind::read_backlog, 67, [](pb::ReadBacklog& m) { m.set_name("mailer"); });
  out.add<pb::Backlog>(FrameKind::backlog, 67, [](pb::Backlog& m) {
    m.set_is_queue(true);
    m.set_backlog(12);
    m.set_partitions(3);
    m.set_ready(10);
    m.set_running(2);
  });
  out.add<pb::Standing>(FrameKind::standing, 65, [](pb::Standing& m) {
    m.set_service("orders");
    m.set_available(true);
    m.set_version("1.5.0");
  });
}

void add_transaction_writer(Samples& out) {
  out.add<pb::InitTransactions>(FrameKind::init_transactions, 80, [](pb::InitTransactions& m) {
    m.mutable_writer()->set_id("import");
    m.mutable_writer()->set_producer_id(7);
    m.mutable_writer()->set_producer_epoch(2);
    m.set_timeout_ms(30000);
    m.set_continues(true);
  });
  out.add<pb::KeepTransactions>(FrameKind::keep_transactions, 81,
                                [](pb::KeepTransactions& m) { m.mutable_writer()->set_id("import"); });
  out.add<pb::EndTransaction>(FrameKind::end_transaction, 82, [](pb::EndTransaction& m) {
    m.mutable_writer()->set_id("import");
    m.set_commit(true);
  });
}

void add_queues(Samples& out) {
  out.add<pb::EditQueue>(FrameKind::edit_queue, 120, [](pb::EditQueue& m) {
    m.set_queue("mailer");
    m.set_create(true);
    m.add_attach("mail");
    auto& change = *m.add_changes();
    change.set_name("keep");
    change.set_value("");
  });
  out.add<pb::QueueEdited>(FrameKind::queue_edited, 120, [](pb::QueueEdited& m) { m.set_note("no keep"); });
  out.add<pb::DeleteQueue>(FrameKind::delete_queue, 121, [](pb::DeleteQueue& m) { m.set_queue("mailer"); });
  out.add<pb::ListQueues>(FrameKind::list_queues, 122, [](pb::ListQueues& m) { m.set_topic("mail"); });
  out.add<pb::QueueList>(FrameKind::queue_list, 122,
                         [](pb::QueueList& m) { m.add_queues()->mutable_jobs()->set_dead(3); });
  out.add<pb::DescribeQueue>(FrameKind::describe_queue, 123, [](pb::DescribeQueue& m) { m.set_queue("mailer"); });
  out.add<pb::QueueDescription>(FrameKind::queue_description, 123, [](pb::QueueDescription& m) {
    m.add_workers()->set_id(5);
    m.add_causes()->set_code("dead");
  });
  out.add<pb::PeekJobs>(FrameKind::peek_jobs, 124, [](pb::PeekJobs& m) { m.set_state("dead"); });
  out.add<pb::FindJob>(FrameKind::find_job, 125, [](pb::FindJob& m) { m.mutable_job()->set_offset(17); });
  out.add<pb::JobList>(FrameKind::job_list, 125, [](pb::JobList& m) { m.add_jobs()->set_time_ms(kNoon); });
  out.add<pb::RedriveJobs>(FrameKind::redrive_jobs, 126, [](pb::RedriveJobs& m) { m.set_waiting(true); });
  out.add<pb::PurgeJobs>(FrameKind::purge_jobs, 127, [](pb::PurgeJobs& m) { m.set_dead(true); });
  out.add<pb::JobsChanged>(FrameKind::jobs_changed, 127, [](pb::JobsChanged& m) { m.set_count(3); });
}

void add_work(Samples& out) {
  out.add<pb::Enlist>(FrameKind::enlist, 110, [](pb::Enlist& m) {
    m.set_queue("mailer");
    m.set_queue_id(9);
    m.add_topics("mail");
    m.set_create(true);
  });
  out.add<pb::Enlisted>(FrameKind::enlisted, 110, [](pb::Enlisted& m) {
    m.set_queue_id(9);
    m.set_created(true);
    m.set_hint("keep");
    m.add_refused()->set_topic("mail");
  });
  out.add<pb::Work>(FrameKind::work, 111, [](pb::Work& m) {
    m.set_queue("mailer");
    m.set_queue_id(9);
    m.set_worker(5);
    m.set_generation(2);
    m.set_name("host");
    auto& topic = *m.add_topics();
    topic.add_partitions(0);
    topic.add_partitions(3);
  });
  out.add<pb::Working>(FrameKind::working, 111);
  out.add<pb::Ready>(FrameKind::ready, 111);
  out.add<pb::Take>(FrameKind::take, 112, [](pb::Take& m) {
    m.set_session(111);
    m.set_most_jobs(8);
  });
  out.add<pb::Jobs>(FrameKind::jobs, 112, [](pb::Jobs& m) {
    m.set_more(true);
    auto& part = *m.add_parts();
    part.set_partition(3);
    part.set_lease_ms(30000);
    part.set_by_key(true);
    auto& range = *part.add_ranges();
    range.set_to(2);
    range.set_attempt(1);
  });
  out.add<pb::Settle>(FrameKind::settle, 113, [](pb::Settle& m) {
    m.set_session(111);
    auto& outcome = *m.add_outcomes();
    outcome.mutable_job()->set_offset(1);
    outcome.mutable_job()->set_term(4);
    outcome.mutable_job()->set_serial(6);
    outcome.set_kind(pb::JobOutcome::KIND_RETRY);
    outcome.set_reason("busy");
    outcome.set_after_ms(0);
  });
  out.add<pb::Settled>(FrameKind::settled, 113,
                       [](pb::Settled& m) { m.add_refused()->mutable_error()->set_code(713); });
  out.add<pb::EndWork>(FrameKind::end_work, 114, [](pb::EndWork& m) {
    m.set_session(111);
    m.set_comes_back(true);
  });
}

void add_locks(Samples& out) {
  out.add<pb::Lock>(FrameKind::lock, 40, [](pb::Lock& m) {
    m.set_key("jobs/.lock");
    m.set_session_high(1);
    m.set_session_low(2);
    m.set_fence(7);
    m.set_value("host");
    m.set_ttl_ms(10000);
    m.set_delay_ms(1000);
    m.set_wait_ms(500);
  });
  out.add<pb::Locked>(FrameKind::locked, 40, [](pb::Locked& m) {
    m.set_fence(7);
    m.set_session("id");
  });
  out.add<pb::Unlock>(FrameKind::unlock, 41, [](pb::Unlock& m) {
    m.set_key("jobs/.lock");
    m.set_session_high(1);
    m.set_session_low(2);
  });
  out.add<pb::ListSessions>(FrameKind::list_sessions, 42, [](pb::ListSessions& m) { m.set_after("first"); });
  out.add<pb::Sessions>(FrameKind::sessions, 42, [](pb::Sessions& m) {
    m.set_more(true);
    auto& session = *m.add_sessions();
    session.set_id("id");
    session.set_name("billing");
    session.set_node("10.0.0.7");
    session.set_user("User:billing");
    session.set_ttl_ms(10000);
    session.set_delay_ms(1000);
    session.set_created_ms(1700000000000);
    session.add_checks("alive");
    auto& lock = *session.add_locks();
    lock.set_key("jobs/.lock");
    lock.set_fence(7);
    session.set_lock_count(1);
  });
  out.add<pb::EndSession>(FrameKind::end_session, 43, [](pb::EndSession& m) { m.set_id("id"); });
}

void add_live_settings(Samples& out) {
  out.add<pb::LiveSettings>(FrameKind::live_settings, 37, [](pb::LiveSettings&) {});
  out.add<pb::LiveSettingsReply>(FrameKind::live_settings_reply, 37, [](pb::LiveSettingsReply& m) {
    auto& one = *m.add_defaults();
    one.set_name("retention.ms");
    one.set_value("-1");
    one.set_built_in("604800000");
    one.set_help("The age.");
    auto& log = *m.add_logs();
    log.set_node(2);
    log.set_level("debug");
    log.set_until_ms(1700000000000);
  });
  out.add<pb::AlterDefaults>(FrameKind::alter_defaults, 38, [](pb::AlterDefaults& m) {
    auto& change = *m.add_changes();
    change.set_name("retention.ms");
    change.set_value("-1");
    m.set_validate_only(true);
    m.set_timeout_ms(500);
  });
  out.add<pb::SetLogLevel>(FrameKind::set_log_level, 39, [](pb::SetLogLevel& m) {
    m.set_node(2);
    m.set_level("debug");
    m.set_for_ms(60000);
  });
}

}  // namespace

std::vector<Sample> samples() {
  Samples out;
  add_session(out);
  add_layout(out);
  add_publish(out);
  add_subscribe(out);
  add_requests(out);
  add_offsets(out);
  add_topics(out);
  add_groups(out);
  add_status(out);
  add_rows(out);
  add_instances(out);
  add_auth(out);
  add_issuers(out);
  add_cluster(out);
  add_live_settings(out);
  add_inspection(out);
  add_transaction_writer(out);
  add_work(out);
  add_queues(out);
  add_locks(out);
  add_mesh(out);
  return out.take();
}

}  // namespace sluice::native
