// Fuzzes what the gateway reads in a caller's request, and what it passes on.
// Input: a target, fields, an empty line and a body. Lines end with a line feed, and each `$` becomes a secret.
#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "client/gateway/targets/cloud_events.h"
#include "client/gateway/visits/cors.h"
#include "client/gateway/visits/passed_fields.h"
#include "client/telemetry/trace_context.h"
#include "protocol/base/words.h"
#include "protocol/transport/web/url.h"

namespace {

using namespace sluice;
using namespace sluice::gateway;

const std::string kSecret = "slu_" + std::string(43, 's');

void check_passed_field(web::Field field, const web::Fields& sent) {
  CHECK(web::is_token(field.name) && web::is_field_value(field.value));
  CHECK(!sent.lists("connection", field.name));
  std::string name = lower_cased(field.name);
  std::ranges::replace(name, '_', '-');
  for (const char* start : {"sluice-", "x-forwarded-", "x-envoy-"}) CHECK(!name.starts_with(start));
  for (const char* own : {"host", "traceparent", "content-length", "transfer-encoding", "upgrade"}) CHECK(name != own);
  if (name == "authorization" || name == "x-api-key")
    CHECK(field.value != kSecret && field.value != "Bearer " + kSecret);
  while (name == "cookie" && !field.value.empty()) {
    std::string_view value = web::take_item(field.value, ';');
    web::take_item(value, '=');
    CHECK(web::trimmed(value) != kSecret && web::trimmed(value) != '"' + kSecret + '"');
  }
}

void check_passage(const web::Head& request) {
  const Logins logins("sluice-gateway", 1);
  Passage passage{.logins = logins, .in_mesh = true};
  const web::Head passed{.target = passage.target(request.target)};
  CHECK(passed.path() == request.path());
  CHECK(passage.dropped.empty() == (passed.target == request.target));
  CHECK(std::ranges::count(web::query_values(passed.query(), "access_token"), kSecret) == 0);
  CHECK(web::query_values(passed.query(), "a") == web::query_values(request.query(), "a"));

  const web::Fields fields = passage.fields(request.fields);
  for (const web::Field field : fields) check_passed_field(field, request.fields);
  if (!request.fields.lists("connection", "accept")) CHECK(fields.get("accept") == request.fields.get("accept"));
  if (passage.dropped.empty() && !request.fields.lists("connection", "authorization"))
    CHECK(fields.count("authorization") == request.fields.count("authorization"));
}

/// The fields also stand for a service's answer.
void check_cors(const web::Head& request) {
  const Route route{.origins = {"https://shop.example"}};
  web::Fields answer = passed_answer_fields(request.fields, route);
  for (const web::Field field : answer) CHECK(!web::is_connection_field(field.name));
  add_cors_fields(route, request, answer);
  const bool is_listed = request.fields.get("origin") == route.origins[0];
  CHECK(answer.count("access-control-allow-origin") == (is_listed ? 1U : 0U));
  CHECK(!preflight_fields(request).get("access-control-allow-origin"));
}

/// No field of a caller outweighs what the proxy appends.
void check_remote(web::Fields fields) {
  const web::IpRange trusted[] = {web::IpRange::parse("10.0.0.0/8").value()};
  const web::Peer proxy{web::IpAddress::parse("10.0.0.1").value(), "10.0.0.1", true};
  const Remote told = Remote::of(proxy, fields, trusted);
  CHECK(web::IpAddress::parse(told.address_text) == told.address);
  fields.add("X-Forwarded-For", "192.0.2.1");
  fields.add("X-Forwarded-Proto", "http");
  const Remote seen = Remote::of(proxy, fields, trusted);
  CHECK(seen.address_text == "192.0.2.1" && !seen.confidential);
}

void check_trace(const web::Fields& fields) {
  SeededRandom random(1);
  const Trace trace(fields, random, 0);
  CHECK(telemetry::parse_traceparent(trace.parent()).value().trace == trace.id());
  CHECK(trace.is_callers() ? fields.get("traceparent").value().substr(2).starts_with(trace.parent().substr(2))
                           : trace.parent().ends_with("-00"));
}

void check_event(const web::Fields& fields, std::string_view body) {
  std::vector<OwnedHeader> headers;
  add_event_headers(fields, headers);
  for (const OwnedHeader& header : headers) CHECK(header.key.starts_with("ce_"));
  const auto key = partition_key_of({{"Content-Type", "application/cloudevents+json"}}, body);
  const auto event = nlohmann::json::parse(body, nullptr, false);
  if (event.is_discarded()) return;
  if (!event.contains("partitionkey"))
    CHECK(!key);
  else if (event.at("partitionkey").is_string())
    CHECK(key.has_value());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string whole;
  for (const char c : std::string_view(reinterpret_cast<const char*>(data), size))
    whole += c == '$' ? kSecret : std::string(1, c);
  std::string_view text = whole;
  web::Head request{.method = "OPTIONS", .target = std::string(web::take_item(text, '\n'))};
  for (std::string_view line; !(line = web::take_item(text, '\n')).empty();) {
    const std::string_view name = web::take_item(line, ':');
    request.fields.add(name, line);
  }
  check_passage(request);
  check_cors(request);
  check_remote(request.fields);
  check_trace(request.fields);
  check_event(request.fields, text);
  return 0;
}
