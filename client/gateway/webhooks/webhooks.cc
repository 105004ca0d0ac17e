#include "client/gateway/webhooks/webhooks.h"

#include <fmt/format.h>

namespace sluice::gateway {

void Webhooks::set(const std::string& name, const std::optional<std::string>& value) {
  if (!value) {
    senders_.erase(name);
    surplus_.erase(name);
  } else if (const auto running = senders_.find(name); running != senders_.end()) {
    running->second.define(*value);
  } else {
    surplus_[name] = *value;
  }
  if (drains_) return;
  while (!surplus_.empty() && senders_.size() < kMostWebhooks) {
    const auto next = surplus_.extract(surplus_.begin());
    senders_.try_emplace(next.key(), context_, outlet_, next.key()).first->second.define(next.mapped());
  }
  if (surplus_.empty()) return too_many_.clear();
  too_many_.raise({"too_many_webhooks",
                   fmt::format("a gateway runs up to 1,000 webhooks. It leaves out {}, beginning with {}",
                               surplus_.size(), quote(surplus_.begin()->first)),
                   "Remove some webhooks, or divide them among several sets of gateways"});
}

std::map<std::string, WebhookFigures> Webhooks::figures() const {
  std::map<std::string, WebhookFigures> all;
  for (const auto& [name, sender] : senders_)
    if (check_item_name("webhook", name)) all.emplace(name, sender.figures());
  return all;
}

void Webhooks::drain() {
  drains_ = true;
  for (auto& [name, sender] : senders_) sender.drain();
}

bool Webhooks::is_posting() const {
  return std::ranges::any_of(senders_, [](const auto& named) { return named.second.is_posting(); });
}

bool Webhooks::is_settled() const {
  return std::ranges::all_of(senders_, [](const auto& named) { return named.second.is_settled(); });
}

}  // namespace sluice::gateway
