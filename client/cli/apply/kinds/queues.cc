// The section `queues`.
#include <fmt/format.h>
#include <sluice/inspection.h>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/queues/queue_plan.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/core/queues/queue_settings.h"
#include "client/cli/apply/kinds.h"
#include "client/cli/apply/kinds/queue_steps.h"
#include "client/cli/gateway/webhook_queue.h"
#include "client/cli/queues/queue.h"

namespace sluice::cli::applying {
namespace {

constexpr char kQueue[] = "queue";

struct WantedQueue {
  std::optional<Names> topics;  ///< none: the workers choose them
  broker::QueueDefinition definition{.name = {}, .made_by = broker::WorkerKind::native};
};

/// Operators set these by hand, and a deployment must not undo that.
bool is_operators_switch(std::string_view setting) { return setting == "paused" || setting == "muted"; }

void read_queue_member(const Entry& entry, WantedQueue& queue) {
  if (entry.key == "topics" || entry.key == "topic") {
    if (!queue.topics) queue.topics.emplace();
    for (const Entry& element : entry.elements()) {
      const std::string topic = element.word();
      if (topic.find_first_of("*>") != std::string::npos)
        element.wrong("a queue stores only names; leave this key out, and give the pattern to the workers");
      else if (!topic.empty() && element.passes(broker::check_topic_name(topic)))
        queue.topics->insert(topic);
    }
    return;
  }
  const std::size_t mistakes = entry.findings->mistake_count;
  const broker::TopicSettingChange setting{
      entry.key,
      {},
      entry.key == "keep" || is_operators_switch(entry.key) ? fmt::format("{}", entry.truth()) : entry.joined()};
  if (entry.findings->mistake_count != mistakes) return;
  if (const auto changed = broker::change_queue_settings(queue.definition, {&setting, 1}, false))
    queue.definition = *changed;
  else
    entry.findings->add(entry.place(), changed.error().message);
}

/// A queue that Kafka's clients have made has other defaults.
bool is_kafkas(const QueueDescription& told) {
  return std::ranges::any_of(told.settings, [](const SettingInfo& setting) {
    return setting.name == "from" && setting.default_value == "end";
  });
}

/// A file means Sluice's defaults. So they become explicit settings of a queue that has Kafka's.
broker::GivenQueueSettings settings_for(const WantedQueue& wanted, const QueueDescription& told) {
  broker::GivenQueueSettings given = wanted.definition.given;
  if (is_kafkas(told)) given.merge(broker::defaults_unlike_kafkas());
  return given;
}

/// Takes as many topics as one call may name.
std::vector<std::string> take_topics(Names& topics) {
  std::vector<std::string> taken;
  while (!topics.empty() && taken.size() < broker::kMostTiesAWrite)
    taken.push_back(topics.extract(topics.begin()).value());
  return taken;
}

std::vector<SettingChange> plan_queue_settings(Plan& plan, Change& change, const WantedQueue& wanted,
                                               const QueueDescription& told) {
  std::vector<SettingChange> settings;
  broker::GivenQueueSettings rest = settings_for(wanted, told);
  for (const SettingInfo& present : told.settings) {
    const auto given = rest.extract(present.name);
    if (given ? given.mapped() == present.value : present.is_default || is_operators_switch(present.name)) continue;
    const std::string after = given ? given.mapped() : present.default_value;
    settings.push_back({present.name, given ? std::optional(after) : std::nullopt});
    change.compare(present.name, present.value, given ? after : after + " (default)");
    if (after == present.value) continue;
    if (present.name == broker::kPerKeySetting && !told.queue.topics.empty())
      plan.refuse(change.id(), fmt::format("per_key is fixed; write `per_key: {}`, or add a queue with another name",
                                           present.value));
    if (present.name == "from" && present.is_default && is_kafkas(told) && !told.queue.topics.empty())
      change.details.emplace_back(
          "a share consumer has created the queue, so the records from before that are no jobs. To run all records "
          "from the start, stop the workers and delete the queue first");
    if (present.name == broker::kKeepSetting && after == "false" && wanted.definition.rules.per_key == 0)
      change.risks.push_back(fmt::format("without keep, retention deletes unread and dead jobs (the queue has {})",
                                         jobs_text(told.queue)));
  }
  for (const auto& [name, value] : rest) {
    settings.push_back({name, value});
    change.details.push_back(fmt::format("{}: {}", name, value));
  }
  return settings;
}

/// `told` is empty for a new queue.
void plan_wanted_queue(Plan& plan, Change& change, const WantedQueue& wanted, const QueueDescription& told) {
  Names added = wanted.topics.value_or(Names()), removed;
  for (const std::string& topic : told.queue.topics) {
    if (!wanted.topics) break;
    if (added.erase(topic) == 0)
      removed.insert(topic);
    else if (plan.topics.contains(topic))
      plan.need_topic(change, topic, true);
  }
  for (const std::string& topic : added) {
    const TopicState state = plan.need_topic(change, topic, true);
    const bool takes_old = state.exists && !state.is_new && !wanted.definition.given.contains("from");
    change.details.push_back("+ topic " + topic +
                             (takes_old ? ": all its old records become jobs, too; `from: end` skips them" : ""));
  }
  for (const std::string& topic : removed) {
    change.details.push_back("- topic " + topic);
    change.risks.push_back(
        fmt::format("the queue drops its jobs of '{}' (it has {} in all)", topic, jobs_text(told.queue)));
  }
  const QueueChange edit{plan_queue_settings(plan, change, wanted, told), take_topics(added)};
  if (change.action == Change::Action::add) {
    QueueSpec spec{change.name, edit.add_topics};
    for (const auto& [name, value] : wanted.definition.given) spec.settings.push_back({name, value});
    plan.steps[Stage::queues].push_back(queue_creation(change, std::move(spec)));
  } else if (!edit.settings.empty() || !edit.add_topics.empty()) {
    plan.steps[Stage::queues].push_back(queue_alteration(change, change.name, edit));
  }
  while (!added.empty())
    plan.steps[Stage::queue_topics]
        .emplace_back(queue_alteration(change, change.name, {.add_topics = take_topics(added)}))
        .can_validate = change.action != Change::Action::add;
  while (!removed.empty())
    plan.steps[Stage::deleted_queues].push_back(
        queue_alteration(change, change.name, {.remove_topics = take_topics(removed)}));
}

Fields queue_fields(const QueueDescription& told) {
  Fields fields;
  if (!told.queue.topics.empty()) fields.emplace_back("topics", list_text(told.queue.topics));
  for (const SettingInfo& setting : told.settings)
    if (!setting.is_default || (is_kafkas(told) && setting.name != "paused"))
      fields.emplace_back(setting.name, scalar_text(setting.value));
  return fields;
}

/// The broker checks each name again at the write, so a question without an answer is no error.
Names consumer_groups_among(const Admin& admin, const Names& names) {
  Names found;
  if (const auto groups = admin.list_groups().get()) {
    for (const GroupInfo& group : *groups)
      if (names.contains(group.name)) found.insert(group.name);
    return found;
  }
  // The list needs each coordinator, and an admin socket leads to one node. Any node can tell a backlog.
  if (const auto backlogs = ask_each<Backlog>(names, ErrorCode::unknown_group,
                                              [&](const std::string& name) { return admin.backlog(name); }))
    for (const auto& [name, told] : *backlogs)
      if (!told.is_queue) found.insert(name);
  return found;
}

class QueueSection final : public Section {
 public:
  void read(const Entry& entry) override {
    if (is_webhook_queue(entry.key))
      return entry.wrong("a webhook brings this queue along; name the webhook in `webhooks`");
    if (!entry.passes(broker::check_queue_name(entry.key)) || !entry.defines(kQueue, entry.key)) return;
    WantedQueue& queue = wanted_[entry.key];
    for (const Entry& member : entry.members()) read_queue_member(member, queue);
  }

  Result<void> plan(Plan& plan) const override {
    const Names left = plan.left(kQueue);
    const auto present = describe_queues(plan.admin, names_in(wanted_, left));
    if (!present) return present.error();
    Names added;
    for (const auto& [name, wanted] : wanted_) {
      const QueueDescription* const told = find_in(*present, name);
      if (told == nullptr) added.insert(name);
      plan_wanted_queue(plan, plan.want(kQueue, name, told != nullptr), wanted,
                        told != nullptr ? *told : QueueDescription());
    }
    for (const auto& [name, told] : *present) {
      if (!left.contains(name)) continue;
      Change& change = plan.leave(kQueue, name, true);
      if (change.action != Change::Action::remove) continue;
      change.details.push_back(fmt::format("it is deleted ({})", jobs_text(told.queue)));
      plan.steps[Stage::deleted_queues].push_back(queue_deletion(change, name));
    }
    if (added.empty()) return {};
    for (const std::string& name : consumer_groups_among(plan.admin, added))
      plan.refuse(id_of(kQueue, name), "a consumer group has this name; choose another one");
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto all = out.admin.list_queues().get();
    if (!all) return all.error();
    Names names;
    for (const QueueInfo& queue : *all)
      if (!is_webhook_queue(queue.name) && out.takes(queue.name, queue.topics)) names.insert(queue.name);
    const auto present = describe_queues(out.admin, names);
    if (!present) return present.error();
    for (const auto& [name, told] : *present) out.things[name] = queue_fields(told);
    return {};
  }

 private:
  std::map<std::string, WantedQueue> wanted_;
};

}  // namespace

std::unique_ptr<Section> queue_section() { return std::make_unique<QueueSection>(); }

Result<std::map<std::string, QueueDescription>> describe_queues(const Admin& admin, const Names& names) {
  return ask_each<QueueDescription>(names, ErrorCode::unknown_queue,
                                    [&](const std::string& name) { return admin.describe_queue(name); });
}

// A validation comes before the new topics exist. Plan::need_topic() has checked them.
Step queue_creation(const Change& change, QueueSpec spec) {
  return {change.id(), [spec = std::move(spec)](const Admin& admin, bool validate_only) mutable -> Answer {
            spec.validate_only = validate_only;
            if (!validate_only) return answer_of(admin.create_queue(spec));
            return [call = admin.create_queue(spec)]() -> Result<void> {
              const auto advice = call.get();
              if (!advice) return advice.error().code == ErrorCode::unknown_topic ? Result<void>() : advice.error();
              if (advice->empty()) return {};
              return Error{ErrorCode::unauthorized,
                           "`keep` is on by default, and needs the right to write to the queue's topics. Ask for "
                           "--produce, or write `keep: false`, so that retention may delete unread jobs"};
            };
          }};
}

Step queue_alteration(const Change& change, const std::string& queue, QueueChange edit) {
  return {change.id(), [name = queue, edit = std::move(edit)](const Admin& admin, bool validate_only) mutable {
            edit.validate_only = validate_only;
            return answer_of(admin.alter_queue(name, edit),
                             validate_only ? std::optional(ErrorCode::unknown_topic) : std::nullopt);
          }};
}

Step queue_deletion(const Change& change, const std::string& queue) {
  return {change.id(),
          [name = queue](const Admin& admin, bool) {
            return answer_of(admin.delete_queue(name), ErrorCode::unknown_queue);
          },
          false};
}

}  // namespace sluice::cli::applying
