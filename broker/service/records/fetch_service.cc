#include "broker/service/records/fetch_service.h"

#include <algorithm>
#include <utility>

#include "broker/group/replica.h"
#include "broker/service/records/batch_filters.h"
#include "broker/service/records/by_shard.h"
#include "broker/service/records/read_ahead.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {
/// The number of a fetch's partitions that are looked at in one turn.
constexpr std::size_t kReadATurn = 256;
/// A shard may have so many more partitions of a fetch than its share.
constexpr std::size_t kUnevenParts = 4;
constexpr std::size_t kMostStoredReads = 16;
}  // namespace

FetchService::FetchService(ServiceContext& context) : context_(context) { context.offer(*this); }

FetchService::~FetchService() {
  for (auto& [id, call] : calls_)
    if (call->timer != 0) context_.clock.cancel(call->timer);
}

void FetchService::fetch(const CallerPtr& caller, FetchRequest request,
                         UniqueFunction<void(std::vector<FetchPartResult>)> done) {
  const CallId id = next_call_++;
  auto call = std::make_shared<Call>();
  call->caller = caller;
  call->request = std::move(request);
  call->done = std::move(done);
  call->deadline = context_.clock.steady() + call->request.max_wait;
  call->shard_of_part.resize(call->request.parts.size());
  if (call->request.budget) call->first_batch = largest_batch(call->request.parts);
  calls_[id] = call;
  begin_round(id);
}

/// Uses the topics' present limits. Older batches may be larger, if a limit was lowered.
std::size_t FetchService::largest_batch(const std::vector<FetchPart>& parts) const {
  std::size_t largest = 0;
  const TopicInfo* topic = nullptr;
  for (const FetchPart& part : parts) {
    const auto route = context_.route(part.topic, part.partition);
    if (!route || std::exchange(topic, route->topic) == route->topic) continue;
    largest = std::max<std::size_t>(largest, topic->settings.max_message_bytes);
  }
  return largest;
}

void FetchService::begin_round(CallId id, std::optional<ShardId> only) {
  const auto found = calls_.find(id);
  if (found == calls_.end()) return;
  Call& call = *found->second;
  call.moved = call.waits = false;
  call.only = only;
  call.placed_parts = call.placed_bytes = 0;
  if (!only) call.results.assign(call.request.parts.size(), {});
  call.round_bytes = call.request.max_bytes;
  if (call.request.budget) {
    const std::size_t allowed = call.request.budget->begin_read(call.first_batch, [this, id] { begin_round(id); });
    if (allowed == 0) return;
    call.round_bytes = std::min(call.round_bytes, allowed);
  }
  read_round(id);
}

void FetchService::read_round(CallId id) {
  Call& call = *calls_.find(id)->second;
  call.round_began = context_.clock.steady();
  ByShard<Item> by_shard;
  bool failed = false;
  for (std::size_t nth = 0; nth < call.request.parts.size(); ++nth) {
    if (call.only && call.only != call.shard_of_part[nth]) continue;
    const FetchPart& part = call.request.parts[nth];
    auto route = context_.route(part.topic, part.partition);
    if (route) {
      call.shard_of_part[nth] = route->shard;
      std::vector<Item>& items = by_shard[route->shard];
      if (items.empty()) items.reserve(call.request.parts.size() / context_.shard_count + kUnevenParts);
      items.push_back({nth, route->group, route->id, part, call.request.isolation, call.request.parts.size() == 1});
    } else {
      call.results[nth].error = route.error();
      failed = true;
    }
  }
  const bool watch =
      !failed && !call.only && call.request.max_wait.count() > 0 && context_.clock.steady() < call.deadline;
  call.shards_reading = by_shard.size();
  if (call.shards_reading == 0) {
    context_.defer([this, id] { round_done(id); });
    return;
  }
  for (auto& [shard, share] : by_shard) {
    if (const auto at = std::ranges::lower_bound(call.watched_shards, shard);
        watch && (at == call.watched_shards.end() || *at != shard))
      call.watched_shards.insert(at, shard);
    context_.post_to<FetchService>(
        shard, [items = std::move(share), origin = context_.id, id, max_bytes = call.round_bytes, watch](
                   FetchService& owner) mutable { owner.read_local(origin, id, std::move(items), max_bytes, watch); });
  }
}

void FetchService::take_answers(CallId id, std::vector<Answer> answers) {
  const auto found = calls_.find(id);
  if (found == calls_.end()) return;
  Call& call = *found->second;
  for (Answer& answer : answers) {
    call.results[answer.nth] = std::move(answer.result);
    call.lags |= answer.has_more;
    if (answer.is_stored) call.stored.insert(answer.nth);
  }
  if (--call.shards_reading > 0 || (!call.stored.empty() && read_stored(id, call))) return;
  call.lags |= !call.stored.empty();
  round_done(id);
}

bool FetchService::read_stored(CallId id, Call& call) {
  if (!place_parts(call, *call.stored.begin())) return false;
  std::size_t room = call.round_bytes - std::min(call.round_bytes, call.placed_bytes);
  if (call.placed_bytes > 0 && room <= call.round_bytes / 8) return false;  // the rest is not worth a wait for the disk
  for (std::size_t nth = call.placed_parts; !call.stored.empty() && call.shards_reading < kMostStoredReads; ++nth) {
    const FetchPart& part = call.request.parts[nth];
    const bool is_stored = nth == *call.stored.begin();
    // A read brings a whole batch, however small its limit is.
    const std::size_t bytes = is_stored ? std::max(part.max_bytes, call.first_batch) : call.results[nth].bytes;
    if (bytes > room && call.shards_reading > 0) break;
    const std::size_t allowed = std::min(bytes, room);
    room -= allowed;
    if (!is_stored) continue;
    call.stored.erase(nth);
    const auto route = context_.route(part.topic, part.partition);
    if (!route) {
      call.results[nth].error = route.error();
      continue;
    }
    ++call.shards_reading;
    context_.post_to<FetchService>(
        route->shard,
        [item = Item{nth, route->group, route->id, part, call.request.isolation, true}, origin = context_.id, id,
         allowed](FetchService& owner) { owner.read_local(origin, id, {item}, allowed, false); });
  }
  return call.shards_reading > 0;
}

void FetchService::round_done(CallId id) {
  const auto found = calls_.find(id);
  if (found == calls_.end()) return;
  Call& call = *found->second;
  place_parts(call, call.results.size());
  bool at_once = call.request.parts.empty() || call.lags;
  for (const FetchPartResult& result : call.results)
    at_once |= result.error.has_value() || result.diverging.has_value();
  if (call.request.budget) call.request.budget->end_read();
  const SteadyTime now = context_.clock.steady();
  context_.stats.fetch_ns.record(static_cast<std::uint64_t>((now - call.round_began).count()));
  const std::size_t enough = std::min(call.request.min_bytes, call.round_bytes);  // the budget may allow no more
  if (at_once || call.placed_bytes >= enough || now >= call.deadline || context_.draining) return answer(id);
  for (FetchPartResult& result : call.results) {
    result.batches.clear();
    result.aborted.clear();
    result.bytes = 0;
  }
  if (call.moved || call.only) return begin_round(id);
  call.waits = true;
  if (call.request.budget)
    call.request.budget->waits([this, id] {
      if (const auto waiting = calls_.find(id); waiting != calls_.end() && waiting->second->shards_reading == 0)
        answer(id);
    });
  if (call.timer == 0)
    call.timer = context_.clock.call_at(call.deadline, [this, id] {
      const auto waiting = calls_.find(id);
      if (waiting == calls_.end()) return;
      waiting->second->timer = 0;
      if (waiting->second->shards_reading == 0) begin_round(id);  // otherwise the current round ends the call
    });
}

void FetchService::woken(CallId id, ShardId by) {
  const auto found = calls_.find(id);
  if (found == calls_.end()) return;
  Call& call = *found->second;
  if (call.shards_reading > 0)
    call.moved = true;
  else
    begin_round(id, call.waits && call.request.min_bytes <= 1 ? std::optional(by) : std::nullopt);
}

void FetchService::answer(CallId id) {
  const auto found = calls_.find(id);
  const std::shared_ptr<Call> call = found->second;
  calls_.erase(found);
  if (call->timer != 0) context_.clock.cancel(call->timer);
  for (const ShardId shard : call->watched_shards) {
    if (shard == context_.id)
      remove_watch(context_.id, id);
    else
      context_.post_to<FetchService>(
          shard, [origin = context_.id, id](FetchService& owner) { owner.remove_watch(origin, id); });
  }
  count(*call);
  if (call->lags && call->request.budget && call->placed_bytes >= context_.options.read_ahead_from_bytes)
    ask_ahead(*call);
  call->done(std::move(call->results));
}

/// Most clients and sessions put the parts that have got nothing first in their next fetch.
void FetchService::ask_ahead(const Call& call) {
  std::size_t room = call.round_bytes, reads = 0;
  for (const bool was_served : {false, true})
    for (std::size_t nth = 0; nth < call.results.size() && room > 0 && reads < kMostStoredReads; ++nth) {
      if (was_served ? call.results[nth].bytes == 0 : !call.stored.contains(nth)) continue;
      const FetchPart& part = call.request.parts[nth];
      const auto route = context_.route(part.topic, part.partition);
      if (!route) continue;
      const ReadAhead::Place place{route->id, offset_behind(call.results[nth].batches, part.offset),
                                   call.request.isolation, std::min(part.max_bytes, call.round_bytes)};
      room -= std::min({room, place.max_bytes, storage::kMostReadBytes});
      ++reads;
      context_.post_to<FetchService>(route->shard, [group = route->group, place](FetchService& owner) {
        if (const auto local = local_partition(*owner.context_.shard, group, place.partition))
          owner.ahead().begin(*local->replica, place);
      });
    }
}

ReadAhead& FetchService::ahead() {
  if (!ahead_) ahead_ = std::make_unique<ReadAhead>(context_.clock, context_.shard->read_ahead_bytes());
  return *ahead_;
}

void FetchService::count(const Call& call) {
  for (std::size_t nth = 0; nth < call.results.size(); ++nth) {
    const std::size_t bytes = call.results[nth].bytes;
    if (bytes == 0) continue;
    context_.stats.fetched_bytes += bytes;
    const TopicRef& topic = call.request.parts[nth].topic;
    const TopicInfo* const named = topic.name.empty() ? nullptr : context_.view.find(topic.name);
    if (call.caller)
      context_.clients.note(call.caller, named ? named->id : topic.id, Traffic::fetch, bytes, call.round_began);
  }
}

bool FetchService::place_parts(Call& call, std::size_t end) {
  bool has_room = true;
  for (; call.placed_parts < end; ++call.placed_parts) {
    FetchPartResult& result = call.results[call.placed_parts];
    std::size_t kept = 0, bytes = 0;
    for (; kept < result.batches.size(); ++kept) {
      const std::size_t size = result.batches[kept].size();
      const bool fits_reply = call.placed_bytes + size <= call.round_bytes;
      has_room &= fits_reply;
      if (call.placed_bytes > 0 && (!fits_reply || bytes + size > call.request.parts[call.placed_parts].max_bytes))
        break;
      call.placed_bytes += size;
      bytes += size;
    }
    call.lags |= kept < result.batches.size();
    if (kept < result.batches.size() && !result.aborted.empty()) {
      const Offset cut = kept == 0 ? Offset(0) : parse_batch_header(result.batches[kept])->base_offset;
      std::erase_if(result.aborted, [cut](const AbortedTransaction& one) { return one.first_offset >= cut; });
    }
    result.batches.resize(kept);
    result.bytes = bytes;
  }
  return has_room;
}

void FetchService::drain() {
  std::vector<CallId> waiting;
  for (const auto& [id, call] : calls_)
    if (call->shards_reading == 0) waiting.push_back(id);
  for (CallId id : waiting) answer(id);
}

// ---- On the owning shard ----

/// One shard's part of a round. Its items are read one after another, so that the budget is kept.
struct FetchService::LocalRound {
  FetchService& owner;
  ShardId origin;
  CallId call;
  std::vector<Item> items;
  std::size_t budget;
  std::vector<Answer> answers;
  std::size_t next = 0;
  bool got_bytes = false;
  bool reading = false;   ///< inside read_next's loop
  bool answered = false;  ///< a read called back inside the loop

  void take(Result<ReadResult> read, std::size_t max_bytes, FetchPartResult result);
};

/// Answers the last item. If its read has brought no record, the item is read again behind the fillers.
void FetchService::LocalRound::take(Result<ReadResult> read, std::size_t max_bytes, FetchPartResult result) {
  Item& item = items[next - 1];
  if (!read) {
    result.error = read.error();
    return answers.push_back({item.nth, std::move(result)});
  }
  const Offset behind = offset_behind(read->batches, item.part.offset);
  const Offset end = item.isolation == Isolation::read_committed ? read->last_stable_offset : read->high_watermark;
  bool left_out = item.part.offset < behind && behind < end;
  read->bytes -= drop_fillers(read->batches, item.part.offset);
  if (read->batches.empty() && left_out) {
    item.part.offset = behind;
    item.part.last_fetched_epoch.reset();  // it belongs to the client's offset
    --next;
    return;
  }
  result.high_watermark = read->high_watermark;
  result.last_stable_offset = read->last_stable_offset;
  result.log_start_offset = read->log_start_offset;
  // A read returns more bytes than requested only if they are one batch. Only the first batch of a reply may be that large.
  if (read->bytes <= max_bytes || !got_bytes) {
    result.batches = std::move(read->batches);
    result.aborted = std::move(read->aborted);
    result.bytes = read->bytes;
    got_bytes |= read->bytes > 0;
    budget -= std::min(budget, read->bytes);
  } else {
    left_out = true;
  }
  answers.push_back({item.nth, std::move(result), left_out});
}

void FetchService::read_local(ShardId origin, CallId call, std::vector<Item> items, std::size_t max_bytes, bool watch) {
  if (watch) add_watch(origin, call, items);
  auto round = std::make_shared<LocalRound>(LocalRound{*this, origin, call, std::move(items), max_bytes, {}});
  round->answers.reserve(round->items.size());
  read_next(round);
}

void FetchService::read_next(const std::shared_ptr<LocalRound>& round) {
  round->reading = true;
  for (std::size_t looked_at = 0; round->next < round->items.size(); ++looked_at) {
    if (looked_at == kReadATurn) {
      round->reading = false;
      round->owner.context_.defer([round] { read_next(round); });
      return;
    }
    const Item& item = round->items[round->next++];
    FetchPartResult result;
    Shard& shard = *round->owner.context_.shard;
    auto local = item.part.at_any_replica ? readable_partition(shard, item.group, item.id)
                                          : local_partition(shard, item.group, item.id);
    if (local)
      if (auto epoch = check_leader_epoch(item.part.current_leader_epoch, local->epoch); !epoch)
        local = fail(epoch.error());
    if (!local) {
      result.error = local.error();
      round->answers.push_back({item.nth, std::move(result)});
      continue;
    }
    const PartitionState& state = local->partition->state;
    result.high_watermark = state.end_offset();
    result.last_stable_offset = state.last_stable_offset();
    if (result.last_stable_offset < result.high_watermark) round->owner.hold_watches(item, result.last_stable_offset);
    result.log_start_offset = state.start_offset();
    if (item.part.last_fetched_epoch && item.part.offset >= state.start_offset()) {
      const auto end = state.epoch_end(*item.part.last_fetched_epoch, local->epoch);
      if (!end) {
        // The client has read from a leader that this one does not know.
        // The error 'out of range' would make it lose its position.
        result.error =
            Error{Errc::unknown_leader_epoch, "records of a later leader epoch were read than this leader's"};
        round->answers.push_back({item.nth, std::move(result)});
        continue;
      }
      if (end->epoch < *item.part.last_fetched_epoch || end->end_offset < item.part.offset) {
        result.diverging = DivergingEpoch{end->epoch, end->end_offset};
        round->answers.push_back({item.nth, std::move(result)});
        continue;
      }
    }
    const std::size_t max_bytes = std::min(item.part.max_bytes, round->budget);
    if (item.part.offset == state.end_offset() || (max_bytes == 0 && round->got_bytes)) {
      round->answers.push_back({item.nth, std::move(result)});
      continue;
    }
    if (!item.reads_segments && local->partition->is_stored(item.part.offset, item.isolation)) {
      round->answers.push_back({.nth = item.nth, .result = std::move(result), .is_stored = true});
      continue;
    }
    round->answered = false;
    round->owner.ahead().read(*local->replica, {item.id, item.part.offset, item.isolation, max_bytes},
                              [round, max_bytes, result = std::move(result)](Result<ReadResult> read) mutable {
                                round->take(std::move(read), max_bytes, std::move(result));
                                round->answered = true;
                                if (!round->reading) read_next(round);
                              });
    if (!round->answered) {
      round->reading = false;  // the callback continues the round
      return;
    }
  }
  round->reading = false;
  round->owner.context_.post_to<FetchService>(
      round->origin, [call = round->call, answers = std::move(round->answers)](FetchService& origin) mutable {
        origin.take_answers(call, std::move(answers));
      });
}

void FetchService::add_watch(ShardId origin, CallId call, const std::vector<Item>& items) {
  remove_watch(origin, call);
  auto watch = std::make_shared<Watch>();
  watch->origin = origin;
  watch->call = call;
  watch->committed = items.front().isolation == Isolation::read_committed;
  watch->partitions.reserve(items.size());
  for (const Item& item : items) {
    watch->partitions.push_back(item.id);
    watched_[item.id].all.push_back(watch);
  }
  watches_[{origin, call}] = std::move(watch);
}

void FetchService::remove_watch(ShardId origin, CallId call) {
  const auto found = watches_.find({origin, call});
  if (found == watches_.end()) return;
  const std::shared_ptr<Watch> watch = found->second;
  watches_.erase(found);
  watch->over = true;
  for (const PartitionId& partition : watch->partitions) {
    const auto at = watched_.find(partition);
    if (at == watched_.end()) continue;
    Watches& watches = at.value();
    if (2 * ++watches.over < watches.all.size()) continue;
    std::erase_if(watches.all, [](const auto& each) { return each->over; });
    watches.over = 0;
    if (watches.all.empty()) watched_.erase(at);
  }
}

void FetchService::hold_watches(const Item& item, Offset stable) {
  const auto at = watched_.find(item.id);
  if (at == watched_.end()) return;
  at.value().held_at = stable;
  at.value().group = item.group;
}

bool FetchService::is_still_held(const PartitionId& partition, const Watches& watches) const {
  if (!watches.held_at || !std::ranges::all_of(watches.all, &Watch::committed)) return false;
  const auto local = local_partition(*context_.shard, watches.group, partition);
  return local && local->partition->state.last_stable_offset() == watches.held_at;
}

void FetchService::partition_changed(const PartitionId& partition) {
  const auto at = watched_.find(partition);
  if (at == watched_.end() || is_still_held(partition, at->second)) return;
  const std::vector<std::shared_ptr<Watch>> told = std::move(at.value().all);
  watched_.erase(at);
  for (const auto& watch : told) {
    if (watch->over) continue;
    remove_watch(watch->origin, watch->call);
    context_.post_to<FetchService>(
        watch->origin, [call = watch->call, by = context_.id](FetchService& origin) { origin.woken(call, by); });
  }
}

}  // namespace sluice::broker
