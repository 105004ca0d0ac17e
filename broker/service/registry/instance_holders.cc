#include "broker/service/registry/instance_holders.h"

#include <utility>

#include "broker/service/registry/registrars.h"

namespace sluice::broker {

std::set<std::string> InstanceHolders::close(HolderId holder) {
  auto node = keys_.extract(holder);
  if (node.empty()) return {};
  for (const std::string& key : node.mapped()) holds_.erase(key);
  return std::move(node.mapped());
}

const std::set<std::string>& InstanceHolders::keys_of(HolderId holder) const {
  static const std::set<std::string> none;
  const auto found = keys_.find(holder);
  return found == keys_.end() ? none : found->second;
}

const InstanceHolders::Hold* InstanceHolders::find(const std::string& key) const {
  const auto found = holds_.find(key);
  return found == holds_.end() ? nullptr : &found->second;
}

bool InstanceHolders::give(const std::string& key, const std::optional<Hold>& to) {
  const Hold* const old = find(key);
  const bool takes_over = old != nullptr && (!to || to->token != old->token);
  // One registration has two connections if the older one is dead. If a late frame of that one has taken the
  // instance, `expired` makes the client register again.
  if (old != nullptr && (!to || to->holder != old->holder))
    tell({key, takes_over ? InstanceNews::What::taken_over : InstanceNews::What::expired});
  if (to && is_open(to->holder)) {
    keys_[to->holder].insert(key);
    holds_[key] = *to;
  }
  return takes_over;
}

void InstanceHolders::tell(InstanceNews news) {
  const auto found = holds_.find(news.key);
  if (found == holds_.end()) return;
  const HolderId holder = found->second.holder;
  if (news.what != InstanceNews::What::changed) {
    keys_[holder].erase(news.key);
    holds_.erase(found);
  }
  context_.post_to<Registrars>(ShardId(holder.first), [number = holder.second, news = std::move(news)](
                                                          Registrars& there) { there.take_news(number, news); });
}

}  // namespace sluice::broker
