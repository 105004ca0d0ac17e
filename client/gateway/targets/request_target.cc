// --request: a call becomes a native request, and its reply becomes the answer. Nothing is retried.
#include <charconv>

#include "client/gateway/targets/held_body.h"
#include "client/gateway/targets/targets.h"
#include "client/gateway/visits/passed_fields.h"
#include "protocol/base/words.h"
#include "protocol/transport/web/wire.h"

namespace sluice::gateway {
namespace {

/// The result may refer to `error`.
Refusal refusal_of_request(const Error& error) {
  constexpr std::size_t kMostMessageBytes = 4'096;
  switch (error.code) {
    case ErrorCode::service_error:
      if (error.service_code < 400 || error.service_code > 599) return refusals::kServiceError;
      return {error.service_code, refusals::kServiceError.reason,
              std::string_view(error.message).substr(0, kMostMessageBytes)};
    case ErrorCode::responders_busy:
    case ErrorCode::busy: return refusals::kOverloaded;
    case ErrorCode::responder_gone: return refusals::kBadAnswer;
    case ErrorCode::connection_lost:
    case ErrorCode::timed_out: return refusals::kTimedOut;
    case ErrorCode::too_large: return refusals::kLargeBody;
    default: return refusals::kUnavailable;
  }
}

/// Returns the status and the fields that a reply asks for; nullopt: HTTP can't carry them.
std::optional<WholeAnswer> head_of(const Reply& reply, const Route& route) {
  constexpr std::size_t kMostBytes = 64U << 10;
  int status = 200;
  web::Fields fields{{"X-Content-Type-Options", "nosniff"}};
  for (const auto& [name, value] : reply.headers) {
    if (same_word(name, "http-status")) {
      status = 0;
      if (value.size() == 3) std::from_chars(value.data(), value.data() + value.size(), status);
    } else if (same_word(name, "content-type") || same_word(name, "content-encoding") ||
               find_word(route.headers, name) != route.headers.end()) {
      if (!fields.add(name, value) || fields.lines().size() > kMostBytes) return std::nullopt;
    }
  }
  if (status < 200 || status > 599) return std::nullopt;
  if (!fields.get("content-type") && !reply.body.empty()) fields.add("Content-Type", "application/octet-stream");
  return WholeAnswer{status, passed_answer_fields(fields, route), {}};
}

struct RequestTarget final : Target {
  RequestTarget(Targets& of, const std::string& name, const Route& route)
      : targets(of),
        what("the route " + name + " can't send requests"),
        calls(of.subjects.get(route.request, of.context.options.bounds.calls_of_a_service)),
        problem(of.context.problems, culprit_of(route)) {}
  void note_repair() override { problem.clear(); }
  void serve(Visit& visit) override;

  Targets& targets;
  const std::string what;
  const std::shared_ptr<Budget> calls;
  ProblemSlot problem;
};

class Requesting final : public HeldBody {
 public:
  Requesting(Visit& visit, RequestTarget& target) : HeldBody(visit, target.targets), target_(target) {}

 private:
  void on_body(std::string body, Budget::Share memory) override {
    Budget::Share call(*target_.calls);
    if (!call.take(1)) return visit_.refuse(refusals::kOverloaded, "the subject has as many calls under way as it may");
    const Route& route = visit_.route->given;
    const Context& context = visit_.desk.context;
    const std::string target = target_of(visit_);
    Request request{.subject = route.request,
                    .body = std::move(body),
                    .headers = headers_of(visit_),
                    .key = route.sticky ? visit_.caller_name() : ""};
    request.headers.push_back({"http-method", visit_.request().method});
    const std::size_t query = target.find('?');
    request.headers.push_back({"http-path", target.substr(0, query)});
    request.headers.push_back({"http-query", query == std::string::npos ? std::string() : target.substr(query + 1)});
    auto tell = context.on_loop(life_, [this](Result<Reply> reply) { on_reply(std::move(reply)); });
    context.clients.publishing
        .request(std::move(request), route.deadline_ms == 0 ? kBrokerPatience : Millis(route.deadline_ms))
        .then([tell = std::move(tell), memory = std::move(memory), call = std::move(call)](Result<Reply> reply) {
          tell(std::move(reply));
        });
  }

  void on_reply(Result<Reply> reply) {
    if (visit_.is_revoked()) return visit_.refuse(refusals::kLoginRequired, Visit::kRevoked);
    const bool is_operators =
        !reply && (reply.error().code == ErrorCode::unauthorized || reply.error().code == ErrorCode::no_responders);
    is_operators ? target_.problem.raise(target_.what, reply.error()) : target_.problem.clear();
    visit_.has_met_outage =
        !reply && (reply.error().code == ErrorCode::not_connected || reply.error().code == ErrorCode::connection_lost);
    if (!reply) return visit_.refuse(refusal_of_request(reply.error()), reply.error().message);
    auto head = head_of(*reply, visit_.route->given);
    if (!head)
      return visit_.refuse(refusals::kBadAnswer,
                           "the reply's http-status is not 200 to 599, or a header has a control character");
    if (reply->body.size() > web::kFullBytes && !hold_answer(reply->body.size()))
      return visit_.refuse(refusals::kOverloaded, "the gateway holds as many bodies as it may, and drops the reply");
    reply_ = std::move(reply->body);
    unsent_ = reply_;
    visit_.answer(head->status, std::move(head->fields), reply_.size());
    write_on();
  }

  void write_on() {
    do {
      const std::string_view piece = unsent_.substr(0, 4 * web::kFullBytes);
      unsent_.remove_prefix(piece.size());
      visit_.write(piece, unsent_.empty());
    } while (!visit_.exchange.is_full());
    visit_.exchange.when_drained([this] { write_on(); });
  }

  RequestTarget& target_;
  std::string reply_;
  std::string_view unsent_;
};

void RequestTarget::serve(Visit& visit) { visit.begin<Requesting>(*this).read(); }

}  // namespace

std::unique_ptr<Target> make_request_target(Targets& targets, const std::string& name, const Route& route) {
  return std::make_unique<RequestTarget>(targets, name, route);
}

}  // namespace sluice::gateway
