#include "broker/service/requests/responders.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/platform/label.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kCompared = 16;  ///< servings with room that are compared for each request
}

class Responders::Connected final : public Responder {
 public:
  Connected(Responders& all, std::uint64_t id, CallerPtr caller, ResponderSink& sink)
      : all_(all), id_(id), caller_(std::move(caller)), sink_(sink) {}
  ~Connected() override {
    all_.responders_.erase(id_);
    for (auto& [service, serving] : std::exchange(services_, {})) all_.remove(serving);
    for (auto& [token, request] : std::exchange(under_way_, {})) {
      all_.deadlines_.ended();
      all_.count_end(request, RequestEnd::responder_gone);
      RequestOutcome outcome;
      outcome.id = request.id;
      outcome.what = RequestOutcome::What::gone;
      all_.events_.outcome(request.origin, std::move(outcome));
    }
  }

  void serve(std::uint32_t service, std::string subject, std::uint32_t max_in_flight,
             UniqueFunction<void(Result<void>)> done) override {
    auto serving = std::make_shared<Serving>();
    serving->responder = this;
    serving->service = service;
    serving->subject = std::move(subject);
    serving->max_in_flight = max_in_flight;
    CHECK(services_.emplace(service, serving).second, "a service's number is not in use");
    auto shared = std::make_shared<UniqueFunction<void(Result<void>)>>(std::move(done));
    const auto added = all_.add(serving, [serving, shared] {
      serving->open = true;
      (*shared)({});
    });
    if (added) return;
    services_.erase(service);
    (*shared)(fail(added.error()));
  }

  void unserve(std::uint32_t service) override {
    const auto found = services_.find(service);
    if (found == services_.end()) return;
    const ServingPtr serving = found->second;
    services_.erase(found);
    all_.remove(serving);
  }

  Result<void> reply(std::uint64_t token, RequestReply reply) override {
    const auto found = under_way_.find(token);
    // The caller may know that the time is over a moment before the timer here fires.
    if (found == under_way_.end() || found->second.deadline <= all_.context_.clock.steady())
      return fail(Errc::not_found, fmt::format("nobody waits for the reply of token {}: it comes too late", token));
    const UnderWay request = std::move(found.value());
    under_way_.erase(found);
    all_.deadlines_.ended();
    all_.leave(*request.serving);
    all_.count_end(request, reply.error ? RequestEnd::error : RequestEnd::ok);
    RequestOutcome outcome;
    outcome.id = request.id;
    outcome.reply = std::move(reply);
    if (request.origin != all_.context_.id) {
      outcome.room = request.serving->of == nullptr ? 0 : request.serving->of->room;
      outcome.call.subject = request.serving->subject;
    }
    all_.events_.outcome(request.origin, std::move(outcome));
    return {};
  }

  std::size_t under_way() const override { return under_way_.size(); }

  const Caller& caller() const { return *caller_; }
  ResponderSink& sink() { return sink_; }
  void invoke(const ServingPtr& serving, RoutedCall routed) {
    const std::uint64_t token = next_token_++;
    RequestSeries& series = all_.figures_.series(serving->subject, version_of(*serving), all_.context_.clock.steady());
    series.begin();
    under_way_[token] = {routed.origin, routed.id, routed.deadline, serving, routed.deadline - routed.call.timeout,
                         &series};
    all_.deadlines_.add(routed.deadline, {id_, token});
    const auto left = std::chrono::ceil<Millis>(routed.deadline - all_.context_.clock.steady());
    // The loop's time here may lag a little behind that of the
    // caller's shard. Then more than the time-out would be left.
    sink_.invoke({serving->service, token, std::clamp(left, Millis(1), routed.call.timeout),
                  std::move(routed.call.headers), std::move(routed.call.body), std::move(routed.call.caller)});
  }
  bool has(std::uint64_t token) const { return under_way_.contains(token); }
  void time_out(std::uint64_t token) {
    const auto found = under_way_.find(token);
    const ServingPtr serving = found->second.serving;
    all_.count_end(found->second, RequestEnd::timed_out);
    under_way_.erase(found);
    all_.leave(*serving);
  }

 private:
  Responders& all_;
  const std::uint64_t id_;
  const CallerPtr caller_;
  ResponderSink& sink_;
  tsl::robin_map<std::uint32_t, ServingPtr> services_;
  tsl::robin_map<std::uint64_t, UnderWay> under_way_;
  std::uint64_t next_token_ = 1;
};

Responders::Responders(ServiceContext& context, Events events)
    : context_(context),
      events_(std::move(events)),
      deadlines_(
          context.clock,
          [this](const Key& key) {
            const auto found = responders_.find(key.responder);
            return found != responders_.end() && found->second->has(key.token);
          },
          [this](const Key& key) { responders_.find(key.responder)->second->time_out(key.token); }) {}

Responders::~Responders() = default;

std::unique_ptr<Responder> Responders::connect(CallerPtr caller, ResponderSink& sink) {
  const std::uint64_t id = next_responder_++;
  auto responder = std::make_unique<Connected>(*this, id, std::move(caller), sink);
  responders_[id] = responder.get();
  return responder;
}

std::optional<std::int64_t> Responders::room(const std::string& subject) const {
  const auto found = subjects_.find(subject);
  if (found == subjects_.end()) return std::nullopt;
  return found->second.room;
}

Result<void> Responders::add(const ServingPtr& serving, UniqueFunction<void()> told) {
  if (context_.draining) return fail(Errc::shutting_down, "the node shuts down");
  if (servings_ >= context_.options.max_servings) {
    return fail(Errc::limit_reached, fmt::format("{} services are offered on this shard, a fixed limit", servings_));
  }
  ++servings_;
  Subject& subject = subjects_[serving->subject];
  if (subject.servings.empty())
    for (std::string_view name = serving->subject; !name.empty(); name = without_last_word(name))
      subject.services.push_back(lower_cased(name));
  serving->of = &subject;
  subject.servings.push_back(serving);
  subject.room += serving->room();
  tell(serving->subject, std::move(told));
  return {};
}

void Responders::remove(const ServingPtr& serving) {
  if (serving->of == nullptr) return;
  Subject& subject = *std::exchange(serving->of, nullptr);
  --servings_;
  std::erase(subject.servings, serving);
  subject.room -= serving->room();
  if (subject.servings.empty()) subjects_.erase(serving->subject);
  tell(serving->subject, nullptr);
}

void Responders::tell(const std::string& subject, UniqueFunction<void()> told) {
  const auto found = subjects_.find(subject);
  const Share share = found == subjects_.end() ? Share{} : Share{found->second.servings.size(), found->second.room};
  events_.changed(subject, share, std::move(told));
}

void Responders::leave(Serving& serving) {
  --serving.in_flight;
  if (serving.of != nullptr) ++serving.of->room;
}

std::optional<RequestOutcome> Responders::take(RoutedCall routed) {
  if (routed.deadline <= context_.clock.steady()) {  // it is over on its origin, too
    figures_.refused(routed.call.subject, true, RequestEnd::timed_out, context_.clock.steady());
    return std::nullopt;
  }
  RequestOutcome refusal;
  refusal.id = routed.id;
  refusal.from = context_.id;
  refusal.what = RequestOutcome::What::no_responders;
  if (const auto found = subjects_.find(routed.call.subject); found != subjects_.end()) {
    Subject& subject = found->second;
    refusal.room = subject.room;
    if (const ServingPtr chosen = choose(subject, routed, refusal.what)) {
      ++chosen->in_flight;
      --subject.room;
      chosen->responder->invoke(chosen, std::move(routed));
      return std::nullopt;
    }
  }
  refusal.call = std::move(routed.call);
  return refusal;
}

std::vector<ServerInfo> Responders::list(const std::string& service) const {
  std::vector<ServerInfo> servers;
  for (const auto& [name, subject] : subjects_) {
    if (!service.empty() && std::ranges::find(subject.services, service) == subject.services.end()) continue;
    for (const ServingPtr& serving : subject.servings) {
      if (servers.size() == kMostListedServers) return servers;
      const Caller& caller = serving->responder->caller();
      const bool registered = standing_of(*serving) != nullptr;
      servers.push_back({name, caller.client_id, caller.address, registered});
    }
  }
  return servers;
}

std::map<std::pair<std::string, std::string>, std::uint32_t> Responders::count_servers(
    const std::string& service) const {
  std::map<std::pair<std::string, std::string>, std::uint32_t> servers;
  for (const auto& [name, subject] : subjects_)
    if (service.empty() || belongs_to_service(name, service))
      for (const ServingPtr& serving : subject.servings) ++servers[{name, std::string(version_of(*serving))}];
  return servers;
}

void Responders::count_end(const UnderWay& request, RequestEnd how) {
  const SteadyTime now = context_.clock.steady();
  request.series->end(how, std::min(now, request.deadline) - request.began, now);
}

std::string_view Responders::version_of(const Serving& serving) {
  const ServerStanding* const standing = standing_of(serving);
  return standing != nullptr ? standing->version : std::string_view();
}

const ServerStanding* Responders::standing_of(const Serving& serving) {
  for (const std::string& service : serving.of->services)
    if (const ServerStanding* const standing = serving.responder->sink().standing(service)) return standing;
  return nullptr;
}

bool Responders::may_have(const Serving& serving, const RoutedCall& routed) {
  const ServerStanding* const standing = standing_of(serving);
  if (standing != nullptr && !standing->available) return false;
  const std::string_view version = standing != nullptr ? standing->version : std::string_view();
  return (routed.call.versions.empty() || has_version(routed.call.versions, version)) &&
         (!routed.part.split ||
          part_of(*routed.part.split, version).value_or(routed.part.split->size()) == routed.part.nth);
}

Responders::ServingPtr Responders::choose(Subject& subject, const RoutedCall& routed, RequestOutcome::What& why) {
  const std::size_t bytes = routed.call.bytes();
  ServingPtr best;
  std::size_t compared = 0;
  bool any_busy = false, any_small = false, any_congested = false;
  const std::size_t count = subject.servings.size();
  CHECK(count != 0, "a subject ends with its last serving");
  for (std::size_t nth = 0; nth < count && compared < kCompared; ++nth) {
    const ServingPtr& serving = subject.servings[(subject.next + nth) % count];
    if (!serving->open) continue;
    if (!may_have(*serving, routed)) {
      why = RequestOutcome::What::unfit;
      continue;
    }
    if (serving->room() <= 0) {
      any_busy = true;
      if (subject.room <= 0) break;
      continue;
    }
    switch (serving->responder->sink().takes(bytes)) {
      case ResponderSink::Takes::soon: any_congested = true; continue;
      case ResponderSink::Takes::not_now: any_busy = true; continue;
      case ResponderSink::Takes::too_large: any_small = true; continue;
      case ResponderSink::Takes::yes: break;
    }
    ++compared;
    if (!best || serving->room() > best->room()) best = serving;
  }
  subject.next = (subject.next + 1) % count;
  if (any_small) why = RequestOutcome::What::too_large;
  if (any_busy) why = RequestOutcome::What::busy;
  if (any_congested) why = RequestOutcome::What::congested;
  return best;
}

}  // namespace sluice::broker
