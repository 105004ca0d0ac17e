#include "client/cli/groups/group_view.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/core/console/phrases.h"
#include "client/cli/base/output.h"
#include "client/cli/base/terminal.h"
#include "client/cli/base/topic_facts.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

std::string offset_text(std::int64_t offset) { return offset < 0 ? "-" : std::to_string(offset); }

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
  const std::vector<std::string> names = member_names(view.told.members);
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
  const std::vector<std::string> names = member_names(view.told.members);
  std::vector<std::vector<std::string>> rows;
  for (std::size_t nth = 0; nth < reads.size(); ++nth) {
    const GroupMember& member = view.told.members[nth];
    rows.push_back({names[nth], visible(member.host.substr(member.host.starts_with('/') ? 1 : 0)),
                    std::to_string(reads[nth]), visible(member.connection)});
  }
  return table({{"MEMBER"}, {"HOST"}, {"PARTITIONS", true}, {"CONNECTION"}}, std::move(rows), colour);
}

std::string member_history_table(const GroupView& view, bool colour) {
  constexpr std::size_t kMostShown = 10;
  std::vector<std::vector<std::string>> rows;
  for (const GroupEvent& event : view.told.history)
    if (rows.size() < kMostShown)
      rows.push_back({age_text(std::max<std::int64_t>(0, view.now_ms - event.time_ms)), visible(event.member),
                      visible(event.host), visible(event.text)});
  return table({{"AGO", true}, {"MEMBER"}, {"HOST"}, {"EVENT"}}, std::move(rows), colour);
}

std::string wait_text(const GroupDescription::Wait& wait) {
  if (wait.id.empty())
    return fmt::format(
        "waits for a transaction, open for at least {}. Next: sluice transaction list, as a user with --monitor",
        broker::phrase::duration(wait.age_ms));
  const std::string id = visible(wait.id);
  return fmt::format("waits for the transaction '{}' of {}, open for {}. Next: sluice transaction describe {}{}", id,
                     visible(wait.owner), broker::phrase::duration(wait.age_ms), id.starts_with('-') ? "-- " : "",
                     shell_word(id));
}

ordered_json wait_json(const GroupDescription::Wait& wait) {
  const auto known = [](const std::string& text) { return text.empty() ? ordered_json(nullptr) : ordered_json(text); };
  return {{"id", known(wait.id)}, {"owner", known(wait.owner)}, {"age_ms", wait.age_ms}};
}

}  // namespace

std::vector<std::string> member_names(const std::vector<GroupMember>& members) {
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

bool is_absent(const GroupMember& member) { return member.connection == "ended" || member.connection == "closed"; }

std::vector<GroupNote> notes_of(const GroupDescription& told, std::int64_t least_age_ms) {
  std::uint64_t deleted = 0, beyond = 0;
  for (const GroupPartition& partition : told.partitions) {
    if (partition.position < 0 || partition.end_offset < 0) continue;
    deleted += static_cast<std::uint64_t>(
        std::max<std::int64_t>(0, partition.start_offset - partition.aborted_before_start - partition.position));
    beyond += partition.position > partition.end_offset ? 1 : 0;
  }
  std::vector<GroupNote> notes;
  if (told.muted) notes.push_back({"muted", "only its losses are reported; `sluice group unmute` ends that"});
  if (deleted != 0)
    notes.push_back(
        {"missed", count_of(deleted, "record") + ", deleted before the group came to them (an upper bound)"});
  if (beyond != 0)
    notes.push_back({"wrong", count_of(beyond, "position") + " beyond the end; `sluice group reset` corrects that"});
  if (!told.missing_topics.empty())
    notes.push_back({"missing", visible(fmt::format("members wait for {}: {}",
                                                    told.missing_topics.size() == 1 ? "a topic that does not exist"
                                                                                    : "topics that do not exist",
                                                    fmt::join(told.missing_topics, ", ")))});
  if (const auto gone = static_cast<std::uint64_t>(std::ranges::count_if(told.members, is_absent)); gone != 0)
    notes.push_back({"gone", fmt::format("the connection of {} has ended", count_of(gone, "member"))});
  if (told.restarts > 1 && lag_of(told) != 0U)
    notes.push_back({"restarts", fmt::format("members joined {} and left {} within 15 min;\n         if a record is "
                                             "the cause, it is at the position or behind it",
                                             count_of(told.joins, "time"), count_of(told.leaves, "time"))});
  if (!told.transactions.empty() && told.transactions.front().age_ms >= least_age_ms)
    notes.push_back({"held", wait_text(told.transactions.front())});
  return notes;
}

std::optional<std::uint64_t> lag_of(const GroupPartition& partition) {
  if (partition.position < 0 || partition.end_offset < 0) return std::nullopt;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, partition.lag()));
}

std::optional<std::uint64_t> lag_of(const GroupDescription& told) {
  if (told.partitions.empty()) return std::nullopt;
  std::uint64_t lag = 0;
  for (const GroupPartition& partition : told.partitions) {
    if (partition.end_offset < 0 || (partition.position < 0 && partition.lag() > 0)) return std::nullopt;
    lag += lag_of(partition).value_or(0);
  }
  return lag;
}

std::string lag_text(std::optional<std::uint64_t> lag) { return lag ? count_text(*lag) : "?"; }

std::string group_table(const GroupView& view, bool colour) {
  const auto lag = lag_of(view.told);
  const char* why =
      view.told.partitions.empty() ? "nothing was committed" : "nothing was committed in a partition that has records";
  if (std::ranges::count(view.told.partitions, -1, &GroupPartition::end_offset) > 0)
    why = "a partition does not tell its end";
  std::string text = fmt::format("group    {}\nstate    {}\nmembers  {}\nlag      {}\n", visible(view.name),
                                 visible(view.told.state), count_text(view.told.members.size()),
                                 lag ? count_of(*lag, "record") : std::string("not known: ") + why);
  if (view.backlog && *view.backlog != lag.value_or(0))
    text += fmt::format("backlog  {}\n", count_of(*view.backlog, "record"));
  for (const GroupNote& note : notes_of(view.told, 0)) text += fmt::format("{:<8} {}\n", note.word, note.text);
  if (!view.told.partitions.empty()) text += "\n" + partitions_table(view, colour);
  if (!view.told.members.empty()) text += "\n" + members_table(view, colour);
  if (!view.told.history.empty()) text += "\n" + member_history_table(view, colour);
  return text;
}

std::string group_json(const GroupView& view, int indent) {
  const auto known = [](std::int64_t value) { return value < 0 ? ordered_json(nullptr) : ordered_json(value); };
  ordered_json members = ordered_json::array(), partitions = ordered_json::array();
  for (const GroupMember& member : view.told.members)
    members.push_back({{"id", member.id},
                       {"instance", member.instance.empty() ? ordered_json(nullptr) : ordered_json(member.instance)},
                       {"client", member.client},
                       {"host", member.host},
                       {"connection", member.connection}});
  ordered_json history = ordered_json::array();
  for (const GroupEvent& event : view.told.history)
    history.push_back({{"time_ms", event.time_ms},
                       {"event", event.event},
                       {"text", event.text},
                       {"member", event.member},
                       {"host", event.host}});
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
  ordered_json all = {{"group", view.name},
                      {"name", view.name},
                      {"state", view.told.state},
                      {"lag", total ? ordered_json(*total) : ordered_json(nullptr)},
                      {"backlog", view.backlog ? ordered_json(*view.backlog) : ordered_json(nullptr)},
                      {"members", std::move(members)},
                      {"partitions", std::move(partitions)},
                      {"muted", view.told.muted},
                      {"missing_topics", view.told.missing_topics},
                      {"joins", view.told.joins},
                      {"leaves", view.told.leaves},
                      {"restarts", view.told.restarts},
                      {"history", std::move(history)}};
  for (const GroupDescription::Wait& wait : view.told.transactions) all["transactions"].push_back(wait_json(wait));
  return all.dump(indent, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace sluice::cli
