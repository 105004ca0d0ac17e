// Decides whether a service stays with the label of release 0.3, which has no hash. It does while the rules know only that
// label, so an upgrade neither ends a right nor gets past a deny. Thread safety: the loop's thread. Owner: Receiver.
#pragma once

#include <set>
#include <string>

#include "client/gateway/logins/logins.h"

namespace sluice::gateway::otlp {

inline constexpr Right kToProduce{Resource::topic, Operation::write};

bool may_send_for(const broker::Access& sender, std::string_view label);

class FormerLabels {
 public:
  bool stays(const broker::AuthView& view, const broker::Access& sender, const std::string& label,
             const std::string& former);

 private:
  std::set<std::string> named_;  ///< the labels whose topics some rule names exactly
  std::uint64_t changes_ = 0;    ///< of the view, when `named_` was made
};

}  // namespace sluice::gateway::otlp
