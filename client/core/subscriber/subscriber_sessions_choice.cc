// See subscriber_sessions.h: the choice of the nodes, and when it is outdated.
#include <algorithm>
#include <numeric>
#include <utility>

#include "client/core/subscriber/subscriber_sessions.h"

namespace sluice {
namespace {

/// The groups of a dead node get their leaders one by one. Each would open the sessions again.
constexpr Nanos kLeadersComeWithin = std::chrono::milliseconds(1500);

}  // namespace

Result<bool> SubscriberSessions::connect(Cluster& cluster, Clock& clock, Leaderless leaderless) {
  cluster_ = &cluster;
  clock_ = &clock;
  leaderless_ = leaderless;
  const std::size_t groups = cluster.group_leaders().size();
  ConnectionPtr first = groups == 0 ? cluster.connection(NodeId()) : connection_for_watch();
  if (!first) return false;
  if (groups > 0 && (first->welcome().features() & native::kFeatureGroupWatch) == 0) {
    std::vector<std::uint32_t> all(groups);
    std::iota(all.begin(), all.end(), 0);
    return choose_readers(all);
  }
  sessions_.push_back({std::move(first)});
  leaders_.assign(groups, NodeId());
  watches_ = groups > 0;
  return true;
}

/// A node that leads nothing may hang, or have outdated tables.
ConnectionPtr SubscriberSessions::connection_for_watch() const {
  const std::vector<NodeId>& leaders = cluster_->group_leaders();
  for (const ConnectionPtr& connection : cluster_->connections())
    if (std::ranges::count(leaders, connection->node()) > 0) return connection;
  for (const NodeId leader : leaders)
    if (ConnectionPtr connection = leader == NodeId() ? nullptr : cluster_->connection(leader)) return connection;
  return nullptr;
}

std::optional<Error> SubscriberSessions::subscribe(native::pb::Subscribe subscribe,
                                                   const std::shared_ptr<Events>& events) {
  events_ = events;
  if (!watches_) return begin_readers(std::move(subscribe));
  unsent_ = subscribe;
  subscribe.set_watches_groups(true);
  return begin(0, subscribe);
}

void SubscriberSessions::take_groups(const native::Frame& frame) {
  native::pb::SubscriptionEvent told;
  if (frame.kind != native::FrameKind::subscription_event || !parse_header(frame, told) || told.gone_size() > 0) return;
  needed_ = told.raft_groups();
  if (unsent_) return open_readers();
  if (is_outdated()) cluster_->refresh_layout();  // the answer makes the owner look
}

NodeId SubscriberSessions::leader_of(std::uint32_t group) const {
  const std::vector<NodeId>& leaders = cluster_->group_leaders();
  return group < leaders.size() ? leaders[group] : NodeId();
}

void SubscriberSessions::open_readers() {
  if (!unsent_ || !needed_) return;
  const std::shared_ptr<Events> events = events_.lock();
  if (!events) return;
  const Result<bool> chosen = choose_readers(*needed_);
  if (!chosen) return events->refused(chosen.error(), {});
  auto subscribe = *chosen ? std::exchange(unsent_, std::nullopt) : std::nullopt;
  if (!subscribe) return;
  if (const auto error = begin_readers(*std::move(subscribe))) return events->refused(*error, {});
  tell_subscribed(*events);  // a pattern without topics has no reader
}

/// A reader gets all groups that it leads, so new partitions in them join without new sessions.
Result<bool> SubscriberSessions::choose_readers(const std::vector<std::uint32_t>& needed) {
  std::map<NodeId, Session> chosen;
  for (const std::uint32_t group : needed) chosen.try_emplace(leader_of(group));
  for (auto& [node, session] : chosen) {
    if (node != NodeId()) session.connection = cluster_->connection(node);
    if (auto apart = session.connection ? elsewhere(*session.connection, node) : std::nullopt) return *apart;
  }
  if (std::erase_if(chosen, [](const auto& one) { return !one.second.connection; }) == 0)
    patient_until_.reset();
  else if (chosen.empty() || !goes_on_without_leaders())
    return false;
  leaders_.assign(cluster_->group_leaders().size(), NodeId());
  for (std::uint32_t group = 0; group < leaders_.size(); ++group) {
    const auto reader = chosen.find(leader_of(group));
    if (reader == chosen.end()) continue;
    leaders_[group] = reader->first;
    reader->second.groups.push_back(group);
  }
  for (auto& [node, session] : chosen) sessions_.push_back(std::move(session));
  return true;
}

bool SubscriberSessions::goes_on_without_leaders() {
  if (!watches_ || leaderless_ == Leaderless::await) return false;
  if (!patient_until_) {
    patient_until_ = clock_->steady() + kLeadersComeWithin;
    clock_->call_at(*patient_until_, [this, owner = events_] {
      if (const auto alive = owner.lock()) open_readers();
    });
    return false;
  }
  if (clock_->steady() < *patient_until_) return false;
  cluster_->log(LogLevel::warn,
                "subscription: some partitions have no leader that this client reaches; the others go on");
  return true;
}

bool SubscriberSessions::is_outdated() const {
  if (!is_spread()) return false;
  const std::vector<NodeId>& leaders = cluster_->group_leaders();
  if (!watches_) return leaders_ != leaders;
  if (const ConnectionPtr& watch = sessions_.front().connection;
      std::ranges::find(leaders, watch->node()) == leaders.end() && connection_for_watch() != watch)
    return true;
  return !unsent_ && needed_ && std::ranges::any_of(*needed_, [this](std::uint32_t group) {
    const NodeId reader = group < leaders_.size() ? leaders_[group] : NodeId(), leader = leader_of(group);
    return reader != leader && (reader != NodeId() || cluster_->connection(leader) != nullptr);
  });
}

}  // namespace sluice
