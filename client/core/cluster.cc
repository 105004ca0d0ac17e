// See cluster.h.
#include "client/core/cluster.h"

#include <fmt/format.h>

#include "client/core/part_errors.h"
#include "protocol/native/values.h"

namespace sluice {

using native::Frame;
using native::FrameKind;

namespace {
constexpr Nanos kLayoutTimeout = std::chrono::seconds(10);
constexpr Nanos kLayoutAgain = std::chrono::milliseconds(100);
constexpr Nanos kAskAgain = std::chrono::milliseconds(50);
/// After this time without a connection, another node may be the coordinator.
constexpr Nanos kCoordinatorPatience = std::chrono::milliseconds(500);
/// After so long, an answer is passed on although some of its partitions have no leader.
constexpr Nanos kElectionPatience = std::chrono::seconds(3);
constexpr std::size_t kMostCoordinators = 1024;
}  // namespace

std::optional<Error> elsewhere(const Connection& connection, NodeId wanted) {
  if (wanted == NodeId() || connection.node() == wanted) return std::nullopt;
  return make_error(
      ErrorCode::unsupported,
      fmt::format(
          "this needs node {}, and an admin socket reaches only its own node; use an address or a connection line",
          wanted.value));
}

Cluster::Cluster(Runtime& runtime, const ClientOptions& options, const BrokerEntries& brokers)
    : runtime_(runtime), options_(options) {
  const auto line = std::ranges::find_if(brokers, &BrokerEntry::has_line);
  for (const auto& entry : brokers) {
    auto link = std::make_unique<Link>();
    link->host = entry->address().host;
    link->port = entry->address().port;
    link->follows_entry = entry->has_line();
    link->entry = link->follows_entry || line == brokers.end() ? entry : *line;
    links_.push_back(std::move(link));
    for (const broker::HostPort& other : entry->other_addresses()) {
      Link& further = *links_.emplace_back(std::make_unique<Link>());
      further.host = other.host;
      further.port = other.port;
      further.entry = entry;
    }
  }
}
Cluster::~Cluster() { close(); }

void Cluster::log(LogLevel level, const std::string& line) {
  if (log_) return call_program("log", [to = log_, level, line] { to(level, line); });
  standard_error_.write(level, line, runtime_.clock().steady());
}

std::string Cluster::principal() const {
  const std::lock_guard lock(principal_mutex_);
  return principal_;
}

void Cluster::close() {
  if (std::exchange(closed_, true)) return;
  alive_.reset();
  if (next_broker_ != 0) runtime_.clock().cancel(next_broker_);
  if (judgement_ != 0) runtime_.clock().cancel(judgement_);
  candidates_.clear();
  const Error why = make_error(ErrorCode::closed, "the client was closed");
  for (auto& link : links_) {
    if (link->timer != 0) runtime_.clock().cancel(link->timer);
    const auto attempt = std::exchange(link->attempt, nullptr);
    if (link->connection) std::exchange(link->connection, nullptr)->close(why);
  }
  auto waiters = std::exchange(waiters_, {});
  for (auto& [id, waiter] : waiters) {
    runtime_.clock().cancel(waiter.timer);
    waiter.done(why);
  }
}

Cluster::Link* Cluster::link_of(NodeId node) {
  Link *fallback = nullptr, *avoided = nullptr;
  for (auto& link : links_) {
    if (node.value != 0 && link->node != node && !link->is_socket()) continue;
    if (link->connection && link->connection->ready()) {
      if (link->node != avoided_ && !link->connection->silent()) return link.get();
      // Beside two frozen nodes, only the one without a controller answers.
      if (!avoided || avoided->connection->silent()) avoided = link.get();
    }
    if (!fallback) fallback = link.get();
  }
  if (avoided) return node.value == 0 && runtime_.clock().steady() < shunned_until_ ? nullptr : avoided;
  if (node.value != 0 || links_.empty()) return fallback;
  return links_[next_link_++ % links_.size()].get();
}

bool Cluster::is_connected_to(NodeId node) const {
  return std::ranges::any_of(
      links_, [node](const auto& link) { return link->node == node && link->connection && link->connection->ready(); });
}

ConnectionPtr Cluster::connection(NodeId node) {
  if (closed_) return nullptr;
  Link* link = link_of(node);
  if (!link) return nullptr;
  if (link->connection && link->connection->ready()) return link->connection;
  dial(*link);
  return nullptr;
}

std::vector<ConnectionPtr> Cluster::connections() const {
  std::vector<ConnectionPtr> all;
  for (const auto& link : links_)
    if (link->connection && link->connection->ready()) all.push_back(link->connection);
  return all;
}

void Cluster::connect(NodeId node, SteadyTime deadline, Connected done) {
  if (closed_) return done(make_error(ErrorCode::closed, "the client was closed"));
  if (auto ready = connection(node)) return done(std::move(ready));
  const std::uint64_t id = ++last_waiter_;
  Waiter& waiter = waiters_[id];
  waiter.node = node;
  waiter.done = std::move(done);
  waiter.timer = runtime_.clock().call_at(deadline, [this, id] {
    auto late = waiters_.extract(id);
    late.mapped().done(
        caused_by(last_error_, ErrorCode::not_connected, true, "no node was reached in time; the last attempt: "));
  });
}

void Cluster::admit(Connection& connection) {
  const bool is_second = is_connected_to(connection.node());
  login_refusal_.reset();
  (void)greeted(connection, nullptr);
  end_needless_attempts();
  for (auto& link : links_)
    if (link->connection.get() == &connection) {
      link->node = connection.node();
      link->pause = Nanos(0);
      link->failed = false;
      link->refusal.reset();
      last_entry_ = link->entry;
      if (is_second) runtime_.defer([held = std::exchange(link->connection, nullptr)] {});
    }
  if (is_second) {
    // The address may have stood for another node, which now needs a link of its own.
    take_nodes(connection.welcome().nodes());
    connection.close(make_error(ErrorCode::closed, "another address of the node was faster"));
    return tell_observers();
  }
  ++statistics_.connects;
  {
    const std::lock_guard lock(principal_mutex_);
    const std::string& told = connection.welcome().principal();
    principal_ = told.empty() ? kAnonymousPrincipal : std::string_view(told);
  }
  if (const std::int64_t told_ms = connection.welcome().time_ms(); told_ms != 0)
    wall_at_steady_zero_ms_ = told_ms - runtime_.any_steady() / Millis(1);
  // The end of an outage has the level of its warning.
  const bool was_lost = lost_nodes_.erase(connection.node()) != 0, again = was_lost || lost_one_;
  log(again ? LogLevel::warn : LogLevel::info, fmt::format("connected to node {} at {}{}", connection.node().value,
                                                           connection.peer(), was_lost ? " again" : ""));
  take_nodes(connection.welcome().nodes());
  // Others wait about as long as this client would before they try to connect again.
  // A node that returns has no services yet, even if this client has used other nodes meanwhile.
  lost_one_ = false;
  if (again) back_until_ = runtime_.clock().steady() + Nanos(options_.reconnect_most);
  if (connection.welcome().cut_off()) shun(connection.node());
  // An admin socket reaches no other node.
  follows_nodes_ |= connection.welcome().in_cluster() && last_entry_->form() != native::BrokerForm::socket;
  abandon_avoided_question();
  if (follows_layout()) ask_layout();
  // Observers are told in a later step, and services are offered then. Requests that waited may ask one of these.
  tell_observers();
  runtime_.defer([this, weak = std::weak_ptr(alive_)] {
    if (!weak.expired()) serve_waiters();
  });
}

bool Cluster::services_may_return() const { return !closed_ && runtime_.clock().steady() < back_until_; }

void Cluster::take_nodes(const proto::Repeated<native::pb::Node>& nodes) {
  nodes_.clear();
  node_addresses_.clear();
  for (const auto& node : nodes) {
    nodes_.emplace_back(node.id());
    node_addresses_.push_back(node);
  }
  // The socket makes its client an administrator. No address would do that.
  if (!last_entry_ || last_entry_->form() == native::BrokerForm::socket) return;
  for (const auto& node : nodes) {
    // The node may have left the address that the program has given for it.
    for (auto& link : links_)
      if (link->node == NodeId(node.id()) && link->failed && !link->learned &&
          (link->host != node.host() || link->port != static_cast<int>(node.port())))
        link->node = NodeId();
    auto found = std::ranges::find(links_, NodeId(node.id()), &Link::node);
    if (found == links_.end()) {
      found = links_.insert(links_.end(), std::make_unique<Link>());
      (*found)->learned = true;
      (*found)->node = NodeId(node.id());
      (*found)->entry = last_entry_;
    }
    if (!(*found)->learned) continue;
    (*found)->host = node.host();
    (*found)->port = static_cast<int>(node.port());
  }
}

std::int64_t Cluster::wall_ms() const {
  constexpr std::int64_t kClocksDifferFromMs = 60'000;
  const std::int64_t own = runtime_.wall_ms(), zero = wall_at_steady_zero_ms_;
  const std::int64_t told = zero + runtime_.any_steady() / Millis(1);
  return zero == 0 || std::abs(own - told) < kClocksDifferFromMs ? own : told;
}

void Cluster::follow_nodes() {
  if (!std::exchange(follows_nodes_, true)) ask_layout();
}

NodeId Cluster::node_after(NodeId node) const {
  if (nodes_.size() < 2) return {};
  const auto next = std::ranges::upper_bound(nodes_, node);
  return next == nodes_.end() ? nodes_.front() : *next;
}

void Cluster::serve_waiters() {
  for (auto next = waiters_.begin(); next != waiters_.end();) {
    Link* link = link_of(next->second.node);
    if (!link || !link->connection || !link->connection->ready()) {
      ++next;
      continue;
    }
    auto waiter = waiters_.extract(next++);
    runtime_.clock().cancel(waiter.mapped().timer);
    waiter.mapped().done(ConnectionPtr(link->connection));
    if (closed_) return;
  }
}

void Cluster::lost(Connection& connection, Error why) {
  const bool refused = why.code == ErrorCode::unauthenticated && !why.retriable;
  // A secret may have been replaced while its connections go on. Then only further connections are refused.
  if (refused && (connection.node() != NodeId() || connections().empty())) {
    login_refusal_ = why;
    tell_observers();
  }
  if (refused && greeted(connection, &why)) return;
  if (why.code != ErrorCode::unsupported_version) why = caused_by(why, ErrorCode::not_connected, true);
  if (greeted(connection, &why)) return;
  ++statistics_.disconnects;
  lost_one_ = true;
  lost_nodes_.insert(connection.node());
  last_error_ = why;
  log(LogLevel::warn, fmt::format("{}", why.message));
  if (watching_ == &connection) watching_ = nullptr;
  for (auto& link : links_)
    if (link->connection.get() == &connection) {
      runtime_.defer([held = std::exchange(link->connection, nullptr)] {});
      retry_later(*link);
    }
  if (nodes_.size() > 1 && follows_layout()) ask_layout();
  tell_observers();
}

void Cluster::going_away(Connection& connection, const std::string& why) {
  log(LogLevel::info, fmt::format("node {} drains: {}", connection.node().value, why));
  if (nodes_.size() > 1 && follows_layout()) ask_layout();
  try_others();
  tell_observers();
}

void Cluster::noticed(const native::pb::Notice& notice) {
  statistics_.notices += notice.count();
  log(LogLevel::warn, fmt::format("{} ({} such failures)", notice.error().message(), notice.count()));
}

void Cluster::ask(Addressee to, Question question, Answer done) {
  const SteadyTime now = runtime_.clock().steady(), deadline = question.deadline;
  question.first_asked = question.first_asked.value_or(now);
  const bool waits_for_leaders = now - *question.first_asked < kElectionPatience;
  const auto guess = coordinators_.find(to.group);
  const bool guesses = guess != coordinators_.end() && guess->second != NodeId();
  const NodeId node = guesses ? guess->second : to.node;
  // Only `asked` is known not to be the coordinator. Other questions may have moved on to the next node meanwhile.
  auto again = [this, to, question](NodeId asked, Answer then) {
    if (!to.group.empty() && asked != NodeId()) {
      if (coordinators_.size() >= kMostCoordinators) coordinators_.clear();
      if (NodeId& next = coordinators_[to.group]; next == asked || next == NodeId()) next = node_after(asked);
    }
    runtime_.clock().call_after(kAskAgain,
                                [this, weak = std::weak_ptr(alive_), to, question, then = std::move(then)]() mutable {
                                  if (weak.expired())
                                    return then(make_error(ErrorCode::closed, "the client was closed"));
                                  ask(std::move(to), std::move(question), std::move(then));
                                });
  };
  const auto has_time = [this, deadline] { return !closed_ && runtime_.clock().steady() + kAskAgain < deadline; };
  connect(node, guesses ? std::min(deadline, now + kCoordinatorPatience) : deadline,
          [=, done = std::move(done)](Result<ConnectionPtr> connection) mutable {
            if (!connection) return guesses && has_time() ? again(node, std::move(done)) : done(connection.error());
            if (const auto apart = elsewhere(**connection, node)) return done(*apart);
            if ((question.features & ~(*connection)->welcome().features()) != 0)
              return done(make_error(ErrorCode::unsupported, "this broker is too old for it; upgrade the broker"));
            if (question.sends) ++*question.sends;
            (*connection)
                ->ask(question.kind, *question.header, {}, deadline,
                      [again, has_time, kind = question.kind, waits_for_leaders, repeatable = question.repeatable,
                       asked = (*connection)->node(), done = std::move(done)](Result<Frame> answer) mutable {
                        if (answer && waits_for_leaders && lacks_a_leader(kind, *answer) && has_time())
                          return again(NodeId(), std::move(done));
                        if (answer) return done(std::move(answer));
                        const ErrorCode code = answer.error().code;
                        if (!answer.error().retriable || code == ErrorCode::timed_out ||
                            (code == ErrorCode::connection_lost && !repeatable) || !has_time())
                          return done(std::move(answer));
                        again(code == ErrorCode::not_leader || code == ErrorCode::connection_lost ? asked : NodeId(),
                              std::move(done));
                      });
          });
}

// ---- Layout ----

const TopicLayout* Cluster::topic(const std::string& name, bool create) {
  const auto found = topics_.find(name);
  if (found != topics_.end() && found->second) return &*found->second;
  if (create) create_.insert(name);
  if (found == topics_.end()) {
    topics_.emplace(name, std::nullopt);
    ask_layout();
  }
  return nullptr;
}

const TopicLayout* Cluster::known_topic(const std::string& name) const {
  const auto found = topics_.find(name);
  return found == topics_.end() || !found->second ? nullptr : &*found->second;
}

std::optional<TopicRefusal> Cluster::refusal(const std::string& name, bool create) const {
  const auto found = refusals_.find(name);
  if (found == refusals_.end() || (create && !found->second.to_be_made)) return std::nullopt;
  return found->second;
}

void Cluster::refresh_layout() { ask_layout(); }

void Cluster::look(std::uint64_t number) {
  const std::uint64_t coming = looks_ + (!asking_layout_ ? 0 : layout_stale_ ? 2 : 1);
  if (coming < number) ask_layout();
}

void Cluster::ask_layout() {
  if (closed_) return;
  if (asking_layout_) {
    layout_stale_ = true;
    return;
  }
  asking_layout_ = true;
  layout_stale_ = false;
  const auto to_be_made = [this](const auto& topic) { return !topic.second && create_.contains(topic.first); };
  auto question = std::make_shared<native::pb::Layout>();
  // `create_missing` is for all names of a question: those that are not to be made, maybe again, have one of their own.
  const bool create = !std::exchange(others_next_, false) && std::ranges::any_of(topics_, to_be_made);
  bool others = false;
  for (const auto& topic : topics_) {
    if (to_be_made(topic) == create)
      question->add_names(topic.first);
    else
      others |= create;
  }
  question->set_create_missing(create);
  question->set_with_settings(true);
  const auto then = [this, question, others](Result<ConnectionPtr> connection) {
    const auto over = [this] {
      asking_layout_ = false;
      if (closed_) return;
      runtime_.clock().call_after(kLayoutAgain, [this, weak = std::weak_ptr(alive_)] {
        if (!weak.expired()) ask_layout();
      });
    };
    if (!connection) return over();
    layout_source_ = *connection;
    (*connection)
        ->ask(FrameKind::layout, *question, {}, runtime_.clock().steady() + kLayoutTimeout,
              [this, over, question, others, round = layout_round_, create = question->create_missing(),
               held = *connection](Result<Frame> answer) {
                native::pb::LayoutReply reply;
                if (closed_ || round != layout_round_) return;
                if (!answer || !parse_header(*answer, reply)) return over();
                asking_layout_ = false;
                const std::uint64_t look = looks_ + 1;
                if (!others) looks_ = look;
                if (create)
                  for (const auto& name : question->names()) create_.erase(std::string(name));
                take_layout(reply, look, create);
                judge_nodes(held->node());
                if (watching_ != held.get() && held->ready()) {
                  watching_ = held.get();
                  const std::uint32_t id = held->new_id();
                  native::pb::WatchLayout watch;
                  watch.set_known_revision(reply.revision());
                  const auto changed = [this](const Frame& frame) {
                    if (frame.kind == FrameKind::layout_changed) ask_layout();
                  };
                  held->listen(id, changed, false);
                  held->send(FrameKind::watch_layout, id, watch);
                }
                const bool again = layout_stale_;
                others_next_ = others;
                if (again || others) ask_layout();
                if (others) layout_stale_ = again;
              });
  };
  connect(NodeId(0), runtime_.clock().steady() + kLayoutTimeout, then);
}

void Cluster::take_layout(const native::pb::LayoutReply& reply, std::uint64_t look, bool made_missing) {
  take_nodes(reply.nodes());
  in_cluster_ |= reply.group_leaders_size() > 0;
  group_leaders_.clear();
  for (const std::int32_t leader : reply.group_leaders()) group_leaders_.emplace_back(leader);
  for (const auto& told : reply.topics()) {
    auto id = native::to_topic_id(told.topic_id());
    if (!id) continue;
    std::optional<TopicLayout>& known = topics_[told.name()];
    refusals_.erase(told.name());
    if (!known || known->id != *id) known.emplace();
    known->name = told.name();
    known->id = *id;
    known->memory = told.storage() == native::pb::STORAGE_MEMORY;
    known->most_batch = TopicLayout().most_batch;
    known->compacted = false;
    for (const auto& setting : told.settings()) {
      if (setting.name() == "cleanup.policy") known->compacted = setting.value().find("compact") != std::string::npos;
      if (setting.name() == "max.message.bytes")
        known->most_batch = std::strtoull(setting.value().c_str(), nullptr, 10);
    }
    if (known->partitions.size() < static_cast<std::size_t>(told.partitions_size()))
      known->partitions.resize(static_cast<std::size_t>(told.partitions_size()));
    known->unserved.clear();
    for (int i = 0; i < told.partitions_size(); ++i) {
      if (told.partitions(i).leader_node() == 0) known->unserved.push_back(i);
      auto& partition = known->partitions[static_cast<std::size_t>(i)];
      if (LeaderEpoch(told.partitions(i).leader_epoch()) < partition.epoch) continue;
      partition = {NodeId(told.partitions(i).leader_node()), LeaderEpoch(told.partitions(i).leader_epoch())};
    }
  }
  for (const auto& error : reply.errors()) {
    const bool unknown = static_cast<ErrorCode>(error.code()) == ErrorCode::unknown_topic;
    if (unknown || !error.retriable()) topics_.erase(error.topic());
    if (!error.retriable()) refusals_[error.topic()] = {to_public(error), look, made_missing};
  }
  tell_observers();
}

void Cluster::tell_observers(bool of_layout) {
  tells_of_layout_ |= of_layout;
  if (telling_ || closed_) return;
  telling_ = true;
  runtime_.defer([this, weak = std::weak_ptr(alive_)] {
    if (weak.expired()) return;
    telling_ = false;
    const auto tell = [](const std::vector<ClusterObserver*>& present) {
      for (ClusterObserver* observer : std::vector(present))
        if (std::ranges::find(present, observer) != present.end()) observer->cluster_changed();
    };
    tell(observers_);
    if (std::exchange(tells_of_layout_, false)) tell(layout_observers_);
    refusals_.clear();
  });
}

}  // namespace sluice
