// The protocol of Spring Cloud Config's server: GET /spring/NAME/PROFILES[/LABEL], and /spring[/LABEL]/NAME-PROFILES.yml.
// A single file is at /spring/NAME/PROFILES/LABEL/FILE.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <span>

#include "broker/core/tables/config_layers.h"
#include "broker/http/platform/call.h"
#include "broker/http/platform/spring_files.h"
#include "protocol/platform/setting_lists.h"
#include "protocol/platform/setting_name.h"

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

/// Removes the parts of FILE from a path that has one, and returns it.
std::string take_single_file(std::vector<std::string>& parts, bool has_label) {
  const std::size_t first = has_label ? 3 : 2;
  if (parts.size() <= first) return {};
  std::string file = fmt::format("{}", fmt::join(std::span(parts).subspan(first), "/"));
  parts.resize(first);
  return file;
}

/// The layers that an import makes of such a file. Spring looks for the file of the last profile first.
std::vector<std::string> layers_of_file(const std::string& file, std::vector<std::string> owners,
                                        const std::vector<std::string>& profiles) {
  std::vector<std::string> prefixes;
  if (!is_file_name(file) || file.find('/') != std::string::npos) return prefixes;
  const std::string stem = file.substr(0, file.rfind('.'));
  owners.emplace_back(kAllServices);
  if (std::ranges::find(owners, stem) != owners.end()) {
    prefixes.push_back(fmt::format("config/{}/", stem));
    for (const std::string& profile : profiles)
      prefixes.insert(prefixes.begin(), fmt::format("config/{},{}/", stem, profile));
  }
  for (const std::string& owner : owners)
    for (const std::string& profile : profiles)
      if (stem == fmt::format("{}-{}", owner, profile))
        prefixes.push_back(fmt::format("config/{},{}/", owner, profile));
  return prefixes;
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
  std::string file;      ///< empty: the request is for all layers
  std::vector<std::string> file_layers;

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
    SettingLists::Names names;
    for (std::size_t layer = layers.prefixes().size(); layer-- > 0;)
      for (const auto& [setting, row] : rows_of(view, layers.prefixes()[layer]))
        if (values.emplace(setting, row->value).second) names.emplace_back(setting, layer);
    const SettingLists lists(names);
    for (const auto& [setting, layer] : names)
      if (lists.is_replaced(setting, layer)) values.erase(setting);
    return values;
  }

  Result<std::string> file_text(const TableView& view) const {
    const auto all = merged(view);
    if (!all) return fail(all.error());
    const auto resolved = [&](const SpringValues& values) {
      return resolves ? resolve_placeholders(values, *all) : Result<SpringValues>(values);
    };
    const auto write = ending == ".json" ? spring_json : ending == ".properties" ? spring_properties : spring_yaml;
    if (file.empty()) return resolved(*all).map(write);
    if (const auto stored = all->find(setting_name(file)); stored != all->end())
      return resolved({*stored}).map([](const SpringValues& one) { return one.begin()->second; });
    for (const std::string& prefix : file_layers) {
      SpringValues layer;
      for (const auto& [setting, row] : rows_of(view, prefix)) layer.emplace(setting, row->value);
      if (!layer.empty()) return resolved(layer).map(write);
    }
    return fail(Errc::not_found,
                "this service and these profiles have no layer or setting with the file's name; store it with `sluice "
                "config set FILE @FILE`");
  }

  QueryResponse render_file(const TableView& view) const {
    const auto text = file_text(view);
    QueryResponse response{200, text && ending == ".json" ? kJsonType : "text/plain; charset=utf-8"};
    if (!text) response.status = text.error().code == Errc::not_found ? 404 : 400;
    response.add(text ? *text : text.error().message + "\n");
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
    if (!ending.empty() || !file.empty()) return render_file(view);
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
  const std::string file = take_single_file(parts, !call.request.parameter("useDefaultLabel"));
  const std::string ending =
      file.empty() ? take_file_ending(parts) : file.substr(std::min(file.rfind('.'), file.size()));
  if (parts.size() < 2 || parts.size() > 3)
    return call.done(
        http_error(404,
                   "Sluice serves /spring/NAME/PROFILES[/LABEL[/FILE]], and /spring[/LABEL]/NAME-PROFILES with "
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
                        resolves->value_or(true),
                        file,
                        layers_of_file(file, services, used)};
  if (call.refuses_to_list(kConfigTable, read.layers.prefixes())) return;
  call.queries.answer(call.request, call.caller,
                      {.id = fmt::format("{}spring {} {} {} {}", read.sight.id, read.with_origins, read.resolves,
                                         file.size(), call.rest),
                       .prefix = "config/",
                       .measure = [read](const TableView& view) { return read.measure(view); },
                       .render = [read](const TableView& view) { return read.render(view); }},
                      Blocking{}, std::move(call.done));
}

}  // namespace sluice::broker
