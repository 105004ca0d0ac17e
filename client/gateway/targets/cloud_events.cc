#include "client/gateway/targets/cloud_events.h"

#include <nlohmann/json.hpp>

#include "protocol/base/words.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

bool begins_with_word(std::string_view text, std::string_view start) {
  return same_word(text.substr(0, start.size()), start);
}

/// Older senders put a value into quotes.
std::string attribute_of(std::string_view value) {
  if (value.size() < 2 || !value.starts_with('"') || !value.ends_with('"')) return web::percent_decoded(value);
  std::string unquoted;
  for (std::size_t at = 1; at + 1 < value.size(); ++at) unquoted += value[value[at] == '\\' ? ++at : at];
  return web::percent_decoded(unquoted);
}

/// Finds one text among the members of an object, and builds no document.
struct KeyFinder : nlohmann::detail::json_sax_acceptor<nlohmann::json> {
  bool start_object(std::size_t) { return nest(1); }
  bool start_array(std::size_t) { return nest(1); }
  bool end_object() { return nest(-1); }
  bool end_array() { return nest(-1); }
  bool nest(int step) {
    depth += step;
    is_wanted = false;
    return true;
  }
  bool key(const std::string& name) {
    is_wanted = name == "partitionkey";
    return true;
  }
  bool string(const std::string& value) {
    if (is_wanted && depth == 1) found = value;
    return !found;
  }

  int depth = 0;
  bool is_wanted = false;
  std::optional<std::string> found;
};

}  // namespace

bool is_event_batch(const web::Fields& request) {
  return begins_with_word(request.get("content-type").value_or(""), "application/cloudevents-batch");
}

void add_event_headers(const web::Fields& request, std::vector<OwnedHeader>& headers) {
  for (const auto [name, value] : request)
    if (begins_with_word(name, "ce-")) headers.push_back({"ce_" + lower_cased(name.substr(3)), attribute_of(value)});
}

std::optional<std::string> partition_key_of(const web::Fields& request, std::string_view body) {
  if (const auto key = request.get("ce-partitionkey")) return attribute_of(*key);
  KeyFinder finder;
  if (begins_with_word(request.get("content-type").value_or(""), "application/cloudevents+json"))
    nlohmann::json::sax_parse(body, &finder);
  return finder.found;
}

}  // namespace sluice::gateway
