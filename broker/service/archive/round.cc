#include "broker/service/archive/round.h"

#include <fmt/format.h>

#include "broker/service/cluster/node_questions.h"

namespace sluice::broker {
namespace {

constexpr Nanos kLeadersGetReadyWithin = std::chrono::seconds(5);
constexpr Nanos kSilentLeaderDropsOutAfter = std::chrono::seconds(10);
/// Beyond the longest upload, for each of its last objects.
constexpr Nanos kUploadEndsWithin = std::chrono::minutes(5);

}  // namespace

Round::Round(ServiceContext& context, pb::RoundQuestion all, UniqueFunction<void()> ended)
    : context_(context), all_(std::move(all)), ended_(std::move(ended)) {
  for (int group = 0; group < all_.groups().size(); ++group) {
    states_.add_groups();
    const GroupLeadership led = context_.view.leadership(RaftGroupId(static_cast<std::uint32_t>(group)));
    if (!led.ready || context_.view.is_down(led.leader)) {
      drop(group, "it has no leader");
      continue;
    }
    leaders_[led.leader].groups.push_back(group);
    leaders_[led.leader].heard = context_.clock.steady();
  }
  begin(RoundStep::announce);
}

void Round::drop(int group, std::string why) {
  pb::RoundAnswer::Group& state = (*states_.mutable_groups())[group];
  if (state.ended()) return;
  state.set_ended(true);
  state.set_ready(false);
  state.set_obstacle(std::move(why));
}

void Round::begin(RoundStep step) {
  step_ = step;
  step_began_ = context_.clock.steady();
  time_ = context_.cluster_time();
  step_life_.renew();
  for (auto& state : *states_.mutable_groups()) state.set_ready(false);
  for (auto& [node, leader] : leaders_) leader.is_asked = false;
  ask_leaders();
}

void Round::ask_leaders() {
  for (auto& [node, leader] : leaders_) {
    pb::RoundQuestion question;
    question.set_step(static_cast<std::uint32_t>(step_));
    question.set_series(all_.series());
    question.set_round(all_.round());
    for (const int group : leader.groups)
      if (const auto& state = states_.groups()[group]; !state.ended() && !state.ready())
        *question.add_groups() = all_.groups()[group];
    if (question.groups().empty() || std::exchange(leader.is_asked, true)) continue;
    pb::Question outer;
    outer.set_round(question.SerializeAsString());
    ask_whole_node(context_, node, outer, step_life_.guard([this, node](std::string_view bytes) {
      pb::RoundAnswer answer;
      take(node, answer.ParseFromString(bytes) ? answer : pb::RoundAnswer());
    }));
  }
  timer_.set(std::clamp<Nanos>((context_.clock.steady() - step_began_) / 16, Millis(20), Millis(1000)));
}

void Round::take(NodeId node, const pb::RoundAnswer& answer) {
  Leader& leader = leaders_[node];
  leader.is_asked = false;
  for (const auto& state : answer.groups()) {
    const auto group = static_cast<int>(state.group());
    if (!std::ranges::binary_search(leader.groups, group) || states_.groups()[group].ended()) continue;
    // On a slow link, the last objects of many groups take long. Only an upload without progress hangs.
    if (state.done_bytes() > states_.groups()[group].done_bytes())
      step_began_ =
          std::max<SteadyTime>(step_began_, context_.clock.steady() - context_.options.archive.longest_upload);
    (*states_.mutable_groups())[group] = state;
    leader.heard = context_.clock.steady();
  }
  advance();
}

void Round::on_time() {
  const SteadyTime now = context_.clock.steady();
  const bool is_over = now - step_began_ > context_.options.archive.longest_upload + kUploadEndsWithin;
  for (const auto& [node, leader] : leaders_) {
    const bool is_silent =
        now - leader.heard > (context_.view.is_down(node) ? Nanos(Millis(2000)) : kSilentLeaderDropsOutAfter);
    if (is_silent || is_over)
      for (const int group : leader.groups)
        drop(group, is_silent ? "its node does not answer" : "its upload hangs; check the archive and the disk");
  }
  ask_leaders();
  advance();
}

void Round::advance() {
  const auto& states = states_.groups();
  int waiting = -1, ended = 0;
  for (int group = 0; group < states.size(); ++group) {
    ended += states[group].ended() ? 1 : 0;
    if (!states[group].ended() && !states[group].ready()) waiting = group;
  }
  if (step_ == RoundStep::release) {
    if (ended < states.size()) return;
    timer_.clear();
    step_life_.renew();
    return std::exchange(ended_, nullptr)();
  }
  const bool is_paused = step_ == RoundStep::pause;
  const Nanos patience = is_paused ? Uploads::kLongestPause : kLeadersGetReadyWithin;
  if (waiting >= 0 && context_.clock.steady() - step_began_ < patience && !(is_paused && ended > 0)) return;
  if (waiting >= 0)
    why_unpaused_ = text_of(waiting, is_paused ? "it did not pause in time" : "it was not ready in time");
  if (std::ssize(context_.view.groups()) != states.size()) why_unpaused_ = "the cluster has got new groups";
  begin(is_paused || ended > 0 || !why_unpaused_.empty() ? RoundStep::release : RoundStep::pause);
}

std::string Round::text_of(int group, std::string_view why) const {
  for (const auto& [node, leader] : leaders_)
    if (std::ranges::binary_search(leader.groups, group))
      return fmt::format("Raft group {} on node {}: {}", group, node.value, why);
  return fmt::format("Raft group {}: {}", group, why);
}

std::string Round::obstacle() const {
  const auto& states = states_.groups();
  for (int group = 0; group < states.size(); ++group)
    if (!states[group].part().finished() && !states[group].gained()) return text_of(group, states[group].obstacle());
  for (int group = 0; group < states.size(); ++group)
    if (!states[group].obstacle().empty()) return text_of(group, states[group].obstacle());
  return why_unpaused_;
}

}  // namespace sluice::broker
