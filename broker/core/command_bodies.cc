// One pair of functions for each message of commands.proto. The input is untrusted.
// These functions check the range of each value, so that later code need not.
#include "broker/core/command_bodies.h"

#include <fmt/format.h>

#include "broker/core/commands.pb.h"
#include "broker/core/stored_values.h"

namespace sluice::broker {
namespace {

void store_partition(const PartitionId& id, pb::Partition& into) {
  into.set_topic_id(store_topic_id(id.topic));
  into.set_index(id.index.value);
}
Result<PartitionId> load_partition(const pb::Partition& from) {
  const Result<TopicId> topic = load_topic_id(from.topic_id());
  if (!topic) return fail(topic.error());
  if (from.index() < 0) return fail(Errc::malformed, fmt::format("partition index {} is negative", from.index()));
  return PartitionId{*topic, PartitionIndex(from.index())};
}

template <class Message>
void store_sent(const SentIn& sent, Message& into) {
  if (sent.controller == Term(0)) return;
  into.mutable_sent()->set_controller_term(sent.controller.value);
  into.mutable_sent()->set_group_term(sent.group.value);
}
template <class Message>
SentIn load_sent(const Message& from) {
  return {Term(from.sent().controller_term()), Term(from.sent().group_term())};
}

std::string encode(const CreatePartitionCommand& command) {
  pb::CreatePartition message;
  store_partition(command.partition, *message.mutable_partition());
  message.set_epoch_base(command.epoch_base.value);
  store_settings(command.settings, *message.mutable_settings());
  message.set_first_offset(command.first_offset.value);
  store_sent(command.sent, message);
  return serialized(message);
}
Result<Command> decode(const pb::CreatePartition& message) {
  const Result<PartitionId> partition = load_partition(message.partition());
  if (!partition) return fail(partition.error());
  const Result<TopicSettings> settings = load_settings(message.settings());
  if (!settings) return fail(settings.error());
  if (message.epoch_base() < 0) {
    return fail(Errc::malformed, fmt::format("epoch base {} is negative", message.epoch_base()));
  }
  if (!may_begin_at(message.first_offset()))
    return fail(Errc::malformed, fmt::format("a partition can't begin at offset {}", message.first_offset()));
  return CreatePartitionCommand{*partition, LeaderEpoch(message.epoch_base()), *settings,
                                Offset(message.first_offset()), load_sent(message)};
}

std::string encode(const DeletePartitionCommand& command) {
  pb::DeletePartition message;
  store_partition(command.partition, *message.mutable_partition());
  store_sent(command.sent, message);
  return serialized(message);
}
Result<Command> decode(const pb::DeletePartition& message) {
  const Result<PartitionId> partition = load_partition(message.partition());
  if (!partition) return fail(partition.error());
  return DeletePartitionCommand{*partition, load_sent(message)};
}

std::string encode(const AdvanceStartCommand& command) {
  pb::AdvanceStart message;
  store_partition(command.partition, *message.mutable_partition());
  message.set_start(command.start.value);
  return serialized(message);
}
Result<Command> decode(const pb::AdvanceStart& message) {
  const Result<PartitionId> partition = load_partition(message.partition());
  if (!partition) return fail(partition.error());
  if (message.start() < 0) return fail(Errc::malformed, fmt::format("start offset {} is negative", message.start()));
  return AdvanceStartCommand{*partition, Offset(message.start())};
}

std::string encode(const AlterPartitionCommand& command) {
  pb::AlterPartition message;
  store_partition(command.partition, *message.mutable_partition());
  store_settings(command.settings, *message.mutable_settings());
  store_sent(command.sent, message);
  return serialized(message);
}
Result<Command> decode(const pb::AlterPartition& message) {
  const Result<PartitionId> partition = load_partition(message.partition());
  if (!partition) return fail(partition.error());
  const Result<TopicSettings> settings = load_settings(message.settings());
  if (!settings) return fail(settings.error());
  return AlterPartitionCommand{*partition, *settings, load_sent(message)};
}

std::string encode(const ExpireProducersCommand& command) {
  pb::ExpireProducers message;
  message.set_idle_since_ms(command.idle_since_ms);
  if (command.ended_since_ms) message.set_ended_since_ms(*command.ended_since_ms);
  return serialized(message);
}
Result<Command> decode(const pb::ExpireProducers& message) {
  return ExpireProducersCommand{message.idle_since_ms(),
                                message.has_ended_since_ms() ? std::optional(message.ended_since_ms()) : std::nullopt};
}

std::string encode(const ReserveOffsetsCommand& command) {
  pb::ReserveOffsets message;
  store_partition(command.partition, *message.mutable_partition());
  message.set_upto(command.upto.value);
  return serialized(message);
}
Result<Command> decode(const pb::ReserveOffsets& message) {
  const Result<PartitionId> partition = load_partition(message.partition());
  if (!partition) return fail(partition.error());
  if (message.upto() < 0) return fail(Errc::malformed, fmt::format("reserved offsets end at {}", message.upto()));
  return ReserveOffsetsCommand{*partition, Offset(message.upto())};
}

std::string encode(const WriteTableCommand& command) {
  pb::WriteTable message;
  message.set_table(command.table);
  message.set_unless_same(command.unless_same);
  message.set_lock_request(command.lock_request);
  for (const TableWrite& write : command.writes) {
    pb::TableWrite& stored = *message.add_writes();
    stored.set_key(write.key);
    if (write.value) stored.set_value(*write.value);
    if (write.expected_revision) stored.set_expected_revision(*write.expected_revision);
    store_attributes(write.attributes, stored);
  }
  return serialized(message);
}
Result<Command> decode(const pb::WriteTable& message) {
  WriteTableCommand command;
  command.table = message.table();
  command.unless_same = message.unless_same();
  command.lock_request = message.lock_request();
  if (command.table.empty()) return fail(Errc::malformed, "a table write names no table");
  if (message.writes().empty() && command.lock_request.empty())
    return fail(Errc::malformed, "a table write holds no rows");
  command.writes.reserve(static_cast<std::size_t>(message.writes_size()));
  for (const pb::TableWrite& stored : message.writes()) {
    TableWrite& write = command.writes.emplace_back();
    write.key = stored.key();
    if (stored.has_value()) write.value = stored.value();
    if (stored.has_expected_revision()) write.expected_revision = stored.expected_revision();
    write.attributes = load_attributes(stored);
  }
  return Command(std::move(command));
}

void store_attached_rules(const QueueRules& rules, pb::AttachedRules& into) {
  into.set_lease_ms(static_cast<std::uint32_t>(rules.lease.count()));
  into.set_attempts(rules.attempts);
  into.set_running(rules.running);
  into.set_read_uncommitted(rules.isolation == Isolation::read_uncommitted);
  for (const Millis step : rules.backoff) into.add_backoff_ms(static_cast<std::uint64_t>(step.count()));
  into.set_keep(rules.keep);
  into.set_per_key(rules.per_key);
  into.set_timeout_ms(static_cast<std::uint64_t>(rules.timeout.count()));
  into.set_paused(rules.paused);
}
QueueRules load_attached_rules(const pb::AttachedRules& from) {
  const auto time = [](std::uint64_t ms) { return Millis(std::min<std::uint64_t>(ms, kLongestJobWait.count())); };
  QueueRules rules{.lease = Millis(from.lease_ms()),
                   .attempts = from.attempts(),
                   .running = from.running(),
                   .isolation = from.read_uncommitted() ? Isolation::read_uncommitted : Isolation::read_committed,
                   .keep = from.keep(),
                   .per_key = from.per_key(),
                   .timeout = time(from.timeout_ms()),
                   .paused = from.paused()};
  for (const std::uint64_t step : from.backoff_ms()) rules.backoff.push_back(time(step));
  return rules;
}

template <class QueueCommand>
  requires requires(QueueCommand command) { command.queue; }
std::string encode(const QueueCommand& command) {
  pb::AttachedQueue message;
  store_partition(command.partition, *message.mutable_partition());
  message.set_queue(command.queue.value);
  store_sent(command.sent, message);
  if constexpr (requires { command.rules; }) store_attached_rules(command.rules, *message.mutable_rules());
  if constexpr (requires { command.name; }) {
    message.set_name(command.name);
    message.set_next(command.next.value);
  }
  return serialized(message);
}
Result<Command> decode(const pb::AttachedQueue& message, CommandKind kind) {
  const Result<PartitionId> partition = load_partition(message.partition());
  if (!partition) return fail(partition.error());
  const QueueId queue(message.queue());
  if (queue == QueueId()) return fail(Errc::malformed, "a command of a queue names none");
  if (kind == CommandKind::detach_queue) return DetachQueueCommand{*partition, queue, load_sent(message)};
  const QueueRules rules = load_attached_rules(message.rules());
  if (kind == CommandKind::alter_queue) return AlterQueueCommand{*partition, queue, rules, load_sent(message)};
  const Offset next(std::max<std::int64_t>(message.next(), 0));
  return AttachQueueCommand{*partition, queue, message.name(), rules, next, load_sent(message)};
}

std::string encode(const ChangeQueuesCommand& command) { return command.changes; }

template <class Message, class... Kind>
Result<Command> decode_as(ByteSpan body, Kind... kind) {
  Message message;
  if (!message.ParseFromArray(body.data(), static_cast<int>(body.size()))) {
    return fail(Errc::malformed,
                fmt::format("a command's body of {} bytes is not the message of its kind", body.size()));
  }
  return decode(message, kind...);
}

}  // namespace

CommandKind kind_of(const Command& command) {
  struct Kind {
    CommandKind operator()(const CreatePartitionCommand&) const { return CommandKind::create_partition; }
    CommandKind operator()(const DeletePartitionCommand&) const { return CommandKind::delete_partition; }
    CommandKind operator()(const AdvanceStartCommand&) const { return CommandKind::advance_start; }
    CommandKind operator()(const AlterPartitionCommand&) const { return CommandKind::alter_partition; }
    CommandKind operator()(const ExpireProducersCommand&) const { return CommandKind::expire_producers; }
    CommandKind operator()(const WriteTableCommand&) const { return CommandKind::write_table; }
    CommandKind operator()(const ReserveOffsetsCommand&) const { return CommandKind::reserve_offsets; }
    CommandKind operator()(const AttachQueueCommand&) const { return CommandKind::attach_queue; }
    CommandKind operator()(const AlterQueueCommand&) const { return CommandKind::alter_queue; }
    CommandKind operator()(const DetachQueueCommand&) const { return CommandKind::detach_queue; }
    CommandKind operator()(const ChangeQueuesCommand&) const { return CommandKind::change_queues; }
  };
  return std::visit(Kind{}, command);
}

std::string encode_body(const Command& command) {
  return std::visit([](const auto& one) { return encode(one); }, command);
}

Result<Command> decode_body(CommandKind kind, ByteSpan body) {
  constexpr std::size_t kMostBytes = 0x7fffffff;  // Protobuf's own limit
  if (body.size() > kMostBytes) return fail(Errc::malformed, "a command's body is larger than 2 GiB");
  switch (kind) {
    case CommandKind::create_partition: return decode_as<pb::CreatePartition>(body);
    case CommandKind::delete_partition: return decode_as<pb::DeletePartition>(body);
    case CommandKind::advance_start: return decode_as<pb::AdvanceStart>(body);
    case CommandKind::alter_partition: return decode_as<pb::AlterPartition>(body);
    case CommandKind::expire_producers: return decode_as<pb::ExpireProducers>(body);
    case CommandKind::write_table: return decode_as<pb::WriteTable>(body);
    case CommandKind::reserve_offsets: return decode_as<pb::ReserveOffsets>(body);
    case CommandKind::attach_queue:
    case CommandKind::alter_queue:
    case CommandKind::detach_queue: return decode_as<pb::AttachedQueue>(body, kind);
    case CommandKind::change_queues: return ChangeQueuesCommand{std::string(as_text(body))};
    case CommandKind::append:
    case CommandKind::append_run: break;
  }
  return fail(Errc::malformed, fmt::format("{} is no kind of command with a message", static_cast<int>(kind)));
}

}  // namespace sluice::broker
