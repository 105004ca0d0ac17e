#include "broker/service/access/gate.h"

#include <algorithm>
#include <map>

#include "broker/service/access/queue_gate.h"
#include "broker/service/access/sieve.h"
#include "broker/service/access/work_gate.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

constexpr Right kToServe{Resource::service, Operation::serve}, kToCall{Resource::service, Operation::call};
constexpr Right kToLookUp{Resource::service, Operation::describe};
constexpr Right kToBeIdempotent{Resource::cluster, Operation::idempotent_write};

/// A partition verifies only the first batch of a transaction. So a batch without an id could enter another user's.
std::optional<Error> denial_of_transactional_id(Sieve& sieve, const ProduceRequest& request) {
  if (!request.transactional_id.empty()) return sieve.check(kToWriteTransactions, request.transactional_id);
  for (const ProducePart& part : request.parts)
    if (const auto header = parse_batch_header(part.batch.span()); header && header->transactional())
      return Error{Errc::transaction_unauthorized,
                   "a request with a transactional batch must name its transactional id"};
  return std::nullopt;
}

}  // namespace

Gate::Gate(ServiceContext& context, BrokerApi& services)
    : context_(context),
      services_(services),
      groups_(context, services),
      topics_(context, services),
      nodes_(context, services),
      platform_(context, services),
      queues_(std::make_unique<QueueGate>(context, services)),
      work_(std::make_unique<WorkGate>(context, services)) {}

Gate::~Gate() = default;

// ---- Records ----

void Gate::produce(const CallerPtr& caller, ProduceRequest request,
                   UniqueFunction<void(std::vector<ProducePartResult>)> done) {
  if (waits_.must_hold(*caller, request.parts))
    return waits_.hold(this, &Gate::produce, caller, std::move(request), std::move(done));
  if (context_.auth.is_unchecked(caller->login)) return services_.produce(caller, std::move(request), std::move(done));
  std::size_t bytes = 0;
  for (const ProducePart& part : request.parts) bytes += part.batch.size();
  access().count(*caller, Traffic::produce, bytes, context_.clock.steady());
  Sieve sieve(context_, *caller);
  if (auto error = denial_of_transactional_id(sieve, request))
    return sieve.refuse_all(request.parts.size(), std::move(done), *error);
  const auto may_write = [&](const ProducePart& part) {
    auto denial = sieve.check(Operation::write, part.topic);
    if (!denial && request.restores) denial = sieve.check(Operation::alter, part.topic);
    return denial;
  };
  sieve.sift(std::move(request.parts), std::move(done), may_write, RefusedAs<ProducePartResult>(),
             [&](auto allowed, auto then) {
               request.parts = std::move(allowed);
               context_.service<AccessService>().meter().restrict(caller->login, request.parts);
               services_.produce(caller, std::move(request), std::move(then));
             });
}

void Gate::fetch(const CallerPtr& caller, FetchRequest request,
                 UniqueFunction<void(std::vector<FetchPartResult>)> done) {
  if (waits_.must_hold(*caller, request.parts))
    return waits_.hold(this, &Gate::fetch, caller, std::move(request), std::move(done));
  if (context_.auth.is_unchecked(caller->login)) return services_.fetch(caller, std::move(request), std::move(done));
  // One reply has at most the bytes of one second, so that the user's waits stay short.
  if (const auto rate = access().rate_of(*caller, Traffic::fetch);
      rate && *rate < static_cast<double>(request.max_bytes)) {
    request.max_bytes = static_cast<std::size_t>(*rate);
    request.min_bytes = std::min(request.min_bytes, request.max_bytes);
  }
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(request.parts), std::move(done), on_its_topic(sieve, Operation::read),
             RefusedAs<FetchPartResult>(), [&](auto allowed, auto then) {
               request.parts = std::move(allowed);
               fetch_allowed(caller, std::move(request), std::move(then));
             });
}

void Gate::fetch_allowed(const CallerPtr& caller, FetchRequest request,
                         UniqueFunction<void(std::vector<FetchPartResult>)> done) {
  std::vector<std::pair<TopicRef, std::size_t>> runs;  // a topic, and the number of its parts in a row
  for (const FetchPart& part : request.parts) {
    if (runs.empty() || runs.back().first.id != part.topic.id || runs.back().first.name != part.topic.name)
      runs.emplace_back(part.topic, 0);
    ++runs.back().second;
  }
  services_.fetch(caller, std::move(request),
                  [this, caller, runs = std::move(runs), rules = context_.auth.changes(),
                   done = std::move(done)](std::vector<FetchPartResult> results) mutable {
                    if (Sieve sieve(context_, *caller); rules != context_.auth.changes() && !sieve.is_open()) {
                      auto result = results.begin();
                      for (const auto& [topic, count] : runs) {
                        const std::optional<Error> error = sieve.check(Operation::read, topic);
                        for (std::size_t nth = 0; nth < count; ++nth, ++result)
                          if (error) *result = RefusedAs<FetchPartResult>()(topic, *error);
                      }
                    }
                    std::size_t bytes = 0;
                    for (const FetchPartResult& result : results) bytes += result.bytes;
                    access().count(*caller, Traffic::fetch, bytes, context_.clock.steady());
                    done(std::move(results));
                  });
}

/// The subscription itself leaves out the topics that a pattern matches and that the caller may not read.
void Gate::subscribe(const CallerPtr& caller, SubscribeRequest request,
                     UniqueFunction<void(Result<SubscribeResult>)> done) {
  if (Sieve sieve(context_, *caller); !sieve.is_open()) {
    for (const std::string& name : request.names)
      if (auto error = sieve.check({Resource::topic, Operation::read}, name))
        return sieve.refuse(std::move(done), fail(*error));
    for (const SubscribeRequest::Single& single : request.partitions)
      if (auto error = sieve.check(Operation::read, single.topic)) return sieve.refuse(std::move(done), fail(*error));
  }
  services_.subscribe(caller, std::move(request), std::move(done));
}

void Gate::list_offsets(const CallerPtr& caller, std::vector<ListOffsetsPart> parts, Isolation isolation,
                        Millis timeout, UniqueFunction<void(std::vector<ListOffsetsResult>)> done) {
  if (waits_.must_hold(*caller, parts))
    return waits_.hold(this, &Gate::list_offsets, caller, std::move(parts), isolation, timeout, std::move(done));
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(parts), std::move(done), on_its_topic(sieve, Operation::describe),
             RefusedAs<ListOffsetsResult>(), [&](auto allowed, auto then) {
               services_.list_offsets(caller, std::move(allowed), isolation, timeout, std::move(then));
             });
}

void Gate::epoch_ends(const CallerPtr& caller, std::vector<EpochEndPart> parts,
                      UniqueFunction<void(std::vector<EpochEndResult>)> done) {
  if (waits_.must_hold(*caller, parts))
    return waits_.hold(this, &Gate::epoch_ends, caller, std::move(parts), std::move(done));
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(parts), std::move(done), on_its_topic(sieve, Operation::describe), RefusedAs<EpochEndResult>(),
             [&](auto allowed, auto then) { services_.epoch_ends(caller, std::move(allowed), std::move(then)); });
}

void Gate::hand_back(const CallerPtr& caller, RaftGroupId group, UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check({Resource::cluster, Operation::alter}, kClusterName))
    return sieve.refuse(std::move(done), fail(std::move(*error)));
  services_.hand_back(caller, group, std::move(done));
}

void Gate::describe_partitions(const CallerPtr& caller, std::vector<DescribePartitionPart> parts, Millis timeout,
                               UniqueFunction<void(std::vector<PartitionDescription>)> done) {
  if (waits_.must_hold(*caller, parts))
    return waits_.hold(this, &Gate::describe_partitions, caller, std::move(parts), timeout, std::move(done));
  Sieve sieve(context_, *caller);
  const auto check = [&](const DescribePartitionPart& part) {
    return sieve.check(part.with_producers ? Operation::read : Operation::describe, part.topic);
  };
  sieve.sift(std::move(parts), std::move(done), check, RefusedAs<PartitionDescription>(), [&](auto allowed, auto then) {
    services_.describe_partitions(caller, std::move(allowed), timeout, std::move(then));
  });
}

void Gate::describe_log_directory(const CallerPtr& caller, UniqueFunction<void(LogDirectory)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check({Resource::cluster, Operation::describe}, kClusterName))
    return sieve.refuse(std::move(done), RefusedAs<LogDirectory>()(kClusterName, *error));
  services_.describe_log_directory(caller, std::move(done));
}

// ---- Producers ----

bool Gate::may_be_idempotent(const Caller& caller) const {
  const Access& rights = context_.auth.access_of(caller.login);
  return rights.allows(kToBeIdempotent, kClusterName) || rights.allows_any({Resource::topic, Operation::write});
}

void Gate::init_producer_id(const CallerPtr& caller, std::optional<ProducerIdentity> current, Millis timeout,
                            UniqueFunction<void(Result<ProducerIdentity>)> done) {
  if (may_be_idempotent(*caller)) return services_.init_producer_id(caller, current, timeout, std::move(done));
  Sieve sieve(context_, *caller);
  sieve.refuse(std::move(done), fail(sieve.deny(kToBeIdempotent, kClusterName)));
}

void Gate::begin_producer(const CallerPtr& caller, Millis timeout,
                          UniqueFunction<void(Result<ProducerIdentity>)> done) {
  if (may_be_idempotent(*caller)) return services_.begin_producer(caller, timeout, std::move(done));
  Sieve sieve(context_, *caller);
  sieve.refuse(std::move(done), fail(sieve.deny(kToBeIdempotent, kClusterName)));
}

void Gate::end_producer(const CallerPtr& caller, ProducerIdentity producer) {
  if (may_be_idempotent(*caller)) services_.end_producer(caller, producer);
}

// ---- Requests between clients ----

void Gate::request(const CallerPtr& caller, RequestCall call, UniqueFunction<void(Result<RequestReply>)> done) {
  if (Sieve sieve(context_, *caller); !sieve.is_open())
    if (auto error = sieve.check(kToCall, access().of(*caller).deciding_service(Operation::call, call.subject)))
      return done(fail(std::move(*error)));
  services_.request(caller, std::move(call), std::move(done));
}

void Gate::list_servers(const CallerPtr& caller, std::string service,
                        UniqueFunction<void(std::vector<ServerInfo>)> done) {
  services_.list_servers(
      caller, std::move(service), [this, caller, done = std::move(done)](std::vector<ServerInfo> servers) mutable {
        std::erase_if(servers, [&](const ServerInfo& server) {
          return !access().allows(*caller, kToLookUp,
                                  access().of(*caller).deciding_service(Operation::describe, server.subject));
        });
        done(std::move(servers));
      });
}

/// Ends each service whose right the caller loses.
class Gate::GuardedResponder final : public Responder {
 public:
  GuardedResponder(AccessApi& access, CallerPtr caller, ResponderSink& sink, std::unique_ptr<Responder> inner)
      : access_(access),
        caller_(std::move(caller)),
        sink_(sink),
        inner_(std::move(inner)),
        watch_(access.watch([this] { review(); })) {}

  void serve(std::uint32_t service, std::string subject, std::uint32_t max_in_flight,
             UniqueFunction<void(Result<void>)> done) override {
    if (auto allowed = require(subject); !allowed) return done(std::move(allowed));
    (*names_)[service] = subject;
    inner_->serve(service, std::move(subject), max_in_flight,
                  [names = names_, service, done = std::move(done)](Result<void> served) mutable {
                    if (!served) names->erase(service);
                    done(std::move(served));
                  });
  }
  void unserve(std::uint32_t service) override {
    names_->erase(service);
    inner_->unserve(service);
  }
  Result<void> reply(std::uint64_t token, RequestReply reply) override {
    return inner_->reply(token, std::move(reply));
  }
  std::size_t under_way() const override { return inner_->under_way(); }

 private:
  Result<void> require(std::string_view subject) {
    return access_.require(*caller_, kToServe, access_.of(*caller_).deciding_service(Operation::serve, subject));
  }
  void review() {
    std::vector<std::pair<std::uint32_t, Error>> lost;
    for (const auto& [service, name] : *names_)
      if (auto allowed = require(name); !allowed) lost.emplace_back(service, allowed.error());
    for (const auto& [service, why] : lost) unserve(service);
    // The sink may end this object.
    for (const std::weak_ptr<const void> alive = watch_; const auto& [service, why] : lost)
      if (!alive.expired()) sink_.revoked(service, why);
  }

  AccessApi& access_;
  const CallerPtr caller_;
  ResponderSink& sink_;
  const std::unique_ptr<Responder> inner_;
  const std::shared_ptr<std::map<std::uint32_t, std::string>> names_ =
      std::make_shared<std::map<std::uint32_t, std::string>>();
  const AccessApi::Watch watch_;
};

/// An anonymous client loses its rights only together with its connection.
std::unique_ptr<Responder> Gate::connect_responder(const CallerPtr& caller, ResponderSink& sink) {
  auto responder = services_.connect_responder(caller, sink);
  if (context_.auth.is_unchecked(caller->login)) return responder;
  return std::make_unique<GuardedResponder>(access(), caller, sink, std::move(responder));
}

}  // namespace sluice::broker
