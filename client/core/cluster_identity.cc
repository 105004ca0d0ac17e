// Cluster, when its addresses answer with different cluster ids. A member that has lost its disk may serve as a new single
// node. Records that it acknowledges never reach the cluster. But a broker may also get a new id on purpose.
//
//   the node                                          the client
//   has the id that the client uses                   takes it at once
//   is a member, and the client knows no cluster      takes it at once, and leaves a single node for it
//   has another id while the client is connected      turns it down
//   is single, and lacks the topics of the cluster    turns it down; a recovered survivor has them
//   is any other one                                  takes it if no other address gives a better answer in time
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "client/core/cluster.h"
#include "protocol/native/values.h"

namespace sluice {
namespace {
constexpr int kMostComparedTopics = 32;
constexpr std::string_view kOthersDiffer = "Another address answers with the id";
}  // namespace

void Cluster::welcomed(Connection& connection) {
  const native::pb::Welcome& told = connection.welcome();
  if (cluster_id_ == told.cluster_id() || !has_other_addresses()) return choose(connection);
  const bool connected = !connections().empty();
  if (told.in_cluster() && !in_cluster_ && !(connected && told.cut_off())) return choose(connection);
  if (connected) return turn_down(connection, kOthersDiffer);
  if (in_cluster_ && !told.in_cluster()) return ask_for_known_topics(connection);
  add_candidate(connection);
}

void Cluster::ask_for_known_topics(Connection& connection) {
  native::pb::Layout question;
  for (const auto& [name, layout] : topics_)
    if (layout && question.names().size() < kMostComparedTopics) question.add_names(name);
  if (question.names().empty()) return add_candidate(connection);
  connection.ask(native::FrameKind::layout, question, {}, runtime_.clock().steady() + options_.connect_timeout,
                 [this, &connection](const Result<native::Frame>& answer) {
                   if (connection.closed()) return;
                   const auto is_known = [this](const auto& topic) {
                     const TopicLayout* const known = known_topic(topic.name());
                     const auto id = native::to_topic_id(topic.topic_id());
                     return known != nullptr && id && known->id == *id;
                   };
                   native::pb::LayoutReply reply;
                   if (answer && parse_header(*answer, reply) && std::ranges::any_of(reply.topics(), is_known))
                     return add_candidate(connection);
                   turn_down(connection, "It lacks the topics of the cluster");
                 });
}

void Cluster::add_candidate(Connection& connection) {
  candidates_.push_back(connection.shared_from_this());
  if (candidates_.size() == 1) {
    dial_all();
    candidates_since_ = runtime_.clock().steady();
  }
  judge_candidates_at(runtime_.clock().steady());
}

void Cluster::judge_candidates_at(SteadyTime time) {
  if (closed_ || candidates_.empty()) return;
  if (judgement_ != 0) runtime_.clock().cancel(judgement_);
  judgement_ = runtime_.clock().call_at(time, [this] {
    judgement_ = 0;
    judge_candidates();
  });
}

void Cluster::judge_candidates() {
  std::erase_if(candidates_, [](const ConnectionPtr& one) { return !one->ready(); });
  if (candidates_.empty()) return;
  if (!connections().empty()) {
    for (const ConnectionPtr& late : std::exchange(candidates_, {}))
      if (late->ready()) welcomed(*late);
    return;
  }
  if (const SteadyTime due = answers_due(candidates_since_); due > runtime_.clock().steady())
    return judge_candidates_at(due);
  const ConnectionPtr best =
      *std::ranges::max_element(candidates_, {}, [](const ConnectionPtr& one) { return one->welcome().in_cluster(); });
  choose(*best);
}

void Cluster::choose(Connection& connection) {
  const std::string& id = connection.welcome().cluster_id();
  const std::optional<std::string> before = std::exchange(cluster_id_, id);
  in_cluster_ = connection.welcome().in_cluster();
  for (const ConnectionPtr& other : connections())
    if (other->welcome().cluster_id() != id) turn_down(*other, kOthersDiffer);
  if (before && before != id) {
    // The numbers of nodes and epochs belong to the old id.
    for (auto& link : links_)
      if (!link->learned) link->node = NodeId();
    for (auto& [name, layout] : topics_)
      if (layout)
        for (TopicLayout::Partition& partition : layout->partitions) partition.epoch = LeaderEpoch(-1);
    coordinators_.clear();
    group_leaders_.clear();
    log(LogLevel::warn, fmt::format("the cluster id has changed from {} to {} at {}", *before, id, connection.peer()));
  }
  if (closed_) return;  // by the log's function
  std::erase(candidates_, connection.shared_from_this());
  admit(connection);
  for (const ConnectionPtr& other : std::vector(candidates_))
    if (other->welcome().cluster_id() != id) turn_down(*other, kOthersDiffer);
  judge_candidates_at(runtime_.clock().steady());
}

void Cluster::turn_down(Connection& connection, std::string_view why) {
  const ConnectionPtr held = connection.shared_from_this();
  const std::string text = fmt::format(
      "{} is not used, because it has the cluster id {}. {} {}. If that node has lost its data, let it join again",
      held->peer(), held->welcome().cluster_id(), why, cluster_id_.value_or(""));
  complain(LogLevel::error, text);
  held->give_up(make_error(ErrorCode::not_connected, text, true));
}

}  // namespace sluice
