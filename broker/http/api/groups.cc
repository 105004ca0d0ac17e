// Consumer groups: their lag and its cause, their members and their history.
#include "broker/core/console/group_problem.h"
#include "broker/core/console/lag_cause.h"
#include "broker/http/api/api_call.h"

namespace sluice::broker {
namespace {

JsonText cause_json(const GroupFigures& group, std::int64_t now_ms) {
  const auto cause = cause_of_lag(group, now_ms);
  if (!cause) return nullptr;
  const auto problem = problem_of_group(group, now_ms);
  const PositionFigures* const at = cause->position;
  const bool waits = cause->code == "transaction";  // no record is at fault
  JsonText json = JsonText::object(
      {{"code", cause->code},
       {"severity", problem ? problem->severity_name() : "notice"},
       {"text", cause->text},
       {"advice", cause->advice},
       {"topic", at != nullptr ? JsonText(at->topic) : JsonText()},
       {"partition", at != nullptr ? JsonText(at->partition) : JsonText()},
       {"offset", JsonText::known(at != nullptr && !waits && at->next() < at->end ? at->next() : -1)}});
  if (waits && at != nullptr && !at->transaction->id.empty()) json.add("transaction", at->transaction->id);
  return json;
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
                           {"unmoved_since_ms", JsonText::known(one.position < 0 ? -1 : one.since_ms)},
                           {"member", one.member ? JsonText(group.members[*one.member].id) : JsonText()},
                           {"beyond_end", one.beyond_end},
                           {"stuck", one.stuck && one.position >= 0}});
}

JsonText member_event_json(const MemberEvent& event) {
  return JsonText::object({{"time_ms", event.time_ms},
                           {"event", member_change_name(event.change)},
                           {"text", member_change_text(event.change)},
                           {"member", event.member},
                           {"host", event.host}});
}

/// The list and the page of a group share these.
JsonText group_sums_json(const GroupFigures& group, std::int64_t now_ms) {
  return JsonText::object({{"group", group.id},
                           {"state", group.state},
                           {"lag", group.has_known_lag() ? JsonText(group.lag()) : JsonText()},
                           {"known_lag", group.lag()},
                           {"hidden_partitions", group.hidden_positions},
                           {"muted", group.facts.muted},
                           {"cause", cause_json(group, now_ms)}});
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
                          return JsonText(
                              group_sums_json(group, figures->time_ms).add("members", group.members.size()));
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
                               {"connection", contact_name(one.contact)},
                               {"awaited", one.awaited}});
    };
    const Turnover& turnover = group->facts.turnover;
    call->reply(group_sums_json(*group, now_ms)
                    .add({{"time_ms", now_ms},
                          {"missing_topics", JsonText::list(group->facts.missing_topics)},
                          {"joins", turnover.joins},
                          {"leaves", turnover.leaves},
                          {"restarts", turnover.restarts_ms.size()},
                          {"history", JsonText::list(group->facts.history, member_event_json)},
                          {"members", JsonText::list(group->members, member_json)},
                          {"partitions", JsonText::list(group->positions, [&](const PositionFigures& one) {
                             return position_json(*group, one, now_ms);
                           })}}));
  });
}

}  // namespace sluice::broker
