#include "broker/service/subscriptions/queue_notes.h"

#include <utility>

#include "broker/core/stored_values.h"
#include "broker/service/cluster/question_handlers.h"

namespace sluice::broker {

void store_ranges(const OffsetRanges& ranges, std::vector<std::int64_t>& into) {
  for (const OffsetRange& range : ranges.all()) {
    into.push_back(range.from.value);
    into.push_back(range.to.value);
  }
}

OffsetRanges load_ranges(const std::vector<std::int64_t>& pairs) {
  OffsetRanges ranges;
  for (std::size_t nth = 1; nth < pairs.size(); nth += 2)
    if (pairs[nth - 1] >= 0) ranges.add({Offset(pairs[nth - 1]), Offset(pairs[nth])});
  return ranges;
}

QueueNotes::QueueNotes(ServiceContext& context) : context_(context) {
  context.offer(*this);
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return question.has_queue_notes(); },
      [this](const pb::Question& question, QuestionHandlers::RawReply done) {
        take(question.queue_notes());
        done({});
      });
}

void QueueNotes::take(const pb::Question::QueueNotes& notes) {
  constexpr std::size_t kBytesOfAnEntry = 256;
  forget_old();
  const SteadyTime now = context_.clock.steady();
  for (const QueueNote& note : notes.notes()) {
    const auto topic = load_topic_id(note.topic_id());
    if (!topic) continue;
    const std::pair key(notes.group(), PartitionId{*topic, PartitionIndex(note.partition())});
    if (const auto old = kept_.find(key); old != kept_.end()) {
      const Kept& kept = old->second;
      if (std::pair(note.leader_epoch(), notes.born()) < std::pair(kept.note.leader_epoch(), kept.born)) continue;
      bytes_ -= kept.bytes;
      kept_.erase(old);
    }
    const std::size_t bytes = kBytesOfAnEntry + notes.group().size() + 4 * note.ByteSizeLong();
    if (bytes_ + bytes > kMostBytes) continue;
    bytes_ += bytes;
    kept_.emplace(key, Kept{note, notes.born(), now, bytes});
  }
}

std::vector<QueueNote> QueueNotes::of(const std::string& group) const {
  std::vector<QueueNote> notes;
  for (auto at = kept_.lower_bound({group, PartitionId()}); at != kept_.end() && at->first.first == group; ++at)
    if (at->second.note.offset() >= 0 && context_.clock.steady() - at->second.taken < kKeptFor)
      notes.push_back(at->second.note);
  return notes;
}

void QueueNotes::forget_old() {
  const SteadyTime now = context_.clock.steady();
  if (now < next_sweep_) return;
  next_sweep_ = now + kKeptFor / 4;
  std::erase_if(kept_, [&](const auto& entry) {
    const bool is_old = now - entry.second.taken >= kKeptFor;
    if (is_old) bytes_ -= entry.second.bytes;
    return is_old;
  });
}

}  // namespace sluice::broker
