// A follower copies a checkpoint of another shard. The test carries the questions and answers.
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

TEST(Copier, ItAsksWhileItWritesAndKeepsThePausesThatTheSourceNames) {
  for (const Nanos pause : {Nanos(0), Nanos(Millis(40))}) {
    ShardMachine source, follower;
    ASSERT_TRUE(source.start());
    source.create();
    for (const char* value : {"a", "b", "c", "d"}) ASSERT_TRUE(source.produce(value));
    source.checkpoint();
    for (std::int32_t id = 1; id <= 3; ++id)
      follower.members.push_back({NodeId(id), "node-" + std::to_string(id), ServerRole::voter});
    follower.waits_until_ready = false;
    ASSERT_TRUE(follower.start());

    std::vector<SteadyTime> asked_at;
    std::vector<std::uint64_t> written;
    const auto ask = [&](NodeId, CopyQuestion question, CopyAnswered done) {
      if (question.partition) {
        question.max_bytes = 1;
        asked_at.push_back(follower.clock().steady());
        written.push_back(follower.shard().report().logs.spill_writes);
      }
      std::optional<Result<CopyAnswer>> answer;
      source.shard().answer(question, [&](Result<CopyAnswer> given) { answer = std::move(given); });
      source.run_until([&] { return answer.has_value(); });
      answer.value().value().pause = pause;
      follower.clock().call_after(Nanos(1), [done = std::move(done), answer]() mutable { done(*answer); });
    };
    follower.shard().connect_peers([](RaftGroupId, const RaftMessage&) {}, ask);
    RaftMessage offer;
    offer.kind = RaftMessage::Kind::install_snapshot;
    offer.from = NodeId(2);
    offer.to = NodeId(1);
    offer.term = Term(9);
    offer.snapshot = source.checkpointed().value().snapshot;
    follower.shard().receive(ShardMachine::kGroup, offer);
    follower.run(std::chrono::seconds(1));

    EXPECT_EQ(follower.replica().checkpoint_index(), source.replica().checkpoint_index());
    ASSERT_EQ(asked_at.size(), 4U);
    for (std::size_t i = 1; i < asked_at.size(); ++i) {
      EXPECT_GE(asked_at[i] - asked_at[i - 1], pause);
      EXPECT_EQ(written[i], i - 1) << "the batch of the last answer is not written yet";
    }
    follower.shard().connect_peers({}, {});
  }
}

}  // namespace
}  // namespace sluice::broker
