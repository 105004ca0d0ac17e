// One or three ShardMachines with replicas of one group, for the tests of damage. Their clocks advance together, and
// messages travel between the steps.
#pragma once

#include <deque>
#include <set>

#include "storage/log/segment.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {

class ShardTrio {
 public:
  using Seconds = std::chrono::seconds;

  void begin(int count, const TopicSettings& settings, std::uint64_t seed = 1) {
    mail_.clear();
    nodes.clear();
    for (int nth = 1; nth <= count; ++nth) {
      ShardMachine& m = nodes.emplace_back(seed * 3 + static_cast<std::uint64_t>(nth));
      m.node = NodeId(nth);
      m.groups = {ShardMachine::kGroup};
      m.scrub_period = scrub_period;
      m.tail_bytes = 0;
      m.direct_writes = direct_writes;
      m.waits_until_ready = false;
      for (int id = 1; id <= count; ++id)
        m.members.push_back({NodeId(id), "node-" + std::to_string(id), ServerRole::voter});
      ASSERT_TRUE(m.start());
      connect(m);
    }
    submit(CreatePartitionCommand{kId, LeaderEpoch(0), settings});
  }
  void crash(ShardMachine& m) {
    ASSERT_TRUE(m.crash());
    connect(m);
  }

  /// Ten milliseconds pass, except for `paused`.
  void step(const ShardMachine* paused = nullptr) {
    for (auto& letter : std::exchange(mail_, {})) letter();
    for (ShardMachine& m : nodes) {
      for (const ShardMachine& other : nodes)
        if (&other != &m)
          for (GroupMessage& beat : m.shard().beats_for(other.node)) post(std::move(beat.message));
      if (&m != paused) m.run(Millis(10));
      if (const auto fatal = std::exchange(m.fatal_error, std::nullopt)) ADD_FAILURE() << fatal->message;
    }
  }
  void run(Seconds time) {
    for (auto steps = time / Millis(10); steps > 0; --steps) step();
  }
  template <class Condition>
  bool reaches(Condition condition) {
    for (auto steps = Seconds(60) / Millis(10); steps > 0 && !condition(); --steps) step();
    return condition();
  }

  ShardMachine& leader() {
    const auto leads = [this](ShardMachine& m) { return m.replica().ready() && !cut_off.contains(m.node); };
    if (!reaches([&] { return std::ranges::any_of(nodes, leads); })) throw std::runtime_error("nobody leads");
    return *std::ranges::find_if(nodes, leads);
  }
  ShardMachine& follower(std::size_t nth = 0) {
    return nodes[(static_cast<std::size_t>(leader().node.value) + nth) % 3];
  }
  static storage::PartitionLog& log_of(ShardMachine& m) { return *m.replica().find(kId)->log; }

  void submit(Command command) {
    const auto done = std::make_shared<bool>();
    leader().replica().submit(std::move(command), [done](const auto& result) { *done = result.has_value(); });
    ASSERT_TRUE(reaches([&] { return *done; }));
  }
  void put(std::string_view key, std::optional<std::string_view> value) {
    BatchBuilder builder({});
    builder.add(leader().clock().wall().count(), as_bytes(key), value ? std::optional(as_bytes(*value)) : std::nullopt);
    const SharedBytes bytes = SharedBytes::take(builder.build());
    const auto done = std::make_shared<bool>();
    leader().replica().append(
        {kId, *parse_batch_header(bytes), bytes, false, [done](const auto& result) { *done = result.has_value(); }});
    ASSERT_TRUE(reaches([&] { return *done; }));
  }
  /// Afterwards only the segments have the records.
  void settle() {
    run(Seconds(1));
    for (ShardMachine& m : nodes) m.checkpoint();
    for (ShardMachine& m : nodes) m.replica().drop_tails();
    step();
  }
  /// The records of one replica as KEY=VALUE.
  std::vector<std::string> records(ShardMachine& m) {
    std::vector<std::string> all;
    std::vector<std::byte> scratch;
    for (Offset at = log_of(m).start_offset(); at < log_of(m).end_offset();) {
      std::vector<Result<ReadResult>> read;
      m.replica().read_applied(kId, at, 1U << 20,
                               [&](Result<ReadResult> result) { read.push_back(std::move(result)); });
      if (!reaches([&] { return !read.empty(); }) || !read[0]) return {"(unreadable)"};
      for (const SharedBytes& batch : read[0]->batches) {
        EXPECT_TRUE(for_each_record(batch, scratch, 1U << 20, [&](const RecordView& record) {
          all.push_back(std::string(as_text(record.key.value_or(ByteSpan()))) + "=" +
                        std::string(as_text(record.value.value_or(ByteSpan()))));
          return true;
        }));
        at = parse_batch_header(batch)->next_offset();
      }
    }
    return all;
  }

  static std::string file_of(ShardMachine& m, std::int64_t offset) {
    const auto state = log_of(m).segment_at(Offset(offset)).value_or(storage::StoredSegment()).state;
    return storage::segment_path(log_of(m).directory(), state.base, state.generation);
  }
  /// Flips a bit in a byte of the batch that has this offset. The headers before it must be sound.
  static void flip(ShardMachine& m, std::int64_t offset, std::size_t byte = kBatchHeaderSize + 2) {
    const std::vector<std::byte> file = m.store.read_view(file_of(m, offset)).value();
    for (std::size_t at = 0;;) {
      const BatchHeader header = parse_batch_header(ByteSpan(file).subspan(at)).value();
      if (header.next_offset().value > offset) return m.store.flip_bit(file_of(m, offset), at + byte, 2);
      at += header.size_bytes;
    }
  }
  void remove(ShardMachine& m, const std::string& path) {
    m.disk().remove(path, [](const Result<void>&) {});
    ASSERT_TRUE(reaches([&] { return !m.disk().exists(path).value() && m.disk().in_flight() == 0; }));
  }
  bool heals(ShardMachine& m) {
    return reaches([&] { return m.shard().damage_stats().repaired > 0 && !m.replica().damaged(); });
  }

  static inline const PartitionId kId = ShardMachine::partition();
  std::deque<ShardMachine> nodes;
  std::set<NodeId> cut_off;
  bool cuts_questions = true;
  std::size_t questions = 0;
  Millis scrub_period{2'000};
  DirectWriteOptions direct_writes{.least_bytes = 0};

 private:
  Shard& shard_of(NodeId node) { return nodes[static_cast<std::size_t>(node.value) - 1].shard(); }
  void post(RaftMessage message) {
    if (cut_off.contains(message.from) || cut_off.contains(message.to)) return;
    mail_.emplace_back(
        [this, message = std::move(message)] { shard_of(message.to).receive(ShardMachine::kGroup, message); });
  }
  void send(RaftGroupId group, RaftMessage message) {
    if (message.kind != RaftMessage::Kind::append) return post(std::move(message));
    mail_.emplace_back([this, group, message = std::move(message)] {
      shard_of(message.from).attach(group, message, SIZE_MAX, [this](Result<RaftMessage> whole) {
        if (whole) post(std::move(*whole));
      });
    });
  }
  /// A question fails after a second without an answer.
  void ask(ShardMachine& from, NodeId to, const CopyQuestion& question, CopyAnswered done) {
    ++questions;
    const auto once = [slot = std::make_shared<CopyAnswered>(std::move(done))](Result<CopyAnswer> answer) {
      if (*slot) std::exchange(*slot, nullptr)(std::move(answer));
    };
    from.clock().call_after(Seconds(1), [once] { once(fail(Errc::timed_out, "no answer")); });
    if (cuts_questions && (cut_off.contains(to) || cut_off.contains(from.node))) return;
    mail_.emplace_back([this, to, question, once] { shard_of(to).answer(question, once); });
  }
  void connect(ShardMachine& m) {
    m.shard().connect_peers([this](RaftGroupId group, RaftMessage message) { send(group, std::move(message)); },
                            [this, &m](NodeId to, const CopyQuestion& question, CopyAnswered done) {
                              ask(m, to, question, std::move(done));
                            });
  }

  std::vector<UniqueFunction<void()>> mail_;
};

}  // namespace sluice::broker
