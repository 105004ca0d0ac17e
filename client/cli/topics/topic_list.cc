// `sluice topic list`: lists topics with the number and size of their records, and the age of the newest.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct ListOptions {
  std::vector<std::string> names;
  std::string output = "table", sort = "name";
};

struct Listed {
  TopicInfo topic;
  std::optional<TopicUsage> usage;  ///< none: unknown
};
using List = std::vector<Listed>;

/// Both lists are sorted by name. A topic may have been created or deleted between the two answers.
List joined(std::vector<TopicInfo> topics, const std::vector<TopicUsage>& usages) {
  List list;
  for (TopicInfo& topic : topics) {
    const auto found = std::ranges::lower_bound(usages, topic.name, {}, &TopicUsage::name);
    const bool known = found != usages.end() && found->name == topic.name;
    list.push_back({std::move(topic), known ? std::optional(*found) : std::nullopt});
  }
  return list;
}

/// Sorts by the largest or newest first. Topics without known figures come last.
void sort(List& list, const std::string& by) {
  if (by == "name") return;
  const auto figure = [&](const Listed& one) -> std::int64_t {
    if (!one.usage) return -2;
    if (by == "age") return one.usage->newest_ms;
    return static_cast<std::int64_t>(by == "records" ? one.usage->records : one.usage->size_bytes);
  };
  std::ranges::sort(list, [&](const Listed& one, const Listed& other) {
    const std::int64_t first = figure(one), second = figure(other);
    return first != second ? first > second : one.topic.name < other.topic.name;
  });
}

constexpr std::string_view kMemory = "storage=memory";

/// Puts storage=memory first, since it must not be cut off.
std::string settings_text(const TopicInfo& topic) {
  std::string text(topic.memory ? kMemory : "");
  for (const Setting& setting : topic.settings)
    if (setting.name != "storage") text += (text.empty() ? "" : " ") + setting.name + "=" + setting.value;
  return visible(text);
}

bool is_compacted(const TopicInfo& topic, bool by_default) {
  const auto policy = std::ranges::find(topic.settings, "cleanup.policy", &Setting::name);
  return policy == topic.settings.end() ? by_default && !topic.memory : policy_has(policy->value, "compact");
}

/// Asks a topic that follows the default policy, because the cluster's defaults need another right.
bool compacts_by_default(const Session& session, const Admin& admin, const List& list) {
  const auto follower = std::ranges::find_if(
      list, [](const Listed& one) { return is_compacted(one.topic, true) != is_compacted(one.topic, false); });
  if (follower == list.end()) return false;
  const auto told = admin.describe_topic(follower->topic.name, session.timeout()).get();
  return told && retention_of(*told).compacts;
}

/// For a topic with partial figures. Releases up to 0.3 don't count, so those without a leader are a lower bound there.
std::uint64_t missing_partitions(const TopicInfo& topic, const TopicUsage& usage) {
  if (usage.missing_partitions > 0) return usage.missing_partitions;
  const auto without_leader = std::ranges::count(topic.partitions, 0, &PartitionInfo::leader_node);
  return std::max<std::uint64_t>(1, static_cast<std::uint64_t>(without_leader));
}

std::string newest_text(const TopicUsage& usage, std::int64_t now_ms) {
  if (usage.error) return "?";
  return usage.newest_ms < 0 ? "-" : age_text(now_ms - usage.newest_ms);
}

/// Cuts names and settings only on a terminal. Scripts that read the table from a pipe need all of them.
std::string list_table(const List& list, bool with_usage, bool usually_compacted, const Terminal& terminal) {
  std::vector<Column> columns = {{"TOPIC", false, terminal.out ? Cut::middle : Cut::nothing}, {"PARTITIONS", true}};
  if (with_usage) columns.insert(columns.end(), {{"RECORDS", true}, {"SIZE", true}, {"NEWEST", true}});
  const bool with_settings = std::ranges::any_of(list, [](const Listed& one) { return !one.topic.settings.empty(); });
  if (with_settings) columns.push_back({"SETTINGS", false, terminal.out ? Cut::end : Cut::nothing, kMemory.size()});
  const std::int64_t now_ms = wall_ms();
  std::vector<std::vector<std::string>> rows;
  for (const auto& [topic, usage] : list) {
    std::vector<std::string>& row = rows.emplace_back();
    row = {topic.name, std::to_string(topic.partitions.size())};
    if (with_usage && usage)
      row.insert(row.end(),
                 {record_count_text(usage->records, usage->has_gaps || is_compacted(topic, usually_compacted),
                                    usage->error.has_value()),
                  (usage->error ? "at least " : "") + size_text(usage->size_bytes), newest_text(*usage, now_ms)});
    else if (with_usage)
      row.insert(row.end(), {"?", "?", "?"});
    if (with_settings) row.push_back(settings_text(topic));
  }
  return table(std::move(columns), std::move(rows), terminal.colour_out, terminal.columns_out);
}

std::string list_json(const List& list) {
  ordered_json all = ordered_json::array();
  for (const auto& [topic, usage] : list) {
    ordered_json settings = ordered_json::object();
    for (const Setting& setting : topic.settings) settings[setting.name] = setting.value;
    ordered_json one = {{"name", topic.name},
                        {"id", topic.id},
                        {"partitions", topic.partitions.size()},
                        {"storage", storage_of(topic)},
                        {"settings", std::move(settings)},
                        {"records", nullptr},
                        {"bytes", nullptr},
                        {"newest_ms", nullptr},
                        {"complete", usage && !usage->error}};
    if (usage) {
      one["records"] = usage->records;
      if (usage->has_gaps) one["has_gaps"] = true;
      one["bytes"] = usage->size_bytes;
      if (usage->newest_ms >= 0) one["newest_ms"] = usage->newest_ms;
      if (usage->error)
        one.update({{"error", usage->error->message}, {"missing_partitions", missing_partitions(topic, *usage)}});
    }
    all.push_back(std::move(one));
  }
  return all.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

int list(Session& session, const ListOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  auto listing = admin.list_topics(given.names, session.timeout());
  auto usages = admin.topic_usage(given.names, session.timeout()).get();
  auto topics = listing.get();
  if (!topics) return session.complain("cannot list the topics", topics.error());
  const bool with_usage = usages || usages.error().code != ErrorCode::unsupported;
  if (!usages && with_usage) return session.complain("cannot tell how much is in the topics", usages.error());
  if (!with_usage && given.sort != "name")
    return session.complain(
        fmt::format(
            "cannot sort by {}: the broker is of an earlier release, which does not tell records, sizes and ages",
            given.sort),
        "leave out --sort, or update the broker");
  if (!with_usage)
    session.note("records, sizes and ages are missing: the broker is of an earlier release and does not tell them");
  List list = joined(std::move(*topics), with_usage ? *usages : std::vector<TopicUsage>());
  sort(list, given.sort);
  for (const auto& [topic, usage] : list)
    if (usage && usage->error)
      session.note(fmt::format("the figures of '{}' leave out at least {} of {}: {}", topic.name,
                               count_text(missing_partitions(topic, *usage)),
                               count_of(topic.partitions.size(), "partition"), usage->error->message));
  if (given.output == "json") return session.print(list_json(list));
  if (!list.empty())
    return session.print(list_table(list, with_usage, compacts_by_default(session, admin, list), session.terminal));
  session.note(given.names.empty() ? "no topics yet; `sluice topic create NAME` makes one"
                                   : "no topic is named so; `sluice topic list` shows all");
  return kDone;
}

}  // namespace

Command topic_list_verb(Session& session) {
  auto given = std::make_shared<ListOptions>();
  Command verb;
  verb.name = "list";
  verb.summary = "list topics with their records, sizes and ages";
  verb.details = {
      "RECORDS counts offsets. It says `at most` if transactions or compaction may have left offsets without a "
      "readable record. The offsets that `trim --damaged` has given up count too.",
      "NEWEST is the age of a topic's newest record: `5m` is five minutes. SETTINGS shows those that were set by name. "
      "If the table is wider than the terminal, settings lose their ends first, and then long names their middles.",
      "json is a list of {\"name\", \"id\", \"partitions\", \"storage\", \"settings\", \"records\", \"bytes\", "
      "\"newest_ms\", \"complete\"}, "
      "with nothing cut. \"newest_ms\" is the time of the newest record in milliseconds since 1970, and null if the "
      "topic "
      "is empty.",
      "If a partition does not answer, the topic's figures say `at least` or `?`, and \"complete\" is false."};
  verb.arguments = {{"PATTERN",
                     "names or patterns: `orders.*` one token, `orders.>` one or more [all]",
                     &given->names,
                     false,
                     Completes::topics,
                     {},
                     "--topic,-t"}};
  verb.flags = {{"--sort",
                 "BY",
                 "name; records or size, the largest first; or age, the newest first [name]",
                 &given->sort,
                 {"name", "records", "size", "age"}},
                output_flag(given->output)};
  verb.examples = {{"sluice topic list", "all topics"},
                   {"sluice topic list --sort size", "what fills the disk"},
                   {"sluice topic list 'orders.>' --json", "those below orders, for a program"}};
  verb.run = [given, &session] { return list(session, *given); };
  return verb;
}

}  // namespace sluice::cli
