#include "broker/service/cluster/leaders.h"

#include <fmt/core.h>

#include <utility>

#include "broker/service/cluster/on_shard.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// A node that lags further behind the controller passes its answers on anyway.
constexpr Nanos kMostWaitForOwnCopy = std::chrono::seconds(5);
constexpr Nanos kMostWaitForLeader = std::chrono::seconds(3);
/// A busy follower misses a beat now and then. That must not change what clients are told.
constexpr Millis kListedInSyncFor{600};

}  // namespace

bool is_led_elsewhere(const ServiceContext& context, RaftGroupId group) {
  const Replica* const replica = context.nodes == nullptr ? nullptr : context.shard->replica(group);
  const NodeId leader = replica == nullptr ? NodeId() : replica->leadership().leader;
  return leader != NodeId() && leader != context.options.node;
}

void when_controller_is_led(ServiceContext& context, UniqueFunction<void()> then) {
  context.nodes == nullptr ? then() : context.service<Leaders>().when_led(std::move(then));
}

void submit_to_leader(ServiceContext& context, RaftGroupId group, Command command, Submitted done) {
  if (!is_led_elsewhere(context, group)) {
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

Leaders::Leaders(ServiceContext& context, Tell tell) : context_(context), tell_(std::move(tell)) {
  context.offer(*this);
  auto& questions = context.service<QuestionHandlers>();
  questions.add_for_leader(
      [](const pb::Question& question) { return group_if(question.has_submit(), question.submit().group()); },
      [this](const pb::Question& question, QuestionHandlers::Reply done) {
        submit_here(question.submit(), std::move(done));
      });
  questions.add_for_leader([](const pb::Question& question) { return controller_if(question.catch_up()); },
                           [this](const pb::Question&, QuestionHandlers::Reply done) {
                             pb::Answer answer;
                             if (!context_.shard->replica(kControllerGroup)->ready())
                               set_error(answer, {Errc::not_ready, "the controller is starting"});
                             done(std::move(answer));
                           });
}

Leaders::~Leaders() {
  if (waiting_timer_ != 0) context_.clock.cancel(waiting_timer_);
  for (const auto& [index, early] : early_) context_.clock.cancel(early.timer);
}

// ---- Who leads ----

void Leaders::changed(RaftGroupId group, const GroupLeadership& own) {
  Known& known = groups_[group];
  known.own = own;
  if (context_.nodes == nullptr) return tell_(group, own, std::nullopt);
  if (own.ready) {
    known.replicas = listed_replicas(*context_.shard->replica(group));
    context_.nodes->announce();
  }
  tell_views(group, known);
}

void Leaders::look_at_replicas() {
  for (const auto& replica : context_.shard->replicas()) {
    const RaftGroupId group = replica->group();
    Known& known = groups_[group];
    if (!known.own.ready) {
      if (known.reported.leader == NodeId()) known.replicas = listed_replicas(*replica);
      tell_views(group, known);
      continue;
    }
    GroupReplicas replicas = listed_replicas(*replica);
    if (replicas == known.replicas) continue;
    known.replicas = std::move(replicas);
    tell_views(group, known);
    context_.nodes->announce();
  }
}

void Leaders::begin_stop() {
  stopping_.insert(context_.options.node);
  context_.nodes->announce();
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
  NodeReport report{{}, is_stopping(context_.options.node), context_.view.faults(context_.options.node)};
  for (const auto& [group, known] : groups_)
    if (known.own.ready)
      report.groups.push_back({group, known.own.term, known.replicas, context_.shard->replica(group)->applied_index()});
  return report;
}

void Leaders::take_report(NodeId node, NodeReport report) {
  report.stopping ? void(stopping_.insert(node)) : void(stopping_.erase(node));
  for (LedGroup& led : report.groups) {
    if (context_.shard->replica(led.group) == nullptr) continue;
    Known& known = groups_[led.group];
    if (led.term >= std::max(known.reported.term, known.own.term) && !known.own.ready) known.believe(node, led);
    known.reports[node] = led;
    tell_views(led.group, known);
  }
}

bool Leaders::controller_is_led() const {
  const auto known = groups_.find(kControllerGroup);
  if (known == groups_.end()) return false;
  const GroupLeadership& told = known->second.told.first;
  return known->second.own.ready || (told.ready && context_.nodes->reachable(told.leader, kControllerGroup));
}

bool Leaders::has_caught_up() const {
  return controller_is_led() &&
         context_.shard->replica(kControllerGroup)->applied_index() >= groups_.at(kControllerGroup).applied;
}

/// The callers limit their requests under way, and so this list.
void Leaders::when_led(UniqueFunction<void()> then) {
  if (waiting_for_leader_.empty() && controller_is_led()) return then();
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
  if (const auto report = known.reports.find(known.own.leader);
      report != known.reports.end() && report->second.term == known.own.term)
    known.believe(report->first, report->second);
  const bool confirmed = known.reported.leader == known.own.leader && known.reported.term == known.own.term;
  auto present = std::pair(confirmed ? known.reported : known.own, known.replicas);
  // A standby has no election timeout.
  if (context_.view.is_down(present.first.leader)) present.first = {NodeId(), present.first.term, false};
  if (present == known.told) return;
  known.told = std::move(present);
  tell_(group, known.told.first, known.replicas.all.empty() ? std::nullopt : std::optional(known.replicas));
}

// ---- Asking ----

void Leaders::ask(RaftGroupId group, const pb::Question& question, Answered done) {
  const NodeId leader = context_.shard->replica(group)->leadership().leader;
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
  const auto no_majority =
      fail(Errc::not_ready, "this node reaches no majority of its cluster; retry, or ask another node");
  if (context_.view.is_cut_off()) return done(no_majority);
  when_led([this, no_majority, done = std::move(done)]() mutable {
    if (context_.shard->replica(kControllerGroup)->ready()) return done({});
    if (!is_led_elsewhere(context_, kControllerGroup)) return done(no_majority);
    pb::Question question;
    question.set_catch_up(true);
    ask(kControllerGroup, question, [this, done = std::move(done)](const pb::Answer& answer) mutable {
      const bool has_all = context_.shard->replica(kControllerGroup)->applied_index() >= LogIndex(answer.applied());
      if (answer.error().empty() && has_all) return done({});
      if (context_.view.is_sidelined(context_.options.node)) return done(fail(sidelined_error()));
      done(fail(Errc::not_ready, "this node's copy of the cluster's tables is behind; retry"));
    });
  });
}

void Leaders::when_applied(pb::Answer answer, Answered done) {
  const LogIndex index(answer.applied());
  const auto early = early_.emplace(index, Early{std::move(answer), std::move(done)});
  early->second.timer = context_.clock.call_after(kMostWaitForOwnCopy, [this, early] {
    Early late = std::move(early_.extract(early).mapped());
    late.done(late.answer);
  });
  applied_more(kControllerGroup);
}

/// The answers go through the mailbox. So they come after the rows, which the tables have posted already.
void Leaders::applied_more(RaftGroupId group) {
  if (group != kControllerGroup || context_.nodes == nullptr) return;
  const Replica* const replica = context_.shard->replica(group);
  if (replica != nullptr && replica->ready()) context_.nodes->tell_commits();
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
