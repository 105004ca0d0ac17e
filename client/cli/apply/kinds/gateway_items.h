// The names and keys of routes and webhooks. A name is ITEM in the usual set of gateways, and otherwise SET/ITEM.
// `kind` is "route" or "webhook". Owner: their sections.
#pragma once

#include "client/cli/apply/plan.h"
#include "protocol/gateway/names.h"

namespace sluice::cli::applying {

struct GatewayItem {
  explicit GatewayItem(const std::string& name);
  std::string name() const { return names.set == gateway::kDefaultName ? item : id_of(names.set, item); }
  std::string key(std::string_view kind) const { return id_of(names.set, id_of(kind, item)); }

  gateway::Names names;
  std::string item;
};

/// By name.
using StoredItems = std::map<std::string, ConfigEntry>;

/// Returns the name that the entry defines, or nothing after a mistake.
std::optional<std::string> define_item(const Entry& entry, std::string_view kind);
/// Reports an error that speaks of flags in the file's words. It goes to the line of the flag that it begins with.
void refuse_item(const Entry& entry, std::string why);
/// Reads the whole sets to which the names belong.
Result<StoredItems> read_sets(const Admin& admin, std::string_view kind, const Names& names);
Result<StoredItems> read_all_sets(const Admin& admin, std::string_view kind);
/// Refuses the new items of a set that would have more than `most`.
void check_set_sizes(Plan& plan, std::string_view kind, const StoredItems& stored, std::size_t most);
/// A value that this release can't read may have a restriction of a later one.
void note_unreadable(Change& change);

}  // namespace sluice::cli::applying
