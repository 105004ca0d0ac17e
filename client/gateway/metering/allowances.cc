#include "client/gateway/metering/allowances.h"

#include <algorithm>

namespace sluice::gateway {

Allowances::Allowances(Allowance::Kind kind, const std::vector<std::string>& texts) {
  for (const std::string& text : texts) all_.push_back(Allowance::parse(kind, text).value());
  std::ranges::sort(all_, std::greater(), [](const Allowance& one) {
    constexpr double kSeconds[] = {1, 60, 86'400, 30 * 86'400};
    return std::pair(one.who.starts_with(broker::kUserPrefix),
                     static_cast<double>(one.calls) / kSeconds[static_cast<std::size_t>(one.period)]);
  });
}

std::string_view Allowances::choose(const Caller& caller) const {
  const auto found = std::ranges::find_if(all_, [&](const Allowance& one) { return caller.is_named_by(one.who); });
  return found == all_.end() ? std::string_view() : found->who;
}

}  // namespace sluice::gateway
