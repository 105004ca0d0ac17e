// PUBLISH, INIT_PRODUCER and END_PRODUCER. The service gets batches as slices of the frame.
#include <limits>

#include "broker/native/handlers.h"
#include "protocol/native/batches.h"
#include "protocol/native/publish.pb.h"

namespace sluice::broker {
namespace {

using native::FrameKind;

constexpr Millis kProducerTimeout{10'000};
/// A message with more parts is not kept for the next question.
constexpr int kMostPartsKept = 256;

std::optional<Acks> acks_of(native::pb::Acks acks) {
  switch (acks) {
    case native::pb::ACKS_ALL: return Acks::all;
    case native::pb::ACKS_LEADER: return Acks::leader;
    case native::pb::ACKS_NONE: return Acks::none;
    default: return std::nullopt;
  }
}

/// nullopt: there is no such id or epoch.
std::optional<ProducerIdentity> identity_of(const auto& told) {
  if (told.producer_id() < 0 || told.producer_epoch() < 0 ||
      told.producer_epoch() > std::numeric_limits<std::int16_t>::max())
    return std::nullopt;
  return ProducerIdentity{ProducerId(told.producer_id()), static_cast<std::int16_t>(told.producer_epoch())};
}

/// The partition that a part was for. The answer needs it.
struct Target {
  TopicRef topic;
  PartitionIndex partition;
};

void fill_part(const NativeCall& call, const Target& target, const ProducePartResult& result,
               native::pb::PublishedPart& to) {
  const ClusterView& cluster = call.cluster();
  const TopicInfo* const topic =
      target.topic.name.empty() ? cluster.find(target.topic.id) : cluster.find(target.topic.name);
  if (result.error) {
    call.fill(*to.mutable_error(), *result.error);
    to.mutable_error()->set_topic(topic && call.allows(kSeeTopic, topic->name) ? topic->name : target.topic.name);
    to.mutable_error()->set_partition(target.partition.value);
    return;
  }
  to.set_base_offset(result.base_offset.value);
  to.set_memory(result.memory);
  if (result.append_time_ms >= 0) to.set_append_time_ms(result.append_time_ms);
  const auto epoch = topic ? call.broker().leader_epoch(*topic, target.partition) : std::nullopt;
  to.set_leader_epoch(epoch ? epoch->value : -1);
}

void answer(NativeCall& call, const std::vector<Target>& targets, const std::vector<ProducePartResult>& results) {
  CHECK(results.size() == targets.size(), "one result a part");
  native::pb::Published& reply = call.context().published;
  reply.Clear();
  for (std::size_t i = 0; i < results.size(); ++i) fill_part(call, targets[i], results[i], *reply.add_parts());
  call.reply(FrameKind::published, reply);
  if (reply.parts_size() > kMostPartsKept) reply = {};
}

/// The client does not wait for an answer, so it is told only of errors.
void end_silently(NativeCall& call, const std::vector<Target>& targets, const std::vector<ProducePartResult>& results) {
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (results[i].error) call.note(*results[i].error, targets[i].topic.name);
  }
  call.finish();
}

}  // namespace

void handle_publish(NativeCallPtr call) {
  if (call->frame().header.size() > kShortHeaderBytes && call->offloaded()) return;
  native::pb::Publish& message = call->context().publish;
  if (!call->parse(message) || call->offloaded(static_cast<std::size_t>(message.parts_size()))) return;
  const std::optional<Acks> acks = acks_of(message.acks());
  if (!acks)
    return call->fail(Errc::invalid_argument, "PUBLISH: acks is ACKS_ALL (0), ACKS_LEADER (1) or ACKS_NONE (2)");
  if (*acks != Acks::none && call->frame().id == 0)
    return call->fail(Errc::invalid_argument, "PUBLISH: with an acknowledgement it needs an id other than 0");
  const auto parts = native::read_publish(call->frame(), message);
  if (!parts) return call->fail(parts.error());

  ProduceRequest work;
  work.acks = *acks;
  work.restores = message.restores();
  work.timeout = call->timeout(message.timeout_ms());
  if (!message.transactional_id().empty()) {
    work.transactional_id = message.transactional_id();
    work.transaction_version = TransactionVersion::v2;
  }
  work.parts.reserve(parts->size());
  std::vector<Target> targets;
  targets.reserve(parts->size());
  for (const native::PublishedBatch& part : *parts) {
    targets.push_back({{std::string(part.topic.name), part.topic.id}, part.partition});
    work.parts.push_back(
        {targets.back().topic, part.partition, part.batch, part.unchanged_since, part.most_partitions});
  }
  if (message.parts_size() > kMostPartsKept) message = {};
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  broker.produce(caller, std::move(work),
                 [call = std::move(call), targets = std::move(targets),
                  silent = *acks == Acks::none](std::vector<ProducePartResult> results) {
                   silent ? end_silently(*call, targets, results) : answer(*call, targets, results);
                 });
}

void handle_init_producer(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::InitProducer>();
  if (!asked) return;
  if (asked->has_producer_id() != asked->has_producer_epoch())
    return call->fail(Errc::invalid_argument, "INIT_PRODUCER: producer_id and producer_epoch come both or not at all");
  const auto current = asked->has_producer_id() ? identity_of(*asked) : std::nullopt;
  if (asked->has_producer_id() && !current)
    return call->fail(Errc::invalid_argument, "INIT_PRODUCER: an id is 0 or more, an epoch 0 to 32767");
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  UniqueFunction<void(Result<ProducerIdentity>)> done = [call = std::move(call)](Result<ProducerIdentity> identity) {
    if (!identity) return call->fail(identity.error());
    native::pb::Producer reply;
    reply.set_producer_id(identity->id.value);
    reply.set_producer_epoch(identity->epoch);
    call->reply(FrameKind::producer, reply);
  };
  current ? broker.init_producer_id(caller, current, kProducerTimeout, std::move(done))
          : broker.begin_producer(caller, kProducerTimeout, std::move(done));
}

void handle_end_producer(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::EndProducer>();
  if (!asked) return;
  const auto identity = identity_of(*asked);
  if (!identity) return call->fail(Errc::invalid_argument, "END_PRODUCER: an id is 0 or more, an epoch 0 to 32767");
  call->broker().end_producer(call->caller(), *identity);
  call->reply(FrameKind::done, native::pb::Done());
}

}  // namespace sluice::broker
