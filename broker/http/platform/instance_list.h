// A read whose response is a JSON array or object, with some items for each of some instances.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/http/platform/call.h"
#include "broker/http/platform/consul_filter.h"
#include "broker/http/platform/consul_shapes.h"

namespace sluice::broker {

/// Puts commas between the items of a response, and leaves out those that do not pass the filter.
class JsonItems {
 public:
  JsonItems(QueryResponse& response, std::string_view opening, ConsulFilter filter = {})
      : response_(response), filter_(std::move(filter)) {
    response.add(opening);
  }
  void add(std::string_view item) { add_behind("", item); }
  void add(std::string_view name, std::string_view value) { add_behind(json_string(name) + ":", value); }
  bool is_too_costly() const { return budget_.is_spent(); }

 private:
  void add_behind(std::string_view start, std::string_view item) {
    if (!filter_.passes(item, budget_)) return;
    if (!std::exchange(first_, false)) response_.add(",");
    response_.add(start);
    response_.add(item);
  }

  QueryResponse& response_;
  const ConsulFilter filter_;
  MatchBudget budget_;
  bool first_ = true;
};

/// The response to a filter that has spent its budget.
QueryResponse costly_filter_refusal();

/// The parameters `filter` and `node-meta` of a request.
struct ListSelection {
  /// Errors: invalid_argument.
  static Result<ListSelection> of(const PlatformCall& call, ConsulShape shape);
  bool has_node(const RegistryView& registry, std::string_view node) const;

  ConsulFilter filter;
  std::vector<std::string> node_meta;  ///< each is KEY:VALUE
  std::string id = {};                 ///< empty: everything is selected
};

/// The row that the instances of kBrokersService are shown with.
const Row& row_of_brokers();

struct InstanceList {
  std::string id;  ///< has everything that `add` depends on
  ConsulShape shape = ConsulShape::check;
  std::string prefix = std::string(kInstanceKeys);
  std::optional<std::string> node = {};  ///< only the instances of this node
  std::string opening = "[", closing = "]";
  bool within_node = false;  ///< the items are the Services of `node`; the response is null for an unknown node
  bool is_own_node = false;  ///< a caller also sees the instances that it may serve
  std::function<void(const ShownInstance&, JsonItems&)> add = {};
  std::function<void(const ShownNode&, JsonItems&)> add_node = {};  ///< the nodes come before the instances
};

/// Answers with the list, or waits as the request's `index` says.
void answer_list(PlatformCall& call, InstanceList list);

}  // namespace sluice::broker
