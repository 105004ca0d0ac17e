// `sluice group list`: shows all consumer groups with their lag.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <limits>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/output.h"
#include "client/cli/groups/group_view.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

constexpr std::size_t kAtOnce = 64;  ///< requests that are under way

struct ListedGroup {
  GroupInfo group;
  std::optional<std::uint64_t> lag;  ///< none: unknown
  std::vector<std::string> notes = {};
};

/// Asks for the lag of each group. A group may have been deleted since the list was made.
Result<std::vector<ListedGroup>> with_lag(const Session& session, const Admin& admin, std::vector<GroupInfo> groups) {
  std::vector<ListedGroup> list;
  std::deque<Pending<GroupDescription>> asked;
  for (std::size_t nth = 0; nth < groups.size(); ++nth) {
    for (std::size_t next = nth + asked.size(); asked.size() < kAtOnce && next < groups.size(); ++next)
      asked.push_back(admin.describe_group(groups[next].name, session.timeout()));
    const auto told = asked.front().get();
    asked.pop_front();
    if (!told && told.error().code == ErrorCode::unknown_group) continue;
    if (!told) return told.error();
    list.push_back({std::move(groups[nth]), lag_of(*told)});
    for (const GroupNote& note : notes_of(*told)) list.back().notes.push_back(note.word);
  }
  return list;
}

struct GroupListOptions {
  std::string output = "table", sort = "name";
};

int print_groups(Session& session, const GroupListOptions& given, const Admin& admin, std::vector<GroupInfo> groups) {
  auto listed = with_lag(session, admin, std::move(groups));
  if (!listed) return session.complain("cannot tell how far the groups are behind", listed.error());
  if (given.sort == "lag")  // the largest first; a lag that is not known may be large
    std::ranges::sort(*listed, std::greater(), [](const ListedGroup& one) {
      return std::pair(one.lag.value_or(std::numeric_limits<std::uint64_t>::max()), one.group.name);
    });
  if (given.output == "json") {
    ordered_json all = ordered_json::array();
    for (const auto& [group, lag, notes] : *listed) {
      all.push_back({{"group", group.name},
                     {"state", group.state},
                     {"members", group.members},
                     {"lag", lag ? ordered_json(*lag) : ordered_json(nullptr)}});
      // Scripts of earlier releases compare the whole object of `--output json`.
      if (session.options.json) all.back()["name"] = group.name;
      if (!notes.empty()) all.back()["notes"] = notes;
    }
    return session.print(all.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n");
  }
  if (listed->empty()) {
    session.note("no groups yet; `sluice consume TOPIC --group NAME` makes one, and so do Kafka's consumers");
    return kDone;
  }
  std::vector<Column> columns = {
      {"GROUP", false, session.terminal.out ? Cut::middle : Cut::nothing}, {"STATE"}, {"MEMBERS", true}, {"LAG", true}};
  const bool has_notes = std::ranges::any_of(*listed, [](const ListedGroup& one) { return !one.notes.empty(); });
  if (has_notes) columns.push_back({"NOTES"});
  std::vector<std::vector<std::string>> rows;
  for (const auto& [group, lag, notes] : *listed) {
    rows.push_back({visible(group.name), visible(group.state), std::to_string(group.members), lag_text(lag)});
    if (has_notes) rows.back().push_back(notes.empty() ? "-" : fmt::format("{}", fmt::join(notes, ",")));
  }
  return session.print(
      table(std::move(columns), std::move(rows), session.terminal.colour_out, session.terminal.columns_out));
}

int list(Session& session, const GroupListOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  auto groups = admin.list_groups(session.timeout()).get();
  if (groups) return print_groups(session, given, admin, std::move(*groups));
  // A program could take a part of the array for the whole, so only the table shows it.
  if (groups.error().code == ErrorCode::not_ready && given.output != "json")
    if (auto served = admin.list_served_groups(session.timeout()).get(); served && !served->empty()) {
      const int printed = print_groups(session, given, admin, std::move(*served));
      return printed != kDone ? printed : session.complain("the list may lack some groups", groups.error());
    }
  return session.complain("cannot list the groups", groups.error());
}

}  // namespace

Command group_list_verb(Session& session) {
  auto given = std::make_shared<GroupListOptions>();
  Command verb;
  verb.name = "list";
  verb.summary = "show all groups, with their members and their lag";
  verb.details = {
      "LAG is the number of records that the group has not processed, over all partitions where it has a position. "
      "It is `?` if the group has no position, or if a member has committed nothing yet in a partition that has "
      "records.",
      "NOTES appears if a group has any: muted, missed (records), wrong (position), missing (topic), gone (member) or "
      "restarts. `sluice group describe` explains them.",
      "json is [{\"group\", \"state\", \"members\", \"lag\"}]. A group with notes also has \"notes\"."};
  verb.flags = {{"--sort", "BY", "name or lag, the largest first [name]", &given->sort, {"name", "lag"}},
                output_flag(given->output)};
  verb.examples = {{"sluice group list --sort lag", "who is behind, and by how much"}};
  verb.run = [given, &session] { return list(session, *given); };
  return verb;
}

}  // namespace sluice::cli
