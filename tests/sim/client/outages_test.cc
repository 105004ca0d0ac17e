// A client meets slow name servers, lost leaders and pauses, in virtual time.
#include <sluice/discovery.h>

#include "tests/sim/client/spread_cluster.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

class ClientOutages : public SpreadCluster {
 protected:
  NodeId leader_of(std::int32_t partition) { return view().leadership(group_of("t", partition)).leader; }
  void lead_at(NodeId node) {
    if (leader_of(0) == node) return;
    ASSERT_TRUE(machine(leader_of(0)).life()->replica(group_of("t", 0)).hand_over(node));
    ASSERT_TRUE(runs_until([&] { return leader_of(0) == node; }));
    run_for(100ms);
  }
};

TEST_F(ClientOutages, ASlowLookUpOnlyDelaysTheConnection) {
  add_nodes(1);
  const Process& process = add_process();
  process.runtime->delay_look_ups(12s);
  const auto early = outcome_of(process.client.admin().list_topics({}, 2s));
  ASSERT_FALSE(early);
  EXPECT_NE(early.error().message.find("look-up of the name 'machine-1'"), std::string::npos);
  EXPECT_TRUE(outcome_of(process.client.admin().list_topics({}, 11s)));
}

TEST_F(ClientOutages, OnlyARegistrationThatIsDroppedAtOnceWarns) {
  add_nodes(1);
  const auto lines = std::make_shared<std::string>();
  const auto log = [lines](LogLevel level, std::string_view line) { *lines += level >= LogLevel::warn ? line : ""; };
  const Client& client =
      processes_.emplace_back(scheduler_, network_, 9, ClientOptions{.brokers = {"machine-1:4150"}, .log = log}).client;
  {
    const Registration kept = *outcome_of(client.register_service({.name = "kept"}));
    ASSERT_TRUE(outcome_of(outcome_of(client.register_service({.name = "closed"}))->close()));
    run_for(2s);
  }
  run_for(1s);
  EXPECT_EQ(*lines, "");
  ASSERT_TRUE(outcome_of(client.register_service({.name = "dropped"})));
  run_for(1s);
  EXPECT_NE(lines->find("its Registration was destroyed"), std::string::npos);
}

TEST_F(ClientOutages, TheStepsOfAClosingMemberShareOneTimeout) {
  add_nodes(1);
  create("t", 1);
  const Process& process =
      processes_.emplace_back(scheduler_, network_, 9, ClientOptions{.brokers = {"machine-1:4150"}, .timeout = 2s});
  const Subscriber member = *outcome_of(process.client.subscribe({.topics = {"t"}, .group = "g"}));
  run_for(1s);
  network_.block(process.owner(), machine(NodeId(1)).owner());
  const SteadyTime begun = scheduler_.now();
  (void)outcome_of(member.close());
  EXPECT_LT(scheduler_.now() - begun, 2'100ms);
}

TEST_F(ClientOutages, AClosingMemberGivesItsClaimBackAfterTwoChangesOfLeader) {
  settings_.cluster_hand_back_ms = 10'000;  // only the test moves the leader
  grow_to(3);
  create("t", 1);
  const Process& process = add_process();
  const Subscriber member = *outcome_of(process.client.subscribe({.topics = {"t"}, .queue_group = "q"}));
  for (const int node : {3, 2}) lead_at(NodeId(node));  // it is now connected to both
  publish("t", 0);
  ASSERT_TRUE(outcome_of(member.wait()));
  const Subscriber other = *outcome_of(add_process().client.subscribe({.topics = {"t"}, .queue_group = "q"}));
  run_for(1s);
  for (const int node : {3, 2}) network_.block(process.owner(), machine(NodeId(node)).owner());
  lead_at(NodeId(3));
  const Pending<void> closed = member.close();
  lead_at(NodeId(1));
  network_.unblock(process.owner(), machine(NodeId(3)).owner());
  ASSERT_TRUE(outcome_of(closed));
  const auto batch = outcome_of(other.next(30s));
  EXPECT_TRUE(batch && batch->size() == 1);
}

TEST_F(ClientOutages, UnsentBatchesWithoutKeysLeaveAPartitionWithoutALeader) {
  grow_to(5);
  create("t", 8);
  const Process& process = add_process();
  std::vector<Producer> producers;
  for (int nth = 0; nth < 32; ++nth) {  // each begins at a random partition
    producers.push_back(process.client.producer({.linger = 10s}));
    ASSERT_TRUE(producers.back().send("t", {.value = "v"}));
  }
  run_for(100ms);
  std::int32_t lost = 0;
  while (group_of("t", lost) == broker::kControllerGroup) ++lost;
  std::vector<NodeId> members = view().group_row(group_of("t", lost))->members;
  std::erase(members, NodeId(1));
  for (const NodeId node : {members[0], members[1]}) machine(node).die(false);
  EXPECT_TRUE(runs_until([&] {
    return std::ranges::all_of(producers, [](const Producer& one) { return one.statistics().delivered == 1; });
  }));
}

TEST_F(ClientOutages, TheLogCallsOnlyALostNodeConnectedAgain) {
  grow_to(3);
  const auto lines = std::make_shared<std::string>();
  ClientOptions options{.brokers = {"machine-2:4150"}};
  options.log = [lines](LogLevel, std::string_view line) {
    if (line.starts_with("connected")) *lines += line.ends_with("again") ? "again " : "new ";
  };
  const Admin asker = processes_.emplace_back(scheduler_, network_, 9, options).client.admin();
  ASSERT_TRUE(outcome_of(asker.list_topics()));
  machine(NodeId(2)).die(false);
  ASSERT_TRUE(outcome_of(asker.list_topics()));
  EXPECT_TRUE(lines->starts_with("new new ")) << *lines;
}

TEST_F(ClientOutages, AClientKeepsOneConnectionToEachNodeWhileItLooksForAnother) {
  grow_to(3);
  const ClientOptions options{.brokers = {"machine-1:4150", "machine-2:4150", "machine-3:4150"}};
  const Process& process = processes_.emplace_back(scheduler_, network_, 9, options);
  ASSERT_TRUE(outcome_of(process.client.admin().list_topics()));
  for (int round = 0; round < 2; ++round)
    for (Machine& slow : machines_) {
      network_.block(process.owner(), slow.owner());
      run_for(2s);
      network_.unblock(process.owner(), slow.owner());
      run_for(1s);
    }
  EXPECT_EQ(process.client.statistics().connections, 3U);
  EXPECT_EQ(process.client.statistics().connects, 3U);
}

TEST_F(ClientOutages, AClientFollowsItsFirstNodeToANewName) {
  settings_.cluster_hand_back_ms = 100'000;  // only the test moves the leader
  grow_to(3);
  create("t", 1);
  const ClientOptions options{.brokers = {"machine-2:4150"}, .log = [](LogLevel, std::string_view) {}};
  const Producer producer = processes_.emplace_back(scheduler_, network_, 9, options).client.producer();
  ASSERT_TRUE(outcome_of(producer.publish("t", {.value = "before"})));
  Machine& renamed = machine(NodeId(2));
  renamed.die(false);
  renamed.rename("renamed");
  renamed.boot();
  run_for(10s);
  lead_at(NodeId(2));
  const auto published = outcome_of(producer.publish("t", {.value = "after"}));
  EXPECT_TRUE(published) << published.error().text();
}

TEST_F(ClientOutages, OtherNodesSendNoRequestsToAFrozenProgram) {
  grow_to(3);
  const Process& server = add_process();
  const auto instance = outcome_of(server.client.register_service({.name = "prices"}));
  const auto service =
      outcome_of(server.client.serve({.subject = "prices"}, [](Invocation asked) { asked.reply("1"); }));
  ASSERT_TRUE(instance && service);
  const Client& caller =
      processes_.emplace_back(scheduler_, network_, 9, ClientOptions{.brokers = {"machine-2:4150"}}).client;
  // Node 1 has the registration, and its leases do not run in this world.
  network_.block(processes_.back().owner(), machine(NodeId(1)).owner());
  const auto ask_after = [&](Nanos pause) {
    run_for(pause);
    const auto reply = outcome_of(caller.request({.subject = "prices"}, 2s));
    return reply ? "answered" : std::string(error_name(reply.error().code));
  };
  EXPECT_EQ(ask_after(20s), "answered");
  scheduler_.pause(server.owner(), scheduler_.now() + 20s);
  EXPECT_EQ(ask_after(17s), "no_responders");
  EXPECT_EQ(ask_after(5s), "answered");
}

TEST_F(ClientOutages, ARemovalOfAnInstanceOutlivesARestartOfTheNode) {
  add_nodes(1);
  const Process& program = add_process();
  const auto instance = outcome_of(program.client.register_service({.name = "prices", .id = "a"}));
  ASSERT_TRUE(instance);
  scheduler_.pause(program.owner(), scheduler_.now() + 5s);
  network_.cut_all(program.owner());
  run_for(1s);
  ASSERT_TRUE(outcome_of(admin().remove_instance(instance->key())));
  machines_.front().die(false);
  machines_.front().boot();
  run_for(15s);
  EXPECT_EQ(instance->state(), InstanceState::down);
  EXPECT_FALSE(outcome_of(admin().remove_instance(instance->key())));
}

TEST_F(ClientOutages, AProgramThatWasRemovedInItsAbsenceStaysRemoved) {
  grow_to(3);
  const Process& program =
      processes_.emplace_back(scheduler_, network_, 9, ClientOptions{.brokers = {"machine-2:4150"}});
  const auto instance = outcome_of(program.client.register_service({.name = "prices", .id = "a"}));
  ASSERT_TRUE(instance);
  scheduler_.pause(program.owner(), scheduler_.now() + 5s);
  network_.cut_all(program.owner());
  run_for(2s);
  ASSERT_TRUE(outcome_of(admin().remove_instance(instance->key())));
  run_for(10s);
  EXPECT_EQ(instance->state(), InstanceState::down);
  EXPECT_TRUE(outcome_of(program.client.register_service({.name = "prices", .id = "a"})));
}

TEST_F(ClientOutages, AMemberReadsAllOfATopicThatWasCreatedAgainInItsAbsence) {
  add_nodes(1);
  create("t", 2);
  const Process& process = add_process();
  const auto got = std::make_shared<std::set<std::string>>();
  SubscribeOptions options{.topics = {"t"}, .group = "g"};
  options.commit_every = 1h;
  options.on_batch = [got](const Batch& batch) {
    for (const Record& record : batch) got->emplace(*record.value);
  };
  ASSERT_TRUE(outcome_of(process.client.subscribe(options)));
  for (const int partition : {0, 1}) publish("t", partition);
  ASSERT_TRUE(runs_until([&] { return got->size() == 2; }));
  scheduler_.pause(process.owner(), scheduler_.now() + 5s);
  network_.cut_all(process.owner());
  ASSERT_TRUE(outcome_of(admin().delete_topic("t")));
  create("t", 1);
  for (int nth = 0; nth < 2; ++nth) publish("t", 0);
  run_for(20s);
  EXPECT_EQ(got->size(), 4U);
  EXPECT_EQ(outcome_of(admin().describe_group("g"))->partitions.at(0).position, 0) << "that of the old topic was 1";
}

TEST_F(ClientOutages, ANewLeaderTakesTheMessagesForATopicThatWasCreatedAgain) {
  settings_.cluster_hand_back_ms = 10'000;
  grow_to(3);
  create("t", 1);
  publish("t", 0);
  ASSERT_TRUE(outcome_of(admin().delete_topic("t")));
  create("t", 1);
  lead_at(NodeId(leader_of(0).value % 3 + 1));
  const SteadyTime began = scheduler_.now();
  publish("t", 0);
  EXPECT_LT(scheduler_.now() - began, 1s);
}

TEST_F(ClientOutages, AMemberOutlivesTheRefusalOfItsFirstPartition) {
  add_nodes(1);
  create("t", 1);
  const Process& process = add_process();
  SubscribeOptions options{.topics = {"t"}, .group = "g"};
  options.on_notice = [this, owner = process.owner()](const SubscriptionNotice& told) {
    if (told.kind == SubscriptionNotice::Kind::joined) scheduler_.pause(owner, scheduler_.now() + 3s);
  };
  const Pending<Subscriber> joining = process.client.subscribe(options);
  run_for(2s);
  ASSERT_TRUE(outcome_of(admin().delete_topic("t")));
  run_for(5s);
  const auto member = outcome_of(joining);
  EXPECT_TRUE(member && !member->failure());
}

TEST_F(ClientOutages, LargeRequestsAndRepliesWaitForAProgramThatPauses) {
  add_nodes(1);
  const Process &server = add_process(), &caller = add_process();
  const auto responder = outcome_of(server.client.serve(
      {.subject = "echo", .max_in_flight = 120}, [](const sluice::Invocation& call) { call.reply(call.body()); }));
  ASSERT_TRUE(responder && outcome_of(caller.client.admin().ping()));
  scheduler_.pause(server.owner(), scheduler_.now() + 600ms);
  std::vector<Pending<sluice::Reply>> replies(120);
  for (auto& reply : replies) reply = caller.client.request({.subject = "echo", .body = std::string(120'000, 'b')});
  run_for(500ms);
  scheduler_.pause(caller.owner(), scheduler_.now() + 600ms);
  for (const auto& pending : replies) {
    const auto reply = outcome_of(pending);
    EXPECT_TRUE(reply) << reply.error().text();
  }
}

TEST_F(ClientOutages, ADeletionThatTimedOutSparesTheNextTopicOfItsName) {
  add_nodes(1);
  create("t", 1);
  const Process& process = add_process();
  ASSERT_TRUE(outcome_of(process.client.admin().ping()));
  network_.block(process.owner(), machines_.front().owner());
  EXPECT_FALSE(outcome_of(process.client.admin().delete_topic("t", 100ms)));
  ASSERT_TRUE(outcome_of(admin().delete_topic("t")));
  EXPECT_EQ(outcome_of(admin().delete_topic("t")).error().code, ErrorCode::unknown_topic);
  create("t", 1);
  network_.unblock(process.owner(), machines_.front().owner());
  run_for(5s);
  EXPECT_NE(view().find("t"), nullptr);
}

TEST_F(ClientOutages, ADeletionWaitsForOneThatIsUnderWay) {
  grow_to(3);
  create("t", 12);
  // The first deletion has to wait for the election of new leaders.
  machine(NodeId(view().leadership(broker::kControllerGroup).leader == NodeId(3) ? 2 : 3)).pause(5s);
  const Admin other = add_process().client.admin();
  other.delete_topic("t").forget();
  ASSERT_TRUE(runs_until(
      [this] { return view().find("t") != nullptr && view().find("t")->phase == broker::TopicPhase::deleting; }));
  const auto second = outcome_of(other.delete_topic("t"));
  EXPECT_TRUE(!second && second.error().code == ErrorCode::unknown_topic);
  EXPECT_EQ(view().find("t"), nullptr);
}

TEST_F(ClientOutages, CreationsAndDeletionsKeepTheirOrderWithoutAWait) {
  add_nodes(1);
  create("t", 1);
  admin().delete_topic("t").forget();
  EXPECT_TRUE(outcome_of(admin().create_topic({.name = "t"})));
  admin().create_topic({.name = "u"}).forget();
  EXPECT_TRUE(outcome_of(admin().delete_topic("u")));
  run_for(1s);
  EXPECT_TRUE(view().find("t") != nullptr && view().find("u") == nullptr);
}

TEST_F(ClientOutages, APingOutlivesItsConnection) {
  add_nodes(1);
  ASSERT_TRUE(outcome_of(admin().ping()));
  machines_.front().die(false);
  const auto pong = admin().ping(60s);
  machines_.front().boot();
  EXPECT_TRUE(outcome_of(pong));
}

TEST_F(ClientOutages, ReadersFindASmallerTopicThatReplacedTheirsDuringAnOutage) {
  add_nodes(1);
  create("t", 3);
  const Process& process = add_process();
  const auto subscribe = [&](const std::string& group) {
    return *outcome_of(process.client.subscribe({.topics = {"t"}, .from = Position::start(), .group = group}));
  };
  const std::vector<Subscriber> readers{subscribe(""), subscribe("g")};
  run_for(1s);
  scheduler_.pause(process.owner(), scheduler_.now() + 10s);
  machines_.front().die(false);
  machines_.front().boot();
  run_for(3s);
  ASSERT_TRUE(outcome_of(admin().delete_topic("t")));
  create("t", 1);
  publish("t", 0);
  for (const Subscriber& reader : readers) {
    const auto batch = outcome_of(reader.next(60s));
    EXPECT_TRUE(batch && batch->size() == 1);
  }
}

}  // namespace
}  // namespace sluice::client::sim
