// Fuzzes the values of routes, the matching of paths, and the texts that callers and records control.
// Input: a path, a line feed, and a value.
#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "client/gateway/base/duration.h"
#include "client/gateway/base/json_text.h"
#include "client/gateway/definitions/figures.h"
#include "client/gateway/logins/logins.h"
#include "client/gateway/routing/route_table.h"
#include "client/gateway/streams/event_text.h"
#include "protocol/base/words.h"
#include "protocol/gateway/webhook.h"
#include "protocol/transport/web/url.h"

namespace {

using namespace sluice;
using namespace sluice::gateway;

std::string without_parameters(std::string path) {
  for (std::size_t at = 0; (at = path.find(';', at)) != std::string::npos;) path.erase(at, path.find('/', at) - at);
  return path;
}

/// Whether any server could take the path for one below /a/b.
bool may_mean_guarded(const std::string& sent) {
  for (unsigned habits = 0; habits < 8; ++habits) {
    std::string path = (habits & 1) != 0 ? without_parameters(sent) : sent;
    if ((habits & 2) != 0) path = web::percent_decoded(path);
    if ((habits & 4) != 0) path = without_parameters(path);
    std::ranges::replace(path, '\\', '/');
    if (std::filesystem::path("/./" + lower_cased(path) + "/").lexically_normal().native().starts_with("/a/b/"))
      return true;
  }
  return false;
}

void check_matching(const std::string& path, std::string_view value) {
  RouteTable table;
  for (const char* place : {"/", "/a", "/a/b"}) table.add(std::make_shared<LiveRoute>(place, Route(), Place{place}));
  if (const RoutePtr route = table.match("", path, "GET").route) {
    CHECK(path.starts_with(route->name));
    CHECK(may_mean_guarded(path) == (route->name == "/a/b"));
  }
  const auto given = decode_route(value);
  if (given) CHECK(decode_route(encode_route(*given)) == *given);
  const auto place = given ? claimed_place(*given) : salvaged_place(value);
  if (!place) return;
  const auto added = std::make_shared<LiveRoute>("added", given.value_or(Route()), *place);
  table.add(added);
  if (const RoutePtr route = table.match(place->host, path, "GET").route) CHECK(path.ends_with(route->rest_of(path)));
  table.remove(added);
}

void check_texts(std::string_view text) {
  const std::string event = event_lines(text);
  CHECK(event.find('\r') == std::string::npos);
  for (std::string_view lines = std::string_view(event).substr(event.starts_with("event: base64\n") ? 14 : 0);
       !lines.empty();)
    CHECK(web::take_item(lines, '\n').starts_with("data:"));
  std::string json;
  append_json_text(json, text);
  CHECK(nlohmann::json::parse(json, nullptr, false).is_string());
  if (const auto url = web::parse_url(text)) CHECK(web::is_field_value(url->authority() + url->target));
  Logins logins("sluice-gateway", 1);
  for (const auto form : {Credential::Form::bearer, Credential::Form::basic}) {
    CHECK(!logins.check({form, text}, {}));
    logins.is_private({form, text});
  }
  StreamPosition::parse(text);
  parse_duration(text);
  decode_figures(text);
  static_cast<void>(decode_webhook(text));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string path = "/" + std::string(web::take_item(text, '\n'));
  check_matching(path, text);
  check_texts(text);
  return 0;
}
