#include "client/gateway/visits/access_log.h"

#include <fmt/format.h>

#include "client/gateway/base/json_text.h"
#include "client/gateway/definitions/usage.h"

namespace sluice::gateway {

AccessLog::AccessLog(const Context& context)
    : clock_(context.clock),
      topic_(context, context.clients.logs, context.options.names.access_topic(),
             {{"cleanup.policy", "delete"},
              {"retention.ms", std::to_string(Millis(std::chrono::days(3)).count())},
              {"retention.bytes", std::to_string(1 << 30)},
              {"segment.bytes", std::to_string(64 << 20)}},
             {.compression = Compression::lz4,
              .buffer_bytes = 16U << 20,
              .linger = Millis(100),
              .delivery_timeout = std::chrono::hours(1)}) {}

void AccessLog::write(const AccessEntry& entry) {
  constexpr std::size_t kMostTextBytes = 2'048;
  if (const WallTime now = clock_.wall(); std::exchange(time_, now) != now) {
    const std::chrono::hh_mm_ss time(now % std::chrono::days(1));
    record_ = fmt::format(R"({{"time":"{}T{:02}:{:02}:{:02}.{:03}Z")", day_text(now), time.hours().count(),
                          time.minutes().count(), time.seconds().count(), time.subseconds().count());
    time_bytes_ = record_.size();
  }
  record_.resize(time_bytes_);
  const auto text = [&](std::string_view label, std::string_view value) {
    record_ += label;
    value.empty() ? static_cast<void>(record_ += "null") : append_json_text(record_, value.substr(0, kMostTextBytes));
  };
  const auto number = [&](std::string_view label, auto value) {
    const fmt::format_int digits(value);
    record_.append(label).append(digits.data(), digits.size());
  };
  const std::int64_t took_us = entry.took.count() / 1'000;
  text(R"(,"route":)", entry.route);
  text(R"(,"method":)", entry.method);
  text(R"(,"path":)", entry.path);
  number(R"(,"status":)", entry.status);
  text(R"(,"reason":)", entry.reason);
  number(R"(,"ms":)", took_us / 1'000);
  number(took_us % 1'000 < 10 ? ".00" : took_us % 1'000 < 100 ? ".0" : ".", took_us % 1'000);
  number(R"(,"bytes_in":)", entry.bytes_in);
  number(R"(,"bytes_out":)", entry.bytes_out);
  text(R"(,"principal":)", entry.principal);
  text(R"(,"address":)", entry.address);
  text(R"(,"service":)", entry.service);
  text(R"(,"version":)", entry.version);
  text(R"(,"instance":)", entry.instance);
  text(R"(,"trace_id":)", entry.trace_id);
  text(R"(,"detail":)", entry.detail);
  for (const FailedAttempt& attempt : entry.retried_from) {
    record_ += &attempt == entry.retried_from.data() ? R"(,"retried_from":[)" : ",";
    text(R"({"version":)", attempt.version);
    text(R"(,"instance":)", attempt.instance);
    text(R"(,"detail":)", attempt.detail);
    record_ += '}';
  }
  record_ += entry.retried_from.empty() ? "}" : "]}";
  topic_.send({}, record_);
}

}  // namespace sluice::gateway
