// The instances in a node's view of the table `_discovery`, by service, node and id. Pure.
//
// The rows are the only complete copy. An instance is decoded when somebody asks for it, and a bounded number of
// decoded ones is kept. A row that can't be decoded is left out. Owner: PlatformService.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <unordered_map>

#include "broker/core/registry/instance.h"
#include "broker/core/registry/marked_service.h"
#include "broker/core/registry/policy_row.h"
#include "broker/core/tables/table_view.h"
#include "protocol/platform/route_choice.h"

namespace sluice::broker {

struct ServiceSummary {
  std::string name;  ///< in the spelling that was registered first
  std::size_t instances = 0;
  std::array<std::uint32_t, kStateNames.size()> by_state = {};
  std::map<std::string, std::uint32_t> tags = {};  ///< the number of instances that have each
  std::uint64_t revision = 0;                      ///< of the last change of an instance or the split
  std::uint32_t refusing = 0;                      ///< the instances that refuse a setting, and are not down
  std::uint32_t marked = 0;                        ///< the instances whose supervisor reports a problem
  MeshCensus census = {};
  std::map<std::string, std::uint32_t> up_by_version = {};
};

class RegistryView {
 public:
  using Services = std::map<std::string, ServiceSummary, std::less<>>;  ///< by the name in lower case
  /// Gets a changed row of an instance or a node; nullptr: it is gone.
  using Changed = std::function<void(const Row&, const Instance*)>;

  explicit RegistryView(const TableView& table) : table_(table) {}
  /// Call this before the table takes the same changes.
  void take(const TableChanges& changes, const Changed& changed);

  const TableView& table() const { return table_; }
  const Services& services() const { return services_; }
  /// Takes the name in any letter case. nullptr: the service has no instance.
  const ServiceSummary* service(std::string_view name) const;
  /// The revision at which the names or the tags of services last changed.
  std::uint64_t names_revision() const { return names_revision_; }
  std::size_t instance_count() const { return by_node_.size(); }
  std::size_t route_count() const { return splits_.size(); }
  std::size_t policy_count() const { return policies_.size(); }
  /// Takes the name in lower case. A service without a row has the defaults.
  PolicyRow policy(std::string_view service) const;
  /// Takes the name in lower case. Empty: the service has no split.
  const Split& split(std::string_view service) const;
  /// A version that gets calls despite its weight 0, because no instance with a weight is up.
  std::optional<std::string> stand_in(std::string_view service) const;
  /// By the names of their services, in lower case.
  const std::map<std::string, PolicyRow, std::less<>>& policies() const { return policies_; }
  /// Appends an entry for each kind of problem that the service's instances report.
  void list_marks(const ServiceSummary& service, std::vector<MarkedService>& into) const;
  std::size_t check_count(CheckKind kind) const { return checks_[static_cast<std::size_t>(kind)]; }

  /// Whether the name of a service ends with a dot and these words, which are in lower case.
  bool ends_a_name(const std::string& words) const { return name_endings_.contains(words); }
  /// The nodes that have rows of their own, by name.
  const std::map<std::string, InstancePtr, std::less<>>& nodes() const { return nodes_; }
  /// nullptr: the node has no row. It may still have instances.
  const Instance* node(std::string_view name) const;
  /// A node, or else an instance, whose first endpoint has these address_bytes(); nullptr: there is none.
  InstancePtr at_address(const std::string& bytes) const;

  /// nullptr: the row is neither an instance nor a node.
  InstancePtr instance(const Row& row) const;
  /// Calls `visit(row, instance)` for the instances whose keys have this prefix.
  template <class Visit>
  void for_each(std::string_view prefix, Visit&& visit) const {
    table_.for_each(prefix, [&](const RowPtr& row) {
      if (const InstancePtr found = instance(*row)) visit(*row, *found);
    });
  }
  /// The rows of a node's instances, in the order of their ids. With an id, only those that have it.
  std::vector<const Row*> rows_of(std::string_view node, std::optional<std::string_view> id = {}) const;
  /// The rows of all nodes that have this id, and came through Consul's API.
  std::vector<const Row*> rows_with_id(std::string_view id) const;
  /// One row of each node, in the order of the nodes.
  std::vector<const Row*> first_rows() const;
  /// The row of the node's instance that has this check; nullptr: there is none. With `wanted`, only such rows count.
  /// Without a node, all instances of Consul's API count.
  const Row* row_of_check(std::optional<std::string_view> node, std::string_view check,
                          const std::function<bool(const Row&)>& wanted = {}) const;

 private:
  using Place = std::tuple<std::string_view, std::string_view, std::string_view>;  ///< node, id, service
  struct ByNode {
    using is_transparent = void;
    static Place place(const Row* row);
    static Place place(const Place& given) { return given; }
    bool operator()(const auto& a, const auto& b) const { return place(a) < place(b); }
  };
  /// These two return whether a name or a tag has come or gone.
  bool add(const Row& row, const Instance& instance);
  bool remove(const Row& row, const Instance& instance);
  void take_split(const Row& row, std::uint64_t revision);
  void take_policy(const Row& row);
  void count_endings(std::string_view service, int change);

  const TableView& table_;
  std::map<std::string, InstancePtr, std::less<>> nodes_;
  std::map<std::string, int> name_endings_;
  /// Has the bytes of an address, and a key. It is made at its first use.
  mutable std::optional<std::set<std::pair<std::string, std::string_view>>> by_address_;
  Services services_;
  std::map<std::string, PolicyRow, std::less<>> policies_;  ///< by service
  std::map<std::string, Split, std::less<>> splits_;        ///< by service
  std::set<const Row*, ByNode> by_node_;
  std::multimap<std::string, const Row*, std::less<>> named_checks_;  ///< by check and node; not the usual ids
  mutable std::optional<std::set<std::pair<std::string_view, std::string_view>>>
      by_id_;  ///< id, key; made at its first use
  mutable std::unordered_map<const Row*, InstancePtr> decoded_;
  std::array<std::size_t, kCheckKindNames.size()> checks_ = {};
  std::uint64_t names_revision_ = kEmptyRevision;
};

}  // namespace sluice::broker
