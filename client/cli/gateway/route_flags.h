// The flags of `sluice gateway route create` and `set`. One table ties each flag to its member of a route.
// Invariant: an empty value is an error, so an unset variable in a script never widens a route. Pure. Owner: `sluice gateway`.
#pragma once

#include <sluice/error.h>

#include <map>

#include "client/cli/base/command.h"
#include "protocol/gateway/route.h"

namespace sluice::cli {

class RouteFlags {
 public:
  /// The values of one flag.
  struct Typed {
    bool on = false;
    std::optional<std::string> word;
    std::vector<std::string> words;
    bool is_given() const { return on || word || !words.empty(); }
  };

  /// With `changes`, they include --path and --unset.
  std::vector<Flag> flags(bool changes);
  Argument path_argument();
  bool is_empty() const;
  /// Returns a complete route. Errors: invalid_argument.
  Result<gateway::Route> applied_to(gateway::Route route) const;

 private:
  std::map<std::string, Typed> typed_;
  std::vector<std::string> unset_;
};

/// The flags that a route has, without their dashes, and their values for people.
std::vector<std::pair<std::string, std::string>> flags_of_route(gateway::Route route);
/// The same with exact values, which give the route again.
std::vector<std::pair<std::string, RouteFlags::Typed>> typed_flags_of(gateway::Route route);

}  // namespace sluice::cli
