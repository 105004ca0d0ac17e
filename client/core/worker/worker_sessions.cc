#include "client/core/worker/worker_sessions.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "protocol/base/utf8.h"

namespace sluice {
namespace {

/// Quick jobs stay with one node for so long, because one frame then has both the outcome and the next TAKE.
constexpr Nanos kTurnOfANode = std::chrono::milliseconds(10);

std::string host_and_process() {
  std::array<char, 65> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host = {};
  return fmt::format("{}:{}", to_utf8(host.data()), ::getpid());
}

}  // namespace

WorkerSessions::WorkerSessions(WorkerParts worker, const WorkOptions& options) : worker_(std::move(worker)) {
  work_.set_queue(options.queue);
  work_.set_worker(worker_.core.runtime->random().next() | 1);
  work_.set_name(options.name.empty() ? host_and_process() : options.name);
}

void WorkerSessions::follow_layout() {
  if (ended_) return;
  for (auto& [node, leader] : leaders_) leader.partitions.clear();
  for (const auto& [id, name] : worker_.topics.all()) {
    const TopicLayout* const layout = worker_.core.cluster.known_topic(name);
    if (layout == nullptr || layout->id != id) continue;
    std::int32_t index = 0;
    for (const auto& [node, epoch] : layout->partitions) {
      if (node != NodeId()) leaders_[node].partitions.emplace(PartitionId{id, PartitionIndex(index)}, epoch);
      ++index;
    }
  }
  std::erase_if(leaders_, [](const auto& one) { return one.second.partitions.empty() && !one.second.session; });
  for (auto& [node, leader] : leaders_)
    if (leader.session) leader.session->compare(leader.partitions);
}

void WorkerSessions::queue(const HeldJobPtr& job) {
  for (auto& [node, leader] : leaders_)
    if (leader.session && leader.session->leads(job->partition)) return leader.session->queue(job);
}

void WorkerSessions::keep_open(NodeId node, Leader& leader, SteadyTime now) {
  if (leader.session && leader.session->is_over(now)) {
    leader.pause = leader.session->next_pause(now);
    std::exchange(leader.session, nullptr)->end();
  }
  if (leader.session || leader.partitions.empty()) return;
  ConnectionPtr connection = worker_.core.cluster.connection(node);
  if (!connection) return;
  if (const auto apart = elsewhere(*connection, node)) return worker_.owner.session_refused(*apart);
  work_.set_queue_id(worker_.topics.queue_id());
  work_.set_generation(work_.generation() + 1);
  leader.session = std::make_shared<NodeSession>(worker_, std::move(connection), leader.partitions, leader.pause);
  leader.session->open(work_);
}

NodeSession* WorkerSessions::choose(SteadyTime now) {
  NodeSession* with_outcomes = nullptr;
  auto next = now < turn_ends_ ? leaders_.lower_bound(turn_) : leaders_.upper_bound(turn_);
  for (std::size_t left = leaders_.size(); left > 0; --left, ++next) {
    if (next == leaders_.end()) next = leaders_.begin();
    NodeSession* const session = next->second.session.get();
    if (session == nullptr || !session->may_take(now)) continue;
    if (session->has_jobs()) {
      if (std::exchange(turn_, next->first) != next->first) turn_ends_ = now + kTurnOfANode;
      return session;
    }
    if (session->has_unsent()) with_outcomes = session;
  }
  return with_outcomes;  // an outcome may free the next job of its key
}

SteadyTime WorkerSessions::step(std::uint32_t places, SteadyTime now) {
  std::uint32_t free = places;
  for (auto& [node, leader] : leaders_) {
    keep_open(node, leader, now);
    if (leader.session) free -= std::min(free, leader.session->reserved(now));
  }
  while (NodeSession* const session = free > 0 ? choose(now) : nullptr) {
    session->take(free, now);
    free -= session->reserved(now);
  }
  SteadyTime due = kNoDeadline;
  for (auto& [node, leader] : leaders_) {
    if (!leader.session) continue;
    leader.session->flush(places == 0, now);
    due = std::min(due, leader.session->due(now));
  }
  return due;
}

void WorkerSessions::end(const std::function<void()>& left) {
  if (std::exchange(ended_, true)) return;
  const auto missing = std::make_shared<std::size_t>(1);
  const auto heard = [missing, left] {
    if (--*missing == 0 && left) left();
  };
  for (auto& [node, leader] : std::exchange(leaders_, {})) {
    if (!leader.session) continue;
    ++*missing;
    left ? leader.session->end(heard) : leader.session->end();
  }
  heard();
}

}  // namespace sluice
