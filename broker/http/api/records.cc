// Records are searched, shown, sent and sent again.
#include <fmt/format.h>

#include "broker/core/console/phrases.h"
#include "broker/http/api/plan.h"
#include "protocol/base/partitioner.h"
#include "protocol/base/record_stream.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kShownOfOneBytes = 1U << 20;

SearchRequest one_record(Arguments& given, std::size_t shown_bytes) {
  return {.kind = SearchRequest::Kind::one,
          .topic = given.text("topic"),
          .partition = given.partition().value_or(0),
          .offset = given.number("offset"),
          .shown_bytes = shown_bytes};
}

/// `then` gets a record that can be read.
void with_record(const ApiCallPtr& call, SearchRequest request, UniqueFunction<void(FoundRecord)> then) {
  if (call->topic_for(Operation::read, request.topic) == nullptr) return;
  call->console.search(call->caller, std::move(request),
                       [call, then = std::move(then)](Result<SearchStep> step) mutable {
                         if (call->refuses(step)) return;
                         if (const std::string& why = step->records.front().unreadable; !why.empty())
                           return call->fail({Errc::invalid_record, "the record can't be read: " + why});
                         then(std::move(step->records.front()));
                       });
}

/// A key goes to the partition that Kafka's clients choose for it.
void send_record(const ApiCallPtr& call, const PlanPtr& plan, const std::string& name,
                 std::optional<std::int32_t> partition, const FoundRecord& record) {
  const TopicInfo* const topic = call->topic_for(Operation::write, name);
  if (topic == nullptr) return;
  const auto count = static_cast<std::int32_t>(topic->partitions.size());
  const std::int32_t index =
      partition.value_or(partition_of_key(record.key.value_or(record.value.value_or("")), count));
  if (topic->internal) return call->fail({Errc::invalid_topic, fmt::format("'{}' belongs to the broker", name)});
  if (index >= count)
    return call->fail({Errc::invalid_argument, fmt::format("topic '{}' has the partitions 0 to {}", name, count - 1)});
  const auto bytes_of = [](const std::optional<std::string>& text) {
    return text ? std::optional(as_bytes(*text)) : std::nullopt;
  };
  BatchBuilder batch({});
  batch.add(call->clock.wall().count(), bytes_of(record.key), bytes_of(record.value), record.headers);
  plan->command += fmt::format(" | sluice produce {} --format json --partition {}", shell_word(name), index);
  plan->depends_on(plan->command + topic->id.hex());
  plan->effects = {fmt::format("One record is added to partition {} of {}, with the present time.", index, name),
                   fmt::format("It has {}, {} and {}.", record.key ? "a key" : "no key",
                               record.value ? "a value of " + size_text(record.value->size()) : "no value",
                               phrase::count(record.headers.size(), "header")),
                   "Every group and subscriber of the topic gets it."};
  if (plan->goes_ahead(*call))
    call->console.send(call->caller, {{name, {}}, PartitionIndex(index), SharedBytes::take(batch.build())},
                       [call, plan, index](const Result<Offset>& offset) {
                         plan->report(*call, offset.map([](Offset) {}),
                                      {{"partition", index}, {"offset", offset.value_or(Offset()).value}});
                       });
}

}  // namespace

void get_records(const ApiCallPtr& call) {
  Arguments& given = call->given;
  const auto live = given.optional_text("live"), cursor = given.optional_text("cursor");
  SearchRequest request{.kind = live ? SearchRequest::Kind::live : SearchRequest::Kind::back,
                        .topic = given.text("topic"),
                        .partition = given.partition(),
                        .cursor = live.value_or(cursor.value_or("")),
                        .text = given.optional_text("text").value_or(""),
                        .where = given.optional_text("where").value_or(""),
                        .ignore_case = given.flag("ignore_case"),
                        .from_ms = given.time("from"),
                        .to_ms = given.time("to"),
                        .limit = static_cast<std::size_t>(given.optional_number("limit", 1, 500).value_or(50))};
  if (given.flag("whole")) request.shown_bytes = kShownOfOneBytes;
  if (live && (cursor || request.from_ms || request.to_ms))
    given.refuse("`live` has its own cursor, and does not go with `cursor`, `from` or `to`");
  if (request.to_ms && request.from_ms > request.to_ms) given.refuse("`from` is later than `to`");
  if (call->refuses_arguments() || call->topic_for(Operation::read, request.topic) == nullptr) return;
  const std::string topic = request.topic;
  call->console.search(call->caller, std::move(request), [call, topic](const Result<SearchStep>& step) {
    if (call->refuses(step)) return;
    call->reply(JsonText::object(
        {{"items", JsonText::list(step->records, [&](const FoundRecord& one) { return record_json(topic, one); })},
         {"cursor", step->cursor},
         {"searched_from_ms", step->searched_from_ms},
         {"searched_records", step->searched_records},
         {"searched_bytes", step->searched_bytes},
         {"without_json", step->without_json},
         {"skipped", step->skipped}}));
  });
}

void get_record(const ApiCallPtr& call) {
  static constexpr std::array<std::string_view, 3> kParts = {"json", "key", "value"};
  const std::string_view part = call->given.choice("part", kParts);
  static constexpr std::array<std::string_view, 3> kInstead = {"none", "next", "previous"};
  SearchRequest request = one_record(call->given, part == "json" ? kShownOfOneBytes : RecordStream::kMostRecordBytes);
  if (const std::string_view instead = call->given.choice("instead", kInstead); instead != "none")
    request.instead = instead == "next" ? SearchRequest::Instead::next : SearchRequest::Instead::previous;
  if (call->refuses_arguments()) return;
  with_record(call, request, [call, part, topic = request.topic](FoundRecord record) {
    if (part == "json") return call->reply(record_json(topic, record));
    std::optional<std::string>& bytes = part == "key" ? record.key : record.value;
    if (!bytes) return call->fail({Errc::not_found, fmt::format("the record's {} is null", part)});
    // A stored page must never run as one of the console.
    HttpReply reply;
    reply.content_type = "application/octet-stream";
    reply.headers = fmt::format("Content-Disposition: attachment; filename=\"{}-{}-{}.{}\"\r\n", topic,
                                record.partition, record.offset, part);
    reply.text = std::move(*bytes);
    call->done(std::move(reply));
  });
}

void post_records_send(const ApiCallPtr& call) {
  constexpr std::size_t kMostInCommand = 4096;
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string topic = call->given.text("topic");
  const std::optional<std::int32_t> partition = call->given.partition();
  const FoundRecord record{
      .key = call->given.bytes("key"), .value = call->given.bytes("value", true), .headers = call->given.headers()};
  if (call->refuses_arguments()) return;
  JsonText line = JsonText::object().add_bytes("key", record.key).add_bytes("value", record.value);
  if (!record.headers.empty())
    line.add("headers", JsonText::list(record.headers, [](const RecordHeader& one) {
               return JsonText::object().add_bytes("name", one.key).add_bytes("value", one.value);
             }));
  plan->depends_on(line.text());
  plan->command = line.text().size() > kMostInCommand ? "cat record.json" : "printf '%s\\n' " + shell_word(line.text());
  send_record(call, plan, topic, partition, record);
}

void post_records_copy(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const SearchRequest request = one_record(call->given, RecordStream::kMostRecordBytes);
  const std::string to = call->given.optional_text("to").value_or(request.topic);
  const std::optional<std::int32_t> partition = call->given.partition("to_partition");
  if (call->refuses_arguments()) return;
  with_record(call, request, [call, plan, from = request.topic, to, partition](const FoundRecord& record) {
    if (!record.has_all_headers)
      return call->fail({Errc::invalid_record, "the record's headers can't be read, so it can't be copied whole"});
    plan->depends_on(record_json(from, record).text());
    plan->command = fmt::format("sluice consume {} --partition {} --from {} --count 1 --format json", shell_word(from),
                                record.partition, record.offset);
    // In its own topic it stays in its partition, whichever rule its producer had.
    send_record(call, plan, to,
                partition    ? partition
                : to == from ? std::optional(record.partition)
                             : std::nullopt,
                record);
  });
}

}  // namespace sluice::broker
