// Which CA a cluster keeps when its members have different ones. All nodes that see the same CAs choose the same. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <tuple>
#include <vector>

#include "protocol/base/clock.h"

namespace sluice::broker {

/// The CA of one node.
struct HeldCa {
  std::string text = {};  ///< as in `ca.key`; empty: the node uses the operator's certificate, or no TLS
  WallTime valid_from{0};
  bool is_new = false;  ///< a member has made it, and a member that nobody has heard since may have an older one
};

struct CaChoice {
  HeldCa ca;
  std::size_t holders = 0;
  bool is_final = false;  ///< the silent members can't change it
};

/// Prefers a CA that is not new, then that of the most nodes, then the oldest. `all` is not empty, and has no empty text.
inline CaChoice choose_ca(const std::vector<HeldCa>& all, std::size_t silent) {
  const auto holders = [&](const HeldCa& one) {
    return static_cast<std::size_t>(std::ranges::count(all, one.text, &HeldCa::text));
  };
  const HeldCa& best = *std::ranges::max_element(all, {}, [&](const HeldCa& one) {
    return std::tuple(!one.is_new, holders(one), -one.valid_from.count(), one.text);
  });
  const bool is_new = best.is_new && silent > 0;
  return {{best.text, best.valid_from, is_new},
          holders(best),
          !is_new && (silent == 0 || 2 * holders(best) > all.size() + silent)};
}

}  // namespace sluice::broker
