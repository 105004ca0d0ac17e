// The protocol of Spring Cloud Config's server: GET /spring/NAME/PROFILES[/LABEL].
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

#include "broker/core/config_layers.h"
#include "broker/http/platform/call.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostNames = 32;  ///< of services, and of profiles

std::vector<std::string> parts_between(std::string_view text, char separator) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find(separator));
    if (!part.empty()) parts.emplace_back(part);
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  return parts;
}

/// Spring's server also has paths such as `/LABEL/NAME-PROFILE.yml`. Those must not be read as a name and a profile.
bool is_file_name(std::string_view part) {
  constexpr std::array<std::string_view, 4> kEndings = {".properties", ".yml", ".yaml", ".json"};
  return std::ranges::any_of(kEndings, [&](std::string_view ending) { return part.ends_with(ending); });
}

struct SpringRead {
  std::string name;
  std::vector<std::string> profiles;  ///< as the client named them
  std::optional<std::string> label;   ///< there are no branches, so it is only repeated
  ConfigLayers layers;
  bool with_origins = false;
  PlatformCall::Sight sight;

  Query::Measure measure(const TableView& view) const {
    Query::Measure found;
    for (const std::string& prefix : layers.prefixes()) {
      found.index = std::max(found.index, view.last_removal(prefix, true));
      view.for_each(prefix, [&](const RowPtr& row) {
        found.index = std::max(found.index, row->revision);
        found.bytes += 2 * row->key.size() + row->value.size();
      });
    }
    return found;
  }

  /// A source is named as its keys begin. Spring Boot sees from `,PROFILE` in the name that the source overrides the
  /// program's own profile files.
  bool add_source(const TableView& view, std::string_view prefix, bool first, QueryResponse& response) const {
    std::map<std::string, const Row*> values;
    view.for_each(prefix, [&](const RowPtr& row) {
      if (!sight.shows(kConfigTable, row->key)) return;
      if (auto setting = layers.name_of(row->key)) values[std::move(setting->name)] = row.get();
    });
    if (values.empty()) return false;
    response.add(
        fmt::format(R"({}{{"name":{},"source":)", first ? "" : ",", json_string(prefix.substr(0, prefix.size() - 1))));
    char before = '{';
    for (const auto& [setting, row] : values) {
      std::string value = json_string(row->value);
      if (with_origins) value = fmt::format(R"({{"value":{},"origin":{}}})", value, json_string(row->key));
      response.add(fmt::format("{}{}:{}", std::exchange(before, ','), json_string(setting), value));
    }
    response.add("}}");
    return true;
  }

  QueryResponse render(const TableView& view) const {
    std::vector<std::string> quoted;
    quoted.reserve(profiles.size());
    for (const std::string& profile : profiles) quoted.push_back(json_string(profile));
    QueryResponse response;
    response.add(fmt::format(R"({{"name":{},"profiles":[{}],"label":{},"version":"{}","propertySources":[)",
                             json_string(name), fmt::join(quoted, ","), label ? json_string(*label) : "null",
                             measure(view).index));
    bool first = true;
    for (std::size_t layer = layers.prefixes().size(); layer-- > 0;)
      if (add_source(view, layers.prefixes()[layer], first, response)) first = false;
    response.add("]}");
    return response;
  }
};

}  // namespace

void get_spring_config(PlatformCall& call) {
  const std::vector<std::string> parts = parts_between(call.rest, '/');
  if (parts.size() < 2 || parts.size() > 3 || is_file_name(parts.back()))
    return call.done(http_error(404, "Sluice serves /spring/NAME/PROFILES[/LABEL], and no files"));
  const std::vector<std::string> services = parts_between(parts[0], ','), profiles = parts_between(parts[1], ',');
  if (services.size() > kMostNames || profiles.size() > kMostNames)
    return call.done(http_error(400, fmt::format("a request names at most {0} services and {0} profiles", kMostNames)));
  // Spring asks for `default` if a program names no profile. Such a program gets the cluster's environment.
  std::vector<std::string> used = profiles;
  if (used == std::vector<std::string>{"default"}) used.push_back(call.broker.rows().environment());
  const SpringRead read{parts[0],
                        profiles,
                        parts.size() == 3 ? std::optional(parts[2]) : std::nullopt,
                        ConfigLayers(services, used, ConfigLayers::Ranking::by_profile),
                        call.request.header("Accept").value_or("").find("v2+json") != std::string_view::npos,
                        call.sight()};
  if (call.refuses_to_list(kConfigTable, read.layers.prefixes())) return;
  call.queries.answer(call.request, call.caller,
                      {.id = fmt::format("{}spring {} {}", read.sight.id, read.with_origins, call.rest),
                       .prefix = "config/",
                       .measure = [read](const TableView& view) { return read.measure(view); },
                       .render = [read](const TableView& view) { return read.render(view); }},
                      Blocking{}, std::move(call.done));
}

}  // namespace sluice::broker
