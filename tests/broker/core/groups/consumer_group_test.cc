// Transcripts of a group whose partitions the broker assigns: heartbeats, and what each member is told.
#include "broker/core/groups/consumer_group.h"

#include <gtest/gtest.h>

#include "broker/core/groups/consumer_protocol.h"
#include "protocol/base/random.h"
#include "tests/broker/core/groups/fake_coordinator.h"

namespace sluice::broker {
namespace {

class ConsumerGroupTest : public ::testing::Test {
 protected:
  void make() { group = std::make_unique<ConsumerGroup>("g", 0, coordinator, limits); }
  void pass(Millis time) {
    const SteadyTime until = coordinator.now_ + time;
    while (group->next_deadline() <= until) {
      coordinator.now_ = std::max<SteadyTime>(coordinator.now_ + Nanos(1), group->next_deadline());
      group->on_time();
    }
    coordinator.now_ = until;
  }
  static ConsumerBeat joins(const std::string& member, std::vector<std::string> topics = {"t"}) {
    ConsumerBeat beat;
    beat.name.member = member;
    beat.rebalance_timeout = Millis(30'000);
    beat.topics = std::move(topics);
    beat.owned.emplace();
    return beat;
  }
  static ConsumerBeat alive(const std::string& member, std::int32_t epoch,
                            std::optional<Partitions> owned = std::nullopt) {
    ConsumerBeat beat;
    beat.name.member = member;
    beat.epoch = epoch;
    beat.owned = std::move(owned);
    return beat;
  }
  static std::string text(const Partitions& partitions) {
    std::string text;
    for (const PartitionId& partition : partitions)
      text += std::string(1, static_cast<char>(partition.topic.bytes[0])) + std::to_string(partition.index.value) + " ";
    return text;
  }
  /// Sends a heartbeat; the text is what the member is told.
  std::string beat(ConsumerBeat request) {
    std::string told = "(nothing yet)";
    group->beat(std::move(request), [&](const ConsumerBeatReply& reply) {
      last = reply;
      told = reply.error ? std::string(errc_name(reply.error->code))
                         : std::to_string(reply.epoch) + (reply.assignment ? ": " + text(*reply.assignment) : "");
    });
    return told;
  }
  static Partitions parts(std::initializer_list<int> indexes, char topic = 't') {
    Partitions partitions;
    for (const int index : indexes) {
      PartitionId id;
      id.topic.bytes[0] = static_cast<std::uint8_t>(topic);
      id.index = PartitionIndex(index);
      partitions.push_back(id);
    }
    return partitions;
  }

  FakeCoordinator coordinator;
  GroupLimits limits;
  std::unique_ptr<ConsumerGroup> group;
  ConsumerBeatReply last;
};

TEST_F(ConsumerGroupTest, AMemberAloneGetsAllAndASecondOneGetsItsShareWhenItIsFree) {
  coordinator.set_topic("t", 4);
  make();
  EXPECT_EQ(beat(joins("a")), "1: t0 t1 t2 t3 ");
  EXPECT_EQ(beat(alive("a", 1, parts({0, 1, 2, 3}))), "1");
  EXPECT_EQ(last.interval, Millis(5'000));
  pass(Millis(1000));
  EXPECT_EQ(beat(joins("b")), "2: ") << "all of its partitions are read by the other";
  EXPECT_EQ(group->state_name(), "Reconciling");
  EXPECT_EQ(beat(alive("a", 1)), "1: t0 t1 ") << "it is to give two up, and keeps its epoch";
  EXPECT_EQ(beat(alive("b", 2)), "2") << "which takes a while";
  EXPECT_EQ(beat(alive("a", 1, parts({0, 1, 2, 3}))), "1: t0 t1 ");
  EXPECT_EQ(beat(alive("a", 1, parts({0, 1}))), "2: t0 t1 ");
  EXPECT_EQ(beat(alive("b", 2)), "2: t2 t3 ");
  EXPECT_EQ(beat(alive("a", 2)), "2");
  EXPECT_EQ(group->state_name(), "Stable");
}

TEST_F(ConsumerGroupTest, APlaceIsFreeAtOnceWhenItsMemberLeaves) {
  coordinator.set_topic("t", 2);
  make();
  beat(joins("a"));
  pass(Millis(1000));
  beat(joins("b"));
  EXPECT_EQ(beat(alive("a", kLeaves)), "-1");
  pass(Millis(1000));
  EXPECT_EQ(beat(alive("b", 2)), "3: t0 t1 ");
  EXPECT_EQ(beat(alive("a", 1)), "unknown_member");
  EXPECT_EQ(beat(alive("b", kLeaves)), "-1");
  EXPECT_EQ(group->state_name(), "Empty");
}

TEST_F(ConsumerGroupTest, SilentMembersAndThoseThatGiveNothingUpAreGone) {
  coordinator.set_topic("t", 2);
  make();
  beat(joins("a"));
  pass(Millis(1000));
  beat(joins("b"));
  EXPECT_EQ(beat(alive("a", 1)), "1: t0 ");
  for (int second = 0; second < 29; ++second) {
    beat(alive("a", 1, parts({0, 1})));
    beat(alive("b", 2));
    pass(Millis(1000));
  }
  EXPECT_EQ(group->member_count(), 2U);
  pass(Millis(1000));
  EXPECT_EQ(group->member_count(), 1U) << "its rebalance timeout is over";
  EXPECT_EQ(beat(alive("b", 2)), "3: t0 t1 ");
  pass(Millis(44'999));
  EXPECT_EQ(group->member_count(), 1U);
  pass(Millis(1));
  EXPECT_EQ(group->member_count(), 0U);
}

TEST_F(ConsumerGroupTest, ALostAnswerIsTakenUp) {
  coordinator.set_topic("t", 2);
  make();
  beat(joins("a"));
  pass(Millis(1000));
  coordinator.set_topic("t", 3);
  EXPECT_EQ(beat(alive("a", 1)), "2: t0 t1 t2 ");
  EXPECT_EQ(beat(alive("a", 1, parts({0, 1}))), "2: t0 t1 t2 ") << "the member did not hear of its epoch";
  EXPECT_EQ(beat(alive("a", 1)), "fenced_member_epoch") << "it may read what it has no more";
  EXPECT_EQ(beat(alive("a", 7, parts({}))), "fenced_member_epoch");
  EXPECT_EQ(beat(joins("a")), "2: t0 t1 t2 ") << "and joins again";
}

TEST_F(ConsumerGroupTest, TopicsThatComeGoAndMatch) {
  coordinator.set_topic("t", 1);
  coordinator.set_topic("u", 1);
  make();
  ConsumerBeat by_pattern = joins("a");
  by_pattern.topics.reset();
  by_pattern.expression = "t|v.*";
  EXPECT_EQ(beat(by_pattern), "1: t0 ");
  pass(Millis(1000));
  coordinator.set_topic("verse", 2);
  EXPECT_EQ(beat(alive("a", 1)), "2: t0 v0 v1 ");
  pass(Millis(1000));
  coordinator.remove_topic("t");
  EXPECT_EQ(beat(alive("a", 2)), "2: v0 v1 ");
  ConsumerBeat wrong = joins("b");
  wrong.expression = "(";
  EXPECT_EQ(beat(wrong), "invalid_pattern");
}

TEST_F(ConsumerGroupTest, AnswersWithNewsWaitForTheDisk) {
  coordinator.set_topic("t", 2);
  make();
  coordinator.disk_works = false;
  std::string told;
  group->beat(joins("a"), [&](const ConsumerBeatReply& reply) { told = text(reply.assignment.value()); });
  EXPECT_EQ(told, "");
  coordinator.flush();
  EXPECT_EQ(told, "t0 t1 ");
  EXPECT_EQ(beat(alive("a", 1)), "1") << "others don't";
}

TEST_F(ConsumerGroupTest, WrongRequestsAreRefused) {
  coordinator.set_topic("t", 1);
  limits.most_members = 1;
  make();
  ConsumerBeat wrong = joins("a");
  wrong.owned = parts({0});
  EXPECT_EQ(beat(wrong), "invalid_argument");
  wrong = joins("a");
  wrong.assignor = "own";
  EXPECT_EQ(beat(wrong), "unsupported_assignor");
  EXPECT_EQ(beat(alive("a", -3)), "invalid_argument");
  EXPECT_EQ(beat(alive("a", 1)), "unknown_member");
  beat(joins("a"));
  EXPECT_EQ(beat(joins("b")), "group_full");
}

TEST_F(ConsumerGroupTest, AStaticMemberLeavesItsPlaceToItsNextProcess) {
  coordinator.set_topic("t", 2);
  make();
  ConsumerBeat one = joins("a");
  one.name.instance = "one";
  EXPECT_EQ(beat(one), "1: t0 t1 ");
  ConsumerBeat next = joins("b");
  next.name.instance = "one";
  EXPECT_EQ(beat(next), "unreleased_instance");
  ConsumerBeat away = alive("a", kLeavesForAWhile);
  away.name.instance = "one";
  EXPECT_EQ(beat(away), "-2");
  EXPECT_EQ(beat(next), "1: t0 t1 ") << "with the partitions, and in the same epoch";
  EXPECT_EQ(group->member_count(), 1U);
  EXPECT_EQ(last.member, "b") << "under the id that it brings";
}

TEST_F(ConsumerGroupTest, CommitsOfAnEarlierEpochCountForPartitionsThatWereKept) {
  coordinator.set_topic("t", 2);
  make();
  beat(joins("a"));
  pass(Millis(1000));
  coordinator.set_topic("t", 3);
  beat(alive("a", 1));
  const auto may = [&](std::int32_t epoch, const Partitions& partitions) {
    const auto result = group->may_commit({"a", std::nullopt}, epoch, partitions);
    return result ? "ok" : std::string(errc_name(result.error().code));
  };
  EXPECT_EQ(may(2, parts({2})), "ok");
  EXPECT_EQ(may(1, parts({0, 1})), "ok");
  EXPECT_EQ(may(1, parts({0, 2})), "stale_member_epoch");
  EXPECT_EQ(may(3, parts({0})), "stale_member_epoch");
  EXPECT_EQ(may(-1, parts({0})), "stale_member_epoch");
}

TEST_F(ConsumerGroupTest, TheNextCoordinatorGoesOnWithTheSameMembers) {
  coordinator.set_topic("t", 4);
  make();
  beat(joins("a"));
  pass(Millis(1000));
  beat(joins("b"));
  beat(alive("a", 1));
  std::vector<StoredConsumer> members;
  for (const auto& [key, value] : coordinator.records)
    if (key.starts_with(consumer_prefix("g"))) members.push_back(*decode_consumer(key, value));
  ASSERT_EQ(members.size(), 2U);
  const auto row = *decode_consumer_group(coordinator.records.at(consumer_group_key("g")));
  group = std::make_unique<ConsumerGroup>("g", row, members, coordinator, limits);
  EXPECT_EQ(beat(alive("b", 2)), "2") << "the other has not given up what it is to get";
  EXPECT_EQ(beat(alive("a", 1, parts({0, 1}))), "2: t0 t1 ");
  EXPECT_EQ(beat(alive("b", 2)), "2: t2 t3 ");
  EXPECT_EQ(group->epoch(), 2);
}

// ---- Both kinds of members ----

std::string subscription(const std::string& topic) {
  return std::string("\0\0\0\0\0\1\0", 7) + static_cast<char>(topic.size()) + topic +
         std::string("\xff\xff\xff\xff", 4);
}
JoinRequest classic(const std::string& client, const std::string& member = "") {
  JoinRequest join;
  join.name.member = member;
  join.client_id = client;
  join.session_timeout = Millis(10'000);
  join.rebalance_timeout = Millis(30'000);
  join.protocol_type = "consumer";
  join.protocols = {{"range", subscription("t")}};
  return join;
}

TEST_F(ConsumerGroupTest, AClassicGroupIsConvertedAndItsMembersKeepTheirPartitions) {
  coordinator.set_topic("t", 2);
  ClassicGroup old("g", coordinator, limits);
  std::string id;
  old.join(classic("old"), [&](const JoinReply& reply) { id = reply.member; });
  coordinator.now_ += Millis(200);
  old.on_time();
  const std::string all = encode_assignment({{"t", {PartitionIndex(0), PartitionIndex(1)}}});
  old.sync({{id, std::nullopt}, 1, std::nullopt, std::nullopt, {{id, all}}}, [](const SyncReply&) {});
  group = ConsumerGroup::converted(old, coordinator, limits);
  ASSERT_TRUE(group);
  EXPECT_TRUE(group->heartbeat({id, std::nullopt}, 1)) << "nothing has happened to it";
  EXPECT_EQ(beat(joins("new")), "2: ");
  EXPECT_EQ(group->heartbeat({id, std::nullopt}, 1).error().code, Errc::rebalance_in_progress);
  JoinReply joined;
  group->join(classic("old", id), [&](const JoinReply& reply) { joined = reply; });
  EXPECT_EQ(joined.generation, 2) << "it gave all up before it joined";
  EXPECT_TRUE(joined.members.empty());
  SyncReply synced;
  group->sync({{id, std::nullopt}, 2, std::nullopt, std::nullopt, {}}, [&](const SyncReply& reply) { synced = reply; });
  EXPECT_EQ(parse_assignment(synced.assignment)->front().partitions.size(), 1U);
  EXPECT_EQ(beat(alive("new", 2)).size(), std::string("2: t0 ").size());
  EXPECT_EQ(group->state_name(), "Stable");
  EXPECT_EQ(beat(alive("new", kLeaves)), "-1");
  EXPECT_EQ(group->new_member_count(), 0U);
  const StoredGroup back = group->as_classic();
  EXPECT_EQ(back.members.size(), 1U);
  EXPECT_FALSE(back.leader) << "they have to share the partitions anew";
  EXPECT_EQ(back.generation, 2) << "the member goes on with its commits, and is told to join again";
  EXPECT_EQ(back.members[0].subscription, subscription("t"));
}

TEST_F(ConsumerGroupTest, TheOldRecordIsDeletedWithTheFirstOnesThatAreWritten) {
  coordinator.set_topic("t", 2);
  make();
  coordinator.records[group_key("g")] = "of the classic protocol";
  coordinator.disk_works = false;
  group->write_all({{group_key("g"), std::nullopt}});
  coordinator.flush(fail(Errc::no_space, "full"));
  EXPECT_TRUE(coordinator.records.contains(group_key("g")));
  group->beat(joins("a"), [](const ConsumerBeatReply&) {});
  coordinator.flush();
  EXPECT_FALSE(coordinator.records.contains(group_key("g")));
  EXPECT_TRUE(coordinator.records.contains(consumer_group_key("g")));
}

/// Members of both kinds come, go, hang and lose answers. A partition has one reader at any moment.
TEST_F(ConsumerGroupTest, RandomMembersNeverShareAPartition) {
  std::size_t moved = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SeededRandom random(seed);
    coordinator.records.clear();
    coordinator.disk_works = true;
    coordinator.set_topic("t", 1 + random.below(8));
    make();
    struct Client {
      std::string member;
      std::int32_t epoch = 0;
      Partitions reads;
      SteadyTime heard{0};
      bool classic = false, synced = false;
    };
    std::vector<Client> clients(2 + random.below(4));
    for (std::size_t nth = 0; nth < clients.size(); ++nth) {
      clients[nth].classic = random.one_in(3);
      clients[nth].member = clients[nth].classic ? "" : "m" + std::to_string(nth);
    }
    const auto check = [&](const Client& reader) {
      for (const Client& other : clients) {
        const bool over = coordinator.now_ >= other.heard + Millis(10'000);  // it may have lost its place, and knows it
        if (&other != &reader && !over)
          ASSERT_TRUE(common(reader.reads, other.reads).empty()) << text(common(reader.reads, other.reads));
      }
    };
    const auto step = [&](Client& client, bool answer_lost) {
      if (coordinator.now_ >= client.heard + Millis(10'000)) client.reads.clear();
      if (!client.classic) {
        ConsumerBeat beat = client.epoch == 0 ? joins(client.member) : alive(client.member, client.epoch, client.reads);
        if (client.epoch == 0) client.reads.clear();
        group->beat(beat, [&, answer_lost, sent = coordinator.now_](const ConsumerBeatReply& reply) {
          if (answer_lost) return;
          client.heard = sent;
          if (reply.error) {
            client.epoch = 0;
            client.reads.clear();
            return;
          }
          client.epoch = reply.epoch;
          if (!reply.assignment || *reply.assignment == client.reads) return;
          client.reads = *reply.assignment;
          ++moved;
          check(client);
        });
        return;
      }
      if (client.epoch == 0) {
        client.reads.clear();  // eager: it gives all up before it joins
        client.synced = false;
        group->join(classic("c", client.member), [&, answer_lost, sent = coordinator.now_](const JoinReply& reply) {
          if (answer_lost && !client.member.empty()) return;
          client.heard = sent;
          client.member = reply.error ? "" : reply.member;
          client.epoch = reply.error ? 0 : reply.generation;
        });
      } else if (!client.synced) {
        group->sync({{client.member, std::nullopt}, client.epoch, std::nullopt, std::nullopt, {}},
                    [&](const SyncReply& reply) {
                      if (answer_lost) return;
                      client.heard = coordinator.now_;
                      if (reply.error) {
                        client.epoch = 0;
                        return;
                      }
                      client.synced = true;
                      const auto assigned = parse_assignment(reply.assignment);
                      for (const auto& topic : *assigned)
                        for (const PartitionIndex index : topic.partitions)
                          client.reads.push_back(parts({index.value}).front());
                      check(client);
                    });
      } else if (const auto heard = group->heartbeat({client.member, std::nullopt}, client.epoch); !heard) {
        if (heard.error().code == Errc::unknown_member) client.member.clear();
        client.epoch = 0;
      } else {
        client.heard = coordinator.now_;
      }
    };
    for (int i = 0; i < 300; ++i) {
      Client& client = clients[random.below(clients.size())];
      coordinator.disk_works = !random.one_in(5);
      if (coordinator.disk_works) coordinator.flush(random.one_in(6) ? fail(Errc::not_ready, "busy") : Result<void>());
      if (coordinator.writes.empty()) step(client, random.one_in(10));
      if (random.one_in(60)) coordinator.set_topic("t", 1 + random.below(8));
      if (random.one_in(30) && !client.classic && client.epoch > 0 && coordinator.writes.empty()) {
        beat(alive(client.member, kLeaves));
        client.epoch = 0;
        client.reads.clear();
      }
      pass(Millis(random.below(800)));
    }
    coordinator.disk_works = true;
    coordinator.flush();
    for (int i = 0; i < 60; ++i) {
      for (Client& client : clients) step(client, false);
      pass(Millis(600));
    }
    ASSERT_EQ(group->state_name(), "Stable");
    std::size_t read = 0;
    for (const Client& client : clients) read += client.reads.size();
    ASSERT_EQ(read, coordinator.view.find("t")->partitions.size());
  }
  EXPECT_GT(moved, 3000U);
}

TEST_F(ConsumerGroupTest, AMemberHasFiveSecondsToReconnect) {
  make();
  auto connection = std::make_shared<int>(0);
  for (const std::string name : {"dies", "returns", "instance"}) {
    ConsumerBeat request = joins(name);
    request.connection = ConnectionWatch(connection);
    if (name == "instance") request.name.instance = name;
    beat(request);
  }
  pass(Millis(20'000));
  connection.reset();
  pass(Millis(5'000));
  EXPECT_EQ(group->member_count(), 3U);
  beat(joins("returns"));
  pass(Millis(500));
  EXPECT_FALSE(group->assigns_to("dies"));
  EXPECT_EQ(group->member_count(), 2U) << "an instance keeps its place for a session";
}

TEST_F(ConsumerGroupTest, TheNextCoordinatorWaitsFifteenSecondsForAMemberThatReconnects) {
  make();
  const auto connection = std::make_shared<int>(0);
  std::vector<StoredConsumer> members;
  for (const std::string name : {"dies", "returns", "instance", "kafka"}) {
    ConsumerBeat request = joins(name);
    request.connection = ConnectionWatch(connection);
    request.reconnects = name != "kafka";
    if (name == "instance") request.name.instance = name;
    beat(request);
    const std::string key = consumer_key("g", name);
    members.push_back(decode_consumer(key, coordinator.records.at(key)).value());
  }
  group = std::make_unique<ConsumerGroup>("g", StoredConsumerGroup{4, 4}, members, coordinator, limits);
  pass(Millis(14'900));
  EXPECT_EQ(group->member_count(), 4U);
  beat(joins("returns"));
  pass(Millis(200));
  EXPECT_FALSE(group->assigns_to("dies"));
  EXPECT_EQ(group->member_count(), 3U);
}

TEST_F(ConsumerGroupTest, SubscriptionsAreBounded) {
  limits.most_row_bytes = 100;
  make();
  EXPECT_EQ(beat(joins("a", {std::string(60, 'x')})), "1: ");
  EXPECT_EQ(beat(joins("b", {std::string(60, 'x')})), "group_full");
  EXPECT_EQ(beat(joins("a", {std::string(60, 'x')})), "1: ") << "its own subscription counts once";
  EXPECT_EQ(group->member_count(), 1U);
}

TEST_F(ConsumerGroupTest, AnInstanceCannotTakeTheIdOfAnotherMember) {
  make();
  beat(joins("a"));
  ConsumerBeat request = joins("b");
  request.name.instance = "one";
  request.takes_over = true;
  beat(request);
  request.name.member = "a";
  EXPECT_EQ(beat(request), "invalid_argument");
  EXPECT_EQ(group->member_count(), 2U);
}

TEST_F(ConsumerGroupTest, AHeartbeatWithAllFieldsGetsTheAssignment) {
  coordinator.set_topic("t", 1);
  make();
  ConsumerBeat request = joins("a");
  beat(request);
  request.epoch = 1;
  request.owned = parts({0});
  EXPECT_EQ(beat(request), "1: t0 ");
}

}  // namespace
}  // namespace sluice::broker
