// The routes of a gateway, as the configuration has them. It makes their targets, and reports those with errors.
// Thread safety: the loop's thread. All visits end before it does. Owner: Gateway.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "client/gateway/routing/route_table.h"
#include "client/gateway/streams/streams.h"
#include "client/gateway/targets/targets.h"

namespace sluice::gateway {

class Routes {
 public:
  explicit Routes(const Context& context) : context_(context), targets_(context), streams_(context) {}

  /// Takes the value of a route's key; nullopt: the key was removed. Returns the route that is in force, if any.
  RoutePtr set(const std::string& name, const std::optional<std::string>& value);
  /// Call this after the changes of one write.
  void end_changes();

  const RouteTable& table() const { return table_; }
  const SharedByName<Backend>& backends() const { return targets_.backends; }
  /// Of the routes that had calls.
  std::map<std::string, RouteFigures> figures() const;
  /// Of the routes that had calls since the last time.
  std::map<std::string, Results> collect_results() const;
  bool empty() const { return entries_.empty(); }
  RoutePtr find(const std::string& name) const { return entries_.contains(name) ? entries_.at(name).route : nullptr; }

 private:
  struct Entry {
    explicit Entry(Problems& problems) : problem(problems) {}
    RoutePtr route;  ///< null: not even its path is known
    ProblemSlot problem;
  };

  RoutePtr make(const std::string& name, const std::string& value, Entry& entry);
  void replace(Entry& entry, RoutePtr route);
  void report(Entry& entry, const std::string& name, std::string_view flaw) const;

  const Context& context_;
  Targets targets_;
  Streams streams_;
  std::map<std::string, Entry> entries_;
  RouteTable table_;
};

}  // namespace sluice::gateway
