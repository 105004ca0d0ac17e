// Connection, the renewal of its login from `token-file`. It looks at the file when half of the login's time is left,
// and at least once a minute. So it finds a token that is written only a moment before the old one ends.
#include <fmt/format.h>

#include <algorithm>

#include "client/core/broker_entry.h"
#include "client/core/connection.h"

namespace sluice {
namespace {

constexpr Nanos kLeastBetweenLooks = std::chrono::milliseconds(100), kMostBetweenLooks = std::chrono::minutes(1);
constexpr Nanos kRenewedWithin = std::chrono::seconds(30);
constexpr std::uint64_t kMostLoginLifetimeMs = Millis(std::chrono::days(3'650)).count();

}  // namespace

void Connection::login_lasts(std::uint64_t lifetime_ms) {
  if (token_file_.empty() || lifetime_ms == 0) return;
  login_ends_ = runtime_.clock().steady() + Millis(std::min(lifetime_ms, kMostLoginLifetimeMs));
  renew_later();
}

void Connection::renew_later() {
  if (closed_ || going_away_) return;
  const Nanos wait = std::clamp((login_ends_ - runtime_.clock().steady()) / 2, kLeastBetweenLooks, kMostBetweenLooks);
  renewal_timer_ = runtime_.clock().call_after(wait, [this] {
    renewal_timer_ = 0;
    renew_login();
  });
}

void Connection::renew_login() {
  const auto self = shared_from_this();
  const Result<std::string> token = read_token_file(token_file_);
  if (!token) owner_.login_not_renewed(token.error().message);
  if (!token || *token == token_) return renew_later();
  native::pb::RenewLogin question;
  question.set_token(*token);
  ask(native::FrameKind::renew_login, question, {}, runtime_.clock().steady() + kRenewedWithin,
      [this, weak = weak_from_this(), sent = *token](const Result<native::Frame>& answer) {
        const auto alive = weak.lock();
        if (!alive || closed_) return;
        if (!answer) owner_.login_not_renewed(fmt::format("the token in {}: {}", token_file_, answer.error().message));
        native::pb::LoginRenewed renewed;
        if (!answer || !parse_header(*answer, renewed)) return renew_later();
        token_ = sent;
        login_lasts(renewed.lifetime_ms());
      });
}

}  // namespace sluice
