#include "tests/sim/node/callers.h"

#include <fmt/format.h>

#include <algorithm>

#include "tests/broker/caller.h"

namespace sluice::broker::sim {
namespace {
constexpr std::size_t kServers = 4, kSubjects = 3;
constexpr Nanos kCallerStep = std::chrono::milliseconds(4);
/// More than a message takes from shard to shard and back, for each of these messages.
constexpr Nanos kSoon = std::chrono::milliseconds(20);

std::uint64_t number_of(const SharedBytes& body) { return std::stoull(std::string(as_text(body.span()))); }
SharedBytes body_of(std::uint64_t number) { return SharedBytes::copy_of(as_bytes(std::to_string(number))); }
}  // namespace

/// One connection that serves up to two subjects.
class Callers::Server final : public ResponderSink {
 public:
  struct Service {
    std::size_t subject = 0;
    std::uint32_t max = 0;
    bool serving = false;
    std::uint64_t life = 0;  ///< distinguishes several services that use the same id one after the other
  };
  Server(Callers& all, std::uint64_t id) : all_(all), id_(id) {}

  const std::uint64_t& id() const { return id_; }
  std::unique_ptr<Responder> responder;
  std::map<std::uint32_t, Service> services;
  struct Work {
    std::uint64_t number = 0;
    std::uint32_t service = 0;
    std::uint64_t life = 0;
    SteadyTime deadline{0};  ///< the responder's place is free after it, whatever happens to the request
  };
  std::map<std::uint64_t, Work> work;  ///< by token
  bool stuck = false;                  ///< accepts no more requests
  std::uint64_t connection = 0;        ///< counts the connections
  std::uint64_t lives = 0;             ///< counts the services

  void serve(std::uint32_t service, std::size_t subject, std::uint32_t max) {
    services[service] = {subject, max, false, ++lives};
    responder->serve(service, fmt::format("subject.{}", subject), max,
                     [this, service, now = connection](const Result<void>& served) {
                       if (now != connection || !services.contains(service)) return;
                       if (!served) return all_.violate("a SERVE failed: " + served.error().message);
                       services[service].serving = true;
                       ++all_.serving_[services[service].subject];
                     });
  }
  void unserve(std::uint32_t service) {
    forget(services[service]);
    services.erase(service);
    responder->unserve(service);
  }
  void leave() {
    ++connection;
    for (auto& [service, what] : services) forget(what);
    services.clear();
    for (const auto& [token, held] : work)
      if (const auto asked = all_.asked_.find(held.number); asked != all_.asked_.end())
        asked->second.gone_at = all_.scheduler_.now();
    work.clear();
    responder.reset();
  }
  void forget(const Service& service) {
    if (!service.serving) return;
    --all_.serving_[service.subject];
    all_.served_until_[service.subject] = all_.scheduler_.now();
  }

  // ResponderSink
  Takes takes(std::size_t) override { return stuck ? Takes::not_now : Takes::yes; }
  void invoke(Invocation invocation) override {
    const std::uint64_t number = number_of(invocation.body);
    const auto found = services.find(invocation.service);
    if (found == services.end() || !found->second.serving)
      return all_.violate("a request was brought that was not to come (any more)");
    if (stuck) return all_.violate("a request was brought to who takes none");
    const auto has = std::ranges::count_if(work, [&](const auto& held) {
      return held.second.life == found->second.life && held.second.deadline > all_.scheduler_.now();
    });
    if (has >= found->second.max) return all_.violate("a responder has more than it takes");
    Asked& asked = all_.asked_.at(number);
    if (asked.server != 0) return all_.violate(fmt::format("request {} was brought twice", number));
    if (asked.subject != found->second.subject) return all_.violate("a request was brought to another subject");
    asked.server = id_;
    work[invocation.token] = {number, invocation.service, found->second.life, asked.deadline};
    const Nanos takes = all_.random_.one_in(12) ? Nanos(std::chrono::seconds(2))
                                                : Nanos(std::chrono::microseconds(all_.random_.below(20'000)));
    all_.after(takes, [this, token = invocation.token, now = connection] {
      if (now == connection) answer(token);
    });
  }
  void answer(std::uint64_t token) {
    const auto [number, service, life, deadline] = work.at(token);
    work.erase(token);
    const SteadyTime now = all_.scheduler_.now();
    RequestReply reply;
    reply.body = body_of(number);
    if (const auto asked = all_.asked_.find(number); asked != all_.asked_.end()) asked->second.replied = true;
    const auto taken = responder->reply(token, std::move(reply));
    if (!taken && now < deadline)
      all_.violate(fmt::format("the reply of {} was refused: {}", number, taken.error().message));
    if (taken && now > deadline) all_.violate(fmt::format("the reply of {} was taken behind its time", number));
    if (now > deadline) ++all_.late_;
    if (responder->reply(token, {})) all_.violate("a second reply was taken");
  }

 private:
  Callers& all_;
  const std::uint64_t id_;
};

Callers::Callers(SimScheduler& scheduler, History& history, std::uint64_t seed)
    : scheduler_(scheduler), history_(history), random_(seed), serving_(kSubjects), served_until_(kSubjects) {
  for (std::size_t nth = 0; nth < kServers; ++nth) servers_.push_back(std::make_unique<Server>(*this, nth + 1));
}
Callers::~Callers() = default;

template <class F>
void Callers::after(Nanos delay, F run) {
  scheduler_.schedule_at(scheduler_.now() + delay, 0, [this, life = life_number_, run = std::move(run)]() mutable {
    if (life == life_number_ && up()) run();
  });
}

void Callers::node_up(NodeLife& life) {
  life_ = &life;
  ++life_number_;
  asked_.clear();
  for (const auto& server : servers_)
    after(Nanos(random_.below(kCallerStep.count())), [this, &server] { step(*server); });
  for (int caller = 0; caller < 3; ++caller) after(Nanos(random_.below(kCallerStep.count())), [this] { ask(); });
}

void Callers::node_down() {
  if (!up()) return;
  for (const auto& server : servers_) server->leave();
  life_ = nullptr;
  asked_.clear();
}

void Callers::step(Server& server) {
  if (!server.responder) {
    server.responder = life_->api(static_cast<std::uint32_t>(random_.below(life_->shard_count())))
                           .connect_responder(kSomebody, server);
    server.stuck = false;
  }
  if (random_.one_in(3) && server.services.size() < 2) {
    const auto service = static_cast<std::uint32_t>(random_.below(1'000));
    if (!server.services.contains(service))
      server.serve(service, random_.below(kSubjects), static_cast<std::uint32_t>(1 + random_.below(4)));
  }
  if (random_.one_in(8)) server.stuck = !server.stuck;
  if (random_.one_in(10) && !server.services.empty()) server.unserve(server.services.begin()->first);
  if (random_.one_in(15)) server.leave();
  after(kCallerStep + Nanos(random_.below(kCallerStep.count())), [this, &server] { step(server); });
}

void Callers::ask() {
  if (winding_down_) return;
  const std::uint64_t number = next_number_++;
  Asked& asked = asked_[number];
  asked.subject = random_.below(kSubjects);
  asked.asked_at = scheduler_.now();
  const Millis timeout(random_.one_in(4) ? 5 : 200);
  asked.deadline = scheduler_.now() + timeout;
  RequestCall call{fmt::format("subject.{}", asked.subject), timeout, {{"n", std::to_string(number)}}, body_of(number)};
  after(timeout + kSoon, [this, number] {
    if (!asked_.at(number).over) violate(fmt::format("request {} has no outcome at its deadline", number));
    asked_.erase(number);
  });
  life_->api(static_cast<std::uint32_t>(random_.below(life_->shard_count())))
      .request(kSomebody, std::move(call), [this, number, life = life_number_](const Result<RequestReply>& result) {
        if (life == life_number_ && up()) took(number, result);
      });
  after(Nanos(std::chrono::microseconds(100 + random_.below(5'000))), [this] { ask(); });
}

void Callers::took(std::uint64_t number, const Result<RequestReply>& result) {
  Asked& asked = asked_.at(number);
  if (std::exchange(asked.over, true)) return violate(fmt::format("request {} has two outcomes", number));
  history_.note(70, result ? 1 : static_cast<std::uint64_t>(result.error().code));
  const SteadyTime now = scheduler_.now();
  if (result) {
    ++replies_;
    if (number_of(result->body) != number) violate(fmt::format("request {} got another one's reply", number));
    if (!asked.replied) violate(fmt::format("request {} got a reply that nobody gave", number));
    return;
  }
  switch (result.error().code) {
    case Errc::no_responders:
      ++nobody_;
      if (asked.server != 0) violate(fmt::format("request {} was brought to somebody, and nobody serves it", number));
      if (now > asked.asked_at + kSoon) violate("'nobody' took long");
      break;
    case Errc::responders_busy:
      ++busy_;
      if (asked.server != 0) violate(fmt::format("request {} was brought to somebody, and all are busy", number));
      if (serving_[asked.subject] == 0 && served_until_[asked.subject] + kSoon < asked.asked_at)
        violate("all are busy where nobody is");
      if (now > asked.asked_at + kSoon) violate("'busy' took long");
      break;
    case Errc::responder_gone:
      ++gone_;
      if (asked.server == 0) violate(fmt::format("request {} was brought to nobody, and that one is gone", number));
      break;
    case Errc::timed_out:
      if (now < asked.deadline) violate("a request timed out before its time");
      if (asked.gone_at > Nanos(0) && asked.gone_at + kSoon < now)
        violate(fmt::format("request {} waited in vain for a responder that was gone", number));
      break;
    default: violate("a request failed: " + result.error().message);
  }
}

bool Callers::settled(std::string& why) const {
  for (const auto& [number, asked] : asked_) {
    if (asked.over) continue;
    why = fmt::format("request {} has no outcome yet", number);
    return false;
  }
  return true;
}

}  // namespace sluice::broker::sim
