// NativeSession, its login: HELLO brings a secret or a token, and the login holds until the user is disabled or the
// token ends. The user's limits slow the connection down.
#include <fmt/core.h>

#include "broker/native/session.h"

namespace sluice::broker {
namespace {

/// The time in which a client can read why its connection ends.
constexpr Nanos kLastWords = std::chrono::milliseconds(200);

constexpr std::string_view kUseTheLine = "connect with the line that `sluice auth user add NAME` prints";

}  // namespace

bool NativeSession::log_in(std::uint32_t id, const native::pb::Hello& hello) {
  const auto refuse_hello = [&](const std::string& why) {
    give_up(id, native::ErrorCode::unauthenticated, why);
    return false;
  };
  Caller caller = *caller_named(nullptr, hello.client_name(), peer(), while_open());
  if (!hello.credential().empty()) {
    if (!confidential())
      return refuse_hello(
          fmt::format("a client on another machine may send its secret only over TLS: {}", kUseTheLine));
    auto login = access().log_in({hello.credential(), hello.user(), "native"}, peer());
    if (!login) {
      login_ended_ = true;
      login_timer_ = clock().call_after(kFailedLoginDelay, [this, id, why = login.error()] {
        login_timer_ = 0;
        const auto self = shared_from_this();
        native::pb::Error told;
        native::fill_error(told, why);
        send(native::FrameKind::error, id, told);
        close_when_written();
      });
      return false;
    }
    caller.login = std::move(*login);
  } else if (owner()) {
    caller.login.kind = Login::Kind::owner;
  }
  access().note_client(caller, "native", hello.client_software(), confidential());
  if (const std::string_view objection = access().view().objection(caller.login, confidential()); !objection.empty())
    return refuse_hello(fmt::format("{}: {}", objection, kUseTheLine));
  software_ = hello.client_software();
  logged_in();
  caller_ = std::make_shared<const Caller>(std::move(caller));
  if (const std::int64_t end_ms = caller_->login.token_expires_ms; end_ms != 0)
    login_timer_ = clock().call_after(Millis(end_ms) - access().now(), [this] {
      login_timer_ = 0;
      const auto self = shared_from_this();
      native::pb::GoAway message;
      message.set_why("the token has expired");
      message.set_grace_ms(static_cast<std::uint32_t>(std::chrono::duration_cast<Millis>(kLastWords).count()));
      send(native::FrameKind::go_away, 0, message);
      end_login();
    });
  return true;
}

bool NativeSession::loses_login() {
  if (welcomed_ && objection_.empty()) objection_ = access().view().objection(caller_->login, confidential());
  return !objection_.empty();
}

bool NativeSession::review_login() {
  if (is_closed() || login_ended_) return true;
  const AuthView& view = access().view();
  if (!welcomed_) {
    if (view.policy().login && !owner() && !awaits_login()) await_login();
    return true;
  }
  if (!loses_login()) return true;
  const std::string why = fmt::format("{}: {}", caller_->login.principal(), objection_);
  log_failure(LogLevel::info, why);
  if (caller_->login.token_expires_ms != 0) {
    native::pb::GoAway message;
    message.set_why(why);
    send(native::FrameKind::go_away, 0, message);
  }
  native::pb::Error told;
  native::fill_error(told, native::ErrorCode::unauthenticated, why);
  send(native::FrameKind::error, 0, told);
  end_login();
  close_when_written();
  return false;
}

void NativeSession::end_login() {
  login_ended_ = true;
  ended();
  output_changed();
  clock().cancel(login_timer_);
  login_timer_ = clock().call_after(kLastWords, [this] {
    login_timer_ = 0;
    const auto self = shared_from_this();
    close();
  });
}

bool NativeSession::is_throttled() {
  const Nanos wait = access().throttle(*caller_, Traffic::fetch, clock().steady());
  if (wait > Nanos(0) && throttle_timer_ == 0)
    throttle_timer_ = clock().call_after(std::min(wait, UserBudget::kLookEvery), [this] {
      throttle_timer_ = 0;
      const auto self = shared_from_this();
      subscriptions_.room_grew();
      workers_.room_grew();
    });
  return wait > Nanos(0);
}

bool NativeSession::throttle_publishing() {
  const Nanos wait = access().throttle(*caller_, Traffic::produce, clock().steady());
  if (wait == Nanos(0) || is_closed()) return false;
  pause_reading(std::min(wait, UserBudget::kLookEvery));
  if (wait < UserBudget::kLookEvery) return true;
  // The node itself keeps the client's frames back. So the client keeps its leases, and hears that the node is alive.
  instances_.heard();
  native::pb::Flow flow;
  flow.set_publish_window_bytes(publish_window_bytes_);
  send(native::FrameKind::flow, 0, flow);
  return true;
}

}  // namespace sluice::broker
