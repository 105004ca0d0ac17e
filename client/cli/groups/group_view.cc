#include "client/cli/groups/group_view.h"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/cli/base/output.h"
#include "client/cli/base/terminal.h"
#include "client/cli/topics/topic_facts.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

std::string offset_text(std::int64_t offset) { return offset < 0 ? "-" : std::to_string(offset); }

/// A short name for each member, with the end of its id if others have the same name.
std::vector<std::string> names_of(const std::vector<GroupMember>& members) {
  const auto name = [](const GroupMember& member) {
    return member.instance.empty() ? member.client.empty() ? member.id : member.client : member.instance;
  };
  std::vector<std::string> names;
  for (const GroupMember& member : members) {
    const auto same = std::ranges::count(members, name(member), name);
    const std::string end = member.id.substr(member.id.size() - std::min<std::size_t>(member.id.size(), 6));
    names.push_back(visible(same > 1 ? name(member) + "-" + end : name(member)));
  }
  return names;
}

/// The age of the next record to process: how far the group is behind in time.
std::optional<std::int64_t> behind_ms(const GroupView& view, std::size_t nth) {
  if (lag_of(view.told.partitions[nth]) == 0U) return 0;
  const std::int64_t next_ms = view.progress[nth].next_ms;
  return next_ms < 0 ? std::nullopt : std::optional(std::max<std::int64_t>(0, view.now_ms - next_ms));
}

std::string partitions_table(const GroupView& view, bool colour) {
  const bool with_rate = std::ranges::any_of(view.progress, [](const auto& one) { return one.rate.has_value(); });
  std::vector<Column> columns = {{"TOPIC"},     {"PARTITION", true}, {"POSITION", true}, {"END", true},
                                 {"LAG", true}, {"BEHIND", true},    {"UNMOVED", true}};
  if (with_rate) columns.push_back({"RECORDS/S", true});
  columns.push_back({"MEMBER"});
  const std::vector<std::string> names = names_of(view.told.members);
  std::vector<std::vector<std::string>> rows;
  for (std::size_t nth = 0; nth < view.told.partitions.size(); ++nth) {
    const GroupPartition& partition = view.told.partitions[nth];
    const auto lag = lag_of(partition);
    const auto behind = behind_ms(view, nth);
    std::vector<std::string>& row = rows.emplace_back();
    row = {visible(partition.partition.topic),
           std::to_string(partition.partition.partition),
           offset_text(partition.position),
           partition.end_offset < 0 ? "?" : std::to_string(partition.end_offset),
           lag ? count_text(*lag) : "-",
           lag == 0U ? "-"
           : behind  ? age_text(*behind)
                     : "?",
           lag.value_or(0) == 0 || partition.since_ms < 0
               ? "-"
               : age_text(std::min(view.now_ms - partition.since_ms, behind.value_or(INT64_MAX)))};
    if (with_rate) row.push_back(view.progress[nth].rate ? fmt::format("{:.0f}", *view.progress[nth].rate) : "-");
    row.push_back(partition.member && *partition.member < view.told.members.size() ? names[*partition.member] : "-");
  }
  return table(std::move(columns), std::move(rows), colour);
}

std::string members_table(const GroupView& view, bool colour) {
  std::vector<std::size_t> reads(view.told.members.size());
  for (const GroupPartition& partition : view.told.partitions)
    if (partition.member && *partition.member < reads.size()) ++reads[*partition.member];
  const std::vector<std::string> names = names_of(view.told.members);
  std::vector<std::vector<std::string>> rows;
  for (std::size_t nth = 0; nth < reads.size(); ++nth) {
    const GroupMember& member = view.told.members[nth];
    rows.push_back(
        {names[nth], visible(member.host.substr(member.host.starts_with('/') ? 1 : 0)), std::to_string(reads[nth])});
  }
  return table({{"MEMBER"}, {"HOST"}, {"PARTITIONS", true}}, std::move(rows), colour);
}

/// A position outside of its partition has no lag that would show it.
std::string position_notes(const GroupDescription& told) {
  std::uint64_t deleted = 0, beyond = 0;
  for (const GroupPartition& partition : told.partitions) {
    if (partition.position < 0 || partition.end_offset < 0) continue;
    deleted += static_cast<std::uint64_t>(std::max<std::int64_t>(0, partition.start_offset - partition.position));
    beyond += partition.position > partition.end_offset ? 1 : 0;
  }
  std::string text;
  if (deleted != 0)
    text += fmt::format("missed   {}, deleted before the group came to them\n", count_of(deleted, "record"));
  if (beyond != 0)
    text +=
        fmt::format("wrong    {} beyond the end; `sluice group reset` corrects that\n", count_of(beyond, "position"));
  return text;
}

}  // namespace

std::optional<std::uint64_t> lag_of(const GroupPartition& partition) {
  if (partition.position < 0 || partition.end_offset < 0) return std::nullopt;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, partition.lag()));
}

std::optional<std::uint64_t> lag_of(const GroupDescription& told) {
  std::uint64_t lag = 0;
  for (const GroupPartition& partition : told.partitions) {
    if (partition.member && partition.position < 0 && partition.end_offset > partition.start_offset)
      return std::nullopt;
    lag += lag_of(partition).value_or(0);
  }
  return lag;
}

std::string lag_text(std::optional<std::uint64_t> lag) { return lag ? count_text(*lag) : "?"; }

std::string group_table(const GroupView& view, bool colour) {
  const auto lag = lag_of(view.told);
  std::string text =
      fmt::format("group    {}\nstate    {}\nmembers  {}\nlag      {}\n", visible(view.name), visible(view.told.state),
                  count_text(view.told.members.size()),
                  lag ? count_of(*lag, "record") : "not known: nothing was committed in a partition that has records");
  text += position_notes(view.told);
  if (!view.told.partitions.empty()) text += "\n" + partitions_table(view, colour);
  if (!view.told.members.empty()) text += "\n" + members_table(view, colour);
  return text;
}

std::string group_json(const GroupView& view, int indent) {
  const auto known = [](std::int64_t value) { return value < 0 ? ordered_json(nullptr) : ordered_json(value); };
  ordered_json members = ordered_json::array(), partitions = ordered_json::array();
  for (const GroupMember& member : view.told.members)
    members.push_back({{"id", member.id},
                       {"instance", member.instance.empty() ? ordered_json(nullptr) : ordered_json(member.instance)},
                       {"client", member.client},
                       {"host", member.host}});
  for (std::size_t nth = 0; nth < view.told.partitions.size(); ++nth) {
    const GroupPartition& partition = view.told.partitions[nth];
    const auto lag = lag_of(partition);
    const auto behind = behind_ms(view, nth);
    ordered_json one = {{"topic", partition.partition.topic},
                        {"partition", partition.partition.partition},
                        {"position", known(partition.position)},
                        {"start", known(partition.start_offset)},
                        {"end", known(partition.end_offset)},
                        {"lag", lag ? ordered_json(*lag) : ordered_json(nullptr)},
                        {"behind_ms", lag && behind ? ordered_json(*behind) : ordered_json(nullptr)},
                        {"committed_ms", known(partition.committed_ms)},
                        {"unmoved_since_ms", known(partition.since_ms)},
                        {"member", nullptr}};
    if (partition.member && *partition.member < view.told.members.size())
      one["member"] = view.told.members[*partition.member].id;
    if (view.progress[nth].rate) one["records_per_second"] = *view.progress[nth].rate;
    partitions.push_back(std::move(one));
  }
  const auto total = lag_of(view.told);
  const ordered_json all = {{"group", view.name},
                            {"state", view.told.state},
                            {"lag", total ? ordered_json(*total) : ordered_json(nullptr)},
                            {"members", std::move(members)},
                            {"partitions", std::move(partitions)}};
  return all.dump(indent, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace sluice::cli
