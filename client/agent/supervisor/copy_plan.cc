#include "client/agent/supervisor/copy_plan.h"

#include <fmt/format.h>

#include "protocol/platform/port_number.h"

namespace sluice::agent {

std::string_view port_in_check(std::string_view check) {
  const std::string_view head = check.substr(0, check.find('/'));
  const std::size_t colon = head.find(':');
  return colon == std::string_view::npos ? "" : head.substr(colon + 1);
}

RegisterOptions CopyPlan::registration_of(int number) const {
  RegisterOptions options = first;
  if (in_foreground) return options;
  if (options.port != 0) options.port += number;
  for (Endpoint& endpoint : options.endpoints) endpoint.port += number;
  const std::string_view digits = port_in_check(first.check_path);
  if (const auto port = port_number(digits))
    options.check_path.replace(first.check_path.find(':') + 1, digits.size(), std::to_string(*port + number));
  if (first.id.empty())
    options.id = fmt::format("{}-{}", first.name, options.port != 0 ? options.port : options.endpoints.front().port);
  else
    options.id = fmt::format("{}-{}", first.id, number);
  return options;
}

}  // namespace sluice::agent
