// --service: forwards a call to an instance by HTTP/1.1. Both bodies stream, and the slower side holds the other back.
//
// Invariants: a request is repeated only if no instance can have acted on it, if it is idempotent and has no body, or if
// the service's policy allows it. Only the policy chooses between TLS and plaintext, and no failure does.
// Only a WebSocket becomes a tunnel, and only after the instance has agreed.
#include <fmt/format.h>

#include "client/gateway/targets/held_body.h"
#include "client/gateway/targets/kept_body.h"
#include "client/gateway/targets/retry_budget.h"
#include "client/gateway/targets/targets.h"
#include "client/gateway/visits/cors.h"
#include "client/gateway/visits/passed_fields.h"
#include "protocol/base/patience.h"
#include "protocol/base/words.h"
#include "protocol/transport/web/wire.h"

namespace sluice::gateway {
namespace {

bool is_repeatable(const web::Head& request) {
  static constexpr std::string_view kIdempotent[] = {"GET", "HEAD", "OPTIONS", "PUT", "DELETE", "TRACE"};
  return request.length == 0U && std::ranges::count(kIdempotent, request.method) != 0;
}

/// One side has turned the other down, so the program has seen nothing of the request.
bool is_refusal_of_tls(const web::CallFailure& failure) {
  const Errc code = failure.error.code;
  if (failure.stage == web::CallFailure::Stage::connecting) return code == Errc::config || code == Errc::unsupported;
  return failure.stage == web::CallFailure::Stage::waiting && code == Errc::unauthenticated;
}

class Forwarding final : public web::Task, web::Call::Events, MeshIdentity::Waiter, SlowCall {
 public:
  Forwarding(Visit& visit, Targets& targets, Backend& backend, RetryBudget& budget)
      : SlowCall(backend.slow_callers),
        visit_(visit),
        targets_(targets),
        backend_(backend),
        budget_(budget),
        call_(targets.pool, *this) {
    ++backend.calls_under_way;
    budget.count_call(targets.context.clock.steady());
    const Route& route = visit.route->given;
    // On a public route, only some calls of a session may have a credential.
    if (route.affinity && route.is_public)
      key_ = visit.remote.address_text;
    else if (route.affinity || route.sticky)
      key_ = visit.caller_name();
  }
  ~Forwarding() override { leave_count(); }

  void start() {
    if (backend_.is_ready()) return choose();
    backend_.service()
        .ready(with_patience(std::chrono::seconds(2)))
        .then(visit_.desk.context.on_loop(life_, [this](const Result<void>& listed) {
          backend_.is_ready() ? choose() : lack_instance(listed.error_or({}));
        }));
  }

 private:
  static constexpr std::size_t kMostRetries = 2;
  static constexpr Millis kUsualDeadline = std::chrono::seconds(30);
  using Stage = web::CallFailure::Stage;

  Result<Choice> pick(const std::vector<Endpoint>& except) const {
    return backend_.pick(key_, except, visit_.route->given.affinity);
  }

  void choose() {
    Result<Choice> chosen = pick({});
    if (!chosen) return lack_instance(chosen.error());
    const web::Length length = visit_.request().length;
    if ((chosen->policy.retry || !chosen->server_name.empty()) && length.value_or(0) <= KeptBody::kMostBytes)
      kept_.begin(targets_.kept_bytes);
    choice_ = std::move(*chosen);
    if (length == 0U) end_request();
    connect();
  }

  void lack_instance(const Error& why) {
    if (why.code == ErrorCode::unsupported && backend_.is_ready()) return give_up(refusals::kGrpcOnly, why.message);
    if (why.code == ErrorCode::not_found) backend_.report_no_instance(why);
    give_up(why.code == ErrorCode::unauthorized ? refusals::kMissingRight : refusals::kUnavailable, why.message);
  }

  bool is_in_mesh() const { return !choice_.server_name.empty(); }

  void connect() {
    web::Origin origin{.host = choice_.host, .port = choice_.port, .server_name = choice_.server_name};
    if (is_in_mesh()) {
      if (!identity_) identity_ = backend_.identity();
      if (identity_->is_awaited()) return identity_->await(*this);
      origin.tls = identity_->tls();
      if (!origin.tls) return give_up(refusals::kNoCertificate, identity_->why_not());
    }
    visit_.instance = choice_.id;
    visit_.version = choice_.version;
    call_.connect(origin, !failed_.empty());
  }
  void on_identity() override {
    if (!visit_.is_answered()) connect();
  }

  void on_connected() override {
    if (ends_by_revocation()) return;
    const web::Head& request = visit_.request();
    const Millis deadline(visit_.route->given.deadline_ms);
    visit_.has_reached_target = is_connected_ = true;
    call_.send(request.method, target_of(visit_), forwarded_fields(visit_, is_in_mesh()), request.length,
               deadline == Millis(0) ? std::max(kUsualDeadline, choice_.policy.deadline) : deadline);
    if (is_request_whole_ || is_pulling_ || body_bytes_ != 0) return send_body_so_far();
    pull();
    if (body_bytes_ == 0 && is_pulling_) call_.write({}, false);  // the head does not wait for the body
  }

  void send_body_so_far() {
    if (!kept_.bytes().empty()) call_.write(kept_.bytes(), false);
    send(std::exchange(unsent_, {}), is_request_whole_);
  }

  void send(std::string_view piece, bool is_last) {
    kept_.add(piece);
    call_.write(piece, is_last);
    awaits_room_ = !is_last && !is_pulling_;
    if (!call_.is_full()) on_sent();
  }

  /// The policy's deadline covers all attempts together.
  void end_request() {
    is_request_whole_ = true;
    if (!visit_.is_answered()) end_wait();
    if (choice_.policy.deadline == Millis(0) || visit_.is_answered()) return;
    const auto passed = [this] {
      choice_.done(false);
      give_up(refusals::kTimedOut, "the deadline of the service's policy has passed");
    };
    deadline_.emplace(targets_.context.clock, passed).set(choice_.policy.deadline);
  }

  void pull() {
    is_pulling_ = true;
    visit_.exchange.pull([this](const base::Result<web::Piece>& piece) {
      is_pulling_ = false;
      if (!piece) return give_up(refusal_of_body(piece.error()), piece.error().message);
      body_bytes_ += piece->bytes.size();
      if (!is_tunnel_ && body_bytes_ > visit_.route->given.most_body_bytes()) return give_up(refusals::kLargeBody, {});
      if (ends_by_revocation()) return;
      visit_.count_input(piece->bytes.size());
      if (piece->last) end_request();
      if (is_connected_) return send(piece->bytes, piece->last);
      unsent_ = piece->bytes;
    });
    if (!is_request_whole_) note_slow_caller();
  }

  void note_slow_caller() {
    if (is_counted_) await_caller(visit_.remote.address, 1);
  }
  void give_way() override { give_up(refusals::kOverloaded, kGaveWay); }

  void on_sent() override {
    if (std::exchange(awaits_room_, false)) pull();
  }

  void on_head(const web::Head& answer) override {
    // Any caller can provoke the other errors. They are no successes either, or their speed would attract calls.
    if (answer.status < 400 || (answer.status >= 502 && answer.status <= 504)) choice_.done(answer.status < 400);
    if (ends_by_revocation()) return;
    if (is_in_mesh() && (answer.status == 403 || answer.status >= 500) && takes_error_of_envoy(answer)) return;
    may_have_acted_ = true;
    backend_.note_answer(choice_);
    if (answer.status == 503 && choice_.policy.retry && retry(Stage::waiting, "the instance answered with 503")) return;
    end_attempts();
    is_tunnel_ = answer.status == 101;
    if (is_tunnel_ &&
        !(asks_for_websocket(visit_.request()) && same_word(answer.fields.get("upgrade").value_or(""), "websocket")))
      return give_up(refusals::kBadAnswer, "the instance switched to a protocol that the gateway did not offer");
    web::Fields fields = passed_answer_fields(answer.fields, visit_.route->given);
    if (is_tunnel_) add_upgrade(fields);
    visit_.answer(answer.status, std::move(fields), answer.length);
    if (is_tunnel_ || !answer.length)
      last(is_tunnel_ || answer.fields.get("content-type").value_or("").starts_with("text/event-stream"));
    if (is_tunnel_) pull();
  }

  /// A caller gets the same errors as without the instance's Envoy.
  bool takes_error_of_envoy(const web::Head& answer) {
    const auto cause = answer.fields.get(kProxyErrorField);
    if (answer.fields.get(kUnreachedField))
      on_failure({Stage::connecting, {Errc::io_error, "the instance's program took no connection from its Envoy"}});
    else if (cause && answer.status >= 500)
      on_failure({Stage::waiting, {Errc::io_error, fmt::format("the instance's Envoy reports {}", *cause)}});
    else if (cause && cause->starts_with("rbac"))
      give_up(refusals::kMissingRight, "the instance does not admit the gateway's user; see: sluice mesh status");
    else
      return false;
    return true;
  }

  /// The clients of tunnels and event streams connect again. Another answer may be a download, so it gets time to finish.
  void last(bool reconnects) {
    if (reconnects) leave_count();
    visit_.last_until([this, reconnects](Ending why) {
      if (reconnects || why == Ending::revoked) return cut();
      if (!grace_) grace_.emplace(visit_.desk.context.clock, [this] { cut(); }).set(web::kLongestStall);
    });
  }

  void on_body(std::string_view piece, bool is_last) override {
    if (ends_by_revocation()) return;
    visit_.write(piece, is_last);
    if (is_last) return leave_count();
    if (!visit_.exchange.is_full()) return;
    note_slow_caller();
    call_.pause();
    visit_.exchange.when_drained([this] { call_.resume(); });
  }

  void on_failure(const web::CallFailure& failure) override {
    const auto& [stage, error] = failure;
    if (!visit_.is_answered()) choice_.done(false);
    if (error.code == Errc::unauthorized)
      backend_.report(
          {"refused_address",
           fmt::format("the gateway does not call the service {}: {}", visit_.route->given.service, error.message),
           "Register the instance with another address"});
    const bool is_tls = is_in_mesh() && is_refusal_of_tls(failure);
    if (is_tls)
      backend_.report({"tls_failed",
                       fmt::format("the gateway has no mutual TLS with the service {}: {}", visit_.route->given.service,
                                   error.message),
                       "Check that the instance runs with --mesh, and reads its renewed files: sluice mesh status"});
    const bool is_unseen = stage == Stage::connecting || is_tls, is_late = !is_unseen && error.code == Errc::timed_out;
    may_have_acted_ |= !is_unseen;
    const bool may_repeat =
        stage == Stage::waiting && !is_late && (choice_.policy.retry || is_repeatable(visit_.request()));
    if ((is_unseen || may_repeat) && retry(stage, error.message)) return;
    give_up(is_late           ? refusals::kTimedOut
            : may_have_acted_ ? refusals::kBadAnswer
            : is_tls          ? refusals::kTlsFailed
                              : refusals::kUnreachable,
            error.message);
  }

  bool retry(Stage stage, const std::string& why) {
    if (failed_.size() == kMostRetries || !backend_.is_ready() || !kept_.is_whole()) return false;
    failed_.push_back({.host = choice_.host, .port = choice_.port});
    // One broken connection is no reason to leave the instance that has the caller's session.
    const bool stays = visit_.route->given.affinity && stage == Stage::waiting && failed_.size() == 1;
    Result<Choice> other = stays ? pick({}) : pick(failed_);
    // The only instance may have closed an idle connection.
    if (!other && stage == Stage::waiting && (failed_.size() == 1 || choice_.policy.retry)) other = pick({});
    if (!other || !budget_.take_retry(targets_.context.clock.steady())) return false;
    if (stage == Stage::connecting) backend_.note_refusal(choice_);
    visit_.retried_from.push_back({choice_.version, choice_.id, why});
    call_.cancel();
    is_connected_ = awaits_room_ = false;
    choice_ = std::move(*other);
    connect();
    return true;
  }

  void end_attempts() {
    kept_.drop();
    if (deadline_) deadline_->clear();
  }

  bool ends_by_revocation() {
    if (visit_.is_revoked()) give_up(refusals::kLoginRequired, Visit::kRevoked);
    return visit_.is_revoked();
  }
  void give_up(const Refusal& refusal, std::string detail) {
    call_.cancel();
    end_attempts();
    leave_count();
    visit_.refuse(refusal, std::move(detail));
  }
  void cut() {
    call_.cancel();
    visit_.exchange.abort();
  }
  void leave_count() {
    end_wait();
    if (std::exchange(is_counted_, false)) --backend_.calls_under_way;
  }

  Visit& visit_;
  Targets& targets_;
  Backend& backend_;
  RetryBudget& budget_;
  std::shared_ptr<MeshIdentity> identity_;
  std::string key_;
  std::vector<Endpoint> failed_;
  Choice choice_;
  web::Call call_;
  KeptBody kept_;
  std::string unsent_;  ///< a piece of the body that came between two attempts
  std::uint64_t body_bytes_ = 0;
  bool is_connected_ = false, is_request_whole_ = false, may_have_acted_ = false;
  bool is_counted_ = true, is_pulling_ = false, awaits_room_ = false, is_tunnel_ = false;
  std::optional<Deadline> deadline_, grace_;
  Lifetime life_;
};

class ServiceTarget final : public Target {
 public:
  ServiceTarget(Targets& targets, const Route& route)
      : targets_(targets),
        backend_(targets.backends.get(lower_cased(route.service), targets.context, targets.identity, route.service)) {}

  bool has_instance() const override { return backend_->is_ready() && backend_->pick({}, {}).ok(); }
  void serve(Visit& visit) override {
    if (backend_->calls_under_way >= targets_.context.options.bounds.calls_of_a_service &&
        !backend_->slow_callers.make_room(visit.remote.address, 1))
      return visit.refuse(refusals::kOverloaded, "the service has as many calls under way as it may");
    visit.begin<Forwarding>(targets_, *backend_, budget_).start();
  }

 private:
  Targets& targets_;
  const std::shared_ptr<Backend> backend_;
  RetryBudget budget_;
};

}  // namespace

std::unique_ptr<Target> make_service_target(Targets& targets, const Route& route) {
  return std::make_unique<ServiceTarget>(targets, route);
}

}  // namespace sluice::gateway
