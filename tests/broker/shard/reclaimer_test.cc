// Trims in a group whose follower has a full disk.
#include "tests/broker/shard/shard_trio.h"

namespace sluice::broker {
namespace {

struct FullFollower : ::testing::Test, ShardTrio {
  void form(const TopicSettings& settings = {}) {
    scrub_period = Millis(0);
    begin(3, settings);
    first = &leader();
    full = &follower(0);
    other = &follower(1);
    write(10);
    settle();
  }
  void write(int count) {
    for (int nth = 0; nth < count; ++nth) put("key", std::string(4'000, 'v'));
  }
  void fall_behind(std::uint64_t capacity) {
    full->store.set_capacity(capacity);
    run(Seconds(2));
    write(3);
    run(Seconds(1));
    ASSERT_TRUE(full->replica().log().is_behind());
  }
  void need_the_full_one() {
    cut_off = {other->node};
    for (ShardMachine& m : nodes) m.replica().set_voters_room(VotersRoom::lacking);
  }
  void trim(std::int64_t before) {
    first->replica().delete_records(kId, Offset(before), [](const Result<Offset>&) {});
  }
  static std::int64_t start_of(ShardMachine& m) { return m.replica().find(kId)->state.start_offset().value; }

  ShardMachine *first = nullptr, *full = nullptr, *other = nullptr;
};

TEST_F(FullFollower, ALaterLeaderRepeatsATrimThatItHasBegun) {
  form();
  fall_behind(1);
  need_the_full_one();
  trim(4);
  ASSERT_TRUE(reaches([&] { return log_of(*full).start_offset() == Offset(4); }));
  ASSERT_EQ(start_of(*first), 0);
  cut_off = {first->node};
  step();
  full->store.set_capacity(0);
  EXPECT_TRUE(reaches([&] { return start_of(*other) == 4 && start_of(*full) == 4; }));
  EXPECT_EQ(records(*full).size(), 9U);
}

TEST_F(FullFollower, ItDropsNothingForARetentionThatALaterLeaderRaises) {
  TopicSettings brief;
  brief.retention_bytes = 1;
  form(brief);
  log_of(*first).roll();
  fall_behind(1);
  first->checkpoint();
  need_the_full_one();
  const LogIndex before = first->replica().log().last_index();
  first->replica().expire({});
  run(Seconds(3));
  ASSERT_GT(first->replica().log().last_index(), before) << "the cut waits for its commit";
  cut_off = {first->node};
  step();
  full->store.set_capacity(0);
  submit(AlterPartitionCommand{kId, {}});
  run(Seconds(12));
  EXPECT_EQ(records(*other).size(), 13U);
  EXPECT_EQ(records(*full).size(), 13U);
}

TEST_F(FullFollower, ItsLostFilesTrimNoOtherReplica) {
  form();
  crash(*full);
  remove(*full, file_of(*full, 0));
  fall_behind(1);
  run(Seconds(12));
  full->store.set_capacity(0);
  EXPECT_TRUE(heals(*full));
  for (ShardMachine& m : nodes) EXPECT_EQ(records(m).size(), 13U);
}

TEST_F(FullFollower, TheFilesThatItHasDroppedAreNoDamageAfterACrash) {
  form();
  const std::string segment = file_of(*full, 0);
  fall_behind(1);
  trim(10);
  ASSERT_TRUE(reaches([&] { return full->files(segment).empty(); }));
  full->disk().sync_dir(log_of(*full).directory(), [](const Result<void>&) {});
  run(Seconds(1));
  cut_off = {full->node};
  full->store.set_capacity(0);
  crash(*full);
  ASSERT_EQ(log_of(*full).start_offset(), Offset(0));
  log_of(*full).remove_leftovers();
  cut_off.clear();
  EXPECT_FALSE(reaches([&] { return full->replica().damaged(); }));
  EXPECT_EQ(records(*full).size(), 3U);
}

TEST_F(FullFollower, ATrimGetsTheLastQuarterOfItsReserve) {
  form();
  full->reserve_bytes = 2U << 20;
  crash(*full);
  run(Seconds(2));
  need_the_full_one();
  for (int nth = 0; nth < 300; ++nth, step()) full->store.set_capacity(full->store.used_bytes());
  bool commits = true;
  for (int nth = 0; nth < 1'000 && commits; ++nth) {
    const auto answer = first->send(std::string(8'000, 'p'));
    commits = reaches([&] { return answer->has_value(); });
  }
  ASSERT_FALSE(commits);
  ASSERT_EQ(full->files("/reserve-").size(), 3U);
  trim(1);  // it frees nothing, as if another program took the space
  EXPECT_TRUE(reaches([&] { return start_of(*first) == 1; }));
}

}  // namespace
}  // namespace sluice::broker
