#include "broker/service/records/offset_service.h"

#include "broker/group/replica.h"
#include "broker/service/ask_leaders.h"
#include "broker/service/records/log_figures.h"
#include "broker/service/records/part_questions.h"
#include "broker/service/records/time_lookup.h"

namespace sluice::broker {
namespace {

constexpr Millis kEpochEndLimit{10'000};  // the request has no time-out
/// Clients rely on this bound when they ask a second time (client/core/objects/reader.cc, EventStream).
constexpr Millis kNamesEndsUnheardFor{1'000};
constexpr Millis kListensAgainAfter{50};

bool hears_majority(const GroupLog& log, NodeId self) {
  std::size_t voters = 0, heard = 0;
  for (const RaftServer& server : log.members()) {
    if (server.role != ServerRole::voter) continue;
    ++voters;
    if (server.id == self || log.silence_of(server.id).value_or(Millis::max()) < kNamesEndsUnheardFor) ++heard;
  }
  return 2 * heard > voters;
}

}  // namespace

OffsetService::OffsetService(ServiceContext& context) : context_(context) {
  context.offer(*this);
  add_figures_handler(context);
}

void OffsetService::list(std::vector<ListOffsetsPart> parts, Millis limit,
                         UniqueFunction<void(std::vector<ListOffsetsResult>)> done) {
  const SteadyTime deadline = context_.clock.steady() + limit;
  for (ListOffsetsPart& part : parts) part.deadline = deadline;
  ask_leaders<ListOffsetsPart, ListOffsetsResult>(context_, std::move(parts), limit, list_local, std::move(done));
}

void OffsetService::epoch_ends(std::vector<EpochEndPart> parts,
                               UniqueFunction<void(std::vector<EpochEndResult>)> done) {
  ask_leaders<EpochEndPart, EpochEndResult>(context_, std::move(parts), kEpochEndLimit, epoch_end_local,
                                            std::move(done));
}

void OffsetService::epoch_end_local(ServiceContext& owner, const PartitionRoute& to, const EpochEndPart& part,
                                    UniqueFunction<void(EpochEndResult)> done) {
  EpochEndResult result;
  auto local = local_partition(*owner.shard, to.group, to.id);
  if (local)
    if (auto epoch = check_leader_epoch(part.current_leader_epoch, local->epoch); !epoch) local = fail(epoch.error());
  if (!local) {
    result.error = local.error();
  } else if (const auto end = local->partition->state.epoch_end(part.asked, local->epoch)) {
    result.epoch = end->epoch;
    result.end_offset = end->end_offset;
  }
  done(std::move(result));
}

void OffsetService::list_local(ServiceContext& owner, const PartitionRoute& to, const ListOffsetsPart& part,
                               UniqueFunction<void(ListOffsetsResult)> done) {
  if (part.at_any_node && is_led_elsewhere(owner, to.group)) return forward_part(owner, to, part, std::move(done));
  ListOffsetsResult result;
  auto local = local_partition(*owner.shard, to.group, to.id);
  if (!local && local.error().code == Errc::not_ready) local.error().code = Errc::offset_not_available;
  if (local)
    if (auto epoch = check_leader_epoch(part.current_leader_epoch, local->epoch); !epoch) local = fail(epoch.error());
  if (!local) {
    result.error = local.error();
    return done(std::move(result));
  }
  const PartitionState& state = local->partition->state;
  const Offset end = state.end_for(part.isolation);
  if (part.query == OffsetQuery::latest) {
    if (!hears_majority(local->replica->log(), owner.options.node))
      return owner.service<OffsetService>().list_later(to, part, std::move(done));
    result.offset = end;
    result.leader_epoch = local->epoch;
    return done(std::move(result));
  }
  if (part.query == OffsetQuery::latest_tiered) return done(std::move(result));
  if (part.query == OffsetQuery::earliest) {
    result.offset = state.start_offset();
    // If there is no record yet, the epoch is that of the next one: the leader's.
    result.leader_epoch =
        result.offset == state.end_offset() ? local->epoch : state.epoch_at(result.offset).value_or(LeaderEpoch(-1));
    return done(std::move(result));
  }
  TimeLookup::Query query{to, std::nullopt, end, part.deadline};
  if (part.query == OffsetQuery::at_time) query.from_ms = part.timestamp_ms;
  owner.service<OffsetService>().look_up(
      part.deadline, [result, &owner, query, done = std::move(done)](std::shared_ptr<const void> turn) mutable {
        auto found = [result, &owner, to = query.to, done = std::move(done),
                      turn = std::move(turn)](TimeLookup::Found match) mutable {
          const auto now = local_partition(*owner.shard, to.group, to.id);  // the partition may be gone by now
          if (!match) {
            result.error = now ? now->replica->read_failed(to.id, match.error()) : now.error();
          } else if (*match) {
            result.offset = (*match)->offset;
            result.timestamp_ms = (*match)->timestamp_ms;
            if (now) result.leader_epoch = now->partition->state.epoch_at(result.offset).value_or(LeaderEpoch(-1));
          }
          done(std::move(result));
        };
        OffsetService& service = owner.service<OffsetService>();
        TimeLookup::begin(owner, service.context_.clock, query, service.alive_, std::move(found));
      });
}

void OffsetService::list_later(const PartitionRoute& to, ListOffsetsPart part,
                               UniqueFunction<void(ListOffsetsResult)> done) {
  if (context_.clock.steady() >= part.deadline)
    return done({Error{Errc::offset_not_available, "the partition's leader reaches no majority; retry"}});
  part.at_any_node = false;  // a client that compares the leaders must notice the change
  context_.clock.call_after(kListensAgainAfter,
                            [this, alive = std::weak_ptr(alive_), route = PartitionRoute{to.id, to.group, to.shard},
                             part = std::move(part), done = std::move(done)]() mutable {
                              if (!alive.expired()) list_local(context_, route, part, std::move(done));
                            });
}

void OffsetService::look_up(SteadyTime deadline, Lookup lookup) {
  if (lookups_.empty() || lookups_.back().deadline != deadline) lookups_.push_back({deadline});
  lookups_.back().waiting.push_back(std::move(lookup));
  next_lookup();
}

void OffsetService::next_lookup() {
  if (lookups_.empty() || std::exchange(looking_up_, true)) return;
  std::list<Lookup>& waiting = lookups_.front().waiting;
  Lookup lookup = std::move(waiting.front());
  waiting.pop_front();
  waiting.empty() ? lookups_.pop_front() : lookups_.splice(lookups_.end(), lookups_, lookups_.begin());
  // The next look-up may begin when this one's turn is released. That
  // happens when it was answered, and also when its log is gone.
  lookup(std::shared_ptr<const void>(nullptr, [this, alive = std::weak_ptr(alive_)](const void*) {
    if (alive.expired()) return;
    context_.clock.call_after(Nanos(0), [this, alive] {
      if (alive.expired()) return;
      looking_up_ = false;
      next_lookup();
    });
  }));
}

}  // namespace sluice::broker
