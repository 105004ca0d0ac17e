// A denied operation in words, with the command that permits it. Pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/core/access/access.h"
#include "broker/core/access/login.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

struct Denial {
  std::string principal;
  Right right;
  std::string name;     ///< of the resource: cut, and without control characters
  std::string command;  ///< for a shell

  /// With `is_prefix`, the command permits all names that begin with `name`.
  static Denial of(const Login& login, const Access& access, Right right, std::string_view name,
                   bool is_prefix = false);
  Error error() const;
};

/// The name in the denial of a topic that was asked for by its id. Users can read their own denials, so it is `<id HEX>`
/// unless they may describe the topic.
std::string name_in_denial(const Access& access, std::string_view topic, const TopicId& id);

/// The code of an error about this type of resource.
constexpr Errc unauthorized_on(Resource resource) {
  if (resource == Resource::topic) return Errc::topic_unauthorized;
  if (resource == Resource::transactional_id) return Errc::transaction_unauthorized;
  return resource == Resource::group ? Errc::group_unauthorized : Errc::unauthorized;
}

/// The first denials of a request are recorded and explained. The others get a short text, so that a request with very
/// many names costs little.
inline constexpr std::size_t kMostExplainedDenials = 16;
inline Error unexplained_denial(Right right) { return {unauthorized_on(right.resource), "not allowed"}; }

}  // namespace sluice::broker
