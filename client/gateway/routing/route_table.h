// Finds the route of a request: by its host, then by the longest prefix of whole segments, then by its method.
//
// Servers disagree about paths. So the table reads a path as it was sent, and also as lenient servers do: decoded, in lower
// case, without `;parameters` and without repeated slashes. Invariants: a request gets a route only if all readings agree.
// A route with an error keeps its requests from all other routes. Pure. Thread safety: one thread. Owner: Routes.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/gateway/visits/live_route.h"

namespace sluice::gateway {

struct Match {
  enum class Kind : std::uint8_t { found, none, bad_path, wrong_method, bad_route };
  Kind kind = Kind::none;
  RoutePtr route = {};       ///< with wrong_method: one route of the path
  std::string methods = {};  ///< with wrong_method: the value of Allow
};

class RouteTable {
 public:
  void add(RoutePtr route);
  void remove(const RoutePtr& route);
  Match match(std::string_view host, std::string_view path, std::string_view method) const;
  /// Another route that claims some of the same requests; null: there is none.
  RoutePtr rival_of(const LiveRoute& route) const;

 private:
  using Sharers = std::vector<RoutePtr>;                      ///< of one host and path
  using Paths = std::map<std::string, Sharers, std::less<>>;  ///< by the lenient reading, in which `/` is empty

  const Sharers* find(const std::string& host, std::string_view lenient_path) const;

  std::map<std::string, Paths, std::less<>> hosts_;
};

}  // namespace sluice::gateway
