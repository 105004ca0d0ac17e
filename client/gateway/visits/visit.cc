#include "client/gateway/visits/visit.h"

#include <map>
#include <tuple>

#include "client/gateway/visits/cors.h"

namespace sluice::gateway {

Visit::Visit(Desk& at, web::Exchange& of)
    : desk(at),
      exchange(of),
      remote(Remote::of(of.peer(), of.request().fields, at.context.options.trusted_proxies)),
      trace(of.request().fields, at.random, at.context.options.trace_ratio),
      began_(at.context.clock.steady()) {}

Visit::~Visit() {
  work_.reset();
  if (!is_answered()) {
    status_ = 499;  // as nginx logs it
    reason_ = "caller_left";
    count(status_);
  }
  if (end_) --route->counts->streams;
  if (!desk.context.options.access_log) return;
  if (!dropped.empty())
    detail_.append(detail_.empty() ? "" : "; ")
        .append("the gateway dropped ")
        .append(dropped)
        .append(", because it may be a credential of Sluice");
  const std::string_view none;
  desk.log.write({.route = route ? route->name : none,
                  .method = request().method,
                  .path = request().path(),
                  .status = status_,
                  .reason = reason_,
                  .detail = detail_,
                  .took = age(),
                  .bytes_in = bytes_in_,
                  .bytes_out = bytes_out_,
                  .principal = principal(),
                  .address = remote.address_text,
                  .service = !route                         ? none
                             : route->given.request.empty() ? route->given.service
                                                            : route->given.request,
                  .version = version,
                  .instance = instance,
                  .trace_id = trace.id(),
                  .retried_from = retried_from});
}

void Visit::count(int status) {
  if (std::exchange(is_counted_, true)) return;
  const SteadyTime now = desk.context.clock.steady();
  (route ? *route->counts : desk.without_route).count(status, reason_, caller_name(), now - began_, now);
  const std::string_view reason = has_met_outage ? kOutageReason : reason_;
  if (route) route->counts->sorter.take({request(), caller_name(), status, reason, waited_for_target(now)}, now);
  if (!tally) return;
  if (status < 500 && !reason_.empty() && !has_reached_target)
    return desk.meter.end(*std::exchange(tally, nullptr), Meter::Outcome::refused);
  desk.meter.end(*tally, status < 500 ? Meter::Outcome::served : Meter::Outcome::failed);
  tally->usage.bytes_in += bytes_in_;
}

Nanos Visit::waited_for_target(SteadyTime now) const {
  const bool is_asked = has_reached_target || !instance.empty();
  return is_asked && request().length == bytes_in_ ? now - last_input_ : Nanos(0);
}

void Visit::note_if_overdue() {
  if (route && !is_counted_ && !is_overdue_)
    is_overdue_ = route->counts->sorter.take_if_overdue(waited_for_target(desk.context.clock.steady()));
}

void Visit::count_input(std::size_t bytes) {
  if (!is_counted_) last_input_ = desk.context.clock.steady();
  bytes_in_ += bytes;
  if (tally && is_counted_) tally->usage.bytes_in += bytes;
}

void Visit::answer(int status, web::Fields fields, web::Length length) {
  status_ = status;
  count(status);
  if (route) add_cors_fields(route->given, request(), fields);
  exchange.answer(status, fields, length);
}

void Visit::count_output(std::size_t bytes) {
  bytes_out_ += bytes;
  if (tally) tally->usage.bytes_out += bytes;
}

void Visit::write(std::string_view piece, bool last) {
  count_output(piece.size());
  exchange.write(piece, last);
}

void Visit::write_shared(const SharedBytes& piece, bool last) {
  count_output(piece.size());
  exchange.write_shared(piece, last);
}

void Visit::reply(WholeAnswer whole) {
  answer(whole.status, std::move(whole.fields), whole.body.size());
  write(whole.body, true);
}

bool Visit::note_refusal(int status, std::string_view reason, std::string detail) {
  reason_ = reason;
  detail_ = std::move(detail);
  count(status);
  if (!is_answered()) return true;
  route->counts->count_error(status_ < 500 && status >= 500, reason_);
  // Each restart of a service cuts off its streams and tunnels.
  if (status_ < 500 && status >= 500 && !end_) route->counts->sorter.take_failure(std::string(reason_));
  exchange.abort();
  return false;
}

void Visit::refuse_with(WholeAnswer whole, std::string_view reason, std::string detail) {
  if (note_refusal(whole.status, reason, std::move(detail))) reply(std::move(whole));
}

void Visit::refuse(const Refusal& refusal, std::string detail, web::Fields fields) {
  if (!note_refusal(refusal.status, refusal.reason, std::move(detail))) return;
  const bool is_stream = route && route->target ? !route->given.stream.empty() : asks_for_events(request());
  reply(is_stream && is_passing(refusal) ? retry_answer_for(refusal, desk.random.next(), std::move(fields))
                                         : answer_for(refusal, trace.id(), std::move(fields)));
}

void Visit::last_until(UniqueFunction<void(Ending)> end) {
  ++route->counts->streams;
  end_ = std::make_unique<Deadline>(desk.context.clock, [this, end = std::move(end)]() mutable {
    end(desk.context.clock.steady() < ending_at_ ? Ending::expired : *ending_);
  });
  plan_end();
}

void Visit::end_lasting(Ending why, Nanos after) {
  ending_ = std::max(why, ending_.value_or(why));
  ending_at_ = std::min(ending_at_, desk.context.clock.steady() + after);
  plan_end();
}

void Visit::renew(CallerPtr same) {
  caller = std::move(same);
  plan_end();
}

void Visit::plan_end() {
  constexpr Millis kNever = std::chrono::days(3'650);
  if (!end_) return;
  const Clock& clock = desk.context.clock;
  const Nanos login_left = caller ? std::min(WallTime(caller->expires_ms) - clock.wall(), kNever) : kNever;
  if (ending_ || login_left < kNever) end_->set(std::min(login_left, ending_at_ - clock.steady()));
}

std::vector<UnansweredCalls> unanswered_calls(const Roster<Visit>& visits) {
  constexpr std::size_t kMostListed = 300;
  std::map<std::tuple<std::int64_t, std::string_view, std::string_view>, UnansweredCalls> by_age;
  for (const Visit& visit : visits) {
    if (visit.is_answered() || visit.instance.empty()) continue;
    const std::int64_t waited_ms = visit.age() / Millis(1);
    if (waited_ms < kUnansweredAfterMs) continue;
    UnansweredCalls& some = by_age[{waited_ms / 1'000, visit.route->given.service, visit.version}];
    if (some.calls == 0) some = {visit.route->given.service, visit.version};
    some.waited_ms = std::max(some.waited_ms, waited_ms);
    ++some.calls;
  }
  std::vector<UnansweredCalls> youngest;
  for (auto& [key, some] : by_age)
    if (youngest.size() < kMostListed) youngest.push_back(std::move(some));
  return youngest;
}

}  // namespace sluice::gateway
