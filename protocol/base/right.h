// The right that a request requires. The rows of Kafka's APIs and of native frames name one each.
#pragma once

#include <cstddef>
#include <cstdint>

namespace sluice {

/// No request concerns the last two. Kafka's tools can write rules for them.
enum class Resource : std::uint8_t { cluster, topic, group, service, config, transactional_id, delegation_token, user };
inline constexpr std::size_t kResources = 8;

/// The operations of access rules. Those that Kafka has, too, have its numbers.
enum class Operation : std::int32_t {
  none = 0,
  all = 2,  ///< only in rules
  read = 3,
  write = 4,
  create = 5,
  remove = 6,
  alter = 7,
  describe = 8,
  cluster_action = 9,
  describe_configs = 10,
  alter_configs = 11,
  idempotent_write = 12,
  create_tokens = 13,
  describe_tokens = 14,
  two_phase_commit = 15,
  serve = 30,  ///< a service
  call = 31,   ///< a service
};

struct Right {
  Resource resource{};
  Operation operation{};
};

/// A set of operations, with an operation's number as its bit.
using Operations = std::uint32_t;
inline constexpr Operations kAllOperations = ~Operations{0};
template <class... Each>
constexpr Operations operation_bits(Each... operations) {
  return (... | (Operations{1} << static_cast<std::uint32_t>(operations)));
}

}  // namespace sluice
