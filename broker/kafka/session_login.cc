// KafkaSession, its login: SaslHandshake chooses a mechanism, and SaslAuthenticate carries its messages. After version 0
// of the handshake, the messages come as bare frames instead. A client may renew its login (KIP-368) at any pace,
// because Java's client does so ever faster while its next token is late, and gives up after a refusal.
// A client certificate is a login, too, until a SASL login replaces it.
#include <fmt/format.h>

#include <algorithm>

#include "broker/connection/login_review.h"
#include "broker/kafka/session.h"
#include "protocol/kafka/sasl_authenticate.h"
#include "protocol/kafka/sasl_handshake.h"
#include "protocol/sasl/oauthbearer.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostLoginFrameBytes = 64U << 10;

/// The others would send a secret or a token in the clear.
bool is_offered(SaslMechanism mechanism, bool confidential) {
  return confidential || mechanism == SaslMechanism::scram_sha_512 || mechanism == SaslMechanism::scram_sha_256;
}

/// A client renews its login shortly before this time is over, and never if it is 0. While its next token is late, the
/// renewals close in on the end of the connection, and librdkafka hangs for good if one is due at that moment.
std::int64_t lifetime_to_announce_ms(std::int64_t left_ms) {
  constexpr std::int64_t kShortestMs = 1'000;
  return left_ms < kShortestMs ? 0 : left_ms;
}

}  // namespace

void KafkaSession::require_login() {
  allow_frames_of(std::min(kMostLoginFrameBytes, context_->settings.max_request_bytes));
  await_login();
}

void KafkaSession::note_software(std::string_view name, std::string_view version) {
  constexpr std::size_t kMostBytes = 64;
  is_java_ = name == "apache-kafka-java";
  is_librdkafka_ = name.starts_with("confluent-kafka-") || name.find("rdkafka") != std::string_view::npos ||
                   version.find("rdkafka") != std::string_view::npos;
  if (!name.empty()) software_ = fmt::format("{}/{}", name.substr(0, kMostBytes), version.substr(0, kMostBytes));
}

/// The connection closes at once, because librdkafka then tells its user that the broker may require SASL.
bool KafkaSession::admits(kafka::ApiKey api) {
  using kafka::ApiKey;
  const bool of_login =
      api == ApiKey::api_versions || api == ApiKey::sasl_handshake || api == ApiKey::sasl_authenticate;
  if (of_login && (confidential() || !access().view().policy().tls)) return true;
  access().note_client(*caller_, "kafka", software_, confidential());
  std::string_view objection = access().view().objection(caller_->login, confidential());
  if (objection.empty() && sasl_ && caller_->login.is_anonymous()) objection = "its login is not complete";
  if (!objection.empty()) {
    Connection::refuse(
        fmt::format("{}; `sluice auth user add NAME --format java` prints the settings of a client", objection));
    return false;
  }
  if (needs_place(access().view(), caller_->login))
    if (const auto placed = take_place(place_claim_of(access().view(), caller_->login)); !placed) {
      Connection::refuse(placed.error().message);
      return false;
    }
  logged_in();  // the node may have been opened since the connection began
  allow_frames_of(context_->settings.max_request_bytes);
  return admitted_ = true;
}

bool KafkaSession::review_login() {
  if (is_closed()) return true;
  const AuthView& view = access().view();
  if (!admitted_ && (!caller_ || caller_->login.is_anonymous())) {
    if (view.policy().login && !awaits_login()) require_login();
    if (!view.policy().login && awaits_login()) {
      logged_in();
      allow_frames_of(context_->settings.max_request_bytes);
    }
    if (needs_reserve(view)) spare_reserve();
    return true;
  }
  const std::string_view objection = view.objection(caller_->login, confidential());
  if (!objection.empty()) Connection::hang_up(fmt::format("{}: {}", caller_->login.principal(), objection));
  return objection.empty();
}

/// A node without users answers like a listener of Kafka without SASL. Clients report that.
void KafkaSession::begin_login(KafkaCall& call, std::string_view mechanism) {
  kafka::SaslHandshakeResponse response;
  response.error_code = kafka::ErrorCode::illegal_sasl_state;
  const AuthView& view = access().view();
  const bool renews = sasl_ && caller_->login.is_user();
  if ((view.users().empty() && !view.takes_outside_tokens() && !view.policy().login) || (sasl_ && sasl_->exchange) ||
      (admitted_ && !renews))
    return call.reply(response);
  std::optional<SaslMechanism> chosen;
  for (std::size_t nth = 0; nth < kSaslMechanisms.size(); ++nth) {
    const auto one = static_cast<SaslMechanism>(nth);
    if (!is_offered(one, confidential()) || (renews && one != sasl_->mechanism)) continue;
    response.mechanisms.emplace_back(kSaslMechanisms[nth]);
    if (kSaslMechanisms[nth] == mechanism) chosen = one;
  }
  if (!chosen) {
    response.error_code = kafka::ErrorCode::unsupported_sasl_mechanism;
    return call.reply(response);
  }
  if (renews && call.version() == 0) return call.reply(response);
  if (!renews) {
    sasl_ = std::make_unique<Sasl>(Sasl{.mechanism = *chosen, .bare = call.version() == 0});
    if (caller_->login.is_user()) {
      leave_place();
      take_login({});
      if (view.policy().login) require_login();
      spare_reserve();
    }
  }
  sasl_->exchange = access().begin_sasl(*chosen, peer());
  response.error_code = kafka::ErrorCode::none;
  call.reply(response);
}

Result<SaslExchange::Step> KafkaSession::take_login_message(std::string_view message) {
  Result<SaslExchange::Step> step = sasl_->exchange->take(message);
  if (step && !step->login) return step;
  sasl_->exchange.reset();
  sasl_->bare = false;
  if (!step) return step;
  const Login& old = caller_->login;
  if (old.is_user() && !old.has_user_of(*step->login)) {
    log_failure(LogLevel::warn, "a renewed login must be that of the same user");
    return fail(Errc::unauthenticated, std::string(kLoginFailed));
  }
  if (old.is_user() && !old.has_origin_of(*step->login)) {
    log_failure(LogLevel::info, "its new token has another issuer, subject or role, so it has to connect again");
    return fail(Errc::not_ready, std::string(kLoginFailed));
  }
  if (const auto placed = take_place(place_claim_of(access().view(), *step->login)); !placed) {
    log_failure(LogLevel::warn, placed.error().message);
    return fail(Errc::not_ready, placed.error().message);
  }
  take_login(*step->login);
  return step;
}

void KafkaSession::secured() {
  auto login = access().log_in_by_certificate(peer_certificates(), peer());
  if (!login) return;
  if (const auto placed = take_place(place_claim_of(access().view(), *login)); !placed)
    return Connection::refuse(placed.error().message);
  caller_ = caller_named(nullptr, {}, peer(), while_open(), connected_at_);
  take_login(std::move(*login));
}

void KafkaSession::take_login(Login login) {
  caller_ = caller_as(*caller_, std::move(login));
  logged_in();
  allow_frames_of(context_->settings.max_request_bytes);
  clock().cancel(std::exchange(login_timer_, 0));
  if (const std::int64_t end_ms = caller_->login.token_expires_ms; end_ms != 0)
    login_timer_ = clock().call_after(Millis(end_ms) - access().now(), [this] {
      login_timer_ = 0;
      const auto self = shared();
      Connection::hang_up(sasl_ ? "its token has expired" : "its certificate has expired");
    });
}

void KafkaSession::with_key_for(std::string_view message, UniqueFunction<void()> then) {
  if (!sasl_ || !sasl_->exchange || sasl_->mechanism != SaslMechanism::oauthbearer) return then();
  const auto bearer = sasl::parse_oauthbearer(message);
  if (!bearer || !access().lacks_key(bearer->token)) return then();
  sasl_->awaits_key = true;
  access().await_key(std::string(bearer->token), [weak = std::weak_ptr(shared()), then = std::move(then)]() mutable {
    const auto self = weak.lock();
    if (!self || self->is_closed()) return;
    self->sasl_->awaits_key = false;
    then();
    self->output_changed();
  });
}

void KafkaSession::fail_login(UniqueFunction<void()> answer) {
  sasl_->failed = true;
  clock().cancel(login_timer_);
  login_timer_ = clock().call_after(kFailedLoginDelay, [this, answer = std::move(answer)]() mutable {
    login_timer_ = 0;
    const auto self = shared();
    answer();
    close_when_written();
  });
}

void KafkaSession::continue_login(CallPtr call, std::string_view message) {
  with_key_for(message, [this, call = std::move(call), message]() mutable { answer_login(std::move(call), message); });
}

void KafkaSession::answer_login(CallPtr call, std::string_view message) {
  kafka::SaslAuthenticateResponse response;
  if (!sasl_ || !sasl_->exchange) {
    response.error_code = kafka::ErrorCode::illegal_sasl_state;
    response.error_message = "a login begins with SaslHandshake";
    return call->reply(response);
  }
  const Result<SaslExchange::Step> step = take_login_message(message);
  // Clients give up after an error of a login, and try again after a lost connection.
  if (!step && step.error().code == Errc::not_ready) return fail_login([this, call = std::move(call)] { close(); });
  if (!step) {
    response.error_code = kafka::ErrorCode::sasl_authentication_failed;
    response.error_message = step.error().message;
    return fail_login([call = std::move(call), response] { call->reply(response); });
  }
  response.auth_bytes = as_bytes(step->reply);
  if (step->login && step->login->token_expires_ms != 0)
    response.session_lifetime_ms = lifetime_to_announce_ms(step->login->token_expires_ms - access().now().count());
  call->reply(response);
}

/// A bare message has no place for an error, so a failed login only closes the connection.
void KafkaSession::take_bare_message(const SharedBytes& message) {
  const Result<SaslExchange::Step> step = take_login_message(as_text(message));
  if (!step) return fail_login([this] { close(); });
  std::vector<std::byte> bytes(sizeof(std::uint32_t) + step->reply.size());
  store_be(bytes.data(), static_cast<std::uint32_t>(step->reply.size()));
  std::ranges::copy(as_bytes(step->reply), bytes.begin() + sizeof(std::uint32_t));
  Slot& slot = slots_.emplace_back();
  slot.finished = true;
  slot.reply.size_bytes = bytes.size();
  slot.reply.pieces.push_back(SharedBytes::take(std::move(bytes)));
  produced(slot.reply.size_bytes);
}

bool KafkaSession::throttle(Traffic traffic) {
  const Nanos wait = access().throttle(*caller_, traffic, clock().steady());
  if (wait == Nanos(0) || is_closed()) return false;
  pause_reading(std::min(wait, UserBudget::kLookEvery));
  return true;
}

}  // namespace sluice::broker
