#include "broker/service/cluster/leaders.h"

#include <fmt/format.h>

#include <utility>

#include "broker/service/cluster/on_shard.h"
#include "broker/service/cluster/shard_links.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// A node that lags further behind the controller passes its answers on anyway.
constexpr Nanos kMostWaitForOwnCopy = std::chrono::seconds(5);
constexpr Nanos kMostWaitForLeader = std::chrono::seconds(3);
/// A busy follower misses a beat now and then. That must not change what clients are told.
constexpr Millis kListedInSyncFor{600};
/// A read that meets a change of the leader asks the next one.
constexpr int kRetriesOfRead = 2;

Error no_majority() {
  return {Errc::not_ready, "this node reaches no majority of its cluster; retry, or ask another node"};
}

}  // namespace

NodeId leader_of(const ServiceContext& context, RaftGroupId group) {
  const GroupLeadership known = context.view.leadership(group);
  const Replica* const replica = context.nodes == nullptr ? nullptr : context.shard->replica(group);
  if (replica == nullptr) return known.leader;
  // The own replica is a turn ahead of the view, and hears a leader that is back before it counts as up.
  const GroupLeadership own = replica->leadership();
  if (own.leader == NodeId() || own.term < known.term) return known.leader;
  const bool is_back = context.view.is_down(own.leader) && context.nodes->reachable(own.leader, group);
  return own.term > known.term || is_back ? own.leader : known.leader;
}

bool is_led_elsewhere(const ServiceContext& context, RaftGroupId group) {
  const NodeId leader = context.nodes == nullptr ? NodeId() : leader_of(context, group);
  return leader != NodeId() && leader != context.options.node;
}

void when_controller_is_led(ServiceContext& context, UniqueFunction<void()> then) {
  context.nodes == nullptr ? then() : context.service<Leaders>().when_led(std::move(then));
}

void when_controller_may_decide(ServiceContext& context, UniqueFunction<void(Result<void>)> then) {
  when_controller_is_led(context, [&context, then = std::move(then)]() mutable {
    if (context.nodes == nullptr || !context.shard->replica(kControllerGroup)->ready()) return then({});
    context.service<Leaders>().catch_up(std::move(then));
  });
}

void submit_to_leader(ServiceContext& context, RaftGroupId group, Command command, Submitted done) {
  if (context.shard_of(group) == context.id && !is_led_elsewhere(context, group)) {
    Replica* const replica = context.shard->replica(group);
    return replica == nullptr ? done(fail(not_served(group))) : replica->submit(std::move(command), std::move(done));
  }
  pb::Question question;
  question.mutable_submit()->set_group(group.value);
  question.mutable_submit()->set_entry(std::string(as_text(encode_entry(command, 0))));
  context.service<Leaders>().ask(group, question, [done = std::move(done)](const pb::Answer& answer) mutable {
    if (auto error = error_of(answer)) return done(fail(std::move(*error)));
    done(answer.number());
  });
}

void ask_any_leader(ServiceContext& context, RaftGroupId group, pb::Question question, QuestionHandlers::Reply done) {
  context.post(context.shard_of(group), [group, origin = context.id, question = std::move(question),
                                         done = std::move(done)](ServiceContext& there) mutable {
    auto answered = [&there, origin, done = std::move(done)](pb::Answer answer) mutable {
      there.post(origin, [answer = std::move(answer), done = std::move(done)](ServiceContext&) mutable {
        done(std::move(answer));
      });
    };
    if (is_led_elsewhere(there, group)) return there.service<Leaders>().ask(group, question, std::move(answered));
    there.service<QuestionHandlers>().answer_as_leader(question, std::move(answered));
  });
}

void catch_up_view(ServiceContext& context, UniqueFunction<void(Result<void>)> done) {
  on_shard_of(context, kControllerGroup, std::chrono::seconds(10), std::move(done),
              [](ServiceContext& there, auto caught) { there.service<Leaders>().catch_up(std::move(caught)); });
}

void tell_all_nodes(ServiceContext& context, const pb::Question& question) {
  context.post(context.shard_of(kControllerGroup), [text = question.SerializeAsString()](ServiceContext& there) {
    if (there.nodes == nullptr) return;
    const SharedBytes bytes = SharedBytes::copy_of(as_bytes(text));
    for (const auto& [node, row] : there.view.node_rows())
      if (there.nodes->reachable(node, kControllerGroup))
        there.nodes->ask(node, kControllerGroup, bytes, [](const Result<SharedBytes>&) {});
  });
}

Leaders::Leaders(ServiceContext& context, Tell tell)
    : context_(context), tell_(std::move(tell)), reports_(context, [this](auto... claim) { take_claim(claim...); }) {
  context.offer(*this);
  auto& questions = context.service<QuestionHandlers>();
  questions.add_for_leader(
      [](const pb::Question& question) { return group_if(question.has_submit(), question.submit().group()); },
      [this](const pb::Question& question, QuestionHandlers::Reply done) {
        submit_here(question.submit(), std::move(done));
      });
}

Leaders::~Leaders() {
  if (waiting_timer_ != 0) context_.clock.cancel(waiting_timer_);
  for (const auto& [index, early] : early_) context_.clock.cancel(early.timer);
}

// ---- Who leads ----

void Leaders::changed(RaftGroupId group, const GroupLeadership& own) {
  Known& known = groups_[group];
  if (context_.nodes != nullptr) elections_.changed(group, known.own, own);
  known.own = own;
  if (context_.nodes != nullptr) report_own(group, known);
  tell_views(group, known);
  if (group == kControllerGroup) reads_.look();
}

void Leaders::look_at_replicas() {
  for (const auto& replica : context_.shard->replicas()) {
    Known& known = groups_[replica->group()];
    report_own(replica->group(), known);
    tell_views(replica->group(), known);
  }
  for (const RaftGroupId group : std::exchange(without_row_, {})) tell_views(group, groups_[group]);
  name_needed_links(context_);
  reads_.look();
}

void Leaders::nodes_changed() {
  for (auto& [group, known] : groups_) tell_views(group, known);
}

void Leaders::report_own(RaftGroupId group, Known& known) {
  const LedGroup* const before = reports_.led(group);
  const Replica* const replica = known.own.ready ? context_.shard->replica(group) : nullptr;
  if (replica == nullptr) {
    if (before != nullptr) reports_.lead(group, nullptr);
    return known.leader.withdraw(context_.options.node);
  }
  LedGroup led{group, known.own.term, listed_replicas(*replica), {}, replica->log().configuration_index()};
  if (before != nullptr && before->term == led.term && before->configuration == led.configuration &&
      before->replicas == led.replicas)
    return;
  reports_.lead(group, &led);
  known.leader.claim(context_.options.node, std::move(led));
}

/// Kafka's clients expect the leader among the replicas in sync, whatever its faults are.
GroupReplicas Leaders::listed_replicas(const Replica& replica) const {
  GroupReplicas replicas = replica.log().replicas(kListedInSyncFor);
  std::erase_if(replicas.in_sync, [&](NodeId node) {
    return node != context_.options.node && !context_.view.faults(node).can_serve(replica.group());
  });
  return replicas;
}

NodeReport Leaders::report() const {
  NodeReport report = reports_.report();
  if (!report.groups.empty() && report.groups.front().group == kControllerGroup)
    report.groups.front().applied = context_.shard->replica(kControllerGroup)->applied_index();
  return report;
}

void Leaders::take_claim(NodeId node, RaftGroupId group, const LedGroup* led) {
  Known& known = groups_[group];
  led != nullptr ? known.leader.claim(node, *led) : known.leader.withdraw(node);
  tell_views(group, known);
}

bool Leaders::controller_is_led() const {
  const auto known = groups_.find(kControllerGroup);
  if (known == groups_.end()) return false;
  const GroupLeadership& told = known->second.told.first;
  return known->second.own.ready || (told.ready && context_.nodes->reachable(told.leader, kControllerGroup));
}

bool Leaders::has_caught_up() const {
  return controller_is_led() && context_.shard->replica(kControllerGroup)->applied_index() >=
                                    groups_.at(kControllerGroup).leader.believed().applied;
}

/// The callers limit their requests under way, and so this list.
void Leaders::when_led(UniqueFunction<void()> then) {
  if (waiting_for_leader_.empty() && controller_is_led()) return then();
  await_leader(std::move(then));
}

void Leaders::await_leader(UniqueFunction<void()> then) {
  waiting_for_leader_.push_back(std::move(then));
  if (waiting_timer_ == 0) look_for_leader(context_.clock.steady() + kMostWaitForLeader);
}

void Leaders::look_for_leader(SteadyTime until) {
  waiting_timer_ = context_.clock.call_after(Millis(10), [this, until] {
    if (!controller_is_led() && context_.clock.steady() < until && !context_.draining) return look_for_leader(until);
    waiting_timer_ = 0;
    for (auto& then : std::exchange(waiting_for_leader_, {})) then();
  });
}

void Leaders::tell_views(RaftGroupId group, Known& known) {
  const NodeId self = context_.options.node;
  const bool has_peers = context_.nodes != nullptr;
  if ((has_peers || known.own.leader != self) && !context_.view.groups().contains(group)) {
    without_row_.insert(group);
    return;
  }
  const Replica* const replica = has_peers ? context_.shard->replica(group) : nullptr;
  if (const GroupRow* const row = context_.view.group_row(group); row != nullptr && row->restart)
    known.leader.forget_before(row->restart->term);
  const bool is_open = replica != nullptr && !replica->stopped();
  const GroupLeadership leadership = known.leader.decide(
      self, {known.own, is_open ? replica->log().configuration_index() : LogIndex()}, context_.view.down());
  // Until a leader has told the replicas, the own configuration is the best guess, unless this node has to leave it.
  const GroupReplicas& reported = known.leader.believed().replicas;
  GroupReplicas guessed;
  if (reported.all.empty() && is_open) {
    const GroupRow* const row = context_.view.group_row(group);
    if (row == nullptr || row->names(self) || group == kControllerGroup) guessed = listed_replicas(*replica);
  }
  const GroupReplicas& replicas = reported.all.empty() ? guessed : reported;
  if (leadership == known.told.first && replicas == known.told.second) return;
  known.told = {leadership, replicas};
  tell_(group, leadership, replicas.all.empty() ? std::nullopt : std::optional(replicas));
}

// ---- Asking ----

void Leaders::ask(RaftGroupId group, const pb::Question& question, Answered done) {
  if (context_.shard_of(group) != context_.id)
    return ask_any_leader(context_, group, question,
                          [done = std::move(done)](const pb::Answer& answer) mutable { done(answer); });
  const NodeId leader = leader_of(context_, group);
  context_.nodes->ask(
      leader, group, SharedBytes::copy_of(as_bytes(question.SerializeAsString())),
      [this, group, leader, done = std::move(done)](const Result<SharedBytes>& bytes) mutable {
        pb::Answer answer;
        if (!bytes || !answer.ParseFromString(as_text(*bytes))) {
          answer.Clear();
          set_error(
              answer,
              {!bytes && bytes.error().code == Errc::busy ? Errc::busy : Errc::leadership_lost,
               fmt::format("node {} leads Raft group {}, and has not answered. A change may have been made; retry",
                           leader.value, group.value)});
        }
        group == kControllerGroup ? when_applied(std::move(answer), std::move(done)) : done(answer);
      });
}

void Leaders::catch_up(UniqueFunction<void(Result<void>)> done) {
  if (context_.nodes == nullptr) return done({});
  if (context_.view.is_cut_off()) return done(fail(no_majority()));
  when_led([this, done = std::move(done)]() mutable { ask_for_read_index(kRetriesOfRead, std::move(done)); });
}

void Leaders::ask_for_read_index(int retries, UniqueFunction<void(Result<void>)> done) {
  const Replica& own = *context_.shard->replica(kControllerGroup);
  if (!own.ready() && !is_led_elsewhere(context_, kControllerGroup)) return done(fail(no_majority()));
  Answered answered = [this, retries, done = std::move(done)](const pb::Answer& answer) mutable {
    const bool has_all = context_.shard->replica(kControllerGroup)->applied_index() >= LogIndex(answer.applied());
    if (answer.error().empty() && has_all) return done({});
    if (context_.view.is_sidelined(context_.options.node)) return done(fail(sidelined_error()));
    if (context_.view.is_cut_off()) return done(fail(no_majority()));
    if (!has_all || retries == 0)
      return done(fail(Errc::not_ready, "this node's copy of the cluster's tables is behind; retry"));
    await_leader(
        [this, retries, done = std::move(done)]() mutable { ask_for_read_index(retries - 1, std::move(done)); });
  };
  if (own.ready())
    return reads_.confirm({}, [this, answered = std::move(answered)](pb::Answer answer) mutable {
      when_applied(std::move(answer), std::move(answered));
    });
  // With three voters, this node and the leader are a majority, so the leader needs no round of its own.
  pb::Question question;
  question.set_catch_up(true);
  question.mutable_witness()->set_node(context_.options.node.value);
  question.mutable_witness()->set_term(own.log().term().value);
  ask(kControllerGroup, question, std::move(answered));
}

void Leaders::when_applied(pb::Answer answer, Answered done) {
  const LogIndex index(answer.applied());
  const auto early = early_.emplace(index, Early{std::move(answer), std::move(done)});
  early->second.timer = context_.clock.call_after(kMostWaitForOwnCopy, [this, early] {
    Early late = std::move(early_.extract(early).mapped());
    late.done(late.answer);
  });
  pass_on_applied();
}

void Leaders::applied_more(RaftGroupId group) {
  if (group != kControllerGroup || context_.nodes == nullptr) return;
  const Replica* const replica = context_.shard->replica(group);
  if (replica != nullptr && replica->ready()) context_.nodes->tell_commits();
  pass_on_applied();
}

/// The answers go through the mailbox. So they come after the rows, which the tables have posted already.
void Leaders::pass_on_applied() {
  const Replica* const replica = context_.shard->replica(kControllerGroup);
  while (!early_.empty() && replica != nullptr && early_.begin()->first <= replica->applied_index()) {
    Early due = std::move(early_.extract(early_.begin()).mapped());
    context_.clock.cancel(due.timer);
    context_.defer([due = std::move(due)]() mutable { due.done(due.answer); });
  }
}

// ---- Answering ----

void Leaders::submit_here(const pb::Question::Submit& submit, UniqueFunction<void(pb::Answer)> done) {
  auto reader = EntryReader::open(as_bytes(submit.entry()));
  auto read = reader && !reader->done() ? reader->next() : fail(Errc::malformed, "it has no command");
  Submitted submitted = [done = std::move(done)](const Result<std::uint64_t>& result) mutable {
    pb::Answer answer;
    result ? answer.set_number(*result) : set_error(answer, result.error());
    done(std::move(answer));
  };
  Command* const command = read ? std::get_if<Command>(&*read) : nullptr;
  if (command == nullptr) return submitted(fail(Errc::malformed, "another node's command can't be read"));
  context_.shard->replica(RaftGroupId(submit.group()))->submit(std::move(*command), std::move(submitted));
}

}  // namespace sluice::broker
