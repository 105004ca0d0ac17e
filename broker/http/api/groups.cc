// Consumer groups: their lag and its cause, and the changes of their positions.
#include <fmt/core.h>

#include "broker/core/console/lag_cause.h"
#include "broker/core/console/phrases.h"
#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {
namespace {

JsonText cause_json(const GroupFigures& group, std::int64_t now_ms) {
  const auto cause = cause_of_lag(group, now_ms);
  if (!cause) return nullptr;
  return JsonText::object(
      {{"code", cause->code},
       {"text", cause->text},
       {"advice", cause->advice},
       {"topic", cause->position->topic},
       {"partition", cause->position->partition},
       {"offset", JsonText::known(cause->position->next() < cause->position->end ? cause->position->next() : -1)}});
}

JsonText position_json(const GroupFigures& group, const PositionFigures& one, std::int64_t now_ms) {
  const std::int64_t behind_ms = one.lag() == 0U   ? 0
                                 : one.next_ms < 0 ? -1
                                                   : std::max<std::int64_t>(now_ms - one.next_ms, 0);
  return JsonText::object({{"topic", one.topic},
                           {"partition", one.partition},
                           {"position", JsonText::known(one.position)},
                           {"start", JsonText::known(one.start)},
                           {"end", JsonText::known(one.end)},
                           {"lag", one.lag()},
                           {"behind_ms", JsonText::known(behind_ms)},
                           {"committed_ms", JsonText::known(one.committed_ms)},
                           {"unmoved_since_ms", JsonText::known(one.since_ms)},
                           {"member", one.member ? JsonText(group.members[*one.member].id) : JsonText()},
                           {"stuck", one.stuck}});
}

/// `then` gets a group without members. The plan depends on its positions.
void with_idle_group(const ApiCallPtr& call, const PlanPtr& plan, const std::string& id,
                     UniqueFunction<void(GroupFigures)> then) {
  call->console.group(call->caller, id, true, [call, plan, then = std::move(then)](Result<GroupFigures> group) mutable {
    if (call->refuses(group)) return;
    if (!group->members.empty())
      return call->fail(
          {Errc::group_not_empty,
           fmt::format("the group has {}, such as {} ({}). Stop them first, or they would overwrite the change",
                       phrase::count(group->members.size(), "member"), group->members.front().name(),
                       group->members.front().host)},
          "sluice group describe " + shell_word(group->id));
    std::string state = plan->command;
    for (const PositionFigures& one : group->positions) {
      const TopicInfo* const topic = call->broker.cluster(call->caller).find(one.topic);
      state += fmt::format("\n{} {} {}", topic ? topic->id.hex() : "", one.partition, one.position);
    }
    plan->depends_on(state);
    then(std::move(*group));
  });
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

void move_positions(const ApiCallPtr& call, const PlanPtr& plan, GroupFigures group, const Target& target) {
  std::vector<std::pair<std::string, std::int32_t>> partitions;
  for (const PositionFigures& one : group.positions) {
    if (call->lacks(Resource::topic, Operation::read, one.topic)) return;
    partitions.emplace_back(one.topic, one.partition);
  }
  target.look_up(call, partitions,
                 [call, plan, group = std::move(group)](const std::vector<std::int64_t>& offsets,
                                                        const std::vector<PartitionFigures>& ranges) {
                   plan->choose(offsets);
                   // Retention may have deleted the planned position.
                   for (std::size_t nth = 0; nth < offsets.size(); ++nth)
                     if (plan->offsets[nth] < ranges[nth].start || plan->offsets[nth] > ranges[nth].end)
                       plan->offsets = offsets;
                   CommitRequest request;
                   request.group = group.id;
                   for (std::size_t nth = 0; nth < offsets.size(); ++nth) {
                     const PositionFigures& one = group.positions[nth];
                     plan->effects.push_back(move_text(one, ranges[nth].start, plan->offsets[nth]));
                     request.parts.push_back(
                         {one.topic, PartitionIndex(one.partition), Offset(plan->offsets[nth]), LeaderEpoch(-1), {}});
                   }
                   if (plan->goes_ahead(*call))
                     call->console.move_group(
                         call->caller, std::move(request),
                         [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
                 });
}

}  // namespace

void get_groups(const ApiCallPtr& call) {
  static constexpr std::array<std::string_view, 2> kSorts = {"name", "lag"};
  const ListPage page(call->given);
  const bool by_lag = call->given.choice("sort", kSorts) == "lag";
  if (call->refuses_arguments()) return;
  // Only a new round has the names of new groups. The pages ask again every 2 seconds, so they share the last round.
  call->console.figures(!call->is_of_page, [call, page, by_lag](const FiguresPtr& figures) {
    const Access& rights = call->rights();
    std::vector<std::pair<std::uint64_t, const GroupFigures*>> shown;
    for (const GroupFigures& group : figures->groups)
      if (page.finds(group.id) && may_see_group(rights, group.id))
        shown.emplace_back(!by_lag ? 0 : rights.administrator() ? ~group.lag() : ~group.seen_by(rights).lag(), &group);
    call->reply(page.of(std::move(shown), std::less(),
                        [&](const auto& one) {
                          const GroupFigures group = one.second->seen_by(rights);
                          return JsonText::object({{"group", group.id},
                                                   {"state", group.state},
                                                   {"members", group.members.size()},
                                                   {"lag", group.lag()},
                                                   {"hidden_partitions", group.hidden_positions},
                                                   {"cause", cause_json(group, figures->time_ms)}});
                        })
                    .add("complete", figures->has_all_groups));
  });
}

void get_group(const ApiCallPtr& call) {
  const std::string id = call->given.text("id");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::describe, id)) return;
  call->console.group(call->caller, id, false, [call](const Result<GroupFigures>& group) {
    if (call->refuses(group)) return;
    const std::int64_t now_ms = call->clock.wall().count();
    const auto member_json = [](const MemberFigures& one) {
      return JsonText::object({{"id", one.id},
                               {"instance", one.instance.empty() ? JsonText() : JsonText(one.instance)},
                               {"client", one.client},
                               {"host", one.host},
                               {"awaited", one.awaited}});
    };
    call->reply(JsonText::object({{"group", group->id},
                                  {"state", group->state},
                                  {"lag", group->lag()},
                                  {"hidden_partitions", group->hidden_positions},
                                  {"time_ms", now_ms},
                                  {"cause", cause_json(*group, now_ms)},
                                  {"members", JsonText::list(group->members, member_json)},
                                  {"partitions", JsonText::list(group->positions, [&](const PositionFigures& one) {
                                     return position_json(*group, one, now_ms);
                                   })}}));
  });
}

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
  with_idle_group(call, plan, id, [call, plan, topic, partition, target](GroupFigures group) {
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
    move_positions(call, plan, std::move(group), target);
  });
}

void post_group_delete(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::remove, id)) return;
  plan->is_logged = true;
  plan->command = "sluice group delete " + shell_word(id);
  with_idle_group(call, plan, id, [call, plan](const GroupFigures& group) {
    plan->effects = {fmt::format("Group {} is deleted for good, with {}.", group.id,
                                 phrase::count(group.positions.size(), "position")),
                     "A consumer that uses the name again begins where its own settings say."};
    if (plan->goes_ahead(*call))
      call->console.remove_group(call->caller, group.id,
                                 [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
  });
}

}  // namespace sluice::broker
