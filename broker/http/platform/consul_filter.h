// Consul's parameter `filter`: a condition on the JSON of each item of a list. Pure.
//
//   SELECTOR == VALUE     SELECTOR is [not] empty         VALUE [not] in SELECTOR         not A, A and B, A or B, (A)
//   SELECTOR != VALUE     SELECTOR [not] matches VALUE    SELECTOR [not] contains VALUE
//
// A selector is a path such as `Service.Meta.team` or `Meta["a-b"]`. One that leads through a list, as `Checks.Status`
// does, holds if it holds for any element.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "broker/core/registry/discovery_options.h"
#include "broker/http/platform/match_budget.h"
#include "protocol/base/error.h"

namespace sluice::broker {

/// The forms of consul_shapes.h. Each has its own selectors.
enum class ConsulShape : std::uint8_t { node, agent_service, catalog_service, service_entry, check };

class ConsulFilter {
 public:
  struct Term;

  /// An empty text passes everything. Errors: invalid_argument.
  static Result<ConsulFilter> parse(std::string_view text, ConsulShape shape, const Datacenter& datacenter = {});
  bool is_empty() const { return root_ == nullptr; }
  /// The result means nothing once the budget is spent.
  bool passes(std::string_view json, MatchBudget& budget) const;

 private:
  std::shared_ptr<const Term> root_;
};

}  // namespace sluice::broker
