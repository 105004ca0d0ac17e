// `sluice group describe`: shows who reads what in a consumer group, and how far it is behind.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/groups/backlog_view.h"
#include "client/cli/groups/group_view.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

constexpr auto kRefresh = std::chrono::seconds(2);
constexpr auto kTimesPatience = std::chrono::seconds(2);  ///< for the times of records, which the output can do without
constexpr std::size_t kMostTimes = 500;                   ///< a subscription's request has room for so many partitions

using Partitions = std::map<std::pair<std::string, std::int32_t>, std::size_t>;

struct GroupDescribeOptions {
  std::string name, output = "table";
  bool watch = false;
};

/// Reads the next record of each partition that the group is behind in, to tell its time.
void find_times(const Client& client, GroupView& view) {
  SubscribeOptions options;
  options.on_notice = [](const SubscriptionNotice&) {};
  options.uncommitted = true;  // the next record may lie behind an open transaction
  Partitions missing;
  for (std::size_t nth = 0; nth < view.told.partitions.size() && missing.size() < kMostTimes; ++nth) {
    const GroupPartition& partition = view.told.partitions[nth];
    if (lag_of(partition).value_or(0) == 0) continue;
    missing[{partition.partition.topic, partition.partition.partition}] = nth;
    options.partitions.push_back(
        {partition.partition, Position::offset(std::max(partition.position, partition.start_offset))});
  }
  if (missing.empty()) return;
  const auto subscriber = client.subscribe(std::move(options), kTimesPatience).get();
  if (!subscriber) return;
  const auto until = std::chrono::steady_clock::now() + kTimesPatience;
  while (!missing.empty() && std::chrono::steady_clock::now() < until) {
    const auto batch = subscriber->poll(std::chrono::milliseconds(100));
    if (!batch) return;
    if (batch->empty()) continue;
    const Record& first = batch->records().front();
    const auto found = missing.find({std::string(first.topic), first.partition});
    if (found == missing.end()) continue;
    view.progress[found->second].next_ms = first.timestamp_ms;
    missing.erase(found);
    subscriber->pause({{std::string(first.topic), first.partition}}).forget();
  }
}

void find_rates(const GroupView& before, GroupView& view) {
  std::map<std::pair<std::string, std::int32_t>, std::int64_t> positions;
  for (const GroupPartition& partition : before.told.partitions)
    positions[{partition.partition.topic, partition.partition.partition}] = partition.position;
  const double seconds = static_cast<double>(std::max<std::int64_t>(1, view.now_ms - before.now_ms)) / 1000;
  for (std::size_t nth = 0; nth < view.told.partitions.size(); ++nth) {
    const GroupPartition& partition = view.told.partitions[nth];
    const auto was = positions.find({partition.partition.topic, partition.partition.partition});
    if (was == positions.end() || was->second < 0 || partition.position < was->second) continue;
    view.progress[nth].rate = static_cast<double>(partition.position - was->second) / seconds;
  }
}

int show_group(Session& session, const GroupDescribeOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const bool as_json = given.output == "json";
  std::optional<Interrupt> interrupt;
  if (given.watch) interrupt.emplace();
  std::optional<GroupView> before;
  Output output;
  while (true) {
    auto told = client->admin().describe_group(given.name, session.timeout()).get();
    if (!told) return session.complain(fmt::format("cannot describe the group '{}'", given.name), told.error());
    GroupView view{given.name, std::move(*told), {}, wall_ms()};
    view.progress.resize(view.told.partitions.size());
    if (std::ranges::count(view.told.partitions, -1, &GroupPartition::end_offset) == 0)
      if (const auto sum = client->admin().backlog(given.name, kBacklogPatience).get()) view.backlog = sum->backlog;
    find_times(*client, view);
    if (before) find_rates(*before, view);
    std::string text =
        as_json ? group_json(view, given.watch ? -1 : 2) : group_table(view, session.terminal.colour_out);
    if (!as_json && given.watch) session.terminal.out ? text.insert(0, "\x1b[H\x1b[2J") : text.append("\n");
    if (!given.watch) return session.print(text);
    output.write(text);
    output.flush();
    if (output.closed()) return kDone;
    if (output.failure() != 0) return session.print("");
    if (!interrupt->sleep(kRefresh)) return kDone;
    before = std::move(view);
  }
}

}  // namespace

Command group_describe_verb(Session& session) {
  auto given = std::make_shared<GroupDescribeOptions>();
  Command verb;
  verb.name = "describe";
  verb.summary = "show a group's members, its position in each partition, and how far it is behind";
  verb.details = {
      "LAG is the number of records that the group has not processed. BEHIND is the age of the first of them. UNMOVED "
      "is the time since the position changed; if it grows while there is lag, the partition is stuck. A position "
      "is `-` if nothing was committed. `?` is not known. Scalers follow the backlog, which has a line if it differs "
      "from the lag.",
      "The state is Stable while all members read, Empty without members, and another word while partitions move.",
      "CONNECTION is open, silent (heartbeats are overdue), ended, closed (an instance that keeps its place) or "
      "unknown. The last table has the latest joins and leaves.",
      "json is {\"group\", \"state\", \"lag\", \"backlog\", \"members\": [{\"id\", \"instance\", \"client\", \"host\", "
      "\"connection\"}], "
      "\"partitions\": [{\"topic\", \"partition\", \"position\", \"start\", \"end\", \"lag\", \"behind_ms\", "
      "\"committed_ms\", \"unmoved_since_ms\", \"member\"}], \"muted\", \"missing_topics\", \"joins\", \"leaves\", "
      "\"restarts\", \"history\": [{\"time_ms\", \"event\", \"text\", \"member\", \"host\"}]}. With --watch it is one "
      "object a line, and each partition "
      "has \"records_per_second\". A group that waits for open transactions has \"transactions\": [{\"id\", \"owner\", "
      "\"age_ms\"}]."};
  verb.arguments = {group_argument("its name", &given->name)};
  verb.flags = {
      known_as("-w", {"--watch", "", "show it again every two seconds, with the rate, until Ctrl-C", &given->watch}),
      output_flag(given->output)};
  verb.examples = {{"sluice group describe billing", "who reads what, and how far behind"},
                   {"sluice group describe billing --watch", "whether it catches up"}};
  verb.run = [given, &session] { return show_group(session, *given); };
  return verb;
}

}  // namespace sluice::cli
