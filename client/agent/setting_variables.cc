#include "client/agent/setting_variables.h"

#include <fmt/core.h>

#include <cctype>
#include <cstdlib>
#include <functional>

#include "protocol/base/words.h"

namespace sluice::agent {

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

std::map<std::string, std::string> variables_of(const Notes& notes, const std::vector<ConfigEntry>& entries) {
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

std::map<std::string, std::string> program_variables(const Notes& notes, const std::vector<ConfigEntry>& entries) {
  std::map<std::string, std::string> variables = variables_of(notes, entries);
  // Everybody who may change the configuration could run code in the program otherwise.
  std::erase_if(variables, [&](const auto& variable) {
    const bool loads_code =
        variable.first == "LD_PRELOAD" || variable.first == "LD_AUDIT" || variable.first == "LD_LIBRARY_PATH";
    if (loads_code) notes.note(variable.first + " is left out: the configuration can't set it");
    return loads_code;
  });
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
