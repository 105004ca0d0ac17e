#include "tests/sim/client/asking.h"

#include <fmt/format.h>

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view kSubject = "math.double";
constexpr std::int32_t kOdd = 77, kLetGo = 500;
constexpr std::uint64_t kMostUnderWay = 40;
/// The time after a request's deadline in which the error for it must arrive.
constexpr Nanos kGrace = 10ms;

std::string reply_to(std::string_view body) { return fmt::format("{}{}", body, body); }

}  // namespace

Asking::Asking(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& asker, Process& server)
    : scheduler_(scheduler), promises_(promises), random_(seed), asker_(asker), server_(server) {}

Asking::~Asking() { alive_.reset(); }

void Asking::step(bool asking) {
  if (!serving_) serve();
  while (!put_off_.empty() && put_off_.front().first <= scheduler_.now()) {
    Invocation& late = put_off_.front().second;
    if (random_.one_in(8)) {
      // The invocation is dropped without an answer.
    } else {
      late.reply(reply_to(late.body()));
    }
    put_off_.pop_front();
  }
  if (asking ? random_.one_in(2) : !answered_in_calm_ && under_way_ == 0) ask(!asking);
}

void Asking::serve() {
  if (std::exchange(starting_, true)) return;
  const ServeOptions options{.subject = std::string(kSubject),
                             .max_in_flight = static_cast<std::uint32_t>(1 + random_.below(8))};
  const auto handler = [this, weak = std::weak_ptr(alive_)](Invocation invocation) {
    if (!weak.expired()) invoked(std::move(invocation));
  };
  server_.client.serve(options, handler, 2'000ms).then([this, weak = std::weak_ptr(alive_)](Result<Responder> made) {
    if (weak.expired()) return;
    starting_ = false;
    if (made) {
      responder_ = *made;
      serving_ = true;
    } else if (!made.error().retriable) {
      promises_.broken("a service can't be had: " + made.error().text());
    }
  });
}

void Asking::invoked(Invocation invocation) {
  ++counts_.served;
  const std::string body(invocation.body());
  if (random_.one_in(5)) return invocation.fail(kOdd, "not " + body);
  if (random_.one_in(3)) return invocation.reply(reply_to(body));
  const SteadyTime when = scheduler_.now() + Millis(random_.below(30));
  put_off_.emplace_back(put_off_.empty() ? when : std::max(when, put_off_.back().first), std::move(invocation));
}

void Asking::ask(bool calm) {
  if (under_way_ >= kMostUnderWay) return;
  ++under_way_;
  const std::uint64_t number = ++asked_;
  const std::chrono::milliseconds timeout(calm ? 2'000 : 1 + random_.below(300));
  const SteadyTime deadline = scheduler_.now() + timeout + kGrace;
  asker_.client.request({.subject = std::string(kSubject), .body = std::to_string(number)}, timeout)
      .then([this, weak = std::weak_ptr(alive_), number, calm, deadline,
             once = std::make_shared<bool>(false)](const Result<Reply>& reply) {
        if (weak.expired()) return;
        if (std::exchange(*once, true)) return promises_.broken(fmt::format("request {} ends twice", number));
        if (scheduler_.now() > deadline)
          promises_.broken(fmt::format(
              "request {} ends {} us behind its deadline", number,
              std::chrono::duration_cast<std::chrono::microseconds>(scheduler_.now() - deadline + kGrace).count()));
        ended(number, calm, reply);
      });
}

void Asking::ended(std::uint64_t number, bool calm, const Result<Reply>& reply) {
  --under_way_;
  promises_.note(3, reply ? 1 : static_cast<std::uint64_t>(reply.error().code));
  if (reply) {
    ++counts_.replies;
    answered_in_calm_ |= calm;
    if (reply->body != reply_to(std::to_string(number)))
      promises_.broken(fmt::format("request {} got the reply '{}'", number, reply->body));
    return;
  }
  switch (reply.error().code) {
    case ErrorCode::service_error:
      ++counts_.refused;
      answered_in_calm_ |= calm;
      if (reply.error().service_code != kOdd && reply.error().service_code != kLetGo)
        promises_.broken(fmt::format("request {} got code {}", number, reply.error().service_code));
      return;
    case ErrorCode::no_responders: ++counts_.unserved; return;
    case ErrorCode::responders_busy: ++counts_.busy; return;
    case ErrorCode::responder_gone: ++counts_.gone; return;
    case ErrorCode::timed_out: ++counts_.late; return;
    case ErrorCode::not_connected:
    case ErrorCode::connection_lost:
    case ErrorCode::shutting_down:
    case ErrorCode::not_ready: ++counts_.lost; return;
    default: promises_.broken(fmt::format("request {}: {}", number, reply.error().text()));
  }
}

void Asking::close() {
  put_off_.clear();
  if (!serving_) return;
  ++closing_;
  responder_.close().then([this, weak = std::weak_ptr(alive_)](const Result<void>&) {
    if (!weak.expired()) --closing_;
  });
}

}  // namespace sluice::client::sim
