#include "broker/shard/copy_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {

void read_checkpoint_piece(const Replica& replica, storage::Disk& disk, const CopyQuestion& question,
                           CopyAnswered done) {
  const LogIndex index = question.checkpoint == LogIndex() ? replica.checkpoint_index() : question.checkpoint;
  auto opened = disk.open(replica.directory() + "/" + checkpoint_file_name(index), {});
  if (!opened) return done(fail(std::move(opened.error())));
  const std::shared_ptr<storage::File> file = std::move(*opened);
  const auto size = file->size();
  if (!size) return done(fail(size.error()));
  const auto from = static_cast<std::uint64_t>(question.from);
  if (from >= *size) return done(fail(Errc::invalid_argument, fmt::format("{} has no byte {}", file->path(), from)));
  const auto piece =
      std::make_shared<std::vector<std::byte>>(std::min<std::uint64_t>({*size - from, question.max_bytes, 1U << 20}));
  file->read(from, *piece, [file, piece, index, size = *size, done = std::move(done)](Result<std::size_t> got) mutable {
    if (!got) return done(fail(std::move(got.error())));
    piece->resize(*got);
    done(CopyAnswer{index, static_cast<std::int64_t>(size), {SharedBytes::take(std::move(*piece))}});
  });
}

/// A filler has the leader epoch of its last offset, and the read may have cut it.
void stamp_cut_filler(SharedBytes& batch, const PartitionState& state) {
  const BatchHeader header = *parse_batch_header(batch);
  if (!header.filler() || header.last_offset() < state.start_offset()) return;
  const LeaderEpoch epoch = state.epoch_at(header.last_offset()).value_or(header.leader_epoch);
  batch = SharedBytes::copy_of(encode_filler(header.base_offset, header.next_offset(), epoch));
}

void read_batches(Replica& replica, const CopyQuestion& question, CopyAnswered done) {
  Partition* const partition = replica.find(*question.partition);
  if (partition == nullptr)
    return done(fail(Errc::unknown_topic, "there is no partition " + question.partition->text()));
  const Offset end(question.end);
  if (partition->memory || end > partition->state.end_offset())
    return done(fail(Errc::invalid_argument,
                     fmt::format("partition {} has no offset {} on its disk", question.partition->text(), end.value)));
  if (end == Offset(0)) replica.complete_trim(*partition, Offset(question.from));
  const Offset start = std::max(partition->log->start_offset(), partition->trims_below);
  const Offset from = std::max(start, Offset(question.from));
  CopyAnswer answer{question.checkpoint, start.value, {}};
  if (from >= end) return done(std::move(answer));
  partition->read(from, std::min(question.max_bytes, kMostCopiedAtOnce), end,
                  [&replica, id = *question.partition, answer = std::move(answer),
                   done = std::move(done)](Result<storage::LogRead> read) mutable {
                    if (!read) return done(fail(std::move(read.error())));
                    const Partition* const still = replica.find(id);
                    if (still == nullptr) return done(fail(Errc::unknown_topic, "there is no partition " + id.text()));
                    answer.pieces = std::move(read->batches);
                    answer.purged_below = still->log->purged_below();
                    if (!answer.pieces.empty()) stamp_cut_filler(answer.pieces.back(), still->state);
                    done(std::move(answer));
                  });
}

}  // namespace

void answer_copy_question(Replica& replica, storage::Disk& disk, const CopyQuestion& question, CopyAnswered done) {
  if (question.from < 0 || question.max_bytes == 0)
    return done(fail(Errc::invalid_argument, "a copy asks for nothing"));
  if (replica.stopped() || replica.held() || replica.applied_index() < std::max(question.checkpoint, LogIndex(1)))
    return done(fail(Errc::not_ready, fmt::format("group {} is itself behind on this node", question.group.value)));
  if (question.partition) return read_batches(replica, question, std::move(done));
  read_checkpoint_piece(replica, disk, question, std::move(done));
}

}  // namespace sluice::broker
