// A LogMachine with keys, transactions and passes of compaction. It reads the log as a committed consumer does.
#pragma once

#include <map>

#include "storage/log/compaction/pass.h"
#include "tests/storage/log/log_machine.h"

namespace sluice::storage {

class KeyedLog : public LogMachine {
 public:
  using LogMachine::LogMachine;
  struct Row {
    std::optional<std::string> key, value;
    friend bool operator==(const Row&, const Row&) = default;
  };
  using Rows = std::map<std::int64_t, Row>;  ///< by offset

  // ---- Writing. The time of each record is its offset ----
  void add(std::vector<std::byte> bytes) {
    const Offset base = log->end_offset();
    stamp_batch(bytes, base, epoch);
    log->append(SharedBytes::copy_of(bytes), kNow);
    journal.push_back({base, log->end_offset(), std::move(bytes), {}, kNow});
  }
  /// With a producer, the rows join its transaction.
  void put(const std::vector<Row>& rows, Codec codec = Codec::none, std::int64_t producer = -1) {
    const auto bytes = [](const auto& text) { return text ? std::optional(as_bytes(*text)) : std::nullopt; };
    BatchBuilder builder({.codec = codec, .producer_id = ProducerId(producer), .transactional = producer >= 0});
    for (const Row& row : rows) {
      const std::int64_t offset = log->end_offset().value + builder.count();
      builder.add(offset, bytes(row.key), bytes(row.value));
      (producer >= 0 ? open[producer] : committed)[offset] = row;
    }
    add(builder.build());
  }
  void end(std::int64_t producer, Decision decision) {
    Rows rows = std::move(open[producer]);
    open.erase(producer);
    add(encode_marker({.producer = ProducerId(producer),
                       .decision = decision,
                       .first_offset = Offset(rows.empty() ? -1 : rows.begin()->first)},
                      0));
    if (decision == Decision::commit) committed.merge(rows);
  }
  Offset stable_end() const {
    Offset stable = log->end_offset();
    for (const auto& [producer, rows] : open) stable = std::min(stable, Offset(rows.begin()->first));
    return std::max(stable, start);
  }

  // ---- Passes ----
  void begin_pass(bool purges) {
    plan.stable_end = stable_end();
    const auto& notes = log->compaction().notes;
    plan.purge_below = purges && !notes.empty() ? notes.back().end : Offset(0);
    pass.emplace(PassContext{*log, *disk, limits, [] {},
                             [this](std::uint64_t bytes) { return has_room && bytes <= room_bytes; }},
                 plan);
  }
  Result<Progress> step_pass() {
    auto progress = pass->step(kNow);
    if (progress == Progress::waits) scheduler.run_next();
    if (!progress) pass->abandon();
    if (!progress || progress == Progress::done) pass.reset();
    return progress;
  }
  void seal() {
    log->roll();
    EXPECT_TRUE(spill());
    scheduler.run_until_idle();
  }
  Result<Progress> compact(bool purges = false) {
    seal();
    begin_pass(purges);
    Result<Progress> progress;
    while (pass) progress = step_pass();
    return progress;
  }

  // ---- Reading ----
  /// Adds the committed rows from `from` on, and returns the offset behind the read.
  static Offset take(const LogRead& read, Offset from, Rows& into) {
    const auto text = [](const auto& bytes) {
      return bytes ? std::optional(std::string(as_text(*bytes))) : std::nullopt;
    };
    std::vector<std::byte> scratch;
    for (const SharedBytes& batch : read.batches) {
      const BatchHeader header = parse_batch_header(batch).value();
      EXPECT_TRUE(header.base_offset <= from && from < header.next_offset() && batch_crc_holds(batch));
      const bool aborted = std::ranges::any_of(read.aborted, [&](const AbortedTransaction& one) {
        return one.producer == header.producer_id && one.first_offset <= from && from < one.marker_offset;
      });
      std::ignore = for_each_record(batch, scratch, kNoLimit, [&](const RecordView& record) {
        if (!aborted && !header.control() && record.offset >= from)
          into[record.offset.value] = {text(record.key), text(record.value)};
        return true;
      });
      from = header.next_offset();
    }
    return from;
  }
  Rows rows() {
    Rows all;
    for (Offset at = start; at < stable_end();) {
      const auto got = run<LogRead>([&](auto done) { log->read_committed(at, 900, stable_end(), std::move(done)); });
      if (!got || got->batches.empty()) {
        ADD_FAILURE() << "offset " << at.value << ": " << (got ? "nothing" : got.error().message);
        break;
      }
      at = take(*got, at, all);
    }
    return all;
  }
  /// `1:a=x 3:b` for a value at offset 1 and a tombstone at 3.
  std::string shown() {
    std::string all;
    for (const auto& [offset, row] : rows())
      all += (all.empty() ? "" : " ") + std::to_string(offset) + ":" + row.key.value_or("") +
             (row.value ? "=" + row.value->substr(0, 1) : "");
    return all;
  }
  std::size_t segment_files() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(store.files(), [](const std::string& path) { return path.ends_with(".log"); }));
  }

  static constexpr std::int64_t kNow = 1'000'000;
  LeaderEpoch epoch{1};
  Rows committed;
  std::map<std::int64_t, Rows> open;  ///< by producer
  CompactionOptions limits;
  PassPlan plan{};
  bool has_room = true;
  std::uint64_t room_bytes = UINT64_MAX;
  std::optional<CompactionPass> pass;
};

}  // namespace sluice::storage
