// --service: forwards a call to an instance by HTTP/1.1. Both bodies stream, and the slower side holds the other back.
//
// Invariants: a request is repeated only if no instance can have acted on it, or if it is idempotent and has no body.
// Only a WebSocket becomes a tunnel, and only after the instance has agreed.
#include <fmt/core.h>

#include "broker/web/wire.h"
#include "client/gateway/targets/held_body.h"
#include "client/gateway/targets/retry_budget.h"
#include "client/gateway/targets/targets.h"
#include "client/gateway/visits/cors.h"
#include "client/gateway/visits/passed_fields.h"
#include "protocol/base/words.h"

namespace sluice::gateway {
namespace {

bool is_repeatable(const web::Head& request) {
  static constexpr std::string_view kIdempotent[] = {"GET", "HEAD", "OPTIONS", "PUT", "DELETE", "TRACE"};
  return request.length == 0U && std::ranges::count(kIdempotent, request.method) != 0;
}

void add_upgrade(web::Fields& fields) {
  fields.add("Connection", "Upgrade");
  fields.add("Upgrade", "websocket");
}

web::Fields forwarded_fields(const Visit& visit) {
  const Route& route = visit.route->given;
  const std::string_view host = visit.request().fields.get("host").value_or(route.service);
  web::Fields fields = passed_request_fields(visit);
  fields.add_checked({"Host", host});
  fields.add_checked({"X-Forwarded-For", visit.remote.address_text});
  fields.add_checked({"X-Forwarded-Host", host});
  fields.add_checked({"X-Forwarded-Proto", visit.remote.https ? "https" : "http"});
  if (route.strip && route.place.path != "/") fields.add_checked({"X-Forwarded-Prefix", route.place.path});
  fields.add_checked({"traceparent", visit.trace.parent()});
  fields.add("Sluice-Principal", visit.principal());
  if (asks_for_websocket(visit.request())) add_upgrade(fields);
  return fields;
}

class Forwarding final : public web::Task, web::Call::Events {
 public:
  Forwarding(Visit& visit, web::Pool& pool, Backend& backend, RetryBudget& budget)
      : visit_(visit), backend_(backend), budget_(budget), call_(pool, *this) {
    ++backend.calls_under_way;
    budget.count_call(pool.clock().steady());
    if (visit.route->given.sticky) wishes_.key = visit.caller_name();
  }
  ~Forwarding() override { leave_count(); }

  void start() {
    if (backend_.is_ready()) return choose();
    backend_.service()
        .ready(std::chrono::seconds(2))
        .then(visit_.desk.context.on_loop(life_, [this](const Result<void>& listed) {
          backend_.is_ready() ? choose() : give_up(refusals::kUnavailable, listed.error_or({}).message);
        }));
  }

 private:
  static constexpr std::size_t kMostRetries = 2;
  static constexpr Millis kUsualDeadline = std::chrono::seconds(30);
  using Stage = web::CallFailure::Stage;

  void choose() {
    Result<Choice> chosen = backend_.service().pick(wishes_);
    if (chosen) return connect(std::move(*chosen));
    if (chosen.error().code == ErrorCode::not_found)
      backend_.report({"no_instance", "the service " + chosen.error().message,
                       "Start the service. This lists its instances: sluice service list"});
    give_up(refusals::kUnavailable, chosen.error().message);
  }

  void connect(Choice chosen) {
    choice_ = std::move(chosen);
    visit_.instance = choice_.id;
    visit_.version = choice_.version;
    call_.connect({choice_.host, choice_.port}, !wishes_.except.empty());
  }

  void on_connected() override {
    const web::Head& request = visit_.request();
    const Millis deadline(visit_.route->given.deadline_ms);
    visit_.has_reached_target = true;
    call_.send(request.method, target_of(visit_), forwarded_fields(visit_), request.length,
               deadline == Millis(0) ? kUsualDeadline : deadline);
    if (request.length == 0U) return call_.write({}, true);
    pull();
    if (body_bytes_ == 0 && is_pulling_) call_.write({}, false);  // the head does not wait for the body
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
      call_.write(piece->bytes, piece->last);
      awaits_room_ = !piece->last;
      if (!call_.is_full()) on_sent();
    });
  }

  void on_sent() override {
    if (std::exchange(awaits_room_, false)) pull();
  }

  void on_head(const web::Head& answer) override {
    choice_.done(answer.status < 502 || answer.status > 504);  // any caller can provoke a 500
    if (ends_by_revocation()) return;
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
    call_.pause();
    visit_.exchange.when_drained([this] { call_.resume(); });
  }

  void on_failure(const web::CallFailure& failure) override {
    const auto& [stage, error] = failure;
    choice_.done(false);
    if (error.code == Errc::unauthorized)
      backend_.report(
          {"refused_address",
           fmt::format("the gateway does not call the service {}: {}", visit_.route->given.service, error.message),
           "Register the instance with another address"});
    const bool is_late = stage != Stage::connecting && error.code == Errc::timed_out;
    if ((stage == Stage::connecting || (stage == Stage::waiting && !is_late && is_repeatable(visit_.request()))) &&
        retry(stage, error.message))
      return;
    give_up(is_late                     ? refusals::kTimedOut
            : visit_.has_reached_target ? refusals::kBadAnswer
                                        : refusals::kUnreachable,
            error.message);
  }

  bool retry(Stage stage, const std::string& why) {
    if (wishes_.except.size() == kMostRetries || !backend_.is_ready()) return false;
    wishes_.except.push_back({.host = choice_.host, .port = choice_.port});
    Result<Choice> other = backend_.service().pick(wishes_);
    // The only instance may have closed an idle connection.
    if (!other && stage == Stage::waiting && wishes_.except.size() == 1)
      other = backend_.service().pick({.key = wishes_.key});
    if (!other || !budget_.take_retry(visit_.desk.context.clock.steady())) return false;
    visit_.retried_from.push_back({choice_.version, choice_.id, why});
    connect(std::move(*other));
    return true;
  }

  bool ends_by_revocation() {
    if (visit_.is_revoked()) give_up(refusals::kLoginRequired, Visit::kRevoked);
    return visit_.is_revoked();
  }
  void give_up(const Refusal& refusal, std::string detail) {
    call_.cancel();
    leave_count();
    visit_.refuse(refusal, std::move(detail));
  }
  void cut() {
    call_.cancel();
    visit_.exchange.abort();
  }
  void leave_count() {
    if (std::exchange(is_counted_, false)) --backend_.calls_under_way;
  }

  Visit& visit_;
  Backend& backend_;
  RetryBudget& budget_;
  PickOptions wishes_;
  Choice choice_;
  web::Call call_;
  std::uint64_t body_bytes_ = 0;
  bool is_counted_ = true, is_pulling_ = false, awaits_room_ = false, is_tunnel_ = false;
  std::optional<web::Deadline> grace_;
  web::Lifetime life_;
};

class ServiceTarget final : public Target {
 public:
  ServiceTarget(Targets& targets, const Route& route)
      : targets_(targets), backend_(targets.backends.get(lower_cased(route.service), targets.context, route.service)) {}

  void serve(Visit& visit) override {
    if (backend_->calls_under_way >= targets_.context.options.bounds.calls_of_a_service)
      return visit.refuse(refusals::kOverloaded, "the service has as many calls under way as it may");
    visit.begin<Forwarding>(targets_.pool, *backend_, budget_).start();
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
