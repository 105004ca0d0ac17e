// Replicas repair their segments from each other, and an operator gives up the batches that none has.
#include "tests/broker/shard/shard_trio.h"

namespace sluice::broker {
namespace {

struct Repairs : ::testing::Test, ShardTrio {
  /// Three segments of ten batches each.
  void fill(int count = 3, std::uint64_t seed = 1) {
    begin(count, {}, seed);
    written.clear();
    for (int nth = 0; nth < 30; ++nth) {
      write();
      if (nth == 9 || nth == 19) roll();
    }
    settle();
  }
  void write() {
    put(std::to_string(written.size()), "value");
    written.push_back(std::to_string(written.size()) + "=value");
  }
  void roll() {
    settle();
    for (ShardMachine& m : nodes) log_of(m).roll();
  }
  Result<DamageReport> damage(DamageRequest request = DamageRequest::list) {
    return leader().shard().damage_of(ShardMachine::kGroup, kId, request);
  }
  std::vector<LostOffsets> lost() {
    EXPECT_TRUE(reaches([&] { return damage() && damage()->state == DamageState::needs_trim; }));
    return damage().value_or(DamageReport()).lost;
  }
  void expect_healed(ShardMachine& m) {
    EXPECT_TRUE(heals(m));
    EXPECT_EQ(records(m), written);
  }

  std::vector<std::string> written;
};

TEST_F(Repairs, TheScrubberFindsAFlipInAnyFieldAndOnlyThatBatchIsFetched) {
  fill();
  ShardMachine& victim = follower();
  const std::vector<std::byte> sound = victim.store.read_view(file_of(victim, 13)).value();
  std::uint64_t repairs = 0;
  for (const std::size_t byte : {0, 7, 8, 11, 12, 15, 16, 18, 22, 26, 60, 65}) {
    flip(victim, 13, byte);
    ++repairs;
    ASSERT_TRUE(reaches([&] { return victim.shard().damage_stats().repaired == repairs; })) << byte;
    EXPECT_EQ(victim.store.read_view(file_of(victim, 13)).value(), sound) << byte;
  }
  expect_healed(victim);
  EXPECT_EQ(victim.shard().damage_stats().repaired_bytes, sound.size()) << "ten batches; an epoch needs no source";
  run(Seconds(2));
  EXPECT_EQ(victim.files(kId.text()).size(), 6U) << "old generations and marks are gone";
  EXPECT_TRUE(victim.shard().look_for_faults().damaged.empty());
}

TEST_F(Repairs, AReadFindsFilesThatAreMissingShortOrUnreadable) {
  scrub_period = Millis(0);
  for (int kind = 0; kind < 4; ++kind) {
    SCOPED_TRACE(kind);
    fill();
    ShardMachine& victim = follower();
    crash(victim);
    const std::string path = file_of(victim, 25);
    if (kind == 0) remove(victim, path);
    if (kind == 1) victim.store.put_file(path, ByteSpan(victim.store.read_view(path).value()).first(200));
    if (kind == 2)
      victim.store.inject({.op = sim::SimOp::read, .path_contains = path, .times = sim::SimFault::kAlways});
    if (kind == 3) {
      for (const std::string& file : victim.files(kId.text())) remove(victim, file);
      remove(victim, log_of(victim).directory());
    }
    EXPECT_NE(records(victim), written);
    write();
    expect_healed(victim);
    EXPECT_EQ(victim.shard().report().counters.stopped_partitions, 0U);
    crash(victim);
    EXPECT_EQ(records(victim), written);
  }
}

TEST_F(Repairs, ALeaderRepairsItsActiveSegmentWhileItWrites) {
  for (const std::size_t direct_from : {0, 1}) {
    direct_writes = {.least_bytes = direct_from, .most_bytes = 4096, .least_batch_bytes = 1, .least_stretch_bytes = 1};
    fill();
    ShardMachine& victim = leader();
    while (written.size() < 100) write();
    flip(victim, 22);
    while (victim.shard().damage_stats().repaired == 0 && written.size() < 400) write();
    EXPECT_LT(written.size(), 400U);
    expect_healed(victim);
    EXPECT_EQ(&leader(), &victim);
    EXPECT_EQ(victim.shard().report().logs.run_writes > 0, direct_from > 0);
  }
}

TEST_F(Repairs, TwoReplicasWithNeighbouringDamageHealEachOther) {
  fill();
  cut_off = {follower(1).node};
  flip(leader(), 13, 11);
  flip(follower(), 14, 7);
  expect_healed(leader());
  expect_healed(follower());
}

TEST_F(Repairs, ACrashAtAnyStepLosesNothing) {
  scrub_period = Millis(0);
  fill();
  ShardMachine& victim = follower();
  const auto operations = [&counted = victim.store.counters()] {
    return counted.reads + counted.writes + counted.syncs + counted.dir_syncs + counted.removes;
  };
  std::uint64_t steps = 0;
  for (bool was_over = false; !was_over; ++steps) {
    SCOPED_TRACE(steps);
    flip(victim, 25);
    ASSERT_NE(records(victim), written);
    victim.shard().look_for_faults();
    step();
    const std::uint64_t first = operations();
    const auto is_due = [&] { return operations() > first + steps || !victim.replica().damaged(); };
    for (int round = 0; round < 1'000 && !is_due(); ++round) {
      step(&victim);
      const SteadyTime until = victim.clock().steady() + Millis(10);
      victim.clock().call_at(until, [] {});
      victim.run_until([&] { return is_due() || victim.clock().steady() >= until; });
    }
    was_over = !victim.replica().damaged();
    crash(victim);
    ASSERT_TRUE(reaches([&] { return victim.shard().look_for_faults().damaged.empty(); }));
    ASSERT_EQ(records(victim), written);
    ASSERT_EQ(victim.files(".log").size(), 3U);
  }
  EXPECT_GT(steps, 10U);
}

TEST_F(Repairs, BelowTheLevelDamageIsOnlyReportedAlsoAfterARestart) {
  fill();
  ShardMachine& victim = follower();
  victim.repairs = false;
  victim.scrub_period = Millis(0);
  const std::vector<std::string> files = victim.files(".log");
  flip(victim, 25);
  run(Seconds(6));
  crash(victim);
  EXPECT_FALSE(victim.shard().look_for_faults().damaged.empty());
  run(Seconds(6));
  EXPECT_EQ(victim.shard().damage_stats().damaged_segments, 1U);
  EXPECT_EQ(victim.files(".log"), files);
  EXPECT_EQ(questions, 0U);
  victim.repairs = true;
  expect_healed(victim);
}

TEST_F(Repairs, ARepairGivesWayToACopyADeletionAndARemoval) {
  for (int kind = 0; kind < 3; ++kind) {
    fill();
    ShardMachine& victim = follower();
    victim.store.stall(".1.log", Millis(500));
    flip(victim, 13);
    ASSERT_TRUE(reaches([&] { return !victim.files(".1.log").empty(); }));
    if (kind == 0) victim.replica().hold(true);
    if (kind == 1) submit(DeletePartitionCommand{kId});
    ASSERT_TRUE(kind != 2 || victim.shard().remove(ShardMachine::kGroup, LogIndex(99), [] {}));
    run(Seconds(15));
    EXPECT_EQ(victim.shard().damage_stats().repaired, 0U) << kind;
    EXPECT_EQ(victim.shard().damage_stats().damaged_segments, kind == 0 ? 1U : 0U);
    EXPECT_TRUE(victim.files(".1.log").empty()) << kind;
    if (kind > 0) continue;
    victim.replica().hold(false);
    expect_healed(victim);
  }
}

TEST_F(Repairs, NoDeletedKeyComesBackWhoeverHasPurged) {
  for (const bool victim_purges : {true, false}) {
    SCOPED_TRACE(victim_purges);
    TopicSettings settings;
    settings.cleanup = CleanupPolicy::compacts;
    settings.compaction = {.delete_retention_ms = 1'000, .max_lag_ms = 5'000};
    begin(3, settings);
    run(Seconds(1));
    ShardMachine& victim = follower();
    for (ShardMachine& m : nodes) {
      m.replica().find(kId)->repairing = (&m == &victim) != victim_purges;  // it keeps the compactor away
      log_of(m).set_segment_limits(1, INT64_MAX);
    }
    put("deleted", "1");
    put("kept", "2");
    put("deleted", {});
    put("last", "3");
    ASSERT_TRUE(reaches([&] { return log_of(victim_purges ? victim : leader()).purged_below() == Offset(3); }));
    settle();
    flip(victim, victim_purges ? 0 : 2, 30);
    ASSERT_TRUE(reaches([&] { return victim.shard().damage_stats().repaired > 0; }));
    const std::vector<std::string> seen = records(victim);
    EXPECT_EQ(std::ranges::count(seen, "deleted=1"), std::ranges::count(seen, "deleted="));
    run(Seconds(30));
    EXPECT_EQ(records(victim), (std::vector<std::string>{"kept=2", "last=3"}));
    EXPECT_EQ(log_of(victim).purged_below(), Offset(3));
  }
}

TEST_F(Repairs, RandomDamageOfTwoCompactingReplicasKeepsEachKey) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    SCOPED_TRACE(seed);
    SeededRandom random(seed);
    TopicSettings settings;
    settings.cleanup = CleanupPolicy::compacts;
    settings.compaction = {.delete_retention_ms = 1'000, .max_lag_ms = 1'000};
    begin(3, settings, seed);
    settle();
    std::map<char, std::string> model;
    for (int nth = 0; nth < 80; ++nth) {
      const std::string key(1, static_cast<char>('a' + random.below(12))), value = std::to_string(nth);
      const bool deletes = random.one_in(3);
      ASSERT_TRUE(reaches([&] { return !leader().replica().find(kId)->failed; }));
      put(key, deletes ? std::nullopt : std::optional<std::string_view>(value));
      model[key[0]] = value;
      if (deletes) model.erase(key[0]);
      ShardMachine& victim = nodes[random.below(2)];
      log_of(victim).set_segment_limits(100 + random.below(500), INT64_MAX);
      const std::string path = file_of(victim, static_cast<std::int64_t>(random.below(80)));
      if (const auto file = victim.store.read_view(path); file && !file->empty() && random.one_in(4))
        victim.store.flip_bit(path, random.below(file->size()), 1);
      if (random.one_in(20)) crash(victim);
      if (random.one_in(2)) run(Seconds(1));
    }
    run(Seconds(10));
    for (ShardMachine& m : nodes) {
      ASSERT_TRUE(reaches([&] { return !m.replica().damaged(); }));
      std::map<char, std::string> seen;
      for (const std::string& record : records(m)) seen[record[0]] = record.substr(2);
      std::erase_if(seen, [](const auto& item) { return item.second.empty(); });
      ASSERT_EQ(seen, model);
    }
  }
}

// ---- Trims ----

TEST_F(Repairs, ATrimDropsOnlyWhatNoReplicaHas) {
  fill();
  leader().store.overwrite(file_of(leader(), 13), 0, std::vector<std::byte>(500));
  for (const std::int64_t offset : {12, 13}) flip(follower(), offset);
  for (const std::int64_t offset : {13, 14}) flip(follower(1), offset);
  EXPECT_EQ(lost(), (std::vector<LostOffsets>{{Offset(13), Offset(14)}}));
  run(Seconds(20));
  for (ShardMachine& m : nodes) EXPECT_EQ(m.shard().damage_stats().lost_segments, 1U) << "nothing goes unasked";
  ASSERT_TRUE(damage(DamageRequest::trim));
  written.erase(written.begin() + 13);
  for (ShardMachine& m : nodes) expect_healed(m);
  EXPECT_EQ(leader().shard().damage_stats().trimmed_offsets, 1U);
  EXPECT_EQ(damage().value().state, DamageState::sound);
}

TEST_F(Repairs, ATrimIsRefusedWhileAReplicaIsSilent) {
  fill();
  cut_off = {follower(1).node};
  flip(leader(), 13);
  flip(follower(), 13);
  ASSERT_TRUE(reaches([&] { return !damage(DamageRequest::trim); }));
  EXPECT_NE(damage().error().message.find("may still have offset 13"), std::string::npos);
  cut_off.clear();
  expect_healed(leader());
}

TEST_F(Repairs, ACopyThatIsStuckAtTheDamageDoesNotBlockTheTrim) {
  scrub_period = Millis(0);
  TopicSettings settings;
  settings.cleanup = CleanupPolicy::compacts;
  settings.compaction = {.delete_retention_ms = 1'000, .max_lag_ms = 1'000};
  begin(3, settings);
  put("lost", "1");
  settle();
  ShardMachine& away = follower(1);
  cut_off = {away.node};
  cuts_questions = false;
  put("deleted", {});
  put("last", "2");
  run(Seconds(40));
  settle();
  for (ShardMachine& m : nodes) flip(m, 0);
  RaftMessage offer;
  offer.kind = RaftMessage::Kind::install_snapshot;
  offer.from = leader().node;
  offer.to = away.node;
  offer.term = leader().replica().log().term();
  offer.snapshot = leader().checkpointed().value().snapshot;
  away.shard().receive(ShardMachine::kGroup, offer);
  EXPECT_EQ(lost(), (std::vector<LostOffsets>{{Offset(0), Offset(1)}}));
  EXPECT_EQ(away.shard().report().counters.whole_copies, 1U);
  ASSERT_TRUE(damage(DamageRequest::trim));
  written = {"last=2"};
  expect_healed(leader());
}

TEST_F(Repairs, ASingleNodeTrimsAMissingSegmentAndGoesOn) {
  fill(1);
  crash(leader());
  remove(leader(), file_of(leader(), 25));
  EXPECT_EQ(lost(), (std::vector<LostOffsets>{{Offset(20), Offset(30)}}));
  ASSERT_TRUE(damage(DamageRequest::trim));
  written.resize(20);
  expect_healed(leader());
  write();
  crash(leader());
  EXPECT_EQ(records(leader()), written);
}

TEST_F(Repairs, ASingleNodeOutlivesAWriteToAPartitionWithAMissingSegment) {
  scrub_period = Millis(0);
  fill(1);
  crash(leader());
  remove(leader(), file_of(leader(), 25));
  written.resize(20);
  write();
  settle();
  EXPECT_TRUE(leader().replica().damaged());
  leader().create({}, 1);
  EXPECT_TRUE(leader().produce("other partitions go on", {}, 1));
  EXPECT_EQ(lost(), (std::vector<LostOffsets>{{Offset(20), Offset(30)}}));
  ASSERT_TRUE(damage(DamageRequest::trim));
  expect_healed(leader());
}

TEST_F(Repairs, ATrimKeepsALostAbortOrIsRefused) {
  for (const bool has_index : {true, false}) {
    begin(1, {});
    ShardMachine& m = leader();
    BatchBuilder builder(
        {.producer_id = ProducerId(7), .producer_epoch = 0, .base_sequence = 0, .transactional = true});
    builder.add(m.clock().wall().count(), as_bytes("aborted"), as_bytes("value"));
    const SharedBytes bytes = SharedBytes::take(builder.build());
    m.replica().append({kId,
                        *parse_batch_header(bytes),
                        bytes,
                        false,
                        [](const auto& result) { EXPECT_TRUE(result); },
                        false,
                        {},
                        {1}});
    m.replica().append_marker(kId, {.producer = ProducerId(7), .number = 1},
                              [](const auto& result) { EXPECT_TRUE(result); });
    put("plain", "value");
    settle();
    if (!has_index) remove(m, m.files(".index").at(0));
    flip(m, 1);
    if (!has_index) {
      ASSERT_TRUE(reaches([&] { return !damage(DamageRequest::trim); }));
      EXPECT_NE(damage().error().message.find("--before 1"), std::string::npos);
      submit(AdvanceStartCommand{kId, Offset(1)});
    }
    EXPECT_EQ(lost(), (std::vector<LostOffsets>{{Offset(1), Offset(2)}}));
    ASSERT_TRUE(damage(DamageRequest::trim));
    ASSERT_TRUE(heals(m));
    crash(m);
    for (const std::string& index : m.files(".index")) remove(m, index);
    std::vector<ReadResult> read;
    leader().replica().read(
        kId, log_of(m).start_offset(), 4096, [&](const Result<ReadResult>& result) { read.push_back(result.value()); },
        Isolation::read_committed);
    ASSERT_TRUE(reaches([&] { return !read.empty(); }));
    EXPECT_EQ(read[0].aborted,
              std::vector<AbortedTransaction>(has_index ? 1 : 0, {ProducerId(7), Offset(0), Offset(1)}));
  }
}

}  // namespace
}  // namespace sluice::broker
