// The section `webhooks`. Invariants: the queue comes before the key, and goes after it. A webhook keeps its salts.
// A plan shows only the host of a URL, because the rest is often a token.
#include <fmt/format.h>

#include "client/cli/apply/kinds.h"
#include "client/cli/apply/kinds/gateway_items.h"
#include "client/cli/apply/kinds/queue_steps.h"
#include "client/cli/gateway/gateway.h"
#include "client/cli/gateway/target_checks.h"
#include "client/cli/gateway/webhook_queue.h"
#include "client/cli/queues/queue.h"

namespace sluice::cli::applying {
namespace {

constexpr char kWebhook[] = "webhook";

std::string queue_name_of(const std::string& webhook) {
  const GatewayItem item(webhook);
  return item.names.queue_of(item.item);
}

void plan_webhook_queue(Plan& plan, Change& change, const std::string& topic, const QueueDescription* told) {
  const GatewayItem item(change.name);
  const QueueSpec spec = webhook_queue_spec(item.names, item.item, topic);
  // A listed webhook without a key has got its queue from an interrupted apply. Other queues have another receiver's jobs.
  if (told != nullptr && change.action == Change::Action::add && plan.claims.contains(change.id()))
    return plan.refuse(
        change.id(),
        fmt::format("an earlier webhook has left its queue; `sluice gateway webhook delete {}{}` deletes that",
                    item.item, item.names.flag()));
  const bool has_topic = told != nullptr && std::ranges::count(told->queue.topics, topic) != 0;
  if (!has_topic || plan.topics.contains(topic)) plan.need_topic(change, topic, true);
  if (has_topic) return;
  change.details.push_back(fmt::format("its queue begins at the end of '{}'", topic));
  if (told != nullptr && told->queue.topics.empty())
    return plan.steps[Stage::queues].push_back(queue_alteration(change, spec.name, {.add_topics = {topic}}));
  Step creation = queue_creation(change, spec);
  if (told != nullptr) {  // a queue can't lose a topic while gateways work on it
    change.risks.push_back(fmt::format("another topic drops the webhook's queue ({})", jobs_text(told->queue)));
    plan.steps[Stage::replaced_queues].push_back(queue_deletion(change, spec.name));
    // The old queue still has the name during the validation. Giving it the topic needs the same rights.
    creation.begin = [check = queue_alteration(change, spec.name, {.add_topics = {topic}}).begin,
                      create = creation.begin](const Admin& admin, bool validate_only) {
      return (validate_only ? check : create)(admin, validate_only);
    };
  }
  plan.steps[Stage::queues].push_back(std::move(creation));
}

void plan_webhook_key(Plan& plan, Change& change, const gateway::Webhook& wanted, const ConfigEntry* entry,
                      const QueueDescription* told) {
  const GatewayItem item(change.name);
  const auto old = gateway::decode_webhook(entry != nullptr ? entry->value : "");
  if (entry != nullptr && !old) note_unreadable(change);
  if (!old) change.next = fmt::format("sluice gateway webhook secret {}{}", item.item, item.names.flag());
  gateway::Webhook webhook = old ? *old : gateway::Webhook{.salt = new_webhook_salt()};
  if (old && old->key != wanted.key && !wanted.key.empty() && told != nullptr &&
      (has_jobs(told->queue.jobs) || !told->queue.complete))
    change.risks.push_back(
        fmt::format("the jobs with other keys are never posted (the queue has {})", jobs_text(told->queue)));
  change.compare("topic", std::exchange(webhook.topic, wanted.topic), wanted.topic);
  change.compare("key", std::exchange(webhook.key, wanted.key), wanted.key);
  if (std::exchange(webhook.url, wanted.url) != wanted.url)
    change.details.push_back(
        fmt::format("url: {}/...", wanted.url.substr(0, wanted.url.find_first_of("/?#", wanted.url.find("//") + 2))));
  if (old && *old == webhook) return;
  if (entry != nullptr) change.credit(*entry);
  plan.hints.emplace_back([names = item.names, webhook](const Session& session, const Client& client) {
    note_obstacles({session, client, names}, webhook, false);
  });
  plan.write_key(Stage::gateways, change, item.key(kWebhook), entry, gateway::encode_webhook(webhook));
}

void plan_left_webhook(Plan& plan, const std::string& name, const ConfigEntry* entry, const QueueDescription* told) {
  if (entry == nullptr && told == nullptr) return;
  Change& change = plan.leave(kWebhook, name, true);
  if (change.action != Change::Action::remove) return;
  if (entry != nullptr) plan.write_key(Stage::gateways, change, entry->key, entry, std::nullopt);
  if (told == nullptr) return;
  change.details.push_back(fmt::format("its queue is deleted ({})", jobs_text(told->queue)));
  plan.steps[Stage::deleted_queues].push_back(queue_deletion(change, told->queue.name));
}

class WebhookSection final : public Section {
 public:
  void read(const Entry& entry) override {
    const std::size_t mistakes = entry.findings->mistake_count;
    const auto name = define_item(entry, kWebhook);
    if (!name) return;
    gateway::Webhook webhook{.salt = "any"};
    for (const Entry& member : entry.members()) {
      if (member.key == "topic")
        webhook.topic = member.word();
      else if (member.key == "url")
        webhook.url = member.word();
      else if (member.key == "key")
        webhook.key = member.word();
      else
        member.unknown("topic, url, key");
    }
    if (entry.findings->mistake_count != mistakes) return;
    if (const auto checked = gateway::check_webhook(webhook); !checked)
      return refuse_item(entry, checked.error().message);
    wanted_[*name] = webhook;
  }

  Result<void> plan(Plan& plan) const override {
    const Names names = names_in(wanted_, plan.left(kWebhook));
    const auto stored = read_sets(plan.admin, kWebhook, names);
    if (!stored) return stored.error();
    Names queue_names;
    for (const std::string& name : names) queue_names.insert(queue_name_of(name));
    const auto queues = describe_queues(plan.admin, queue_names);
    if (!queues) return queues.error();
    for (const std::string& name : names) {
      const ConfigEntry* const entry = find_in(*stored, name);
      const QueueDescription* const told = find_in(*queues, queue_name_of(name));
      if (const gateway::Webhook* const wanted = find_in(wanted_, name)) {
        Change& change = plan.want(kWebhook, name, entry != nullptr);
        plan_webhook_key(plan, change, *wanted, entry, told);
        plan_webhook_queue(plan, change, wanted->topic, told);
      } else {
        plan_left_webhook(plan, name, entry, told);
      }
    }
    check_set_sizes(plan, kWebhook, *stored, gateway::kMostWebhooks);
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto stored = read_all_sets(out.admin, kWebhook);
    if (!stored) return stored.error();
    for (const auto& [name, entry] : *stored) {
      const auto webhook = gateway::decode_webhook(entry.value);
      if (!webhook) out.session.note(fmt::format("warning: the webhook '{}' has an error, and is left out", name));
      if (!webhook || !out.takes(name, {webhook->topic})) continue;
      out.things[name] = {{"topic", scalar_text(webhook->topic)}, {"url", scalar_text(webhook->url)}};
      if (!webhook->key.empty()) out.things[name].emplace_back("key", scalar_text(webhook->key));
    }
    if (!out.things.empty())
      out.session.note("warning: the URLs of webhooks may have tokens; read the file before you commit it");
    return {};
  }

 private:
  std::map<std::string, gateway::Webhook> wanted_;
};

}  // namespace

std::unique_ptr<Section> webhook_section() { return std::make_unique<WebhookSection>(); }

}  // namespace sluice::cli::applying
