#include "client/gateway/nats/records.h"

#include <fmt/format.h>

#include "client/gateway/base/json_text.h"
#include "client/gateway/nats/headers.h"
#include "protocol/base/words.h"

namespace sluice::gateway::nats {
namespace {

constexpr std::size_t kMostUnstoredBytes = 128U << 20, kMostUnstoredOfOne = 2U << 20, kRecordOverheadBytes = 256;
constexpr std::string_view kNotOnDisk = "a memory topic gives no acknowledgement; publish without a reply subject";

/// Seconds, nanoseconds and durations have other lengths. The job would die, or never run.
bool is_due_time(std::string_view text) {
  return text == "0" || (text.size() >= 12 && text.size() <= 15 && text.find_first_not_of("0123456789") == text.npos);
}

bool needs_jetstream(std::string_view header) {
  constexpr std::string_view kExpected = "Nats-Expected-";
  return same_word(header, "Nats-Msg-Id") || same_word(header, "Nats-TTL") ||
         same_word(header.substr(0, kExpected.size()), kExpected);
}

}  // namespace

bool Records::has_room(const Connection& from) const {
  // The second half is for connections whose earlier records are stored.
  return from.unstored_bytes < kMostUnstoredOfOne &&
         unstored_bytes_ < kMostUnstoredBytes / (from.unstored_bytes == 0 ? 1 : 2);
}

/// A producer takes a place at the broker, so the first record makes it.
const Producer& Records::producer() {
  if (producer_) return *producer_;
  const auto tell = hub_.context.on_loop(life_, [this](const Outcome& outcome) { take(outcome); });
  return producer_.emplace(hub_.context.clients.publishing.producer(
      {.when_full = WhenFull::fail,
       .buffer_bytes = 4 * kMostUnstoredBytes,
       .create_topics = false,
       .on_delivery = [tell](const DeliveryReport& told) {
         const Published first{told.partition, told.first_offset, 0, told.memory};
         tell(Outcome{std::string(told.topic),
                      {told.tags.begin(), told.tags.end()},
                      told.error != nullptr ? Result<Published>(*told.error) : first});
       }}));
}

void Records::store(Connection& from, Topic& topic, const Msg& msg) {
  Asker asker{std::string(msg.reply), from.user->id, from.id};
  if (!topic.has_taken_requests) topic.published = hub_.clock.steady();
  if (topic.memory && !msg.reply.empty()) return failed(asker, msg.subject, kNotOnDisk);
  std::vector<Header> headers = headers_in(msg.headers);
  std::optional<std::string_view> key;
  for (Header& header : headers) {
    if (same_word(header.key, kDueHeader)) {
      header.key = kDueHeader;
      if (!is_due_time(*header.value))
        return failed(asker, msg.subject,
                      fmt::format("{} needs whole milliseconds since 1970, not {}", kDueHeader, quote(*header.value)));
    }
    if (same_word(header.key, kKeyHeader)) key = header.value;
    if (needs_jetstream(header.key))
      return failed(asker, msg.subject,
                    fmt::format("Sluice does not obey the header {}; leave it out", quote(header.key)));
  }
  std::erase_if(headers, [](const Header& header) { return same_word(header.key, kKeyHeader); });
  headers.push_back({kPrincipalHeader, from.user->principal});
  if (const auto sent = producer().send(msg.subject, {.key = key, .value = msg.body, .headers = headers}, ++last_tag_);
      !sent)
    return failed(asker, msg.subject, sent.error().message);
  const std::size_t bytes = msg.payload_bytes() + msg.reply.size() + kRecordOverheadBytes;
  from.unstored_bytes += bytes;
  unstored_bytes_ += bytes;
  waiting_.emplace(last_tag_, Waiting{std::move(asker), bytes});
}

void Records::take(const Outcome& outcome) {
  const auto& [topic, tags, first] = outcome;
  std::string why = first ? "" : first.error().message;
  if (!first && first.error().code == ErrorCode::unauthorized)
    why = hub_.report_missing_right("--produce", topic, &User::may_produce);
  if (first) hub_.figures.stored += tags.size();
  for (std::int64_t sequence = first ? first->offset : 0; const std::uint64_t tag : tags) {
    const Waiting one = std::move(waiting_.extract(tag).mapped());
    ++sequence;
    unstored_bytes_ -= one.bytes;
    if (Connection* const from = connections_.find(one.asker.connection)) from->unstored_bytes -= one.bytes;
    if (first && one.asker.reply.empty()) continue;
    if (!first || first->memory)
      failed(one.asker, topic, first ? kNotOnDisk : why);
    else
      router_.answer(one.asker,
                     fmt::format(R"({{"stream":"{}","seq":{},"partition":{}}})", topic, sequence, first->partition));
  }
}

void Records::failed(const Asker& asker, std::string_view topic, std::string_view why) {
  if (!asker.reply.empty()) {
    std::string body = R"({"error":{"code":503,"err_code":10077,"description":)";
    append_json_text(body, why);
    return router_.answer(asker, body + "}}");
  }
  hub_.drop("not_stored");
  hub_.report(
      {"nats_records_lost",
       fmt::format("messages of NATS' clients were not stored within the last 5 minutes: topic {}: {}", topic, why),
       "Remove that cause. A publisher learns of a failure only if it sends a request"});
}

}  // namespace sluice::gateway::nats
