// The section `settings`. Each setting is a thing with the name LAYER/SETTING. Invariant: only an export shows a value.
#include <fmt/format.h>

#include "broker/core/tables/tables.h"
#include "client/cli/apply/kinds.h"
#include "client/cli/config/yaml_scalar.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/setting_name.h"

namespace sluice::cli::applying {
namespace {

constexpr char kSetting[] = "setting", kLayerKeys[] = "config/";

/// The keys of each setting, which has several spellings. The last key wins.
using StoredSettings = std::map<std::string, std::vector<ConfigEntry>>;

std::string layer_in(const std::string& name) { return name.substr(0, name.find('/')); }

bool is_layer(const std::string& layer) {
  const std::size_t comma = layer.find(',');
  return config_layer(layer.substr(0, comma), comma == std::string::npos ? "" : layer.substr(comma + 1)) ==
         kLayerKeys + layer + "/";
}

void add_stored(const ConfigKeys& keys, StoredSettings& into) {
  for (const ConfigEntry& entry : keys.entries) {
    const std::string path = entry.key.substr(entry.key.find('/') + 1), layer = layer_in(path);
    if (path != layer && !path.ends_with('/'))
      into[id_of(layer, setting_name(path.substr(layer.size() + 1)))].push_back(entry);
  }
}

/// The broker advises --serve, which would let a reviewer act as the service.
Error with_advice_to_read(Error error, const Names& layers) {
  for (const std::string& layer : layers)
    if (error.subject() == fmt::format("{}{}/", kLayerKeys, layer))
      return error.with_grant(fmt::format("--read-keys '{}>'", error.subject()));
  return error;
}

class SettingSection final : public Section {
 public:
  void read(const Entry& entry) override {
    if (!is_layer(entry.key))
      return entry.wrong(
          "this is no layer; write SERVICE or SERVICE,PROFILE without spaces, or `application` for all services");
    if (!entry.is_map())
      return entry.wrong(
          "a layer needs a map, as in `billing: {db.pool: 8}`. Between braces, 'SERVICE,PROFILE' needs quotes");
    read_below(entry.key, "", entry);
  }

  Result<void> plan(Plan& plan) const override {
    const Names left = plan.left(kSetting);
    Names layers;
    for (const std::string& name : names_in(wanted_, left)) layers.insert(layer_in(name));
    const auto read = ask_each<ConfigKeys>(
        layers, {}, [&](const std::string& layer) { return plan.admin.read_config({kLayerKeys + layer + "/"}); });
    if (!read) return with_advice_to_read(read.error(), layers);
    StoredSettings stored;
    for (const auto& [layer, keys] : *read) add_stored(keys, stored);
    for (const auto& [name, value] : wanted_) {
      const ConfigEntry* const old = stored.contains(name) ? &stored.at(name).back() : nullptr;
      Change& change = plan.want(kSetting, name, old != nullptr);
      if (old != nullptr && old->value == value) continue;
      plan.write_key(Stage::settings, change, old != nullptr ? old->key : kLayerKeys + name, old, value);
      if (old == nullptr) continue;
      change.details.emplace_back("it gets the file's value");
      change.credit(*old);
    }
    for (const auto& [name, keys] : stored) {
      if (!left.contains(name)) continue;
      const Change& change = plan.leave(kSetting, name, false);
      for (const ConfigEntry& old : keys) plan.write_key(Stage::settings, change, old.key, &old, std::nullopt);
    }
    for (const auto& [end, place] : list_ends_)
      if (const auto next = stored.lower_bound(end); next != stored.end() && next->first.starts_with(end) &&
                                                     !left.contains(next->first) && !wanted_.contains(next->first))
        plan.findings.warnings.push_back(
            {place,
             fmt::format("{} makes this list longer, and was never in the file; `sluice config unset` removes it",
                         next->first)});
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto read = out.admin.read_config({kLayerKeys}).get();
    if (!read) return read.error();
    StoredSettings stored;
    add_stored(*read, stored);
    for (const auto& [name, keys] : stored)
      if (const std::string layer = layer_in(name); is_layer(layer) && !keys.back().ephemeral && out.takes(name, {}))
        out.things[layer].emplace_back(name.substr(layer.size() + 1), scalar_text(keys.back().value));
    if (!out.things.empty()) out.session.note("warning: settings may be passwords; read the file before you commit it");
    return {};
  }

 private:
  void read_below(const std::string& layer, const std::string& name, const Entry& entry) {
    if ((kLayerKeys + id_of(layer, name)).size() > broker::kMostKeyBytes)
      return entry.wrong("a name may have 1 KiB with its layer; shorten it");
    if (entry.findings->things.size() > Findings::kMostThings) return;
    if (entry.is_map()) {
      for (const Entry& member : entry.members()) read_below(layer, flat_name(name, member.key), member);
      return;
    }
    const std::string whole = id_of(layer, setting_name(name));
    if (entry.is_list()) {
      std::size_t nth = 0;
      for (const Entry& element : entry.elements()) read_below(layer, fmt::format("{}[{}]", name, nth++), element);
      list_ends_[fmt::format("{}[{}]", whole, nth)] = entry.place();
      if (nth != 0) return;
    }
    if (name.empty() || !is_printable(name)) return entry.wrong("write a name in UTF-8, without control characters");
    if (entry.node->text.size() > broker::kMostValueBytes)
      return entry.wrong("a value may have 512 KiB; keep large files elsewhere");
    if (entry.node->kind == ConfigNode::Kind::other_scalar && entry.node->text.empty())
      entry.warn("the value is empty; write '' if that is meant. Between braces, a value with a comma needs quotes");
    else if (entry.node->kind == ConfigNode::Kind::other_scalar && yaml_typed(entry.node->text) == "")
      entry.warn(
          fmt::format("the value is the text '{0}'; write '{0}' in quotes if that is meant, '' for an empty value, or "
                      "remove the key",
                      entry.node->text));
    if (entry.defines(kSetting, whole)) wanted_[whole] = entry.node->text;
  }

  std::map<std::string, std::string> wanted_;
  std::map<std::string, Place> list_ends_;  ///< by the name of the element behind the last
};

}  // namespace

std::unique_ptr<Section> setting_section() { return std::make_unique<SettingSection>(); }

}  // namespace sluice::cli::applying
