// The right that a request requires. The rows of Kafka's APIs and of native frames name one each.
#pragma once

#include <cstdint>

namespace sluice {

enum class Resource : std::uint8_t { cluster, topic, group, service, config };

/// The operations of access rules. Those that Kafka has, too, have its numbers.
enum class Operation : std::int32_t {
  none = 0,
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
  serve = 30,  ///< a service
  call = 31,   ///< a service
};

struct Right {
  Resource resource{};
  Operation operation{};
};

}  // namespace sluice
