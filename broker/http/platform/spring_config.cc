// The protocol of Spring Cloud Config's server: GET /spring/NAME/PROFILES[/LABEL], and /spring[/LABEL]/NAME-PROFILES.yml.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

#include "broker/core/config_layers.h"
#include "broker/http/platform/call.h"
#include "broker/http/platform/spring_files.h"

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

bool is_file_name(std::string_view part) {
  constexpr std::array<std::string_view, 4> kEndings = {".properties", ".yml", ".yaml", ".json"};
  return std::ranges::any_of(kEndings, [&](std::string_view ending) { return part.ends_with(ending); });
}

/// Replaces the parts of a file's path by NAME and PROFILES, or by nothing. The last dash parts them. Returns the ending.
std::string take_file_ending(std::vector<std::string>& parts) {
  if (parts.empty() || !is_file_name(parts.back())) return {};
  const std::string file = parts.back();
  const std::size_t dash = file.rfind('-'), dot = file.rfind('.');
  if (parts.size() > 2 || dash == std::string::npos)
    parts.clear();
  else
    parts = {file.substr(0, dash), file.substr(dash + 1, dot - dash - 1)};
  return file.substr(dot);
}

struct SpringRead {
  std::string name;
  std::vector<std::string> profiles;  ///< as the client named them
  std::optional<std::string> label;   ///< there are no branches, so it is only repeated
  ConfigLayers layers;
  bool with_origins = false;
  PlatformCall::Sight sight;
  std::string ending;    ///< of a file; empty: the response lists the layers
  bool resolves = true;  ///< the placeholders in a file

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

  std::map<std::string, const Row*> rows_of(const TableView& view, std::string_view prefix) const {
    std::map<std::string, const Row*> values;
    view.for_each(prefix, [&](const RowPtr& row) {
      if (!sight.shows(kConfigTable, row->key)) return;
      if (auto setting = layers.name_of(row->key)) values[std::move(setting->name)] = row.get();
    });
    return values;
  }

  Result<SpringValues> merged(const TableView& view) const {
    if (measure(view).bytes > kMostSpringFileBytes)
      return fail(Errc::too_large, "these settings are too large for one file; ask for /spring/NAME/PROFILES");
    SpringValues values;
    for (const std::string& prefix : layers.prefixes()) {
      SpringValues layer;
      for (const auto& [setting, row] : rows_of(view, prefix)) layer.emplace(setting, row->value);
      overlay_spring_values(values, layer);
    }
    if (resolves) return resolve_placeholders(values);
    return values;
  }

  QueryResponse render_file(const TableView& view) const {
    const auto values = merged(view);
    QueryResponse response{values ? 200 : 400, values && ending == ".json" ? kJsonType : "text/plain; charset=utf-8"};
    const auto write = ending == ".json" ? spring_json : ending == ".properties" ? spring_properties : spring_yaml;
    response.add(values ? write(*values) : values.error().message + "\n");
    return response;
  }

  /// A source is named as its keys begin. Spring Boot sees from `,PROFILE` in the name that the source overrides the
  /// program's own profile files.
  bool add_source(const TableView& view, std::string_view prefix, bool first, QueryResponse& response) const {
    const auto values = rows_of(view, prefix);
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
    if (!ending.empty()) return render_file(view);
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
  const auto resolves = flag_parameter(call.request, "resolvePlaceholders");
  if (!resolves) return call.done(http_error(resolves.error()));
  std::vector<std::string> parts = parts_between(call.rest, '/');
  const std::string ending = take_file_ending(parts);
  if (parts.size() < 2 || parts.size() > 3)
    return call.done(http_error(404,
                                "Sluice serves /spring/NAME/PROFILES[/LABEL], and /spring[/LABEL]/NAME-PROFILES with "
                                ".yml, .yaml, .properties or .json"));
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
                        call.sight(),
                        ending,
                        resolves->value_or(true)};
  if (call.refuses_to_list(kConfigTable, read.layers.prefixes())) return;
  call.queries.answer(
      call.request, call.caller,
      {.id = fmt::format("{}spring {} {} {}", read.sight.id, read.with_origins, read.resolves, call.rest),
       .prefix = "config/",
       .measure = [read](const TableView& view) { return read.measure(view); },
       .render = [read](const TableView& view) { return read.render(view); }},
      Blocking{}, std::move(call.done));
}

}  // namespace sluice::broker
