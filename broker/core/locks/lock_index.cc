#include "broker/core/locks/lock_index.h"

#include "broker/core/tables/tables.h"

namespace sluice::broker {

void LockIndex::add(const std::string& key, const RowAttributes& attributes) {
  if (key.starts_with(kSessionKeys)) ++sessions_;
  if (const auto session = attribute_of(attributes, attribute::kSession); !session.empty()) held_.emplace(session, key);
}

void LockIndex::remove(const std::string& key, const RowAttributes& attributes) {
  if (key.starts_with(kSessionKeys)) --sessions_;
  if (const auto session = attribute_of(attributes, attribute::kSession); !session.empty())
    held_.erase({std::string(session), key});
}

std::vector<std::string_view> LockIndex::keys_of(std::string_view session) const {
  std::vector<std::string_view> keys;
  for (auto at = held_.lower_bound({std::string(session), ""}); at != held_.end() && at->first == session; ++at)
    keys.emplace_back(at->second);
  return keys;
}

}  // namespace sluice::broker
