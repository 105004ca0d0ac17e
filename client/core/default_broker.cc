#include "client/core/default_broker.h"

#include <algorithm>
#include <array>
#include <cstdlib>

namespace sluice {
namespace {

std::string_view environment_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

}  // namespace

std::vector<std::string> Client::default_brokers() {
  if (const std::string_view named = environment_variable("SLUICE_BROKER"); !named.empty()) return {std::string(named)};
  if (!environment_variable("SLUICE_SANDBOX").empty()) return {};  // a test must not reach the developer's own broker
  return ClientOptions().brokers;
}

bool overlooks_environment(const ClientOptions& options) {
  constexpr std::array<std::string_view, 5> kSame = {"", "127.0.0.1", "127.0.0.1:4150", "localhost", "localhost:4150"};
  return options.brokers == ClientOptions().brokers &&
         std::ranges::count(kSame, environment_variable("SLUICE_BROKER")) == 0;
}

}  // namespace sluice
