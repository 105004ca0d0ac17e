#include "broker/service/records/produce_service.h"

#include <algorithm>
#include <utility>

#include "broker/core/topics/removals.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/records/by_shard.h"
#include "broker/service/records/condition_check.h"
#include "broker/shard/shard.h"
#include "protocol/platform/bucket_names.h"
#include "storage/log/compaction/keyed_records.h"

namespace sluice::broker {

Result<ProduceService::Item> ProduceService::prepare(const ProduceRequest& request, std::size_t nth, Call& call,
                                                     ShardId& shard) const {
  const ProducePart& part = request.parts[nth];
  auto route = context_.route(part.topic, part.partition);
  if (!route) return fail(route.error());
  if (route->topic->internal) return fail(Errc::invalid_topic, "internal topics are written by the broker alone");
  const TopicSettings& settings = route->topic->settings;
  BatchLimits limits;
  limits.max_size_bytes = std::min<std::uint64_t>(settings.max_message_bytes, context_.view.max_batch_bytes());
  limits.now_ms = settings.log_append_time || context_.is_time_disputed() ? 0 : context_.cluster_time().count();
  limits.max_ahead_ms = settings.timestamp_after_ms;
  limits.max_behind_ms = settings.timestamp_before_ms;
  limits.allows_gaps = request.restores;
  limits.most_unpacked_bytes = part.most_unpacked_bytes;
  auto header = validate_batch(part.batch, limits);
  if (!header) return fail(header.error());
  if (part.unchanged_since)
    if (auto allowed = allows_condition(context_, settings, *header, request.acks); !allowed)
      return fail(allowed.error());
  if (header->transactional() && request.transactional_id.empty())
    return fail(Errc::transaction_unauthorized, "a transactional batch needs a transactional id in its request");
  if (header->transactional() && settings.storage == TopicStorage::memory)
    return fail(Errc::invalid_record, "a memory topic takes no transactions: use a topic on disk");
  if (request.restores && (header->idempotent() || settings.storage == TopicStorage::memory))
    return fail(Errc::invalid_record, "a restored batch has no producer, and goes to a topic on disk");
  if (settings.compacts() && !request.restores) {
    std::vector<std::int32_t>& keyless = call.results[nth].keyless;
    const auto keyed = storage::check_keys(*header, part.batch, call.keyless_room, keyless);
    call.keyless_room -= keyless.size();
    if (!keyed) return fail(keyed.error());
  }
  shard = route->shard;
  const bool when_durable = request.acks == Acks::leader && !header->transactional();
  Item item{nth, route->group, {route->id, *header, part.batch, when_durable, {}}};
  item.append.unchanged_since = part.unchanged_since;
  item.append.most_partitions = part.most_partitions;
  item.append.topic_has_grown = part.most_partitions != 0 && route->topic->partitions.size() > part.most_partitions;
  item.append.refusal_if_new = part.refusal_if_new;
  item.append.keeps_offset = request.restores;
  item.append.removes_objects =
      settings.compacts() && bucket_of_topic(route->topic->name) && only_removes(*route->topic, part.batch);
  return item;
}

void ProduceService::allow_and_produce(ProduceRequest request, const CallerPtr& caller, std::string_view what,
                                       UniqueFunction<void(std::vector<ProducePartResult>)> done) {
  auto then = [this, request = std::move(request), caller,
               done = std::move(done)](const Result<void>& allowed) mutable {
    if (allowed) return produce(std::move(request), caller, std::move(done));
    done(std::vector(request.parts.size(), ProducePartResult{allowed.error()}));
  };
  allow_formats(context_, kTransactionFormats, Errc::unsupported, what, std::move(then));
}

void ProduceService::produce(ProduceRequest request, const CallerPtr& caller,
                             UniqueFunction<void(std::vector<ProducePartResult>)> done) {
  if (request.restores && !has_formats(context_, kTransactionFormats))
    return allow_and_produce(std::move(request), caller, "offsets with gaps", std::move(done));
  // Only the producers of users count towards a share of the node.
  const CallerPtr user = caller->login.is_user() && context_.auth.policy().login ? caller : nullptr;
  auto call = std::make_shared<Call>();
  call->results.resize(request.parts.size());
  call->answered.resize(request.parts.size());
  call->waiting = request.parts.size();
  call->began = context_.clock.steady();
  call->deadline = call->began + request.timeout;
  call->done = std::move(done);
  call->transactional_id = request.transactional_id;
  call->transaction_version = request.transaction_version;

  ByShard<Item> by_shard;
  std::vector<Answer> refused;
  for (std::size_t nth = 0; nth < request.parts.size(); ++nth) {
    ShardId shard;
    auto item = prepare(request, nth, *call, shard);
    if (!item) {
      refused.push_back({nth, fail(item.error())});
      continue;
    }
    context_.clients.note(caller, item->append.partition.topic, Traffic::produce, item->append.batch.size(),
                          call->began);
    by_shard[shard].push_back(std::move(*item));
  }
  for (auto& [shard, share] : by_shard) {
    call->under_way += share.size();
    context_.post_to<ProduceService>(
        shard, [items = std::move(share), call, user, origin = context_.id](ProduceService& owner) mutable {
          owner.append_local(std::move(items), *call, user.get(),
                             [call, origin, &owner](std::vector<Answer> answers) mutable {
                               owner.context_.post_to<ProduceService>(
                                   origin, [call, answers = std::move(answers)](ProduceService& asker) mutable {
                                     call->under_way -= answers.size();
                                     asker.take_answers(call, std::move(answers));
                                   });
                             });
        });
  }
  if (!refused.empty() || request.parts.empty())
    context_.defer([this, call, refused = std::move(refused)]() mutable { take_answers(call, std::move(refused)); });
  if (request.acks == Acks::all || !request.transactional_id.empty()) calls_.push_back(call);
}

void ProduceService::append_local(std::vector<Item> items, const Call& call, const Caller* user,
                                  UniqueFunction<void(std::vector<Answer>)> done) {
  struct Collector {
    std::vector<Answer> answers;
    std::size_t waiting = 0;
    UniqueFunction<void(std::vector<Answer>)> done;
    void take(std::size_t nth, Result<AppendResult> result) {
      answers.push_back({nth, std::move(result)});
      if (--waiting == 0) done(std::move(answers));
    }
  };
  auto collector = std::make_shared<Collector>();
  collector->waiting = items.size();
  collector->answers.reserve(items.size());
  collector->done = std::move(done);
  Shard& shard = *context_.shard;
  for (Item& item : items) {
    Replica* const replica = shard.replica(item.group);
    if (replica == nullptr) {
      collector->take(item.nth, fail(Errc::not_leader, "the group is not served here"));
      continue;
    }
    if (auto room = user ? shares_.admit(user->login, *replica, item.append) : Result<void>(); !room) {
      collector->take(item.nth, fail(room.error()));
      continue;
    }
    item.append.done = [collector, nth = item.nth](Result<AppendResult> result) {
      collector->take(nth, std::move(result));
    };
    if (item.append.header.transactional())
      unverified_.produce(call.transactional_id, *replica, std::move(item.append));
    else
      replica->produce(std::move(item.append));
  }
  if (!call.transactional_id.empty()) unverified_.ask(call.transactional_id, call.transaction_version);
}

void ProduceService::settle(Call& call, std::size_t nth, const Result<AppendResult>& result) {
  if (call.answered[nth]) return;
  call.answered[nth] = true;
  ProducePartResult& to = call.results[nth];
  if (result) {
    to.base_offset = result->base_offset;
    to.append_time_ms = result->append_time_ms;
    to.log_start_offset = result->log_start_offset;
    to.memory = result->memory;
  } else {
    to.error = result.error();
  }
  --call.waiting;
}

void ProduceService::take_answers(const std::shared_ptr<Call>& call, std::vector<Answer> answers) {
  for (Answer& answer : answers) settle(*call, answer.nth, answer.result);
  if (call->waiting == 0 && !call->told) tell(*call);
  if (call->told && call->under_way == 0) call->done = nullptr;
}

void ProduceService::tell(Call& call) {
  context_.stats.produce_ns.record(static_cast<std::uint64_t>((context_.clock.steady() - call.began).count()));
  call.told = true;
  call.done(std::move(call.results));
}

void ProduceService::sweep() {
  shares_.sweep();
  const SteadyTime now = context_.clock.steady();
  for (const auto& weak : std::exchange(calls_, {})) {
    const auto call = weak.lock();
    if (!call || call->told) continue;
    if (call->deadline > now) {
      calls_.push_back(call);
      continue;
    }
    for (std::size_t nth = 0; nth < call->results.size(); ++nth)
      settle(*call, nth, fail(Errc::timed_out, "the records were not known to be kept in time; retry"));
    tell(*call);
  }
}

}  // namespace sluice::broker
