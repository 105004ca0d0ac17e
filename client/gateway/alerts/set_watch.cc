#include "client/gateway/alerts/set_watch.h"

#include <algorithm>

#include "client/gateway/definitions/set_problems.h"

namespace sluice::gateway::alerts {

void SetWatch::look() {
  using Queues = Result<std::vector<sluice_queues::QueueInfo>>;
  using Keys = Result<sluice_config::ConfigKeys>;
  const Client& client = context_.clients.control;
  if (!reader_ && !reports_.empty())
    reader_.emplace(context_, client,
                    SubscribeOptions{.topics = {context_.options.names.figures_topic()}, .from = Position::end()},
                    TopicReader::Events{[this](const std::vector<Batch>& batches) { take_figures(batches); },
                                        [this](const Error&) { reader_.reset(); }});
  if (std::exchange(is_asking_, true)) return;
  client.admin()
      .read_config({context_.options.names.webhook_keys()})
      .then(context_.on_loop(life_, [this](const Keys& webhooks) {
        context_.clients.control.admin().list_queues().then(
            context_.on_loop(life_, [this, webhooks](const Queues& queues) {
              is_asking_ = false;
              if (queues && webhooks) take_queues(*queues, *webhooks);
            }));
      }));
}

void SetWatch::take_figures(const std::vector<Batch>& batches) {
  const SteadyTime now = context_.clock.steady();
  for (const Batch& batch : batches)
    for (const Record& record : batch) {
      listened_ += std::min<Nanos>(now - std::exchange(last_figures_, now), Millis(kFiguresEveryMs));
      const auto known = reports_.find(std::string(record.key.value_or("")));
      if (known == reports_.end()) continue;
      if (std::optional<Figures> figures = decode_figures(record.value.value_or("")))
        known->second = {listened_, figures->state == "stopped", std::move(figures->problems)};
    }
  reader_->read_on();
}

void SetWatch::take_queues(const std::vector<sluice_queues::QueueInfo>& queues,
                           const sluice_config::ConfigKeys& webhooks) {
  const Names& names = context_.options.names;
  const std::string prefix = names.queue_of("");
  of_queues_.clear();
  for (const sluice_queues::QueueInfo& queue : queues) {
    if (!queue.name.starts_with(prefix)) continue;
    const std::string name = queue.name.substr(prefix.size());
    if (!check_item_name("webhook", name)) continue;
    if (std::ranges::count(webhooks.entries, names.webhook_keys() + name, &sluice_config::ConfigEntry::key) == 0)
      of_queues_.push_back(queue_without_webhook(names, name));
    else if (queue.paused)
      of_queues_.push_back(paused_webhook(names, name));
  }
}

void SetWatch::add_problems(const std::vector<Instance>& registered, std::list<Problem>& into) {
  into.insert(into.end(), of_queues_.begin(), of_queues_.end());
  std::map<std::string, Report> earlier = std::exchange(reports_, {});
  for (const Instance& instance : registered) {
    const auto alerts_id = instance.meta.find(kAlertsMeta);
    if (alerts_id != instance.meta.end() && alerts_id->second == context_.options.alerts_id) continue;
    Report& report = reports_[instance.id];
    report = std::move(earlier.try_emplace(instance.id, Report{listened_}).first->second);
    if (report.has_stopped) continue;
    if (listened_ - report.at > Millis(kSilentAfterMs))
      into.push_back(silent_gateway(instance.id));
    else
      into.insert(into.end(), report.problems.begin(), report.problems.end());
  }
}

}  // namespace sluice::gateway::alerts
