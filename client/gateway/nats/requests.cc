#include "client/gateway/nats/requests.h"

#include <fmt/format.h>

#include <charconv>

#include "client/gateway/nats/headers.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::gateway::nats {
namespace {

constexpr std::string_view kErrorCodeHeader = "Nats-Service-Error-Code", kErrorHeader = "Nats-Service-Error";
constexpr std::size_t kMostUnansweredBytes = 128U << 20, kRequestOverheadBytes = 1U << 10;
constexpr std::string_view kJustStopped = "the NATS client has just stopped serving; try again";
constexpr Millis kCallPatience = std::chrono::seconds(30);
constexpr std::uint32_t kMostCallsOfASubject = 4'096;

std::vector<OwnedHeader> owned_headers_in(std::string_view block) {
  std::vector<OwnedHeader> owned;
  for (const Header& header : headers_in(block)) owned.push_back({to_utf8(header.key), std::string(*header.value)});
  return owned;
}

std::string block_without_principal(std::span<const OwnedHeader> headers) {
  std::string block;
  for (const auto& [name, value] : headers)
    if (!same_word(name, kPrincipalHeader)) add_header(block, name, value);
  return block;
}

const std::string* value_of(std::span<const OwnedHeader> headers, std::string_view name) {
  const auto found = std::ranges::find_if(headers, [&](const OwnedHeader& one) { return same_word(one.key, name); });
  return found == headers.end() ? nullptr : &found->value;
}

class NativeCall final : public Duty {
 public:
  explicit NativeCall(Invocation call) : call_(std::move(call)) {}

 private:
  bool on_reply(const Envelope& reply) override {
    std::vector<OwnedHeader> headers = owned_headers_in(reply.msg.headers);
    const std::string *const code = value_of(headers, kErrorCodeHeader), *const text = value_of(headers, kErrorHeader);
    std::int32_t number = 500;
    if (code != nullptr) std::from_chars(code->data(), code->data() + code->size(), number);
    if (code != nullptr || text != nullptr)
      call_.fail(number, to_utf8(text != nullptr ? *text : "the server has given no reason"));
    else
      call_.reply(reply.msg.body, std::move(headers));
    return true;
  }
  void on_silence() override { call_.fail(504, "the NATS client has not answered in time"); }
  void on_connection_end() override { call_.fail(502, "the NATS client has gone without an answer"); }

  Invocation call_;
};

}  // namespace

// ---- From NATS' clients ----

void Requests::call(Connection& from, const Msg& msg, bool has_listeners) {
  const Asker asker{std::string(msg.reply), from.user->id, from.id};
  const std::string subject(msg.subject);
  // Without an echo, the caller itself may be the subject's server. It would get its request back from the broker.
  if (!is_native_name(subject) || services_.contains(subject))
    return pass_reply(asker, subject, has_listeners, Error{ErrorCode::no_responders});
  if (unanswered_bytes_ >= kMostUnansweredBytes || from.unanswered_bytes >= kMostUnansweredBytes / 4)
    return pass_reply(asker, subject, has_listeners,
                      Error{ErrorCode::busy, "too many requests wait for their replies; try again"});
  const std::size_t bytes = msg.payload_bytes() + msg.reply.size() + kRequestOverheadBytes;
  unanswered_bytes_ += bytes;
  from.unanswered_bytes += bytes;
  Request request{subject, std::string(msg.body), owned_headers_in(msg.headers)};
  request.headers.push_back({std::string(kPrincipalHeader), from.user->principal});
  const auto take = hub_.context.on_loop(life_, [=, this](const Result<Reply>& reply) {
    unanswered_bytes_ -= bytes;
    if (Connection* const asking = connections_.find(asker.connection)) asking->unanswered_bytes -= bytes;
    pass_reply(asker, subject, has_listeners, reply);
    lanes_.end(subject, bytes);
  });
  lanes_.begin(
      subject, bytes, [this, take, request = std::move(request), ends = hub_.clock.steady() + kCallPatience]() mutable {
        const auto left = std::chrono::duration_cast<Millis>(ends - hub_.clock.steady());
        if (left <= Millis(0))
          return take(Result<Reply>(Error{ErrorCode::busy, "its server has not answered the earlier requests"}));
        hub_.client.request(std::move(request), left).then(take);
      });
}

void Requests::pass_reply(const Asker& asker, const std::string& subject, bool has_listeners,
                          const Result<Reply>& reply) {
  if (reply) {
    topics_.note_request(subject);
    const std::string headers = block_without_principal(reply->headers);
    if (headers.size() + reply->body.size() > hub_.options.max_payload_bytes)
      return answer_error(asker, 503, "the reply is above the gateway's --nats-max-payload");
    return router_.answer(asker, reply->body, headers);
  }
  const Error& why = reply.error();
  const bool has_no_server = why.code == ErrorCode::no_responders || why.message.ends_with(kJustStopped);
  if (why.code == ErrorCode::service_error && !has_no_server) return answer_error(asker, why.service_code, why.message);
  if (why.code == ErrorCode::unauthorized) hub_.report_missing_right("--call", subject, &User::may_call);
  if (has_listeners) return;
  if (has_no_server) return router_.answer_no_responders(asker, subject);
  const bool may_be_handled = why.code == ErrorCode::timed_out || why.code == ErrorCode::connection_lost ||
                              why.code == ErrorCode::responder_gone;
  answer_error(asker, may_be_handled ? 504 : 503, why.message);
}

void Requests::answer_error(const Asker& asker, int code, std::string text) {
  // A client without headers would take it for an empty reply.
  if (const Connection* const asking = connections_.find(asker.connection); asking && !asking->options.headers) return;
  text = to_utf8(text.substr(0, kMostLineBytes));
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  std::string headers;
  add_header(headers, kErrorCodeHeader, std::to_string(code));
  add_header(headers, kErrorHeader, text);
  router_.answer(asker, {}, headers);
}

// ---- To NATS' clients ----

Requests::Service::Service(Requests& of, const std::string& subject)
    : problem(of.hub_.context.problems), next_start(of.hub_.clock, [this, &of, subject] { of.serve(subject, *this); }) {
  of.serve(subject, *this);
}

void Requests::update(const Interest& interest, const Hold& hold) {
  if (interest.queue_group.empty() || !is_native_name(interest.pattern)) return;
  const std::string subject(interest.pattern);
  const bool has_server =
      (!interest.members.empty() && interest.user->may_serve(subject)) || router_.choose_server(subject) != nullptr;
  if (!has_server || topics_.find(subject) != nullptr) {
    services_.erase(subject);
  } else if (services_.size() < hub_.options.services || services_.contains(subject)) {
    Service& service = services_.try_emplace(subject, *this, subject).first->second;
    if (service.holds) keep(*service.holds, hold);
  } else if (!std::exchange(lacks_room_, true)) {
    hub_.report_limit(fmt::format("it serves {} subjects, so only NATS' clients reach {}", services_.size(), subject));
  }
}

void Requests::review() {
  lacks_room_ = false;
  for (const auto& [key, interest] : interests_.of(kHere)) update(interest);
}

void Requests::serve(const std::string& subject, Service& service) {
  const auto ended = [&service, subject](const Error& why) {
    service.holds.reset();
    service.problem.raise("only NATS' clients reach the servers of " + subject, why);
    service.next_start.set(is_outage(why) ? Nanos(Millis(1'000)) : kAskAgainAfter);
  };
  const auto take =
      hub_.context.on_loop(service.life, [&service, ended](const Result<std::shared_ptr<Responder>>& made) {
        if (!made) return ended(made.error());
        service.responder = *made;
        service.holds.reset();
        service.problem.clear();
      });
  const auto pass =
      hub_.context.on_loop(life_, [this, subject](Invocation call) { pass_request(subject, std::move(call)); });
  hub_.client
      .serve({subject, kMostCallsOfASubject, hub_.context.on_loop(service.life, ended)},
             [pass](Invocation call) { pass(std::move(call)); })
      .then([take](Result<Responder> made) { take(closing(std::move(made))); });
}

void Requests::pass_request(const std::string& subject, Invocation call) {
  Subscription* const server = router_.choose_server(subject);
  if (server == nullptr) return call.fail(503, kJustStopped);
  // A route or another gateway of this user has checked its own caller.
  const std::string* const told =
      call.caller() == hub_.self->principal ? value_of(call.headers(), kPrincipalHeader) : nullptr;
  std::string headers = block_without_principal(call.headers());
  add_header(headers, kPrincipalHeader, told != nullptr ? *told : call.caller());
  const std::string_view body = call.body();
  if (headers.size() + body.size() > hub_.options.max_payload_bytes)
    return call.fail(413, "the request is above the gateway's --nats-max-payload");
  topics_.note_request(subject);
  const Nanos patience = call.time_left() + std::chrono::seconds(1);  // the caller's own timeout comes first
  const std::string inbox = inboxes_.open(std::make_unique<NativeCall>(std::move(call)), server->connection, patience);
  router_.deliver_to(*server, {subject, inbox, headers, body});
}

}  // namespace sluice::gateway::nats
