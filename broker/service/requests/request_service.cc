#include "broker/service/requests/request_service.h"

#include <fmt/format.h>

#include <utility>

#include "broker/shard/shard.h"
#include "protocol/platform/label.h"

namespace sluice::broker {
namespace {

using What = RequestOutcome::What;

constexpr std::size_t kMostPostponed = 1'024;
constexpr Millis kRetryPostponedAfter{2}, kLongestPostponement{5'000};

Error error_for(What what, const std::string& subject) {
  switch (what) {
    case What::congested:
    case What::busy:
      return {
          Errc::responders_busy,
          fmt::format("all who serve '{}' have as many requests as they take now: ask again, a little later", subject)};
    case What::too_large:
      return {Errc::too_large, fmt::format("who serves '{}' does not take a request as large as this", subject)};
    case What::gone:
      return {Errc::responder_gone, "who had the request lost its connection: it may have done the work"};
    case What::unfit:
      return {Errc::no_responders, fmt::format("no server of '{}' is up and has a version that fits", subject)};
    case What::replied:
    case What::no_responders: break;
  }
  return {Errc::no_responders, fmt::format("nobody serves '{}'", subject)};
}

RequestEnd end_of_refusal(What what) {
  return what >= What::busy        ? RequestEnd::busy
         : what == What::too_large ? RequestEnd::too_large
                                   : RequestEnd::no_responders;
}

}  // namespace

RequestService::RequestService(ServiceContext& context)
    : context_(context),
      deadlines_(
          context.clock, [this](const std::uint64_t& id) { return pending_.contains(id); },
          [this](const std::uint64_t& id) {
            finish(id, fail(Errc::timed_out, "no reply came in time: whether the work was done is not known"));
          }),
      responders_(
          context,
          {.changed = [this](const std::string& subject, Responders::Share share,
                             UniqueFunction<void()> told) { announce(subject, share, std::move(told)); },
           .outcome = [this](ShardId origin, RequestOutcome outcome) { tell_outcome(origin, std::move(outcome)); }}) {
  context.offer(*this);
}

// ---- On the shard where the request came in ----

void RequestService::request(RequestCall call, UniqueFunction<void(Result<RequestReply>)> done) {
  if (context_.draining) return done(fail(Errc::shutting_down, "the node shuts down"));
  const std::size_t bytes = call.delivered ? 0 : call.bytes();
  const ServiceOptions& options = context_.options;
  const auto refuse = [&](std::string why) {
    count_refusal(call.subject, RequestEnd::busy);
    done(fail(Errc::busy, std::move(why)));
  };
  if (pending_.size() >= options.max_requests_under_way)
    return refuse(fmt::format("{} requests wait for replies on this shard", pending_.size()));
  if (bytes > 0 && bytes_ > 0 && bytes_ + bytes > options.max_request_bytes_under_way)
    return refuse(fmt::format("requests that wait for replies hold {} bytes on this shard", bytes_));
  const std::uint64_t id = next_id_++;
  Pending pending;
  pending.done = std::move(done);
  pending.delivered = std::move(call.delivered);
  pending.is_congested = std::move(call.is_congested);
  pending.deadline = context_.clock.steady() + call.timeout;
  pending.bytes = bytes;
  if (!routes_.empty()) choose_first_part(pending, call);
  bytes_ += bytes;
  deadlines_.add(pending.deadline, id);
  pending_.insert({id, std::move(pending)});
  try_next(id, std::move(call));
}

void RequestService::try_next(std::uint64_t id, RequestCall call) {
  for (;;) {
    const auto found = pending_.find(id);
    if (found == pending_.end()) return;
    Pending& pending = found.value();
    const auto shard = choose(pending, call.subject);
    if (!shard) {
      if (choose_next_part(pending)) continue;
      const What why = pending.refused.value_or(What::no_responders);
      RequestOutcome refusal;
      refusal.id = id;
      refusal.what = why;
      refusal.call = std::move(call);
      if (why == What::congested && postpone(pending, refusal)) return;
      count_refusal(refusal.call.subject, end_of_refusal(why));
      return finish(id, fail(error_for(why, refusal.call.subject)));
    }
    pending.tried.set(shard->value);
    RoutedCall routed{context_.id, id, pending.deadline, std::move(call), static_cast<bool>(pending.delivered),
                      pending.part};
    if (*shard != context_.id) {
      return context_.post_to<RequestService>(
          *shard, [routed = std::move(routed)](RequestService& there) mutable { there.take_call(std::move(routed)); });
    }
    auto refusal = responders_.take(std::move(routed));
    if (!refusal) return delivered(id);
    note_refusal(pending, refusal->what);
    call = std::move(refusal->call);
  }
}

void RequestService::choose_first_part(Pending& pending, const RequestCall& call) {
  auto route = routes_.end();
  for (std::string name = lower_cased(call.subject); !name.empty() && route == routes_.end();
       name.resize(without_last_word(name).size()))
    route = routes_.find(name);
  if (route == routes_.end()) return;
  pending.point = call.key.empty() ? context_.random.next() : point_of(call.key);
  if (const auto nth = choose_part(*route->second, pending.point)) pending.part = {route->second, *nth};
}

bool RequestService::choose_next_part(Pending& pending) {
  if (!pending.part.split || pending.refused > What::unfit) return false;
  if (pending.empty_parts.none()) ++context_.stats.split_fallbacks;
  const Split& split = *pending.part.split;
  std::size_t& nth = pending.part.nth;
  if (nth < split.size() && split[nth].weight != 0) {
    nth = choose_part(split, pending.point, pending.empty_parts.set(nth)).value_or(split.size());
  } else {  // in the order of rank_of()
    while (nth != 0 && split[nth - 1].weight != 0) --nth;
    if (nth == 0) return false;
    --nth;
  }
  pending.tried.reset();
  return true;
}

void RequestService::take_route(const std::string& service, const SplitPtr& split) {
  if (split)
    routes_[service] = split;
  else
    routes_.erase(service);
}

void RequestService::list_servers(const std::string& service, UniqueFunction<void(std::vector<ServerInfo>)> done) {
  struct Listing {
    std::uint32_t shards;
    UniqueFunction<void(std::vector<ServerInfo>)> done;
    std::vector<ServerInfo> servers = {};
  };
  auto listing = std::make_shared<Listing>(Listing{context_.shard_count, std::move(done)});
  for (std::uint32_t shard = 0; shard < context_.shard_count; ++shard)
    context_.post_to<RequestService>(
        ShardId(shard), [listing = listing, service, self = context_.id](RequestService& there) mutable {
          there.context_.post(self,
                              [listing = std::move(listing), found = there.responders_.list(service)](ServiceContext&) {
                                for (const ServerInfo& server : found)
                                  if (listing->servers.size() < kMostListedServers) listing->servers.push_back(server);
                                if (--listing->shards == 0)
                                  std::exchange(listing->done, nullptr)(std::move(listing->servers));
                              });
        });
}

std::optional<ShardId> RequestService::choose(const Pending& pending, const std::string& subject) {
  std::optional<ShardId> best;
  std::int64_t most = 0;
  if (!pending.tried.test(context_.id.value)) {
    if (const auto room = responders_.room(subject)) {
      best = context_.id;
      most = *room;
    }
  }
  const auto others = elsewhere_.find(subject);
  if (others == elsewhere_.end()) return best;
  Remote* chosen = nullptr;
  for (Remote& remote : others.value()) {
    if (pending.tried.test(remote.shard.value) || (best && remote.room <= most)) continue;
    best = remote.shard;
    most = remote.room;
    chosen = &remote;
  }
  if (chosen != nullptr) --chosen->room;
  return best;
}

/// The request may have its reply by now.
void RequestService::delivered(std::uint64_t id) {
  const auto found = pending_.find(id);
  if (found == pending_.end() || !found->second.delivered) return;
  std::exchange(found.value().delivered, nullptr)();
}

void RequestService::note_refusal(Pending& pending, What what) {
  if (pending.refused < what) pending.refused = what;
}

void RequestService::take_outcome(RequestOutcome outcome) {
  if (const auto others = elsewhere_.find(outcome.call.subject); others != elsewhere_.end()) {
    for (Remote& remote : others.value())
      if (remote.shard == outcome.from) remote.room = outcome.room;
  }
  const auto found = pending_.find(outcome.id);
  if (found == pending_.end()) return release_charge(outcome);  // the request's time is over
  switch (outcome.what) {
    case What::replied: found.value().waits_since.reset(); return pass_reply(found.value(), outcome);
    case What::gone: return finish(outcome.id, fail(error_for(outcome.what, {})));
    case What::no_responders:
    case What::unfit:
    case What::busy:
    case What::congested:
    case What::too_large: note_refusal(found.value(), outcome.what); break;
  }
  try_next(outcome.id, std::move(outcome.call));
}

void RequestService::pass_reply(Pending& pending, RequestOutcome& outcome) {
  if (pending.is_congested && pending.is_congested() && postpone(pending, outcome)) return;
  release_charge(outcome);
  finish(outcome.id, std::move(outcome.reply));
}

bool RequestService::postpone(Pending& pending, RequestOutcome& outcome) {
  const SteadyTime now = context_.clock.steady(), since = pending.waits_since.value_or(now);
  if (postponed_.size() >= kMostPostponed || now - since >= kLongestPostponement) return false;
  pending.waits_since = since;
  postponed_.push_back(std::move(outcome));
  if (retry_timer_ == 0) retry_timer_ = context_.clock.call_after(kRetryPostponedAfter, [this] { retry_postponed(); });
  return true;
}

void RequestService::retry_postponed() {
  retry_timer_ = 0;
  for (RequestOutcome& outcome : std::exchange(postponed_, {})) {
    const auto found = pending_.find(outcome.id);
    if (found == pending_.end()) {
      release_charge(outcome);
    } else if (outcome.what == What::replied) {
      pass_reply(found.value(), outcome);
    } else {
      found.value().tried.reset();
      found.value().refused.reset();
      try_next(outcome.id, std::move(outcome.call));
    }
  }
}

void RequestService::release_charge(const RequestOutcome& outcome) {
  if (outcome.charge == 0) return;
  context_.post_to<RequestService>(outcome.from,
                                   [number = outcome.charge](RequestService& there) { there.charges_.erase(number); });
}

void RequestService::count_refusal(const std::string& subject, RequestEnd how) {
  const bool is_served = responders_.room(subject).has_value() || elsewhere_.contains(subject);
  responders_.figures().refused(subject, is_served, how, context_.clock.steady());
}

void RequestService::finish(std::uint64_t id, Result<RequestReply> result) {
  const auto found = pending_.find(id);
  Pending pending = std::move(found.value());
  pending_.erase(found);
  bytes_ -= pending.bytes;
  deadlines_.ended();
  pending.done(std::move(result));
}

// ---- On a shard where the subject is served ----

void RequestService::take_call(RoutedCall call) {
  const ShardId origin = call.origin;
  const std::uint64_t id = call.id;
  const bool tell = call.tell_delivered;
  if (auto refusal = responders_.take(std::move(call))) return tell_outcome(origin, std::move(*refusal));
  if (tell) context_.post_to<RequestService>(origin, [id](RequestService& there) { there.delivered(id); });
}

void RequestService::tell_outcome(ShardId origin, RequestOutcome outcome) {
  outcome.from = context_.id;
  if (origin == context_.id) return take_outcome(std::move(outcome));
  if (outcome.reply.charge) {
    outcome.charge = next_id_++;
    charges_[outcome.charge] = std::move(outcome.reply.charge);
  }
  context_.post_to<RequestService>(origin, [outcome = std::move(outcome)](RequestService& there) mutable {
    there.take_outcome(std::move(outcome));
  });
}

void RequestService::announce(const std::string& subject, const Responders::Share& share, UniqueFunction<void()> told) {
  if (share.servings == 0) responders_.figures().abandoned(subject);
  if (context_.shard_count == 1) {
    if (told) told();
    return;
  }
  struct Waiting {
    std::uint32_t shards;
    UniqueFunction<void()> told;
  };
  std::shared_ptr<Waiting> waiting;
  if (told) waiting = std::make_shared<Waiting>(context_.shard_count - 1, std::move(told));
  for (std::uint32_t shard = 0; shard < context_.shard_count; ++shard) {
    if (shard == context_.id.value) continue;
    context_.post_to<RequestService>(ShardId(shard),
                                     [subject, share, waiting, self = context_.id](RequestService& there) {
                                       there.take_share(subject, self, share);
                                       if (!waiting) return;
                                       there.context_.post(self, [waiting](ServiceContext&) {
                                         if (--waiting->shards == 0) std::exchange(waiting->told, nullptr)();
                                       });
                                     });
  }
}

void RequestService::take_share(const std::string& subject, ShardId shard, const Responders::Share& share) {
  if (share.servings == 0) responders_.figures().abandoned(subject);
  std::vector<Remote>& others = elsewhere_[subject];
  std::erase_if(others, [&](const Remote& remote) { return remote.shard == shard; });
  if (share.servings > 0) others.push_back({shard, share.room});
  if (others.empty()) elsewhere_.erase(subject);
}

}  // namespace sluice::broker
