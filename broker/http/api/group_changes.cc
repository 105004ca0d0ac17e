// The changes of consumer groups: positions, members, muting and deletion.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/core/console/phrases.h"
#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {
namespace {

void with_group(const ApiCallPtr& call, const std::string& id, UniqueFunction<void(GroupFigures)> then) {
  call->console.group(call->caller, id, true, [call, then = std::move(then)](Result<GroupFigures> group) mutable {
    if (!call->refuses(group)) then(std::move(*group));
  });
}

void refuse_running_group(ApiCall& call, const GroupFigures& group, std::string_view advice) {
  call.fail({Errc::group_not_empty,
             fmt::format("the group has {}, such as {} ({}). {}", phrase::count(group.members.size(), "member"),
                         group.members.front().name(), group.members.front().host, advice)},
            "sluice group describe " + shell_word(group.id));
}

/// The positions of members that work change all the time, so a plan can't depend on them.
void depend_on_positions(const ApiCall& call, Plan& plan, const GroupFigures& group) {
  std::string state = plan.command;
  for (const PositionFigures& one : group.positions) {
    const TopicInfo* const topic = call.broker.cluster(call.caller).find(one.topic);
    const bool moves = one.member && !one.stuck && !is_gone(group.members[*one.member].contact);
    state += fmt::format("\n{} {} {}", topic ? topic->id.hex() : "", one.partition, moves ? -1 : one.position);
  }
  plan.depends_on(state);
}

void change_as_planned(const ApiCallPtr& call, const PlanPtr& plan, GroupChange change) {
  if (plan->goes_ahead(*call))
    call->console.change_group(call->caller, std::move(change),
                               [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
}

std::string removal_text(const MemberFigures& member) {
  return fmt::format(
      "The member {} ({}) loses its place. If it still runs, it joins again. The group repeats the records that it has "
      "not committed.",
      phrase::shortened(member.name()), member.host);
}

std::string move_text(const PositionFigures& one, std::int64_t start, std::int64_t offset) {
  const std::string place = fmt::format("Partition {} of {}", one.partition, one.topic);
  if (one.position < 0) return fmt::format("{} gets the position {}.", place, phrase::number(offset));
  if (one.position == offset) return fmt::format("{} stays at {}.", place, phrase::number(offset));
  const std::int64_t next = std::max(one.position, start);
  return fmt::format("{} moves from {} to {}, and {} {}{}.", place, phrase::number(one.position),
                     phrase::number(offset), offset < next ? "reads" : "skips",
                     phrase::count(static_cast<std::uint64_t>(std::abs(offset - next)), "record"),
                     offset < next ? " again" : "");
}

void move_positions(const ApiCallPtr& call, const PlanPtr& plan, GroupFigures group, const Target& target,
                    bool interrupts) {
  std::vector<std::pair<std::string, std::int32_t>> partitions;
  for (const PositionFigures& one : group.positions) {
    if (call->lacks(Resource::topic, Operation::read, one.topic)) return;
    partitions.emplace_back(one.topic, one.partition);
  }
  target.look_up(call, partitions,
                 [call, plan, interrupts, group = std::move(group)](const std::vector<std::int64_t>& offsets,
                                                                    const std::vector<PartitionFigures>& ranges) {
                   plan->choose(offsets);
                   // Retention may have deleted the planned position.
                   for (std::size_t nth = 0; nth < offsets.size(); ++nth)
                     if (plan->offsets[nth] < ranges[nth].start || plan->offsets[nth] > ranges[nth].end)
                       plan->offsets = offsets;
                   GroupChange request{.group = group.id, .interrupts = interrupts};
                   std::set<std::size_t> readers;
                   for (std::size_t nth = 0; nth < offsets.size(); ++nth) {
                     const PositionFigures& one = group.positions[nth];
                     plan->effects.push_back(move_text(one, ranges[nth].start, plan->offsets[nth]));
                     if (one.member) readers.insert(*one.member);
                     request.positions.push_back(
                         {one.topic, PartitionIndex(one.partition), Offset(plan->offsets[nth]), LeaderEpoch(-1), {}});
                   }
                   if (interrupts) {
                     for (const std::size_t reader : readers)
                       plan->effects.push_back(removal_text(group.members[reader]));
                   } else if (!group.members.empty()) {
                     plan->effects.emplace_back(
                         "The group runs, so this move would be refused. Choose one partition, or stop the members.");
                   }
                   change_as_planned(call, plan, std::move(request));
                 });
}

}  // namespace

void post_group_reset(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id");
  const std::optional<std::string> topic = call->given.optional_text("topic");
  const std::optional<std::int32_t> partition = call->given.partition();
  const Target target(call->given);
  if (partition && !topic) call->given.refuse("`partition` needs `topic`");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::read, id)) return;
  const std::string only =
      !topic ? "" : " --topic " + shell_word(partition ? fmt::format("{}:{}", *topic, *partition) : *topic);
  plan->is_logged = true;
  plan->command = fmt::format("sluice group reset {} --to {}{}", shell_word(id), target.text(), only);
  with_group(call, id, [call, plan, topic, partition, target](GroupFigures group) {
    // A partition without a position is moved, too. Otherwise its consumer would begin wherever its own settings say.
    std::map<std::pair<std::string, std::int32_t>, PositionFigures> places;
    std::set<std::string> names;
    for (const PositionFigures& one : group.positions)
      names.insert(places.emplace(std::pair(one.topic, one.partition), one).first->first.first);
    group.positions.clear();
    for (const std::string& name : topic ? std::set{*topic} : names) {
      const TopicInfo* const read = call->topic_for(Operation::read, name);
      if (read == nullptr) return;
      for (std::int32_t index = 0; index < std::ssize(read->partitions); ++index)
        if (index == partition.value_or(index))
          group.positions.push_back(places.try_emplace({name, index}, PositionFigures{name, index}).first->second);
    }
    if (group.positions.empty())
      return call->fail(
          {Errc::invalid_argument, "the group has no such partition; give `topic`, and a `partition` that it has"});
    if (target.offset && group.positions.size() > 1)
      return call->fail({Errc::invalid_argument, "an offset belongs to one partition; give `topic` and `partition`"});
    const bool runs = !std::ranges::all_of(group.members, is_gone, &MemberFigures::contact);
    const bool interrupts = (topic && group.positions.size() == 1) || (!runs && !group.members.empty());
    if (runs && !interrupts && !plan->only_plans)
      return refuse_running_group(*call, group,
                                  "Give `topic` and `partition` to move one partition, or stop them first");
    depend_on_positions(*call, *plan, group);
    move_positions(call, plan, std::move(group), target, interrupts);
  });
}

void post_group_delete(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::remove, id)) return;
  plan->is_logged = true;
  plan->command = "sluice group delete " + shell_word(id);
  with_group(call, id, [call, plan](const GroupFigures& group) {
    if (!group.members.empty()) return refuse_running_group(*call, group, "Stop or remove them first");
    depend_on_positions(*call, *plan, group);
    plan->effects = {fmt::format("Group {} is deleted for good, with {}.", group.id,
                                 phrase::count(group.positions.size(), "position")),
                     "A consumer that uses the name again begins where its own settings say."};
    if (plan->goes_ahead(*call))
      call->console.remove_group(call->caller, group.id,
                                 [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
  });
}

void post_group_mute(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id");
  const bool muted = !call->given.flag("end");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::read, id)) return;
  plan->is_logged = true;
  plan->command = fmt::format("sluice group {} {}", muted ? "mute" : "unmute", shell_word(id));
  plan->depends_on(plan->command);
  plan->effects = {fmt::format(
      "The overview, `sluice status` and the metrics {} the problems of group {}. They always report missed records.",
      muted ? "leave out" : "report", id)};
  with_group(call, id, [call, plan, muted](const GroupFigures& group) {
    change_as_planned(call, plan, {.group = group.id, .muted = muted});
  });
}

void post_group_remove_member(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id"), member = call->given.text("member");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::read, id)) return;
  plan->is_logged = true;
  plan->command = fmt::format("sluice group remove-member {} {}", shell_word(id), shell_word(member));
  with_group(call, id, [call, plan, member](const GroupFigures& group) {
    const auto found = std::ranges::find_if(group.members, [&](const MemberFigures& one) {
      return one.id == member || (!member.empty() && one.instance == member);
    });
    if (found == group.members.end())
      return call->fail({Errc::not_found, "the group has no member with this id or instance"},
                        "sluice group describe " + shell_word(group.id));
    plan->depends_on(plan->command + found->id);
    plan->effects = {removal_text(*found)};
    change_as_planned(call, plan, {.group = group.id, .member = found->id});
  });
}

}  // namespace sluice::broker
