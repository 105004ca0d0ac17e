#include "client/gateway/nats/session.h"

#include <fmt/format.h>

#include "protocol/base/base64.h"
#include "protocol/transport/net/tls.h"

namespace sluice::gateway::nats {
namespace {

constexpr Nanos kConnectWithin = std::chrono::seconds(10), kPingEvery = std::chrono::seconds(20);
constexpr Nanos kLongestHold = std::chrono::seconds(2), kLastWordsWithin = std::chrono::seconds(2);
/// It counts only while other clients wait for that memory.
constexpr Nanos kLargeMessageWithin = std::chrono::seconds(2);
constexpr unsigned kMostOpenPings = 2;
constexpr std::size_t kMostInputBytes = 256U << 20;
constexpr std::string_view kWrongLogin = "Authorization Violation";

}  // namespace

Session::Session(Connections& all, Switchboard& board, BrokerLogins& logins, Listening& at, web::StreamPtr stream,
                 std::shared_ptr<void> newcomer)
    : Connection(all, std::move(stream)),
      board_(board),
      logins_(logins),
      at_(at),
      newcomer_(std::move(newcomer)),
      next_ping_(hub_.clock.steady() + kConnectWithin) {}

// NOLINTNEXTLINE(bugprone-exception-escape): only a lack of memory throws, and that ends the process anyway.
Session::~Session() {
  life_.renew();
  while (!subscriptions_.empty()) Session::unsubscribe(subscriptions_.begin()->first);
  board_.end_duties_of(*this);
  if (caller_) --user->connections;
}

// ---- The greeting ----

bool Session::is_confidential() const { return stream_->encrypted() || stream_->local(); }

void Session::greet() {
  if (logins_.needs_login() == false) user = hub_.users.get({});
  if (user || at_.begin_tls || is_confidential()) return send_info();
  // The client would answer INFO with its secret.
  hub_.report({"nats_needs_tls",
               "the NATS port has turned away a client within the last 5 minutes: logins need TLS beyond loopback",
               "Start the gateway with --tls-cert and --tls-key"});
  close("tls_required", "the gateway has no certificate");
}

void Session::send_info() {
  const Options& own = hub_.context.options;
  const web::IpAddress address = web::IpAddress::of_peer(stream_->peer()).value_or(web::IpAddress());
  const char* const tls = stream_->local() ? R"(,"tls_available":true)" : R"(,"tls_required":true)";
  send(fmt::format(
      R"(INFO {{"server_id":"{:016X}","server_name":"{}-{:06x}","version":"2.10.0","go":"none","host":"{}","port":{},)"
      R"("client_id":{},"client_ip":"{}","proto":1,"headers":true,"max_payload":{}{}{}{}}})"
      "\r\n",
      hub_.context.run, own.machine, hub_.context.run >> 40, at_.host, at_.port, id, address.text(),
      own.nats.max_payload_bytes, user && !caller_ ? "" : R"(,"auth_required":true)", at_.begin_tls ? tls : "",
      ends_ == SteadyTime::max() ? "" : R"(,"ldm":true)"));
}

void Session::on_drained() {
  if (state_ == State::greeting) read(1);  // TLS can begin only while no write is under way
  if (state_ == State::ending && unstored_bytes + unanswered_bytes == 0) close();
}

void Session::on_first_bytes() {
  if (std::byte(input_.unused().front()) != broker::kHandshakeRecord)
    return at_.begin_tls && !is_confidential() ? end_with("tls_required", "Secure Connection - TLS Required")
                                               : run_commands();
  if (!at_.begin_tls) return close("protocol", "it speaks TLS, and the gateway has no --tls-cert");
  const auto begun = at_.begin_tls(stream_, as_bytes(std::exchange(input_.unused(), {})));
  begun ? read(1) : close("limit", begun.error().message);
}

// ---- Commands ----

void Session::read(std::size_t wanted_bytes) {
  const MutableByteSpan room = input_.room(wanted_bytes, all_.input_memory, kMostInputBytes);
  if (room.empty()) {
    all_.input_lacked = hub_.clock.steady();
    return resume_.set(Millis(10));
  }
  large_since_ = input_.is_large() ? std::min(large_since_, hub_.clock.steady()) : SteadyTime::max();
  state_ = State::reading;
  stream_->read_some(room, [this](const base::Result<std::size_t>& bytes) {
    if (!bytes) return bytes.error().code == Errc::malformed ? close("protocol", bytes.error().message) : close();
    if (state_ == State::ending) return;
    if (*bytes == 0) return end();
    state_ = State::waiting;
    input_.received(*bytes);
    std::exchange(has_spoken_, true) ? run_commands() : on_first_bytes();
  });
}

void Session::run_commands() {
  // One read can have thousands of messages, each for thousands of subscribers.
  constexpr std::uint64_t kDeliveriesOfATurn = 20'000;
  const auto work = [this] { return hub_.figures.delivered + hub_.unfit_matches; };
  const std::uint64_t turn_ends = work() + kDeliveriesOfATurn;
  hub_.wanted_pause = {};
  while (state_ == State::waiting && !is_closed()) {
    const Command command = parse_command(input_.unused(), user ? hub_.options.max_payload_bytes : kMostLineBytes);
    if (command.verb == Verb::incomplete)
      return hub_.wanted_pause > Nanos(0) ? resume_.set(hub_.wanted_pause) : read(command.size_bytes);
    if (work() > turn_ends) return resume_.set(std::max(hub_.wanted_pause, Nanos(1)));
    open_pings_ = 0;
    if (!run(command)) return;
    input_.unused().remove_prefix(command.size_bytes);
  }
}

bool Session::run(const Command& command) {
  if (!user && command.verb != Verb::connect) return end_with("login", kWrongLogin, "it has sent no CONNECT"), false;
  // An UNSUB waits, too. Otherwise a client could begin subscriptions at the broker faster than these end.
  if (!hold_.expired() && (command.verb == Verb::pub || command.verb == Verb::hpub || command.verb == Verb::ping ||
                           (command.verb == Verb::unsub && command.count == 0))) {
    if (hub_.clock.steady() < hold_ends_) return resume_.set(hold_ends_ - hub_.clock.steady()), false;
    hold_.reset();
  }
  switch (command.verb) {
    case Verb::pub:
    case Verb::hpub: return publish(command);
    case Verb::sub: subscribe(command); break;
    case Verb::unsub:
      if (const auto found = subscriptions_.find(command.text); found != subscriptions_.end()) {
        found->second.most = command.count;
        if (found->second.delivered >= command.count) unsubscribe(command.text);
      }
      acknowledge();
      break;
    case Verb::ping: send("PONG\r\n"); break;
    case Verb::connect: connect(command.text); break;
    case Verb::wrong: end_with("protocol", command.text); break;
    default: break;
  }
  return true;
}

void Session::acknowledge() {
  if (options.verbose) send("+OK\r\n");
}

bool Session::publish(const Command& command) {
  const Msg& msg = command.msg;
  if (command.verb == Verb::hpub && !options.headers)
    return end_with("protocol", kUnknownOperation, "HPUB needs `headers` in CONNECT"), false;
  const bool is_limited = user->produced.is_limited();
  if (const Nanos delay = is_limited ? user->produced.delay(hub_.clock.steady()) : Nanos(0); delay > Nanos(0))
    return resume_.set(delay), false;
  if (!board_.publish(*this, msg)) return resume_.set(Millis(1)), false;
  if (is_limited) user->produced.charge(command.size_bytes, hub_.clock.steady());
  return true;
}

Hold Session::hold() {
  hold_ends_ = hub_.clock.steady() + kLongestHold;
  Hold held = hold_.lock();
  if (!held)
    hold_ = held = Hold(this, life_.guard([this](void*) {
      if (resume_.is_set()) resume_.set({});
    }));
  return held;
}

void Session::subscribe(const Command& command) {
  const std::string_view pattern = command.msg.subject;
  if (subscriptions_.contains(command.text)) return acknowledge();
  if (pattern.size() > kMostLineBytes || !is_valid_pattern(pattern)) return send("-ERR 'Invalid Subject'\r\n");
  const std::size_t most = hub_.options.subscriptions / 4;
  const std::string objection = subscriptions_.size() < most
                                    ? board_.objection_to_subscription(*user, pattern, command.queue_group)
                                    : fmt::format("a connection takes {} subscriptions", most);
  if (!objection.empty()) return refuse("Subscription", pattern, command.queue_group, objection);
  acknowledge();
  auto& [sid, subscription] = *subscriptions_.emplace(command.text, Subscription{*this}).first;
  subscription.sid = sid;
  board_.subscribe(subscription, pattern, command.queue_group, hold());
}

void Session::unsubscribe(std::string_view sid) {
  const auto found = subscriptions_.find(sid);
  board_.unsubscribe(found->second);
  subscriptions_.erase(found);
}

// ---- The login ----

void Session::connect(std::string_view json) {
  const std::optional<Connect> given = parse_connect(json);
  if (!given) return end_with("protocol", kUnknownOperation, "its CONNECT is malformed");
  options = given->options;
  const std::string text = given->user.empty() ? given->secret : to_base64(given->user + ":" + given->secret);
  const auto login = logins_.identify({given->user.empty() ? Credential::Form::bearer : Credential::Form::basic, text},
                                      is_confidential(), refusals::kLoginRequired);
  if (!login) return refuse_login(login.error());
  const UserPtr named = hub_.users.get(login->caller ? holder_of(*login->caller) : "");
  if (user && user != named) return end_with("login", kWrongLogin, "a connection can't change its user");
  if (login->caller && !caller_) {
    if (named->connections >= named->most_connections)
      return close("limit",
                   fmt::format("{} has all {} connections of its `auth limit`", named->principal, named->connections));
    ++named->connections;
  }
  user = named;
  caller_ = login->caller;
  if (options.protocol != 0 && options.protocol != 1) return end_with("protocol", "invalid client protocol");
  if (options.no_responders && !options.headers) return end_with("protocol", "no responders requires headers support");
  newcomer_.reset();
  next_ping_ = hub_.clock.steady() + kPingEvery;
  acknowledge();
}

void Session::refuse_login(const Stranger& stranger) {
  // During an outage, the secret may be newer than the gateway's copy of the users.
  if (is_passing(stranger.refusal) || !logins_.is_current()) return close("logins_unavailable", stranger.cause);
  end_with("login", kWrongLogin, stranger.cause);
}

void Session::review_login() {
  if (!user || is_closed()) return;
  if (logins_.needs_login() != (caller_ != nullptr)) return close("login", "the broker has turned logins on or off");
  if (!caller_) return;
  if (hub_.clock.wall().count() >= caller_->expires_ms) return end_with("login", "User Authentication Expired");
  const auto login = logins_.identify({caller_->form, caller_->credential}, true, refusals::kLoginRequired);
  if (!login) return refuse_login(login.error());
  if (holder_of(*login->caller) != user->holder) return close("login", "its roles have changed");
  if (login->caller->expires_ms < caller_->expires_ms) caller_ = login->caller;
}

// ---- The end ----

void Session::look() {
  const SteadyTime now = hub_.clock.steady();
  if (state_ == State::ending) return now >= ends_ ? close() : is_drained() ? on_drained() : void();
  if (now >= ends_) wind_down();
  if (caller_ && hub_.clock.wall().count() >= caller_->expires_ms) return review_login();
  if (state_ == State::reading && large_since_ < all_.input_lacked - kLargeMessageWithin)
    return close("slow", "the memory for large messages is full, and it sends its own too slowly");
  if (now < next_ping_) return;
  if (newcomer_) return close("no_connect", "it has sent no CONNECT in time");
  next_ping_ = now + kPingEvery;
  if (state_ == State::waiting) open_pings_ = 0;  // its PONG may be among the unread bytes
  open_pings_++ < kMostOpenPings ? send("PING\r\n") : end_with("stale", "Stale Connection");
}

void Session::end_after(Nanos time) {
  if (newcomer_) return close();
  ends_ = std::min(ends_, hub_.clock.steady() + time);
  if (options.protocol == 1 && state_ != State::ending) send_info();
}

/// The other members of its queue groups take over first, so that it can answer its last requests. An only member serves to its end.
void Session::wind_down() {
  constexpr Nanos kLastRepliesWithin = Millis(250);
  const SteadyTime now = hub_.clock.steady();
  if (!has_left_groups_) {
    if (std::ranges::any_of(duties, [](const RosterEntry& one) { return static_cast<const Duty&>(one).is_job(); }))
      return;
    has_left_groups_ = true;
    ends_ = now + kLastRepliesWithin;
    for (auto next = subscriptions_.begin(); next != subscriptions_.end();)
      if (const Subscription& one = next++->second; board_.has_substitute(one)) unsubscribe(one.sid);
  } else if (duties.empty() && state_ != State::waiting) {
    // A close between two commands loses nothing. A client that never pauses gets only its last acknowledgements.
    if (unstored_bytes + unanswered_bytes == 0 && input_.unused().empty() && !stream_->has_unread() && is_drained())
      return close();
    if (now < ends_ + kLastWordsWithin) return;
    state_ = State::ending;
    ends_ = now + kLastWordsWithin;
  }
}

void Session::end_with(const char* cause, std::string_view error, std::string_view why) {
  if (state_ != State::ending) {
    note_end(cause, why.empty() ? error : why);
    send(fmt::format("-ERR '{}'\r\n", error));
  }
  end();
}

void Session::end() {
  state_ = State::ending;
  ends_ = std::min(ends_, hub_.clock.steady() + kLastWordsWithin);
  while (!subscriptions_.empty()) unsubscribe(subscriptions_.begin()->first);
  board_.end_duties_of(*this);
  if (is_drained()) close();
}

}  // namespace sluice::gateway::nats
