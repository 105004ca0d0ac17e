#include "broker/service/recovery/mender.h"

#include <fmt/format.h>

#include "broker/service/transactions/transaction_questions.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

pb::MendedPartition& add_mended(pb::RecoveryAnswer& answer, const PartitionId& id) {
  pb::MendedPartition& added = *answer.add_partitions();
  added.set_topic_id(std::string(id.topic.bytes.begin(), id.topic.bytes.end()));
  added.set_index(id.index.value);
  return added;
}

void store_commit(const DecidedCommit& commit, pb::MendedPartition& into) {
  into.set_marker(std::string(as_text(encode_marker(commit.marker, 0))));
  into.set_start_ms(commit.start_ms);
  into.set_last_abort(commit.last_abort);
}

PartitionId id_of(const pb::MendedPartition& told) {
  PartitionId id{{}, PartitionIndex(told.index())};
  if (told.topic_id().size() == id.topic.bytes.size()) std::ranges::copy(told.topic_id(), id.topic.bytes.begin());
  return id;
}

bool is_closed_partition(const ClusterView& view, const PartitionId& id) {
  const TopicInfo* const topic = view.find(id.topic);
  const auto nth = static_cast<std::size_t>(id.index.value);
  return topic != nullptr && nth < topic->partitions.size() && view.is_closed(topic->partitions[nth].group);
}

void add_result(pb::RecoveryAnswer& answer, const std::string& sentence) {
  constexpr int kMostResults = 200;
  if (sentence.empty()) return;
  log_warn("{}", sentence);
  if (answer.results().size() < kMostResults) answer.add_results(sentence);
}

}  // namespace

bool Mender::mend(Replica& leader, const pb::RecoveryQuestion& question, pb::RecoveryAnswer& answer) {
  Progress& progress = groups_[leader.group()];
  if (const std::pair now(leader.log().term(), question.pass()); std::exchange(progress.pass, now) != now) {
    progress.life.renew();
    progress.under_way = 0;
    progress.has_ended = false;
  }
  if (progress.under_way > 0) return false;
  Mends mends = progress.has_ended ? Mends() : needs_of(leader, question, progress);
  progress.under_way = mends.size();
  for (Mend& one : mends) {
    add_result(answer, one.sentence);
    apply_mend(leader, std::move(one), progress.life.guard([&progress](const Result<void>& made) {
      --progress.under_way;
      progress.has_ended &= made.has_value();
    }));
  }
  if (!mends.empty()) return false;
  const auto pass = static_cast<MendingPass>(question.pass());
  if (pass == MendingPass::writers && leader.is_closed())
    for (const auto& [id, partition] : leader.partitions())
      add_mended(answer, id).set_end(partition->state.end_offset().value);
  return pass != MendingPass::layout || survey_transactions(leader, answer);
}

Mends Mender::needs_of(Replica& leader, const pb::RecoveryQuestion& question, Progress& progress) const {
  using enum MendingPass;
  const ClusterView& view = context_.view;
  const WallTime now = context_.cluster_time();
  const auto pass = static_cast<MendingPass>(question.pass());
  Mends mends;
  if (pass == layout && leader.is_closed()) {
    mends = mend_layout(view, leader);
    if (mends.empty()) mends = mend_claims(view, leader, now);
  } else if (pass == commits) {
    for (const auto& told : question.partitions())
      if (const auto marker = parse_marker(as_bytes(told.marker())))
        std::ranges::move(mend_commit(leader, id_of(told), {*marker, told.start_ms(), told.last_abort()}),
                          std::back_inserter(mends));
  } else if (pass == writers && leader.is_closed()) {
    mends = mend_transactions(view, leader, now);
    if (mends.empty()) mends = mend_members(view, leader, now);
    progress.has_ended = mends.empty();
    if (mends.empty()) {
      Leaps leaps(now, std::chrono::seconds(10));
      mends = raise_memory_offsets(leader, leaps);
      mends.push_back(forget_all_producers(leader));
    }
  } else if (pass == positions) {
    std::map<PartitionId, std::optional<Offset>> ends;
    for (const auto& told : question.partitions()) ends[id_of(told)] = Offset(told.end());
    mends = mend_positions(
        view, leader, [&](const TopicInfo& topic, PartitionIndex index) { return ends[{topic.id, index}]; }, now);
    progress.has_ended = true;  // a running consumer may commit its old position again, until it sees the new epoch
  }
  return mends;
}

/// The writer of an undecided transaction with a closed partition would commit a half.
bool Mender::survey_transactions(Replica& leader, pb::RecoveryAnswer& answer) {
  const auto is_closed = std::bind_front(is_closed_partition, std::cref(context_.view));
  bool are_decided = true;
  for (const auto& [id, row] : open_transactions_in(context_.view, leader)) {
    if (row.state == TransactionState::ongoing && !leader.is_closed() &&
        std::ranges::any_of(row.partitions, is_closed)) {
      are_decided = false;
      add_result(answer, fmt::format("The open transaction of {:?} is aborted.", id));
      ask_to_abort(context_, id, [](const Result<void>&) {});
    }
    for (const PartitionId& partition : row.partitions)
      if (row.state == TransactionState::prepare_commit && (leader.is_closed() || is_closed(partition)))
        store_commit(commit_in(partition, row), add_mended(answer, partition));
  }
  return are_decided;
}

}  // namespace sluice::broker
