// The users of NATS' clients, with their rights on subjects and their limits. Those of other gateways are here, too.
//
// Invariants: a User has the rules of the last review(). Pure. Thread safety: one thread. Owner: Hub.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "broker/core/access/credentials.h"
#include "protocol/base/clock.h"

namespace sluice::gateway::nats {

/// A user that was quiet may take the bytes of one second at once, as at the broker.
class ByteRate {
 public:
  void set(std::optional<double> bytes_per_s);
  bool is_limited() const { return bytes_per_s_.has_value(); }
  void charge(std::size_t bytes, SteadyTime now);
  /// The time until the next look; 0: the user is within the limit.
  Nanos delay(SteadyTime now) const;

 private:
  std::optional<double> bytes_per_s_;
  SteadyTime paid_until_{0};
};

struct User {
  bool may_produce(std::string_view name) const { return may(Resource::topic, Operation::write, name); }
  bool may_consume(std::string_view name) const { return may(Resource::topic, Operation::read, name); }
  bool may_describe(std::string_view name) const { return may(Resource::topic, Operation::describe, name); }
  bool may_work(std::string_view queue) const { return may(Resource::group, Operation::read, queue); }
  bool may_monitor() const { return may(Resource::cluster, Operation::describe, broker::kClusterName); }
  bool may_call(std::string_view subject) const { return may_use(Operation::call, subject); }
  bool may_serve(std::string_view subject) const { return may_use(Operation::serve, subject); }

  /// Returns the advice for a missing right, such as `--produce` on a name.
  std::string lacks(std::string_view option, std::string_view name = {}) const;

  std::string holder = {};  ///< as broker::Login::holder(); empty on an open broker
  std::string principal = {};
  std::uint64_t id = 0;  ///< of the principal; 0 on an open broker
  broker::Access access = {};
  ByteRate produced = {}, fetched = {};
  std::int64_t connections = 0, most_connections = 0;

 private:
  bool may(Resource resource, Operation operation, std::string_view name) const {
    return access.allows({resource, operation}, name);
  }
  bool may_use(Operation operation, std::string_view subject) const {
    return access.administrator() || may(Resource::service, operation, access.deciding_service(operation, subject));
  }
};
using UserPtr = std::shared_ptr<User>;

class Users {
 public:
  explicit Users(const broker::AuthView& view) : view_(view) {}

  UserPtr get(std::string_view holder);
  /// Takes the view's present rules and limits.
  void review();
  /// Forgets the users that nobody holds, once they owe no bytes.
  void forget_unused(SteadyTime now);

 private:
  void read_rows_of(User& user) const;

  const broker::AuthView& view_;
  std::map<std::string, UserPtr, std::less<>> by_holder_;
};

}  // namespace sluice::gateway::nats
