#include "client/agent/setting_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <functional>

#include "client/agent/guarded_variables.h"
#include "protocol/base/words.h"

namespace sluice::agent {
namespace {

/// Returns the variable of our environment that has a login for another server, or nullptr.
const char* inherited_login() {
  constexpr std::array kLogins = {"OTEL_EXPORTER_OTLP_HEADERS",
                                  "OTEL_EXPORTER_OTLP_TRACES_HEADERS",
                                  "OTEL_EXPORTER_OTLP_LOGS_HEADERS",
                                  "OTEL_EXPORTER_OTLP_METRICS_HEADERS",
                                  "CONSUL_HTTP_TOKEN",
                                  "CONSUL_HTTP_TOKEN_FILE",
                                  "VAULT_TOKEN"};
  for (const char* const name : kLogins)
    if (std::getenv(name) != nullptr) return name;
  return nullptr;
}

/// Sound programs get their proxies and endpoints from settings, so these pass unless they would expose a login.
bool may_set_variable(const Notes& notes, const std::string& name, std::string_view value) {
  const VariablePower power = power_of_variable(name, value);
  if (power == VariablePower::none) return true;
  const char* const login = inherited_login();
  if (power != VariablePower::takes_over && login == nullptr) {
    if (power == VariablePower::names_proxy)
      notes.note(
          fmt::format("warning: a setting gives {0}, so its author can read the program's calls in plaintext; "
                      "--allow-variable {0} accepts that",
                      name));
    return true;
  }
  notes.note(
      fmt::format("{0} is left out: the configuration can't set it without --allow-variable {0}, because {1}", name,
                  power == VariablePower::takes_over ? std::string("it can load code or redirect the program")
                                                     : fmt::format("it can send the login in {} elsewhere", login)));
  return false;
}

}  // namespace

LayerRank layer_rank(std::string_view key) {
  key.remove_prefix(key.find('/') + 1);
  const std::string_view layer = key.substr(0, key.find('/')), owner = layer.substr(0, layer.find(','));
  return {owner != "application", owner != layer};
}

std::optional<std::string> variable_name(std::string_view setting) {
  std::string name;
  for (const char c : setting) {
    if (c == '-' || c == ']') continue;
    if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '.' && c != '_' && c != '[') return std::nullopt;
    name += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c == '.' || c == '[' ? '_' : c;
  }
  if (name.empty() || (name.front() >= '0' && name.front() <= '9')) return std::nullopt;
  return name;
}

std::map<std::string, std::string> variables_of(const Notes& notes, const std::vector<ConfigEntry>& entries,
                                                const std::vector<std::string>& allowed) {
  std::multimap<LayerRank, const ConfigEntry*, std::greater<>> strongest_first;
  for (const ConfigEntry& entry : entries) strongest_first.emplace(layer_rank(entry.key), &entry);
  std::map<std::string, const ConfigEntry*> winners;
  std::map<std::string, std::string> variables;
  for (const auto& [rank, entry] : strongest_first) {
    const auto name = variable_name(entry->name);
    if (!name || entry->value.find('\0') != std::string::npos) {
      notes.note(
          fmt::format("'{}' is left out: a variable can't have its {}", visible(entry->name), name ? "value" : "name"));
      continue;
    }
    if (std::ranges::none_of(allowed, [&](const std::string& one) { return variable_name(one) == name; }) &&
        !may_set_variable(notes, *name, entry->value))
      continue;
    const ConfigEntry* const winner = winners.emplace(*name, entry).first->second;
    variables.emplace(*name, winner->value);
    // Spring and .NET read variables in any letter case. So no spelling may keep the value of a weaker layer.
    if (entry->name != *name && same_word(entry->name, *name))
      variables[entry->name] = (layer_rank(winner->key) > rank ? winner : entry)->value;
    else if (winner != entry)
      notes.note(
          fmt::format("'{}' is left out: '{}' is {} already", visible(entry->name), visible(winner->name), *name));
  }
  return variables;
}

std::map<std::string, std::string> program_variables(const Notes& notes, const std::vector<ConfigEntry>& entries,
                                                     const std::vector<std::string>& allowed) {
  std::map<std::string, std::string> variables = variables_of(notes, entries, allowed);
  for (const auto& [name, value] : variables) {
    const std::string capitals = variable_name(name).value_or(name);
    if (const char* const set = std::getenv(capitals.c_str());
        set != nullptr && set != value && std::getenv(name.c_str()) == nullptr)
      notes.note(fmt::format("{0} keeps its value, but {1} gets that of the setting; set {1} too, to override both",
                             capitals, name));
  }
  return variables;
}

}  // namespace sluice::agent
