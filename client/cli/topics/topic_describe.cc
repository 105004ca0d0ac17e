// `sluice topic describe`: shows a topic's partitions, sizes and settings.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/help.h"
#include "client/cli/base/output.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/queues/queue.h"
#include "client/cli/queues/topic_queues.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct DescribeOptions {
  std::string name, output = "table";
  bool settings = false;
};

/// The settings that people change, most important first.
constexpr std::array<std::string_view, 8> kFirst{"retention.ms", "retention.bytes", "max.message.bytes",
                                                 "storage",      "segment.bytes",   "message.timestamp.type",
                                                 "segment.ms",   "cleanup.policy"};
constexpr std::string_view kWithoutEffect = "Kept for Kafka's tools";  ///< beginning of their help texts

ordered_json describe_json(const TopicDescription& told) {
  ordered_json partitions = ordered_json::array(), settings = ordered_json::object();
  for (std::size_t at = 0; at < told.partitions.size(); ++at) {
    const PartitionDescription& partition = told.partitions[at];
    ordered_json one = {{"partition", at}};
    if (at < told.topic.partitions.size()) {
      one["leader"] = told.topic.partitions[at].leader_node;
      one["epoch"] = told.topic.partitions[at].leader_epoch;
    }
    if (partition.error)
      one["error"] = partition.error->message;
    else
      one.update({{"start", partition.start_offset},
                  {"end", partition.end_offset},
                  {"records", partition.end_offset - partition.start_offset},
                  {"bytes", partition.size_bytes}});
    if (partition.has_gaps) one["has_gaps"] = true;
    partitions.push_back(std::move(one));
  }
  for (const SettingInfo& setting : told.settings)
    settings[setting.name] = {
        {"value", setting.value}, {"default", setting.default_value}, {"is_default", setting.is_default}};
  return {{"name", told.topic.name},         {"id", told.topic.id},      {"storage", storage_of(told.topic)},
          {"replication", told.replication}, {"partitions", partitions}, {"settings", settings}};
}

std::string partitions_table(const TopicDescription& told, bool colour) {
  const std::string at_most = at_most_if(has_gaps(told));
  std::vector<std::vector<std::string>> rows;
  for (std::size_t at = 0; at < told.partitions.size(); ++at) {
    const PartitionDescription& partition = told.partitions[at];
    const PartitionInfo leader = at < told.topic.partitions.size() ? told.topic.partitions[at] : PartitionInfo{};
    std::vector<std::string> row = {std::to_string(at),
                                    leader.leader_node == 0 ? "none" : std::to_string(leader.leader_node),
                                    std::to_string(leader.leader_epoch)};
    if (partition.error)
      row.insert(row.end(), {"?", "?", "?", partition.error->message});
    else
      row.insert(row.end(),
                 {std::to_string(partition.start_offset), std::to_string(partition.end_offset),
                  at_most + count_text(static_cast<std::uint64_t>(partition.end_offset - partition.start_offset)),
                  size_text(partition.size_bytes)});
    rows.push_back(std::move(row));
  }
  return table({{"PARTITION", true},
                {"LEADER", true},
                {"EPOCH", true},
                {"START", true},
                {"END", true},
                {"RECORDS", true},
                {"SIZE", true}},
               rows, colour);
}

/// All settings: the important ones first, and those that exist only for Kafka's tools last.
std::string all_settings(const TopicDescription& told, bool colour) {
  std::vector<const SettingInfo*> own, kept;
  for (const SettingInfo& setting : told.settings)
    (setting.help.starts_with(kWithoutEffect) ? kept : own).push_back(&setting);
  // The other settings keep the broker's order: the pointers are into its list.
  std::ranges::sort(own, {},
                    [](const SettingInfo* one) { return std::pair(std::ranges::find(kFirst, one->name), one); });
  std::string text = settings_table(own, true, colour);
  if (!kept.empty())
    text += "\nKept for Kafka's tools, without an effect here:\n" + settings_table(kept, false, colour);
  return text;
}

std::string describe_table(const TopicDescription& told, const std::vector<QueueInfo>& queues, bool with_all,
                           bool colour) {
  std::uint64_t bytes = 0;
  for (const PartitionDescription& partition : told.partitions) bytes += partition.size_bytes;
  constexpr std::size_t kValues = 13;  ///< the column where the values begin
  std::string text = fmt::format(
      "topic        {}\nid           {}\nstorage      {}\nretention    {}\n{}replication  {}\nrecords      {}\n"
      "size         {}\n",
      told.topic.name, told.topic.id,
      told.topic.memory ? "memory: the records are not on disk, and end with the process" : "log", retention_text(told),
      wrapped(retention_meaning(told), kValues), told.replication,
      record_count_text(records_of(told), has_gaps(told), first_unknown(told) != nullptr),
      (first_unknown(told) != nullptr ? "at least " : "") + size_text(bytes));
  for (const QueueInfo& queue : queues)
    text += fmt::format("queue        {}: {}\n", visible(queue.name), jobs_text(queue));
  if (!queues.empty()) text += wrapped("The jobs of a queue can keep records beyond retention.ms.", kValues);
  text += "\n" + partitions_table(told, colour);
  if (with_all) return text + "\n" + all_settings(told, colour);
  std::vector<const SettingInfo*> changed;
  for (const SettingInfo& setting : told.settings)
    if (!setting.is_default) changed.push_back(&setting);
  return changed.empty() ? text : text + "\n" + settings_table(changed, false, colour);
}

int describe(Session& session, const DescribeOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  auto told = client->admin().describe_topic(given.name, session.timeout()).get();
  if (!told) return session.complain(fmt::format("cannot describe the topic '{}'", given.name), told.error());
  const std::vector<QueueInfo> queues = queues_of_topic(session, client->admin(), given.name);
  if (given.output != "json")
    return session.print(describe_table(*told, queues, given.settings, session.terminal.colour_out));
  ordered_json json = describe_json(*told);
  for (const QueueInfo& queue : queues) json["queues"].push_back(queue.name);
  return session.print(queue_json_text(json));
}

}  // namespace

Command topic_describe_verb(Session& session) {
  auto given = std::make_shared<DescribeOptions>();
  Command verb;
  verb.name = "describe";
  verb.summary = "show a topic's partitions, offsets, sizes and settings";
  verb.arguments = {topic_argument("its name", &given->name)};
  verb.flags = {output_flag(given->output),
                {"--settings", "", "show all settings with their meaning, not only those that differ from the default",
                 &given->settings}};
  verb.examples = {
      {"sluice topic describe orders", "how large it is, how long records are kept, where it begins and ends"},
      {"sluice topic describe orders --settings", "what can be set, the most important first"}};
  verb.run = [given, &session] { return describe(session, *given); };
  return verb;
}

}  // namespace sluice::cli
