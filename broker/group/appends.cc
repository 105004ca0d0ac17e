#include "broker/group/appends.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/queues/spool_id.h"
#include "broker/group/direct_writes.h"
#include "broker/group/group_log.h"

namespace sluice::broker {

void PendingAppend::answer(const Result<AppendResult>& result) {
  if (done) std::exchange(done, nullptr)(result);
  for (auto& duplicate : duplicates) duplicate(result);
  duplicates.clear();
}

// ---- Requests ----

void Appends::submit(Command command, UniqueFunction<void(Result<std::uint64_t>)> done) {
  if (group_.stopped || !group_.log.leads())
    return done(fail(Errc::not_leader, fmt::format("group {} is not led here", group_.id.value)));
  commands_.push_back({std::move(command), std::move(done)});
  group_.context.wake();
}

void Appends::refuse(AppendRequest request, const Error& why) {
  // Such a batch never comes again, and librdkafka goes on behind it. This error makes the client take a new epoch.
  const Errc for_later = why.code == Errc::not_in_transaction ? Errc::out_of_order_sequence : why.code;
  if (request.header.idempotent() && !request.header.control() && group_.find(request.partition) != nullptr)
    refused_batches_.refused(request.partition, request.header, for_later);
  request.done(fail(why));
}

void Appends::refuse_queued(const Error& why) {
  for (AppendRequest& request : queue_.take_all()) {
    group_.queued_bytes -= request.batch.size();
    refuse(std::move(request), why);
  }
}

// ---- Into the log ----

bool Appends::submit_commands() {
  bool worked = false;
  while (!commands_.empty() && submit_command()) worked = true;
  return worked;
}

bool Appends::submit_command() {
  if (group_.log.waits_for_journal()) return false;
  const SharedBytes payload = SharedBytes::take(encode_entry(commands_.front().command, group_.wall_ms()));
  if (payload.size() > group_.context.journal.options().max_entry_bytes) {
    QueuedCommand refused = std::move(commands_.front());
    commands_.pop_front();
    refused.done(fail(Errc::too_large, fmt::format("a command of {} bytes does not fit an entry", payload.size())));
    return true;
  }
  if (!group_.log.takes(payload.size())) return false;
  QueuedCommand queued = std::move(commands_.front());
  commands_.pop_front();
  auto index = group_.log.submit(payload);
  if (!index) {
    queued.done(fail(index.error()));
    return true;
  }
  pending_.push_back({*index, group_.log.term(), {}, std::move(queued.done)});
  if (const auto* const alter = std::get_if<AlterPartitionCommand>(&queued.command)) {
    pending_.back().grown_topic = alter->partition.topic;
    pending_.back().grown_to = alter->settings.grown_to;
  }
  return true;
}

bool Appends::submit_appends() {
  if (queue_.empty()) return false;
  const std::size_t size = queue_.choose(direct_.most_entry_bytes());
  if (!group_.log.takes(size)) return false;
  const Stretch stretch = direct_.is_busy() ? queue_.longest_stretch() : Stretch();
  if (stretch.bytes > 0 && waits_for_more(stretch)) return false;
  const bool for_runs = stretch.bytes > 0 && direct_.suits(stretch);
  if (for_runs && !direct_.has_room()) return false;
  auto reserved = reserve(size, for_runs);
  if (!reserved) {
    if (reserved.error().code == Errc::no_space) {
      refuse_queued(reserved.error());
      return true;
    }
    if (reserved.error().code == Errc::too_large) {
      AppendRequest request = pop_append();
      request.done(fail(reserved.error()));
      return true;
    }
    group_.log.starve();
    return false;  // busy: a completion of the journal, or of the spill that the shard starts now, brings the next turn
  }
  const std::int64_t time_ms = group_.wall_ms();
  EntryWriter writer(reserved->bytes);
  PendingEntry entry;
  pack(writer, entry, time_ms);
  if (writer.count() == 0) return true;  // all were answered; the reservation is forgotten
  const std::size_t used = writer.finish(time_ms);
  auto index = group_.log.submit(reserved->slice.slice(0, used), reserved->id);
  if (!index) {
    // The log was ready and had room a moment ago. Speculation can't be taken back piece by piece, so the group stops.
    for (PendingAppend& append : entry.appends) append.answer(fail(Errc::leadership_lost, index.error().message));
    group_.stop(index.error(), false);
    return true;
  }
  entry.index = *index;
  entry.term = group_.log.term();
  if (stretch.bytes > 0) {
    entry.gathered_bytes = stretch.bytes;
    gathered_ = stretch.partition;
    gather_.submitted(stretch.bytes, group_.context.clock.steady());
    gather_ends_.clear();
  }
  pending_.push_back(std::move(entry));
  return true;
}

/// Only a partition that has the group to itself waits, so that nobody else is delayed.
bool Appends::waits_for_more(const Stretch& stretch) {
  if (stretch.partition != gathered_ || stretch.bytes != group_.queued_bytes || direct_.is_mixed() ||
      !direct_.may_suit(stretch))
    return false;
  const auto wait = gather_.wait_of(stretch.bytes, group_.context.clock.steady());
  if (wait) gather_ends_.set(*wait);
  return wait.has_value();
}

/// An entry is built in its place in the journal, unless it has to wait for direct writes.
Result<storage::Journal::Reservation> Appends::reserve(std::size_t size, bool for_runs) {
  storage::Journal& journal = group_.context.journal;
  const bool waits = group_.log.waits_for_runs();
  if ((!for_runs && !waits) || journal.waits_for_space() || size > journal.options().max_entry_bytes)
    // A journal without space for its next file may still have room, but a reservation does not outlast a wait.
    if (auto reserved = journal.reserve(size); !reserved || !waits) return reserved;
  auto borrowed = journal.borrow(size);
  return borrowed || waits ? borrowed : journal.reserve(size);
}

void Appends::pack(EntryWriter& writer, PendingEntry& entry, std::int64_t time_ms) {
  while (queue_.has_chosen()) take(pop_append(), writer, entry, time_ms);
}

AppendRequest Appends::pop_append() {
  AppendRequest request = queue_.pop();
  group_.queued_bytes -= request.batch.size();
  return request;
}

void Appends::take(AppendRequest request, EntryWriter& writer, PendingEntry& entry, std::int64_t time_ms) {
  const auto epoch = admit(request, entry);
  if (!epoch) return;
  const MutableByteSpan batch = writer.append(request.partition, request.batch);
  place(std::move(request), batch, *epoch, entry, time_ms);
}

/// An unknown producer may begin at any sequence. A client would then get a fatal error for its first batch.
static bool skips_batches(const Partition& partition, const BatchHeader& header,
                          const PartitionState::Verdict& verdict) {
  if (verdict.outcome == PartitionState::Outcome::refused) return verdict.error.code == Errc::out_of_order_sequence;
  return header.idempotent() && header.base_sequence > 0 && !partition.state.knows(header.producer_id);
}

std::optional<LeaderEpoch> Appends::admit(AppendRequest& request, PendingEntry& open) {
  const auto refuse = [&](const Error& why) {
    request.done(fail(why));
    return std::nullopt;
  };
  Partition* const partition = group_.find(request.partition);
  if (partition == nullptr) return refuse({Errc::unknown_topic, "there is no partition " + request.partition.text()});
  if (request.header.control()) return admit_marker(*partition, request);
  if (partition->failed) return refuse(group_.damage_error(request.partition));
  auto verdict = partition->state.check(request.header, request.verified);
  if (const auto* const first = refused_before(*partition, request.header, verdict))
    return refuse(
        {first->why, fmt::format("producer {} sent sequence {}, and {} must come first, which was refused a moment ago",
                                 request.header.producer_id.value, request.header.base_sequence, first->sequence)});
  // A partition from this term has had no other leader. Its producers may continue the sequences of a deleted topic.
  if (group_.context.send && skips_batches(*partition, request.header, verdict) && group_.log.is_new_leader() &&
      partition->created_in != group_.log.term() &&
      !skipping_batches_.is_retry_of_oldest(group_.log.term(), request.partition, request.header))
    return refuse(
        {Errc::not_leader, fmt::format("earlier batches of producer {} may have gone to the last leader; retry",
                                       request.header.producer_id.value)});
  if (verdict.outcome == PartitionState::Outcome::refused) {
    const Errc why = verdict.error.code;
    if ((why == Errc::busy || why == Errc::not_verified || why == Errc::concurrent_transactions) &&
        request.header.idempotent())
      refused_batches_.refused(request.partition, request.header, why);
    return refuse(verdict.error);
  }
  if (verdict.outcome != PartitionState::Outcome::append) {
    ++group_.context.counters.duplicate_batches;
    if (verdict.outcome == PartitionState::Outcome::duplicate)
      answer_duplicate(*partition, std::move(request), verdict.offset);
    else
      join(std::move(request), verdict.offset, open);
    return std::nullopt;
  }
  if (const Error* const why = request.refusal_if_new.get()) {
    if (request.header.idempotent()) refused_batches_.refused(request.partition, request.header, why->code);
    return refuse(*why);
  }
  if (request.keeps_offset && request.header.base_offset != verdict.offset)
    return refuse({Errc::conflict, fmt::format("the batch belongs at offset {}, and the partition ends at {}",
                                               request.header.base_offset.value, verdict.offset.value)});
  const auto epoch = partition->state.leader_epoch(group_.log.term());
  if (!epoch) return refuse(epoch.error());
  if (request.unchanged_since && !meets_condition(*partition, request, open)) return std::nullopt;
  return *epoch;
}

/// A damaged partition takes markers, too. Otherwise their producers could never begin another transaction.
std::optional<LeaderEpoch> Appends::admit_marker(Partition& partition, AppendRequest& request) {
  const auto epoch = partition.state.leader_epoch(group_.log.term());
  const auto marker =
      epoch.and_then([&](LeaderEpoch) { return parse_marker(request.batch); }).and_then([&](const Marker& sent) {
        return partition.state.check_marker(sent);
      });
  if (marker && *marker) {
    request.batch = SharedBytes::take(encode_marker(**marker, request.header.max_timestamp_ms));
    return *epoch;
  }
  request.done(marker.map([](const std::optional<Marker>&) { return AppendResult(); }));
  return std::nullopt;
}

/// The batch that was refused for a reason that passes, if it has to come before this one. Without it, this batch would
/// be out of order, or would be taken as the first of an unknown producer.
const RefusedBatches::Refused* Appends::refused_before(const Partition& partition, const BatchHeader& header,
                                                       const PartitionState::Verdict& verdict) const {
  if (refused_batches_.empty() || !header.idempotent() || header.base_sequence < 0) return nullptr;
  const bool out_of_order =
      verdict.outcome == PartitionState::Outcome::refused && verdict.error.code == Errc::out_of_order_sequence;
  const bool takes_its_place = !partition.state.knows(header.producer_id) && header.base_sequence != 0;
  return out_of_order || takes_its_place ? refused_batches_.before(partition.state.id(), header) : nullptr;
}

void Appends::place(AppendRequest request, MutableByteSpan batch, LeaderEpoch epoch, PendingEntry& entry,
                    std::int64_t time_ms) {
  PartitionState& state = group_.find(request.partition)->state;
  const Offset base = state.next_offset();
  stamp_batch(batch, base, epoch);
  std::int64_t append_time_ms = -1;
  if (state.settings().log_append_time) {
    append_time_ms = time_ms;
    stamp_append_time(batch, time_ms);
  } else {
    stamp_max_time(batch, request.header.max_timestamp_ms);
  }
  BatchHeader header = request.header;
  header.base_offset = base;
  header.leader_epoch = epoch;
  header.control() ? state.submitted_marker(*parse_marker(request.batch)) : state.submitted(header);
  if (!group_.context.key_tables.empty()) group_.context.key_tables.submitted(request.partition, header, batch);
  if (!refused_batches_.empty() && header.idempotent() && !header.control())
    refused_batches_.taken(request.partition, header);
  skipping_batches_.taken(request.partition, header);
  if (!is_spool(request.partition)) {
    ++group_.context.counters.appended_batches;
    if (!header.control()) group_.context.counters.appended_records += static_cast<std::uint64_t>(header.record_count);
    group_.context.counters.appended_bytes += request.batch.size();
  }
  entry.appends.push_back(
      {request.partition, base, append_time_ms, request.reply_when_durable, std::move(request.done), {}});
}

// ---- Outcomes ----

void Appends::answer_duplicate(Partition& partition, AppendRequest request, Offset base) {
  const Offset start = partition.state.start_offset();
  AppendResult result{base, -1, start, partition.memory != nullptr};
  if (!partition.state.settings().log_append_time || base < start) return request.done(result);
  // The producer's state does not remember the time at which the broker took the batch; the batch does.
  partition.read(base, 1, partition.state.end_offset(),
                 [result, done = std::move(request.done)](const Result<storage::LogRead>& read) mutable {
                   if (read && !read->batches.empty()) {
                     const auto header = parse_batch_header(read->batches.front());
                     if (header && header->log_append_time()) result.append_time_ms = header->max_timestamp_ms;
                   }
                   done(result);
                 });
}

void Appends::join(AppendRequest request, Offset offset, PendingEntry& open) {
  const auto join_in = [&](PendingEntry& entry) {
    for (PendingAppend& append : entry.appends) {
      if (append.base_offset != offset || append.partition != request.partition) continue;
      append.duplicates.push_back(std::move(request.done));
      return true;
    }
    return false;
  };
  if (join_in(open)) return;
  for (auto entry = pending_.rbegin(); entry != pending_.rend(); ++entry)
    if (join_in(*entry)) return;
  CHECK(false, "a speculative batch belongs to no pending entry");
}

std::optional<PendingEntry> Appends::take_pending(LogIndex index) {
  if (pending_.empty() || pending_.front().index != index) return std::nullopt;
  PendingEntry entry = std::move(pending_.front());
  pending_.pop_front();
  if (entry.gathered_bytes > 0) gather_.answered(entry.gathered_bytes, group_.context.clock.steady());
  return entry;
}

void Appends::in_journal(LogIndex upto) {
  for (PendingEntry& entry : pending_) {
    if (entry.index > upto) return;
    for (PendingAppend& append : entry.appends) {
      if (!append.reply_when_durable || !append.done) continue;
      const Partition* partition = group_.find(append.partition);
      const Offset start = partition ? partition->state.start_offset() : Offset(0);
      std::exchange(append.done, nullptr)(AppendResult{append.base_offset, append.append_time_ms, start});
    }
  }
}

void Appends::answer_pending(const Error& why) {
  for (PendingEntry& entry : pending_)
    for (PendingAppend& append : entry.appends) append.answer(fail(why));
}

void Appends::lose(const Error& why, const Error& elsewhere) {
  gather_ = {};
  for (PendingEntry& entry : std::exchange(pending_, {})) {
    for (PendingAppend& append : entry.appends) append.answer(fail(why));
    if (entry.command_done) entry.command_done(fail(why));
  }
  refuse_queued(elsewhere);
  for (QueuedCommand& command : std::exchange(commands_, {})) command.done(fail(elsewhere));
}

}  // namespace sluice::broker
