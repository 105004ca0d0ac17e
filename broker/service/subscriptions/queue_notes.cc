#include "broker/service/subscriptions/queue_notes.h"

#include <tuple>
#include <utility>

#include "broker/core/stored_values.h"
#include "broker/service/cluster/peers.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/gather.h"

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
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return !question.queue_notes_of().empty(); },
      [this](const pb::Question& question, QuestionHandlers::RawReply done) {
        done(SharedBytes::copy_of(as_bytes(kept_of(question.queue_notes_of()).SerializeAsString())));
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
      if (std::tuple(note.leader_epoch(), notes.born(), notes.sent()) <
          std::tuple(kept.note.leader_epoch(), kept.born, kept.sent))
        continue;
      bytes_ -= kept.bytes;
      kept_.erase(old);
    }
    const std::size_t bytes = kBytesOfAnEntry + notes.group().size() + 4 * note.ByteSizeLong();
    if (bytes_ + bytes > kMostBytes) continue;
    bytes_ += bytes;
    kept_.emplace(key, Kept{note, notes.born(), notes.sent(), now, bytes});
  }
}

void QueueNotes::take_unread(const std::string& group, const std::vector<PartitionId>& partitions) {
  pb::Question::QueueNotes notes;
  notes.set_group(group);
  for (const PartitionId& partition : partitions) {
    QueueNote& note = *notes.add_notes();
    note.set_topic_id(store_topic_id(partition.topic));
    note.set_partition(partition.index.value);
    note.set_leader_epoch(kUnreadEpoch);
  }
  take(notes);
}

pb::Answer QueueNotes::kept_of(const std::string& group) const {
  pb::Answer answer;
  for (auto at = kept_.lower_bound({group, PartitionId()}); at != kept_.end() && at->first.first == group; ++at) {
    if (context_.clock.steady() - at->second.taken >= kKeptFor) continue;
    auto& notes = *answer.add_queue_notes();
    notes.set_group(group);
    notes.set_born(at->second.born);
    notes.set_sent(at->second.sent);
    *notes.add_notes() = at->second.note;
  }
  return answer;
}

std::vector<QueueNote> QueueNotes::continued_from(const std::string& group) const {
  std::vector<QueueNote> notes;
  const pb::Answer kept = kept_of(group);
  for (const auto& one : kept.queue_notes())
    if (one.notes(0).offset() >= 0) notes.push_back(one.notes(0));
  return notes;
}

void QueueNotes::collect(const std::string& group, UniqueFunction<void(std::vector<QueueNote>)> done) {
  constexpr Millis kNodesAnswerWithin{500};
  struct Asked {
    std::optional<Error> error;
  };
  std::vector<NodeId> others;
  for (const auto& [node, row] : context_.view.node_rows())
    if (context_.nodes != nullptr && context_.nodes->reachable(node, kControllerGroup)) others.push_back(node);
  if (others.empty()) return done(continued_from(group));
  const auto gather = Gather<Asked>::begin(
      context_.clock, others.size(), kNodesAnswerWithin,
      [this, group, done = std::move(done)](const std::vector<Asked>&) mutable { done(continued_from(group)); });
  pb::Question question;
  question.set_queue_notes_of(group);
  for (std::size_t nth = 0; nth < others.size(); ++nth)
    context_.nodes->ask(others[nth], kControllerGroup, SharedBytes::copy_of(as_bytes(question.SerializeAsString())),
                        [this, gather, nth](const Result<SharedBytes>& bytes) {
                          if (pb::Answer answer; bytes && answer.ParseFromString(as_text(*bytes)))
                            for (const auto& notes : answer.queue_notes()) take(notes);
                          gather->take(nth, {});
                        });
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
