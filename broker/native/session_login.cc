// NativeSession, its login: HELLO brings a secret or a token, or else TLS a certificate. The login holds until the user is
// disabled or the credential ends. RENEW_LOGIN brings a new token. The user's limits slow the connection down.
#include <fmt/format.h>

#include "broker/connection/login_review.h"
#include "broker/native/session.h"
#include "protocol/native/auth.pb.h"
#include "protocol/sasl/secret.h"

namespace sluice::broker {
namespace {

/// The time in which a client can read why its connection ends.
constexpr Nanos kLastWords = std::chrono::milliseconds(200);

constexpr std::string_view kUseTheLine = "connect with the line that `sluice auth user add NAME` prints";
constexpr std::string_view kTokenExpired = "the token has expired";

}  // namespace

bool NativeSession::waits_for_key(const native::Frame& frame, const native::pb::Hello& hello) {
  if (key_wait_ != KeyWait::none || !confidential() || !access().lacks_key(hello.credential())) return false;
  key_wait_ = KeyWait::waits;
  access().await_key(hello.credential(), [this, weak = weak_from_this(), frame] {
    const auto self = weak.lock();
    if (!self || is_closed()) return;
    key_wait_ = KeyWait::over;
    greet(frame);
    output_changed();
  });
  return true;
}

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
  } else if (auto login = access().log_in_by_certificate(peer_certificates(), peer())) {
    caller.login = std::move(*login);
  }
  access().note_client(caller, "native", hello.client_software(), confidential());
  if (const std::string_view objection = access().view().objection(caller.login, confidential()); !objection.empty())
    return refuse_hello(fmt::format(
        "{}: {}", objection,
        peer_certificates().empty() ? kUseTheLine
                                    : "the certificate is no login; `sluice auth issuer test < CERTIFICATE` says why"));
  if (needs_place(access().view(), caller.login))
    if (const auto placed = take_place(place_claim_of(access().view(), caller.login)); !placed) {
      give_up(id, native::ErrorCode::busy, placed.error().message, placed.error().detail.get());
      return false;
    }
  software_ = hello.client_software();
  logged_in();
  take_login(std::move(caller), hello.credential().empty() ? "the certificate has expired" : kTokenExpired);
  return true;
}

void NativeSession::take_login(Caller caller, std::string_view why_it_ends) {
  caller_ = std::make_shared<const Caller>(std::move(caller));
  clock().cancel(std::exchange(login_timer_, 0));
  if (const std::int64_t end_ms = caller_->login.token_expires_ms; end_ms != 0)
    login_timer_ = clock().call_after(Millis(end_ms) - access().now(), [this, why_it_ends] {
      login_timer_ = 0;
      const auto self = shared_from_this();
      ask_to_reconnect(why_it_ends);
    });
}

std::uint64_t NativeSession::login_lifetime_ms() const {
  const std::int64_t end_ms = caller_->login.token_expires_ms;
  return end_ms == 0 ? 0 : static_cast<std::uint64_t>(std::max<std::int64_t>(end_ms - access().now().count(), 1));
}

void NativeSession::ask_to_reconnect(std::string_view why) {
  native::pb::GoAway message;
  message.set_why(std::string(why));
  message.set_grace_ms(static_cast<std::uint32_t>(std::chrono::duration_cast<Millis>(kLastWords).count()));
  send(native::FrameKind::go_away, 0, message);
  end_login();
}

void NativeSession::renew_login(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::RenewLogin>();
  if (!asked) return;
  if (caller_->login.token_expires_ms == 0 || !sasl::looks_like_token(asked->token()))
    return call->fail(Errc::unauthenticated, "only a login that expires can be renewed, and only with a token");
  if (std::exchange(renews_, true)) return call->fail(Errc::busy, "another renewal of this login is under way");
  if (!access().lacks_key(asked->token())) return finish_renewal(std::move(call), asked->token());
  access().await_key(asked->token(), [this, call = std::move(call), token = asked->token()]() mutable {
    if (const auto self = call->connection()) finish_renewal(std::move(call), token);
  });
}

void NativeSession::finish_renewal(NativeCallPtr call, const std::string& token) {
  if (is_closed() || login_ended_ || loses_login()) return call->finish();
  auto login = access().log_in({token, {}, "native"}, peer());
  if (!login) {
    clock().call_after(kFailedLoginDelay, [this, call = std::move(call), why = login.error()] {
      const auto self = call->connection();
      if (!self) return;
      renews_ = false;
      call->fail(why);
    });
    return;
  }
  renews_ = false;
  if (!caller_->login.has_user_of(*login) || !caller_->login.has_origin_of(*login)) {
    ask_to_reconnect("the new token has another identity or other roles");
    return call->finish();
  }
  take_login(*caller_as(*caller_, std::move(*login)), kTokenExpired);
  native::pb::LoginRenewed renewed;
  renewed.set_lifetime_ms(login_lifetime_ms());
  call->reply(native::FrameKind::login_renewed, renewed);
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
    if (needs_reserve(view)) spare_reserve();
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
