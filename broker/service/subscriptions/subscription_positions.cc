// The offsets of a subscription's cursors. They are looked up when the cursors begin, and when the subscriber seeks.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/partition/epoch_history.h"
#include "broker/group/replica.h"
#include "broker/service/ask_leaders.h"
#include "broker/service/records/offset_service.h"
#include "broker/service/subscriptions/subscription.h"
#include "protocol/platform/recovered_epochs.h"

namespace sluice::broker {
namespace {

constexpr Millis kLocateLimit{10'000};
/// Look-ups end earlier, so that the finished ones count, and the next attempt has only the others.
constexpr Millis kLocateByTimeLimit{9'000};

/// A recovery leaves a wide gap in the epochs, unless it follows another one closely. So the last epochs count, too.
std::vector<RecoveredEnd> recovered_ends(const PartitionState& state, LeaderEpoch current) {
  constexpr std::size_t kMostEnds = 16;
  std::vector<RecoveredEnd> ends;
  const auto add = [&](LeaderEpoch epoch) {
    const auto ended = state.epoch_end(epoch, current);
    if (ended) ends.push_back({epoch, ended->end_offset});
    return ended ? ended->epoch : LeaderEpoch(0);
  };
  add(LeaderEpoch(current.value - kLeastEpochLeap / 2));
  for (LeaderEpoch epoch = current; epoch.value > kLeastRecoveredEpoch && ends.size() < kMostEnds;)
    epoch = add(LeaderEpoch(epoch.value - 1));
  return ends;
}

void locate_local(ServiceContext& owner, const PartitionRoute& to, const LocatePart& part,
                  UniqueFunction<void(LocateResult)> done) {
  LocateResult result;
  const auto local = local_partition(*owner.shard, to.group, to.id);
  if (!local) {
    result.error = local.error();
    return done(std::move(result));
  }
  const PartitionState& state = local->partition->state;
  result.high_watermark = result.offset = state.end_for(part.isolation);
  result.leader_epoch = local->epoch;
  result.recovered = recovered_ends(state, local->epoch);
  switch (part.position.at) {
    case StartAt::end: break;
    case StartAt::start: result.offset = state.start_offset(); break;
    case StartAt::offset:
      result.offset = Offset(part.position.value);
      // After a recovery, new records have the offsets of lost ones.
      if (const auto ended = state.epoch_end(part.position.read_in, local->epoch))
        result.offset = std::min(result.offset, ended->end_offset);
      break;
    case StartAt::time: {
      ListOffsetsPart look_up;
      look_up.query = OffsetQuery::at_time;
      look_up.deadline = part.deadline;
      look_up.isolation = part.isolation;
      look_up.timestamp_ms = part.position.value;
      return OffsetService::list_local(owner, to, look_up,
                                       [result, done = std::move(done)](ListOffsetsResult found) mutable {
                                         if (found.error) result.error = std::move(found.error);
                                         if (found.offset.value >= 0)
                                           result.offset = found.offset;  // otherwise the time is after all records
                                         done(std::move(result));
                                       });
    }
  }
  done(std::move(result));
}

}  // namespace

SubscribedPartition ActiveSubscription::describe(const Cursor& cursor, const LocateResult& at) const {
  SubscribedPartition told;
  told.handle = cursor.handle;
  told.topic = topics_.at(cursor.id.topic).name;
  told.topic_id = cursor.id.topic;
  told.partition = cursor.id.index;
  told.offset = cursor.offset;
  told.leader_epoch = at.leader_epoch;
  told.high_watermark = std::max(at.high_watermark, Offset(0));
  told.memory = cursor.memory;
  told.recovered = at.recovered;
  return told;
}

void ActiveSubscription::locate(std::vector<std::uint32_t> handles, UniqueFunction<void(std::vector<Located>)> done) {
  std::vector<LocatePart> parts;
  std::vector<Located> located;
  const SteadyTime deadline = context_.clock.steady() + kLocateByTimeLimit;
  for (const std::uint32_t handle : handles) {
    Cursor* const cursor = find(handle);
    if (cursor == nullptr) continue;
    cursor->placing = true;
    located.push_back({handle, ++cursor->looked_up, {}});
    parts.push_back({{{}, cursor->id.topic}, cursor->id.index, cursor->from, isolation(), deadline});
  }
  ask_leaders<LocatePart, LocateResult>(context_, std::move(parts), kLocateLimit, locate_local,
                                        [self = weak_from_this(), located = std::move(located),
                                         done = std::move(done)](std::vector<LocateResult> results) mutable {
                                          const auto here = self.lock();
                                          if (!here || here->ended_) return;
                                          for (std::size_t i = 0; i < results.size(); ++i)
                                            located[i].at = std::move(results[i]);
                                          done(std::move(located));
                                        });
}

ActiveSubscription::Cursor* ActiveSubscription::settle(const Located& located) {
  Cursor* const cursor = find(located.handle);
  if (cursor == nullptr || cursor->looked_up != located.looked_up) return nullptr;
  cursor->placing = false;
  if (!located.at.error) cursor->offset = located.at.offset;
  return cursor;
}

void ActiveSubscription::place_all(UniqueFunction<void(Result<std::vector<SubscribedPartition>>)> done) {
  std::vector<std::uint32_t> handles;
  for (const auto& [handle, cursor] : cursors_) handles.push_back(handle);
  std::ranges::sort(handles);
  locate(std::move(handles), [this, done = std::move(done)](std::vector<Located> all) mutable {
    if (early_denial_) return done(fail(*early_denial_));
    std::vector<SubscribedPartition> partitions;
    for (const Located& located : all) {
      Cursor* const cursor = settle(located);
      if (cursor == nullptr) continue;
      if (located.at.error && !passes(located.at.error->code)) {
        remove(located.handle, *located.at.error);  // the partition has gone in the meantime
        continue;
      }
      if (located.at.error) to_retry_.push_back(located.handle);
      cursor->announced = true;
      partitions.push_back(describe(*cursor, located.at));
    }
    done(std::move(partitions));
  });
}

void ActiveSubscription::place(std::vector<std::uint32_t> handles) {
  if (handles.empty()) return;
  locate(std::move(handles), [this](std::vector<Located> all) {
    const auto self = shared_from_this();
    for (const Located& located : all) {
      if (ended_) return;
      placed(located);
    }
  });
}

void ActiveSubscription::placed(const Located& located) {
  Cursor* const cursor = settle(located);
  if (cursor == nullptr) return;
  if (located.at.error) {
    if (!passes(located.at.error->code)) return remove(located.handle, *located.at.error);
    to_retry_.push_back(located.handle);
    return service_.retry_soon();
  }
  if (!sink_) return;  // start() looks it up again
  const bool announced = std::exchange(cursor->announced, true);
  const SubscribedPartition told = describe(*cursor, located.at);
  listen(*cursor);
  if (announced) {
    sink_->reset(told.handle, Offset(-1), told.offset, std::nullopt);
  } else {
    sink_->joined(told);
  }
}

void ActiveSubscription::seek(std::vector<SeekPart> parts) {
  auto seek = std::make_shared<Seek>();
  seeks_.push_back(seek);
  std::vector<std::uint32_t> handles;
  for (const SeekPart& part : parts) {
    SeekResult& result = seek->results.emplace_back(SeekResult{part.handle, part.generation, Offset(-1), {}});
    Cursor* const cursor = find(part.handle);
    if (cursor == nullptr) {
      result.error = Error{Errc::unknown_topic, fmt::format("there is no partition with handle {}", part.handle)};
    } else if (part.refused) {
      result.generation = cursor->generation;
      result.error = part.refused;
    } else if (part.generation <= cursor->generation) {
      result.generation = cursor->generation;
      result.error = Error{Errc::invalid_argument, fmt::format("generation {} of handle {} is not above {}",
                                                               part.generation, part.handle, cursor->generation)};
    } else {
      withdraw(*cursor);
      std::erase(to_retry_, part.handle);
      cursor->generation = part.generation;
      cursor->from = part.to;
      handles.push_back(part.handle);
      seek->places.push_back(seek->results.size() - 1);
    }
  }
  locate(std::move(handles), [this, seek](std::vector<Located> all) {
    for (std::size_t i = 0; i < all.size(); ++i) {
      SeekResult& result = seek->results[seek->places[i]];
      Cursor* const cursor = settle(all[i]);
      if (all[i].at.error) {
        result.error = all[i].at.error;
        // The client drops batches of the old generation that were
        // on their way. Only the client knows where to continue.
        if (cursor) cursor->offset = Offset(-1);
      } else {
        result.offset = all[i].at.offset;
      }
      seek->moved.push_back(all[i].handle);
    }
    seek->done = true;
    tell_sought();
  });
}

/// Answers SEEKs in their order.
void ActiveSubscription::tell_sought() {
  const auto self = shared_from_this();
  while (!ended_ && !seeks_.empty() && seeks_.front()->done) {
    const std::shared_ptr<Seek> seek = std::move(seeks_.front());
    seeks_.pop_front();
    if (sink_) sink_->sought(std::move(seek->results));
    for (const std::uint32_t handle : seek->moved) {
      if (Cursor* const cursor = find(handle)) listen(*cursor);
    }
  }
}

}  // namespace sluice::broker
