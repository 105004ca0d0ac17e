// After each change of `_auth`, a LoginReview asks every session of a server whether its client may stay. It lets
// kClosedATurn sessions end in one turn, so that disabling a user with 10,000 connections delays nobody else for long.
// Thread safety: the shard's thread. Owner: the protocol's server.
#pragma once

#include <memory>
#include <vector>

#include "broker/api/access_api.h"
#include "broker/connection/connection_server.h"

namespace sluice::broker {

/// A node to which nobody can log in needs no reserve.
inline bool needs_reserve(const AuthView& view) { return !view.users().empty() || !view.issuers().empty(); }
inline bool needs_place(const AuthView& view, const Login& login) {
  return login.is_user() || (login.is_anonymous() && needs_reserve(view));
}
/// For Connection::take_place().
inline PlaceClaim place_claim_of(const AuthView& view, const Login& login) {
  if (login.is_anonymous()) return {};
  return {login.user, view.limits_of(login.user).connections,
          view.access_of(login).allows({Resource::cluster, Operation::alter}, kClusterName)};
}

/// `Session::review_login()` returns false if it has ended the connection.
template <class Session>
class LoginReview {
 public:
  static constexpr std::size_t kClosedATurn = 64, kKeptATurn = 1024;

  LoginReview(AccessApi& access, const ConnectionServer& connections, Clock& clock)
      : connections_(connections), clock_(clock), watch_(access.watch([this] {
          again_ = true;
          if (timer_ == 0) review_some();
        })) {}
  ~LoginReview() { clock_.cancel(timer_); }
  LoginReview(const LoginReview&) = delete;
  LoginReview& operator=(const LoginReview&) = delete;

 private:
  void review_some() {
    timer_ = 0;
    if (left_.empty() && std::exchange(again_, false))
      for (const auto& connection : connections_.snapshot()) left_.push_back(connection);
    for (std::size_t closed = 0, kept = 0; !left_.empty() && closed < kClosedATurn && kept < kKeptATurn;) {
      const auto connection = left_.back().lock();
      left_.pop_back();
      ++(connection && !static_cast<Session&>(*connection).review_login() ? closed : kept);
    }
    if (!left_.empty() || again_) timer_ = clock_.call_after(Nanos(0), [this] { review_some(); });
  }

  const ConnectionServer& connections_;
  Clock& clock_;
  std::vector<std::weak_ptr<Connection>> left_;
  bool again_ = false;
  Clock::TimerId timer_ = 0;
  const AccessApi::Watch watch_;
};

}  // namespace sluice::broker
