// See cluster.h: attempts to connect.
//
// One step (a tenth of the time that there is) after an attempt began, the next one begins beside it: at the next
// address of the name, and at the next broker. cluster_identity.cc says which one is taken. A slow address is tried until
// connect_timeout is over, since it may be the only one that answers. That time begins after the look-up of the name,
// which has the limits of the system.
//
// An attempt is refused if the node rejects the login, or the client rejects the certificate. A client that was never
// connected reports this at once. Any other keeps trying, because its file may get a new secret.
#include <fmt/format.h>

#include <algorithm>

#include "client/core/cluster.h"

namespace sluice {
namespace {

constexpr int kSteps = 10;
constexpr Nanos kComplainEvery = std::chrono::minutes(1);
constexpr std::size_t kMostComplaints = 16;

Error not_connected(std::string why, ErrorCause cause = ErrorCause::none) {
  return make_error(ErrorCode::not_connected, std::move(why), true).with_detail({cause});
}

}  // namespace

/// The addresses of one broker, tried in order.
struct Cluster::Attempt {
  explicit Attempt(Clock& on) : clock(on) {}
  ~Attempt() {
    for (const Clock::TimerId timer : {timeout, next_step})
      if (timer != 0) clock.cancel(timer);
    for (auto& give_up : connecting)
      if (give_up) give_up();
    for (const ConnectionPtr& connection : greeting)
      connection->close(make_error(ErrorCode::closed, "another attempt to connect was faster"));
  }
  /// One machine often has an address of IPv4 and one of IPv6.
  bool names_several_machines() const {
    const auto v6 =
        std::ranges::count_if(addresses, [](const std::string& one) { return one.find(':') != std::string::npos; });
    return v6 > 1 || std::ssize(addresses) - v6 > 1;
  }
  std::size_t answers() const { return static_cast<std::size_t>(std::ranges::count_if(greeting, &Connection::ready)); }
  bool awaits_answers() const {
    return answers() == 0 || (names_several_machines() && failed + answers() < addresses.size());
  }

  Clock& clock;
  SteadyTime began{0}, resolved{0}, deadline{0};
  std::vector<std::string> addresses;
  std::size_t tried = 0;                           ///< of the addresses
  std::size_t failed = 0;                          ///< of those
  std::size_t handshakes = 0;                      ///< of TLS, under way
  std::vector<UniqueFunction<void()>> connecting;  ///< calling one gives it up; of those that are over it does nothing
  std::vector<ConnectionPtr> greeting;             ///< connected, and not admitted yet
  Clock::TimerId timeout = 0, next_step = 0;
};

std::string Cluster::Link::name() const { return is_socket() ? entry->path() : fmt::format("{}:{}", host, port); }

Nanos Cluster::step() const { return Nanos(std::min(options_.connect_timeout, options_.timeout)) / kSteps; }

void Cluster::dial(Link& link) {
  if (closed_ || link.attempt || link.timer != 0 || (link.connection && !link.connection->closed())) return;
  if (is_connected_to(link.node)) return;
  refresh_entry(link);
  if (closed_) return;  // by the log's function
  link.attempt = std::make_shared<Attempt>(runtime_.clock());
  link.attempt->began = runtime_.clock().steady();
  if (next_broker_ == 0)
    next_broker_ = runtime_.clock().call_after(step(), [this] {
      next_broker_ = 0;
      dial_next_broker();
    });
  if (link.is_socket()) return dial_addresses(link, {link.entry->path()});
  link.attempt->next_step = runtime_.clock().call_after(step(), [this, &link] {
    link.attempt->next_step = 0;
    last_error_ = not_connected(fmt::format("the look-up of the name '{}' has got no answer yet", link.host),
                                ErrorCause::name_lookup);
  });
  runtime_.resolve(
      link.host, [this, weak = std::weak_ptr(link.attempt), &link](base::Result<std::vector<std::string>> addresses) {
        if (weak.expired()) return;
        if (!addresses)
          return attempt_failed(link,
                                not_connected(fmt::format("{}:{}: {}", link.host, link.port, addresses.error().message),
                                              ErrorCause::name_lookup));
        if (link.attempt->next_step == 0) last_error_ = says_nothing(link);  // the look-up is not to blame any more
        dial_addresses(link, std::move(*addresses));
      });
}

void Cluster::dial_addresses(Link& link, std::vector<std::string> addresses) {
  link.attempt->addresses = std::move(addresses);
  link.attempt->resolved = runtime_.clock().steady();
  link.attempt->deadline = link.attempt->resolved + options_.connect_timeout;
  link.attempt->timeout = runtime_.clock().call_at(link.attempt->deadline, [this, &link] {
    link.attempt->timeout = 0;
    attempt_failed(link, says_nothing(link));
  });
  dial_next_address(link);
}

void Cluster::refresh_entry(Link& link) {
  if (statistics_.connects + statistics_.connect_failures == 0) return;  // it was read a moment ago
  if (const Result<void> read = link.entry->refresh(); !read)
    complain(LogLevel::warn, read.error().message + "; the client uses what it has read before");
  if (!link.follows_entry) return;
  link.host = link.entry->address().host;
  link.port = link.entry->address().port;
}

bool Cluster::has_other_addresses() const {
  return links_.size() > 1 || (links_.front()->attempt && links_.front()->attempt->names_several_machines());
}

void Cluster::dial_all() {
  for (auto& link : links_) {
    if (closed_) return;
    if (link->timer != 0) runtime_.clock().cancel(std::exchange(link->timer, 0));
    dial(*link);
    while (link->attempt && link->attempt->names_several_machines() &&
           link->attempt->tried < link->attempt->addresses.size())
      dial_next_address(*link);
  }
}

SteadyTime Cluster::answers_due(SteadyTime dialled_by) const {
  SteadyTime due{0};
  for (const auto& link : links_)
    if (link->attempt && link->attempt->began <= dialled_by && link->attempt->awaits_answers())
      due = std::max(due, std::max(link->attempt->began, link->attempt->resolved) + step() * 3 / 2);
  return due;
}

/// Any broker was looked for, and there is one. Beside a single node, a slow address may still turn out to be a cluster.
void Cluster::end_needless_attempts() {
  for (auto& link : links_)
    if (link->attempt && link->node.value == 0 && (in_cluster_ || link->attempt->answers() > 0)) link->attempt.reset();
}

/// A broker that is slow does not keep the client from the others.
void Cluster::dial_next_broker() {
  if (!wanted()) return;
  for (auto& link : links_)
    if (link->connection && link->connection->ready()) return;
  for (auto& link : links_)
    if (!link->attempt && link->timer == 0) return dial(*link);
}

void Cluster::dial_next_address(Link& link) {
  Attempt& attempt = *link.attempt;
  if (attempt.next_step != 0) runtime_.clock().cancel(std::exchange(attempt.next_step, 0));
  if (attempt.tried == attempt.addresses.size()) return;
  const std::string& address = attempt.addresses[attempt.tried++];
  if (attempt.tried < attempt.addresses.size())
    attempt.next_step = runtime_.clock().call_after(step(), [this, &link] {
      link.attempt->next_step = 0;
      dial_next_address(link);
    });
  Dialled done = [this, weak = std::weak_ptr(link.attempt),
                  &link](base::Result<std::unique_ptr<broker::Stream>> stream) {
    if (weak.expired()) return;
    if (stream) return reached(link, std::move(*stream));
    if (link.is_socket() && stream.error().code == Errc::config)
      return attempt_refused(link, to_public(stream.error()));
    address_failed(link, not_connected(stream.error().message));
  };
  auto give_up = link.is_socket() ? runtime_.dial_socket(address, std::move(done))
                                  : runtime_.dial(address, link.port, std::move(done));
  attempt.connecting.push_back(std::move(give_up));
}

Error Cluster::says_nothing(const Link& link) {
  if (link.attempt->greeting.empty() && link.attempt->handshakes == 0)
    return not_connected(fmt::format("{} does not answer", link.name()));
  if (link.attempt->greeting.empty())
    return not_connected(
        fmt::format("{} accepts connections and has not finished the TLS handshake: its machine may be overloaded, or "
                    "it waits for a majority of its cluster",
                    link.name()),
        ErrorCause::slow_handshake);
  return not_connected(
      fmt::format("{} accepts connections and does not answer: is it the native address of a broker? "
                  "A node of a cluster answers only when a majority has started",
                  link.name()));
}

void Cluster::reached(Link& link, std::unique_ptr<broker::Stream> stream) {
  if (!link.entry->tls()) return greet(link, std::move(stream));
  ++link.attempt->handshakes;
  if (!link.refusal) last_error_ = says_nothing(link);  // for who gives up before there is an answer
  Dialled done = [this, weak = std::weak_ptr(link.attempt),
                  &link](base::Result<std::unique_ptr<broker::Stream>> secure) {
    if (weak.expired()) return;
    --link.attempt->handshakes;
    if (secure) return greet(link, std::move(*secure));
    const base::Error& why = secure.error();
    if (why.code == Errc::config || why.code == Errc::unsupported) return attempt_refused(link, to_public(why));
    address_failed(link, caused_by(to_public(why), ErrorCode::not_connected, true));
  };
  link.attempt->connecting.push_back(
      runtime_.secure(*link.entry->tls(), std::move(stream), link.host, std::move(done)));
}

void Cluster::greet(Link& link, std::unique_ptr<broker::Stream> stream) {
  const native::ConnectionLine& line = link.entry->line();
  const bool may_be_plain = stream->local() && line.tls == native::ConnectionLine::Tls::off;
  if (!line.secret.empty() && !stream->encrypted() && !may_be_plain)
    return attempt_refused(
        link, make_error(ErrorCode::unauthenticated,
                         "the client sends no secret to another machine in plaintext; the connection line needs "
                         "?ca=sha256:HASH, ?ca=file:PATH or ?tls=on"));
  try {
    auto connection = std::make_shared<Connection>(runtime_, *this, std::move(stream), statistics_);
    link.attempt->greeting.push_back(connection);
    if (!link.refusal) last_error_ = says_nothing(link);
    connection->start(options_.name, line, link.attempt->deadline);
  } catch (const std::bad_alloc&) {
    attempt_failed(link, not_connected(fmt::format("there is no memory for a connection to {}", link.name())));
  }
}

void Cluster::address_failed(Link& link, Error why) {
  if (why.code == ErrorCode::unauthenticated) return attempt_refused(link, why);
  // A name is told beside the address that was tried.
  const std::string asked = link.name();
  if (why.message.find(asked) == std::string::npos) why.message = asked + ": " + why.message;
  if (++link.attempt->failed == link.attempt->addresses.size()) return attempt_failed(link, std::move(why));
  last_error_ = std::move(why);
  judge_candidates_at(runtime_.clock().steady());
  dial_next_address(link);
}

void Cluster::attempt_refused(Link& link, const Error& why) {
  const std::string name = link.name();
  const Error error =
      caused_by(why, ErrorCode::unauthenticated, false, why.message.find(name) == std::string::npos ? name + ": " : "");
  const bool awaited = statistics_.connects == 0 && !waiters_.empty();
  attempt_failed(link, error);
  if (!awaited) complain(LogLevel::error, error.message + "; the client keeps trying");
}

/// Logs a line about a problem that each attempt meets again.
void Cluster::complain(LogLevel level, const std::string& line) {
  const SteadyTime now = runtime_.clock().steady();
  if (now >= complain_again_) {
    complain_again_ = now + kComplainEvery;
    complaints_.clear();
  }
  if (complaints_.size() < kMostComplaints && complaints_.insert(line).second) log(level, line);
}

void Cluster::attempt_failed(Link& link, Error why) {
  const auto over = std::exchange(link.attempt, nullptr);
  link.refusal = why.code == ErrorCode::unauthenticated ? std::optional(why) : std::nullopt;
  last_error_ = std::move(why);
  ++statistics_.connect_failures;
  judge_candidates_at(runtime_.clock().steady());
  retry_later(link);
}

/// Whether it is of an attempt, which is over if the connection was welcomed, and goes on without it if it `failed`.
bool Cluster::greeted(Connection& connection, const Error* failed) {
  for (auto& link : links_) {
    if (!link->attempt) continue;
    auto& greeting = link->attempt->greeting;
    const auto found = std::ranges::find(greeting, &connection, &ConnectionPtr::get);
    if (found == greeting.end()) continue;
    ConnectionPtr held = std::move(*found);
    greeting.erase(found);
    if (failed) {
      runtime_.defer([held = std::move(held)] {});
      address_failed(*link, *failed);
      return true;
    }
    link->connection = std::move(held);
    link->attempt.reset();
    return true;
  }
  return false;
}

void Cluster::retry_later(Link& link) {
  if (closed_ || link.timer != 0) return;
  log(LogLevel::debug, fmt::format("{}; again in a moment", last_error_.message));
  const Nanos least = options_.reconnect_least, most = options_.reconnect_most;
  link.pause = std::clamp(2 * link.pause, least, std::max(least, most));
  const auto half = static_cast<std::uint64_t>(std::max<std::int64_t>(link.pause.count() / 2, 1));
  const Nanos pause = link.pause / 2 + Nanos(static_cast<std::int64_t>(runtime_.random().below(half)));
  link.timer = runtime_.clock().call_after(pause, [this, &link] {
    link.timer = 0;
    // A node that is down is dialled again when somebody needs it.
    const bool is_needless =
        link.learned && std::ranges::find(nodes_, link.node) == nodes_.end() &&
        std::ranges::any_of(links_, [](const auto& other) { return other->connection && other->connection->ready(); });
    if (wanted() && !is_needless) dial(link);
  });
  link.failed = true;
  try_others();
}

/// One broker that is away does not keep the client from the others.
void Cluster::try_others() {
  if (!wanted()) return;
  bool all_failed = true;
  for (auto& link : links_) {
    if (link->connection && link->connection->ready()) return;
    all_failed &= link->failed;
  }
  for (auto& link : links_) dial(*link);
  if (!all_failed || statistics_.connects != 0) return;
  const auto refused = std::ranges::find_if(links_, [](const auto& link) { return link->refusal.has_value(); });
  if (refused != links_.end())
    last_error_ = *(*refused)->refusal;
  else if (options_.wait_for_broker)
    return;
  auto waiters = std::exchange(waiters_, {});
  for (auto& [id, waiter] : waiters) {
    runtime_.clock().cancel(waiter.timer);
    waiter.done(last_error_);
  }
}

}  // namespace sluice
