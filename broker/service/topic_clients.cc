#include "broker/service/topic_clients.h"

#include <algorithm>
#include <functional>

namespace sluice::broker {

double TopicClients::Use::rate_in_window(SteadyTime now) const {
  return static_cast<double>(bytes - bytes_before_window) /
         std::max(std::chrono::duration<double>(now - window_began).count(), 1.0);
}

void TopicClients::Use::end_window(SteadyTime now) {
  rate = rate_in_window(now);
  window_began = now;
  bytes_before_window = bytes;
}

void TopicClients::find(const CallerPtr& caller, const TopicId& topic, Traffic traffic, SteadyTime now) {
  auto found = entries_.find(caller.get());
  if (found == entries_.end()) {
    if (entries_.size() >= forget_at_) forget_ended();
    found = entries_
                .emplace(caller.get(), Entry{caller, caller->connection, caller->client_id, caller->login.principal(),
                                             caller->address})
                .first;
  }
  std::vector<Use>& uses = found->second.uses;
  auto use = std::ranges::find_if(uses, [&](const Use& one) { return one.topic == topic && one.traffic == traffic; });
  if (use == uses.end()) {
    if (uses.size() == kTopicsACaller) uses.erase(std::ranges::min_element(uses, {}, &Use::at));
    use = uses.insert(uses.end(), {topic, traffic, now, now});
  }
  last_caller_ = caller.get();
  last_ = &*use;
}

void TopicClients::forget_ended() {
  std::vector<std::pair<SteadyTime, const Caller*>> ended;
  for (const auto& [key, entry] : entries_)
    if (entry.caller.expired()) ended.emplace_back(std::ranges::max(entry.uses, {}, &Use::at).at, key);
  std::ranges::sort(ended, std::greater());
  for (std::size_t nth = kMostEnded; nth < ended.size(); ++nth) entries_.erase(ended[nth].second);
  forget_at_ = 2 * std::max(entries_.size(), kMostEnded);
}

std::vector<TopicClients::Client> TopicClients::of(const TopicId& topic, SteadyTime now) const {
  std::vector<Client> clients;
  for (const auto& [key, entry] : entries_)
    for (const Use& use : entry.uses) {
      if (use.topic != topic) continue;
      const bool connected = !entry.connection.expired();
      const double rate = use.rate && now - use.window_began < kWindow ? *use.rate : use.rate_in_window(now);
      clients.push_back({entry.client_id, entry.principal, entry.address, use.traffic, use.bytes,
                         connected ? static_cast<std::uint64_t>(rate) : 0, now - use.at, connected});
    }
  return clients;
}

}  // namespace sluice::broker
