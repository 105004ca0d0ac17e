// A read whose response is a JSON array or object, with some items for each of some instances.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "broker/http/platform/call.h"
#include "broker/http/platform/consul_shapes.h"

namespace sluice::broker {

/// Puts commas between the items of a response.
class JsonItems {
 public:
  JsonItems(QueryResponse& response, std::string_view opening) : response_(response) { response.add(opening); }
  void add(std::string_view item) {
    if (!std::exchange(first_, false)) response_.add(",");
    response_.add(item);
  }
  void add(std::string_view name, std::string_view value) {
    add(json_string(name) + ":");
    response_.add(value);
  }

 private:
  QueryResponse& response_;
  bool first_ = true;
};

struct InstanceList {
  std::string id;  ///< has everything that `add` depends on
  std::string prefix = std::string(kInstanceKeys);
  std::optional<std::string> node = {};  ///< only the instances of this node
  std::string opening = "[", closing = "]";
  bool may_be_null = false;  ///< that is the response if the node has no instances
  bool is_own_node = false;  ///< a caller also sees the instances that it may serve
  std::function<void(const ShownInstance&, JsonItems&)> add;
};

/// Answers with the list, or waits as the request's `index` says.
void answer_list(PlatformCall& call, InstanceList list);

}  // namespace sluice::broker
