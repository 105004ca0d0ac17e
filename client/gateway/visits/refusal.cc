#include "client/gateway/visits/refusal.h"

#include <fmt/format.h>

#include <charconv>

#include "client/gateway/base/json_text.h"

namespace sluice::gateway {

WholeAnswer answer_for(const Refusal& refusal, std::string_view trace_id, web::Fields fields) {
  fields.add("Content-Type", "application/problem+json");
  fields.add("Cache-Control", "no-store");
  fields.add("X-Content-Type-Options", "nosniff");
  if (refusal.status == 401)
    fields.add("WWW-Authenticate", "Bearer realm=\"sluice\"");  // with Basic, browsers would prompt
  if (refusal.status == 503) fields.add("Retry-After", "1");
  std::string detail;
  append_json_text(detail, refusal.detail);
  return {refusal.status, std::move(fields),
          fmt::format(R"({{"title":"{}","status":{},"reason":"{}","detail":{},"trace_id":"{}"}})"
                      "\n",
                      web::status_phrase(refusal.status), refusal.status, refusal.reason, detail, trace_id)};
}

WholeAnswer retry_answer_for(const Refusal& refusal, std::uint64_t luck, web::Fields fields) {
  constexpr std::uint64_t kMostSeconds = 600;
  const std::string_view after = fields.get("retry-after").value_or("");
  std::uint64_t seconds = 1;
  std::from_chars(after.begin(), after.end(), seconds);
  fields.add("Content-Type", "text/event-stream");
  fields.add("Cache-Control", "no-store");
  return {200, std::move(fields),
          fmt::format(": {}\nretry: {}\n\n", refusal.reason, std::min(seconds, kMostSeconds) * 1'000 + luck % 1'000)};
}

}  // namespace sluice::gateway
