// --publish: a body becomes one record.
//
// Invariants: 200 means that the record is durable, and 202 that a memory topic has it. 504 means that the outcome is
// unknown. After any other status the record is not stored.
#include <fmt/format.h>

#include "client/gateway/targets/cloud_events.h"
#include "client/gateway/targets/held_body.h"
#include "client/gateway/targets/targets.h"

namespace sluice::gateway {
namespace {

Refusal refusal_of_publish(ErrorCode code) {
  switch (code) {
    case ErrorCode::too_large: return refusals::kLargeBody;
    case ErrorCode::invalid_record: return refusals::kBadRecord;
    case ErrorCode::buffer_full: return refusals::kOverloaded;
    // The library gives these only if no attempt is in doubt. A full disk, for example, may still store the record later.
    case ErrorCode::timed_out:
    case ErrorCode::not_connected:
    case ErrorCode::unauthorized:
    case ErrorCode::unknown_topic:
    case ErrorCode::unknown_topic_id: return refusals::kUnavailable;
    default: return refusals::kOutcomeUnknown;
  }
}

struct PublishTarget final : Target {
  PublishTarget(Targets& of, const std::string& name, const Route& route)
      : targets(of), what("the route " + name + " can't publish"), problem(of.context.problems, culprit_of(route)) {}
  void note_repair() override { problem.clear(); }
  void serve(Visit& visit) override;

  /// A producer takes a place at the broker, so its first record makes it.
  const Producer& producer_for(bool has_key) {
    std::optional<Producer>& producer = has_key ? with_keys : without_keys;
    if (!producer)
      producer = targets.context.clients.publishing.producer({.when_full = WhenFull::fail,
                                                              .buffer_bytes = 64U << 20,
                                                              .delivery_timeout = kBrokerPatience,
                                                              .create_topics = false});
    return *producer;
  }

  Targets& targets;
  const std::string what;
  /// A record without a key fails its whole batch at a compacted topic. So it shares no batch with other callers' keys.
  std::optional<Producer> with_keys, without_keys;
  ProblemSlot problem;
};

class Publishing final : public HeldBody {
 public:
  Publishing(Visit& visit, PublishTarget& target) : HeldBody(visit, target.targets), target_(target) {}

 private:
  void on_body(std::string body, Budget::Share memory) override {
    const web::Fields& fields = visit_.request().fields;
    std::vector<OwnedHeader> owned = headers_of(visit_);
    add_event_headers(fields, owned);
    std::vector<Header> headers;
    headers.reserve(owned.size());
    for (const OwnedHeader& header : owned) headers.push_back({header.key, header.value});
    const std::optional<std::string> key = visit_.key ? visit_.key : partition_key_of(fields, body);
    auto tell = visit_.desk.context.on_loop(life_, [this](const Result<Published>& stored) { on_outcome(stored); });
    target_.producer_for(key.has_value())
        .publish(visit_.route->given.publish, {.key = key, .value = body, .headers = headers},
                 [tell = std::move(tell), memory = std::move(memory)](Result<Published> stored) {
                   tell(std::move(stored));
                 });
  }

  void on_outcome(const Result<Published>& stored) {
    if (stored) {
      target_.problem.clear();
      return visit_.reply({stored->memory ? 202 : 200,
                           {{"Content-Type", "application/json"}},
                           fmt::format("{{\"partition\":{},\"offset\":{}}}\n", stored->partition, stored->offset)});
    }
    const Refusal refusal = refusal_of_publish(stored.error().code);
    if (refusal.status >= 500)
      target_.problem.raise(target_.what, stored.error().with_grant("--produce " + visit_.route->given.publish));
    visit_.has_reached_target = false;
    visit_.has_met_outage = is_outage(stored.error());
    visit_.refuse(refusal, stored.error().message);
  }

  PublishTarget& target_;
};

void PublishTarget::serve(Visit& visit) {
  if (is_event_batch(visit.request().fields)) return visit.refuse(refusals::kEventBatch);
  visit.begin<Publishing>(*this).read();
}

}  // namespace

std::unique_ptr<Target> make_publish_target(Targets& targets, const std::string& name, const Route& route) {
  return std::make_unique<PublishTarget>(targets, name, route);
}

}  // namespace sluice::gateway
