// A client's proven identity. Plain values, except for the budget that all logins of a user share.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "protocol/base/clock.h"

namespace sluice::broker {

enum class Traffic : std::uint8_t { produce, fetch };

/// One user's share of a node, over all its connections. Thread safety: any thread.
class UserBudget {
 public:
  /// A user that was quiet may take the bytes of this time at once.
  static constexpr Nanos kBurst = std::chrono::seconds(1);
  /// The longest wait. It is below the clients' usual time-outs of requests and of group sessions.
  static constexpr Nanos kMostWait = std::chrono::seconds(20);
  /// A connection that waits looks at the budget again after this time, because the limit may have changed.
  static constexpr Nanos kLookEvery = std::chrono::milliseconds(500);

  /// Counts `bytes` against a limit of `rate` bytes a second.
  void take(Traffic traffic, std::size_t bytes, double rate, SteadyTime now) {
    const auto most = (kBurst + kMostWait).count();
    const auto cost =
        static_cast<std::int64_t>(std::min(static_cast<double>(bytes) * 1e9 / rate, static_cast<double>(most)));
    std::atomic<std::int64_t>& paid = paid_until_[static_cast<std::size_t>(traffic)];
    std::int64_t before = paid.load(std::memory_order_relaxed);
    while (!paid.compare_exchange_weak(before, std::min(std::max(before, now.count()) + cost, now.count() + most),
                                       std::memory_order_relaxed)) {
    }
  }
  /// The user's limit has changed, so what it owes under the old one is void.
  void forgive() {
    for (std::atomic<std::int64_t>& paid : paid_until_) paid.store(0, std::memory_order_relaxed);
  }
  /// The time until the user is within its limit again.
  Nanos wait(Traffic traffic, SteadyTime now) const {
    const Nanos paid_until(paid_until_[static_cast<std::size_t>(traffic)].load(std::memory_order_relaxed));
    return std::max(paid_until - now - kBurst, Nanos(0));
  }

  /// The places that the user's idempotent producers have in partitions.
  std::atomic<std::size_t> producers{0};

 private:
  std::array<std::atomic<std::int64_t>, 2> paid_until_ = {};  ///< steady times, by Traffic
};

/// The origin of a login by an outside issuer's token or certificate.
struct OutsideLogin {
  std::string issuer, subject;
  std::int64_t epoch = 0;               ///< of the issuer
  bool is_linked = false;               ///< the login is that of a local user
  std::vector<std::string> roles = {};  ///< ascending; a linked login has those of its user instead
  friend bool operator==(const OutsideLogin&, const OutsideLogin&) = default;
};

struct Login {
  enum class Kind : std::uint8_t {
    anonymous,
    owner,  ///< of the data directory, through the admin socket
    user,
  };
  Kind kind = Kind::anonymous;
  // Only users have the rest.
  std::string user = {};                                   ///< a local user, or ISSUER:SUBJECT
  std::int64_t user_created_ms = 0;                        ///< tells the user from a later one with the same name
  std::int64_t token_issued_ms = 0, token_expires_ms = 0;  ///< 0: a secret; a certificate has an expiry, too
  std::shared_ptr<UserBudget> budget = {};
  std::int64_t began_ms = 0;  ///< of a session in the console; 0: the login is none
  std::shared_ptr<const OutsideLogin> outside = {};

  bool is_user() const { return kind == Kind::user; }
  bool is_anonymous() const { return kind == Kind::anonymous; }
  /// Whether it is the subject of an outside issuer, and no local user.
  bool is_subject() const { return outside && !outside->is_linked; }
  /// The text from which AuthView::access_of() finds the rights: `user`, and a further line for each role of a subject.
  std::string holder() const {
    std::string text = user;
    if (outside)
      for (const std::string& role : outside->roles) text.append("\n").append(role);
    return text;
  }
  bool has_user_of(const Login& other) const { return user == other.user && user_created_ms == other.user_created_ms; }
  /// Whether issuer, subject and roles are the same. Work under way keeps its first login, so a renewal must not change them.
  bool has_origin_of(const Login& other) const {
    return outside && other.outside ? *outside == *other.outside : outside == other.outside;
  }
  /// The name in rules.
  std::string principal() const { return "User:" + (is_user() ? user : is_anonymous() ? "ANONYMOUS" : "local"); }
};

}  // namespace sluice::broker
