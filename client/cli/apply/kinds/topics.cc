// The section `topics`. The broker's own rules read the settings, so that equal values compare equal.
#include <fmt/format.h>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/core/topics/topic_settings.h"
#include "client/cli/apply/kinds.h"
#include "client/cli/apply/kinds/buckets.h"
#include "client/cli/apply/kinds/gateway_items.h"
#include "client/cli/apply/kinds/topic_changes.h"
#include "client/cli/base/set_flag.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/gateway/webhook_queue.h"
#include "client/cli/queues/queue.h"
#include "protocol/platform/setting_units.h"

namespace sluice::cli::applying {
namespace {

constexpr char kTopic[] = "topic";

struct WantedTopic {
  std::uint32_t partitions = 0, replication = 0;
  bool memory = false, has_size = false;
  TopicValues values;
};

void read_topic_setting(const Entry& entry, broker::TopicSettings& settings) {
  if (!broker::set_topic_setting(settings, entry.key, std::nullopt))
    return entry.unknown(
        fmt::format("partitions, replication, compact, or a setting such as retention.ms, which `sluice topic describe "
                    "TOPIC --settings` lists{}",
                    entry.is_null() ? ". Between braces, a value with a comma needs quotes" : ""));
  const std::size_t mistakes = entry.findings->mistake_count;
  const std::string typed = entry.joined();
  if (entry.findings->mistake_count != mistakes) return;
  const auto value = without_units(entry.key, typed);
  if (!value) return entry.findings->add(entry.place(), wrong_units_text(entry.key, typed));
  if (const auto set = broker::set_topic_setting(settings, entry.key, *value); !set)
    entry.findings->add(entry.place(), set.error().message);
}

WantedTopic read_topic(const Entry& entry) {
  WantedTopic topic;
  broker::TopicSettings settings;
  std::optional<bool> compact;
  bool has_policy = false;
  for (const Entry& member : entry.members()) {
    has_policy = has_policy || member.key == "cleanup.policy";
    if (member.key == "partitions")
      topic.partitions = member.count(broker::kMaxPartitionsOfTopic);
    else if (member.key == "replication")
      topic.replication = member.count(INT16_MAX);
    else if (member.key == "compact")
      compact = member.truth();
    else
      read_topic_setting(member, settings);
  }
  if (compact && !has_policy)
    entry.passes(broker::set_topic_setting(settings, "cleanup.policy", *compact ? "compact" : "delete"));
  if (compact && *compact != settings.compacts())
    entry.wrong("`compact` contradicts cleanup.policy; remove one of the two");
  entry.passes(broker::check_compaction(settings));
  for (const broker::TopicSettingText& text : broker::describe_topic_settings(settings))
    if (!text.is_default && text.name != "storage") topic.values[text.name] = text.value;
  if (settings.has_share()) topic.values["retention.bytes"] = broker::kShareValue;
  topic.memory = settings.storage == broker::TopicStorage::memory;
  topic.has_size = settings.retention_bytes >= 0 && settings.deletes();
  if (entry.findings->for_sandbox) topic.values.erase("min.insync.replicas");
  return topic;
}

void plan_new_topic(Plan& plan, Change& change, const WantedTopic& wanted) {
  TopicSpec spec{change.name, wanted.partitions};
  if (wanted.partitions != 0) change.compare("partitions", "", std::to_string(wanted.partitions));
  if (wanted.memory) spec.settings.push_back({"storage", "memory"});
  for (const auto& [name, value] : wanted.values) spec.settings.push_back({name, value});
  for (const Setting& setting : spec.settings)
    change.compare(setting.name, "", with_units(setting.name, setting.value));
  plan.topics[change.name] = {true, true, wanted.memory, wanted.has_size, wanted.partitions, true};
  plan.steps[Stage::topics].push_back({change.id(), [spec](const Admin& admin, bool validate_only) mutable {
                                         spec.validate_only = validate_only;
                                         return answer_of(admin.create_topic(spec));
                                       }});
}

void plan_partitions(Plan& plan, Change& change, std::size_t present, std::uint32_t wanted) {
  if (wanted == 0 || wanted == present) return;
  if (wanted < present)
    return plan.refuse(
        change.id(),
        fmt::format("it can't get fewer partitions; write `partitions: {}`, or add a topic with another name",
                    present));
  change.compare("partitions", std::to_string(present), std::to_string(wanted));
  change.risks.emplace_back(
      "more partitions move keys, so new records of a key can overtake its old ones, and do not replace them");
  plan.steps[Stage::partitions].push_back(
      {change.id(), [name = change.name, wanted](const Admin& admin, bool validate_only) {
         return answer_of(admin.grow_topic(name, wanted, validate_only));
       }});
}

void plan_present_topic(Plan& plan, Change& change, const WantedTopic& wanted, TopicDescription told) {
  if (wanted.memory != told.topic.memory)
    return plan.refuse(change.id(),
                       fmt::format("its storage is fixed; write `storage: {}`, or add a topic with another name",
                                   storage_of(told.topic)));
  plan_partitions(plan, change, told.partitions.size(), wanted.partitions);
  const std::vector<SettingChange> settings = setting_changes(told.topic, wanted.values);
  explain_settings(settings, told, change);
  if (!change.details.empty() && plan.claims.contains(change.id()) && suits_bucket(told.topic))
    change.risks.push_back(bucket_risk(told.topic) + "; the section `buckets` has its limits");
  plan.topics[change.name] = {true, true, wanted.memory, retention_of(told).bytes >= 0,
                              std::max<std::size_t>(wanted.partitions, told.partitions.size())};
  if (settings.empty()) return;
  plan.steps[Stage::topics].push_back(
      {change.id(), [name = change.name, settings](const Admin& admin, bool validate_only) {
         return answer_of(admin.alter_topic(name, settings, validate_only));
       }});
}

/// The thing that a queue belongs to.
std::string id_behind_queue(const std::string& queue) {
  if (!is_webhook_queue(queue)) return id_of("queue", queue);
  const gateway::Names names{queue.substr(0, queue.find('.'))};
  return id_of("webhook", GatewayItem(id_of(names.set, queue.substr(names.queue_of("").size()))).name());
}

/// --delete speaks only for the owner. So the queue of anybody else needs --allow.
void explain_queues(Plan& plan, Change& change) {
  const auto queues = plan.admin.list_queues(change.name).get();
  if (!queues) {
    if (queues.error().code != ErrorCode::unsupported) plan.refuse(change.id(), queues.error().text());
    return;
  }
  for (const QueueInfo& queue : *queues) {
    const std::string id = id_behind_queue(queue.name), owner = plan.owners.owner_of(id);
    (owner == plan.files.owner ? change.details : change.risks)
        .push_back(fmt::format("{}{} loses the topic ({})", id, owner.empty() ? "" : " of the owner '" + owner + "'",
                               jobs_text(queue)));
  }
  if (!plan.caller.complete)
    change.risks.emplace_back("queues that you may not see lose their jobs in it; the right --monitor shows them");
}

/// The size of the cluster decides the replicas of all topics. A file for production must still fit a single node.
void warn_of_replication(Plan& plan, const std::map<std::string, WantedTopic>& topics) {
  std::size_t replicas = 0;
  for (const auto& [name, wanted] : topics) {
    if (wanted.replication == 0) continue;
    if (replicas == 0)
      replicas =
          std::min<std::size_t>(plan.admin.cluster().get().value_or(ClusterInfo()).nodes.size(), broker::kMostVoters);
    if (replicas == 0 || replicas == 2) return;  // a third node may only be down
    if (wanted.replication != replicas)
      return plan.findings.warnings.push_back(
          {plan.files.things.at(id_of(kTopic, name)),
           fmt::format("replication is {}, but each topic of this broker has {}; the number of nodes decides that",
                       wanted.replication, count_of(replicas, "replica"))});
  }
}

void plan_left_topic(Plan& plan, const TopicDescription& told) {
  Change& change = plan.leave(kTopic, told.topic.name, true);
  if (change.action != Change::Action::remove) return;
  change.details.push_back("it is deleted with " + records_phrase(told));
  explain_queues(plan, change);
  plan.topics[change.name] = {.changes = true};
  plan.steps[Stage::deleted_topics].push_back({change.id(),
                                               [name = change.name](const Admin& admin, bool) {
                                                 return answer_of(admin.delete_topic(name), ErrorCode::unknown_topic);
                                               },
                                               false});
}

void refuse_topic_of_bucket(Plan& plan, const Change& change) {
  const auto part = bucket_of_topic(change.name);
  if (const std::string owner = part ? plan.owners.owner_of(id_of("bucket", part->bucket)) : ""; !owner.empty())
    plan.refuse(change.id(), fmt::format("it belongs to a bucket of the owner '{}'; remove it here", owner));
}

class TopicSection final : public Section {
 public:
  void read(const Entry& entry) override {
    if (!entry.passes(broker::check_topic_name(entry.key)) || !entry.defines(kTopic, entry.key)) return;
    wanted_[entry.key] = read_topic(entry);
    std::string spelling = entry.key;
    std::ranges::replace(spelling, '.', '_');
    if (!spellings_.insert(spelling).second)
      entry.wrong("another topic differs from it only in '.' for '_'; rename one of the two");
  }

  Result<void> plan(Plan& plan) const override {
    const Names left = plan.left(kTopic);
    // Only a description has the defaults, and tells a missing topic from a hidden one.
    Names unsettled = names_in(wanted_, left);
    if (unsettled.empty()) return {};
    const auto all = plan.admin.list_topics().get();
    if (!all) return all.error();
    for (const TopicInfo& topic : *all)
      if (is_settled(topic)) unsettled.erase(topic.name);
    const auto described = ask_each<TopicDescription>(
        unsettled, ErrorCode::unknown_topic, [&](const std::string& name) { return plan.admin.describe_topic(name); });
    if (!described) return described.error();
    for (const auto& [name, wanted] : wanted_) {
      const TopicDescription* const told = find_in(*described, name);
      Change& change = plan.want(kTopic, name, told != nullptr || !unsettled.contains(name));
      refuse_topic_of_bucket(plan, change);
      if (told != nullptr) plan_present_topic(plan, change, wanted, *told);
      if (change.action == Change::Action::add) plan_new_topic(plan, change, wanted);
    }
    for (const std::string& name : left)
      if (const TopicDescription* const told = find_in(*described, name)) plan_left_topic(plan, *told);
    warn_of_replication(plan, wanted_);
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto all = out.admin.list_topics().get();
    if (!all) return all.error();
    const auto buckets = exported_buckets(*all, out.owners);
    for (const TopicInfo& topic : *all) {
      if (const auto part = bucket_of_topic(topic.name); part && buckets.contains(std::string(part->bucket))) continue;
      if (!out.takes(topic.name, {topic.name})) continue;
      Fields& fields = out.things[topic.name];
      fields.emplace_back("partitions", std::to_string(topic.partitions.size()));
      for (const Setting& setting : topic.settings)
        if (setting.name != "storage" || topic.memory)
          fields.emplace_back(setting.name, scalar_text(with_units(setting.name, setting.value)));
    }
    return {};
  }

 private:
  bool is_settled(const TopicInfo& topic) const {
    const WantedTopic* const wanted = find_in(wanted_, topic.name);
    return wanted != nullptr && wanted->memory == topic.memory &&
           (wanted->partitions == 0 || wanted->partitions == topic.partitions.size()) &&
           setting_changes(topic, wanted->values).empty();
  }

  std::map<std::string, WantedTopic> wanted_;
  Names spellings_;
};

}  // namespace

std::unique_ptr<Section> topic_section() { return std::make_unique<TopicSection>(); }

}  // namespace sluice::cli::applying
