#include "client/cli/apply/kinds/gateway_items.h"

#include <fmt/format.h>

namespace sluice::cli::applying {
namespace {

Result<StoredItems> read_items(const Admin& admin, std::string_view kind, const Names& prefixes) {
  const auto read =
      ask_each<ConfigKeys>(prefixes, {}, [&](const std::string& prefix) { return admin.read_config({prefix}); });
  if (!read) return read.error();
  StoredItems items;
  for (const auto& [prefix, keys] : *read)
    for (const ConfigEntry& entry : keys.entries) {
      const GatewayItem item(
          id_of(entry.key.substr(0, entry.key.find('/')), entry.key.substr(entry.key.rfind('/') + 1)));
      if (item.key(kind) == entry.key && gateway::check_set_name(item.names.set) &&
          gateway::check_item_name(kind, item.item))
        items[item.name()] = entry;
    }
  return items;
}

}  // namespace

GatewayItem::GatewayItem(const std::string& name) : item(name.substr(name.find('/') + 1)) {
  if (item != name) names.set = name.substr(0, name.find('/'));
}

std::optional<std::string> define_item(const Entry& entry, std::string_view kind) {
  const GatewayItem item(entry.key);
  if (entry.passes(gateway::check_item_name(kind, item.names.set.empty() ? entry.key : item.item)) &&
      entry.passes(gateway::check_set_name(item.names.set)) && entry.defines(kind, item.name()))
    return item.name();
  return std::nullopt;
}

void refuse_item(const Entry& entry, std::string why) {
  // A file's keys are the flags without their dashes. The text between the quotes may be the user's, so it stays.
  const std::size_t first_quote = why.find('\''), last_quote = why.rfind('\'');
  for (std::size_t at = why.size(); at > 0 && (at = why.rfind(" --", at - 1)) != std::string::npos;)
    if (at < first_quote || at > last_quote) why.erase(at + 1, 2);
  for (const Entry& member : entry.members())
    if (why.substr(0, why.find_first_of(" :")) == "--" + member.key)
      return member.findings->add(member.place(), why.substr(2));
  entry.wrong(why);
}

Result<StoredItems> read_sets(const Admin& admin, std::string_view kind, const Names& names) {
  Names prefixes;
  for (const std::string& name : names) prefixes.insert(fmt::format("{}/{}/", GatewayItem(name).names.set, kind));
  return read_items(admin, kind, prefixes);
}

Result<StoredItems> read_all_sets(const Admin& admin, std::string_view kind) {
  return read_items(admin, kind, {std::string(gateway::kDefaultName)});
}

void check_set_sizes(Plan& plan, std::string_view kind, const StoredItems& stored, std::size_t most) {
  std::map<std::string, std::size_t> sizes;
  for (const auto& [name, entry] : stored)
    if (const std::string id = id_of(kind, name); !plan.given_up.contains(id)) ++sizes[GatewayItem(name).names.set];
  for (const Change& change : plan.changes)
    if (change.kind == kind && change.action == Change::Action::add &&
        ++sizes[GatewayItem(change.name).names.set] > most)
      plan.refuse(change.id(),
                  fmt::format("a set of gateways has up to {}; put it into another set", count_of(most, kind)));
}

void note_unreadable(Change& change) {
  change.risks.emplace_back("the stored value is replaced, though this release can't read it");
}

}  // namespace sluice::cli::applying
