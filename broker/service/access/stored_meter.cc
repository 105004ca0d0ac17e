#include "broker/service/access/stored_meter.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "broker/core/console/user_problems.h"
#include "broker/core/topics/removals.h"
#include "broker/core/topics/user_topics.h"
#include "broker/service/access/access_service.h"
#include "broker/service/records/log_figures.h"
#include "broker/service/tables/platform_service.h"
#include "protocol/base/size_text.h"
#include "protocol/sasl/base64url.h"
#include "protocol/sasl/crypto.h"

namespace sluice::broker {
namespace {

constexpr Millis kMeterPause{1'000}, kMeterTurnPause{20}, kMeterWaitsFor{3'000};
constexpr std::size_t kMeteredATurn = 2'000;  ///< users and their topics
constexpr std::size_t kLeastRemovalAllowance = 1U << 20;
constexpr std::string_view kAllowanceKeys = "key/allowance-";
constexpr std::size_t kAllowanceHashBytes = 15, kAllowancesAWrite = 100;

std::string allowance_key(std::string_view holder) {
  return std::string(kAllowanceKeys) +
         sasl::to_base64url(sasl::digest(sasl::Hash::sha256, holder).substr(0, kAllowanceHashBytes));
}

}  // namespace

struct StoredMeter::Round {
  std::vector<std::string> holders;
  std::size_t next = 0;
  std::set<TopicId> topics;  ///< whose sizes are needed
  bool has_sizes = false;
  Usages usages;
};

void StoredMeter::limits_changed() {
  is_needed_ = std::ranges::any_of(context_.auth.limits(),
                                   [](const auto& one) { return one.second.partitions || one.second.stored_bytes; });
  if (!is_needed_ || context_.id != context_.platform || std::exchange(runs_, true)) return;
  timer_ = context_.clock.call_after(kMeterTurnPause, [this] { begin_round(); });
}

void StoredMeter::restrict_if_full(const Login& login, std::vector<ProducePart>& parts) {
  const auto most = context_.auth.limits_of(login.user).stored_bytes;
  if (!most) return;
  const auto found = login.is_subject() ? usages_->find(login.holder()) : usages_->find(login.user);
  if (found == usages_->end() && login.is_subject())
    context_.post_to<AccessService>(context_.platform, [holder = login.holder()](AccessService& there) mutable {
      there.meter().note_subject(std::move(holder));
    });
  if (found == usages_->end() || std::cmp_less(found->second.bytes, *most)) return;
  const auto refusal = std::make_shared<const Error>(Error{
      Errc::limit_reached,
      fmt::format("the topics of user '{}' store {}, and its limit is {}: delete topics or old records, or raise it "
                  "with `sluice auth limit`",
                  login.user, size_text(found->second.bytes), size_text(static_cast<std::uint64_t>(*most))),
      base::shared({base::Cause::user_limit})});
  const bool may_remove = found->second.bytes < found->second.removes_below;
  for (ProducePart& part : parts) {
    const TopicInfo* const topic =
        part.topic.name.empty() ? context_.view.find(part.topic.id) : context_.view.find(part.topic.name);
    const bool passes = topic != nullptr && (topic->settings.storage == TopicStorage::memory ||
                                             (may_remove && only_removes(*topic, part.batch)));
    if (!passes) part.refusal_if_new = refusal;
  }
}

void StoredMeter::note_subject(std::string holder) {
  if (std::ranges::find(subjects_, holder) != subjects_.end()) return;
  subjects_.push_front(std::move(holder));
  if (subjects_.size() > AuthView::kMostSubjectAccesses) subjects_.pop_back();
}

void StoredMeter::add_to(UserAmounts& amounts) const {
  for (const auto& [holder, usage] : *usages_) {
    const std::string user(user_of_holder(holder));
    const UserLimits limits = context_.auth.limits_of(user);
    if (limits.partitions) amounts.partitions.push_back({user, usage.partitions, *limits.partitions});
    if (limits.stored_bytes) amounts.stored_bytes.push_back({user, usage.bytes, *limits.stored_bytes});
  }
}

void StoredMeter::begin_round() {
  const auto round = std::make_shared<Round>();
  if (context_.auth.limits().contains(kEveryName)) {
    round->holders.assign(subjects_.begin(), subjects_.end());
    for (const auto& [name, user] : context_.auth.users()) round->holders.push_back(name);
  } else {
    for (const auto& [name, limits] : context_.auth.limits()) round->holders.push_back(name);
  }
  visit_users(round);
}

void StoredMeter::visit_users(const RoundPtr& round) {
  timer_ = 0;
  if (context_.draining) return;
  for (std::size_t work = 0; round->next < round->holders.size(); ++work) {
    if (work >= kMeteredATurn) {
      timer_ = context_.clock.call_after(kMeterTurnPause, [this, round] { visit_users(round); });
      return;
    }
    const std::string& holder = round->holders[round->next++];
    const UserLimits limits = context_.auth.limits_of(user_of_holder(holder));
    if (!limits.partitions && !limits.stored_bytes) continue;
    const auto topics = topics_of_user(context_.auth.access_of(holder), context_.view);
    work += topics.size();
    Usage& usage = round->usages[holder] = {.partitions = partition_sum(topics)};
    for (const TopicInfo* const topic : topics) {
      if (!limits.stored_bytes || topic->settings.storage == TopicStorage::memory) continue;
      if (!round->has_sizes)
        round->topics.insert(topic->id);
      else if (const auto sizes = sizes_.find(topic->id); sizes != sizes_.end())
        usage.bytes = std::accumulate(sizes->second.begin(), sizes->second.end(), usage.bytes);
    }
    if (!limits.stored_bytes || std::cmp_less(usage.bytes, *limits.stored_bytes)) continue;
    // A tombstone is as large as a small value, and by default compaction waits until half of a log is new.
    usage.removes_below = 2 * usage.bytes + kLeastRemovalAllowance;
    if (const auto last = usages_->find(holder); last != usages_->end())
      usage.removes_below = std::min(usage.removes_below, last->second.removes_below);
  }
  round->has_sizes ? end_round(*round) : ask_sizes(round);
}

void StoredMeter::ask_sizes(const RoundPtr& round) {
  std::erase_if(sizes_, [&](const auto& topic) { return !round->topics.contains(topic.first); });
  std::vector<WantedLog> logs;
  for (const TopicId& id : round->topics) {
    const TopicInfo* const topic = context_.view.find(id);
    if (topic == nullptr) continue;
    sizes_[id].resize(topic->partitions.size());
    for (std::int32_t index = 0; const PartitionPlacement& placed : topic->partitions)
      logs.push_back({placed.group, {id, PartitionIndex(index++)}});
  }
  if (logs.empty()) return end_round(*round);
  ask_log_figures(context_, logs, {.limit = kMeterWaitsFor, .also_unserved = true},
                  [this, alive = std::weak_ptr(alive_), round, logs](const std::vector<LogFigures>& told) {
                    if (alive.expired()) return;
                    for (std::size_t nth = 0; nth < told.size(); ++nth)
                      if (const PartitionId& id = logs[nth].id; !told[nth].error)
                        sizes_.at(id.topic).at(static_cast<std::size_t>(id.index.value)) = told[nth].bytes;
                    round->has_sizes = true;
                    round->next = 0;
                    visit_users(round);
                  });
}

/// Sizes can be too small just after a start. So a node removes a row only after it has seen its user at the limit.
void StoredMeter::keep_allowances(Usages& usages) {
  auto& platform = context_.service<PlatformService>();
  const TableView& table = platform.table(nullptr, kAuthTable);
  std::vector<TableWrite> writes;
  std::vector<std::string> relieved;
  const auto may_write = [&] { return !stores_ && writes.size() < kAllowancesAWrite; };
  std::erase_if(allowance_keys_, [&](const auto& one) {
    const auto usage = usages.find(one.first);
    if (usage != usages.end() && usage->second.removes_below != UINT64_MAX) return false;
    const Row* const row = table.find(one.second);
    if (row != nullptr && may_write()) {
      writes.push_back({one.second, std::nullopt, row->revision});
      relieved.push_back(one.first);
    }
    return row == nullptr;
  });
  std::size_t rows = 0;
  table.for_each(kAllowanceKeys, [&](const RowPtr&) { ++rows; });
  for (auto& [holder, usage] : usages) {
    if (usage.removes_below == UINT64_MAX) continue;
    std::string& key = allowance_keys_[holder];
    if (key.empty()) key = allowance_key(holder);
    const Row* const row = table.find(key);
    std::string value = fmt::format(R"({{"storage_bytes":{}}})",
                                    context_.auth.limits_of(user_of_holder(holder)).stored_bytes.value_or(0));
    if (row != nullptr && row->value == value) {
      usage.removes_below = std::min(usage.removes_below, flags_of(*row));
    } else if (may_write()) {
      if (row == nullptr && ++rows > kMostUsers) continue;
      writes.push_back({key, std::move(value), row == nullptr ? 0 : row->revision});
      add_attribute(writes.back().attributes, attribute::kFlags, std::to_string(usage.removes_below));
    }
  }
  if (writes.empty()) return;
  for (TableWrite& write : writes)
    add_attribute(write.attributes, attribute::kBy, fmt::format("Node:{}", context_.options.node.value));
  stores_ = true;
  platform.submit(
      {std::string(kAuthTable), std::move(writes)},
      [this, alive = std::weak_ptr(alive_), relieved = std::move(relieved)](const Result<std::uint64_t>& written) {
        if (alive.expired()) return;
        stores_ = false;
        if (!written) return;  // the next round tries again
        for (const std::string& holder : relieved) allowance_keys_.erase(holder);
      });
}

/// The last round is one that has measured nobody, so no old figure outlives its limit.
void StoredMeter::end_round(Round& round) {
  keep_allowances(round.usages);
  const auto usages = std::make_shared<const Usages>(std::move(round.usages));
  for (std::uint32_t thread = 0; thread < context_.peers.size(); ++thread)
    context_.post_to<AccessService>(ShardId(thread),
                                    [usages](AccessService& there) { there.meter().usages_ = usages; });
  runs_ = is_needed_ || !usages->empty() || !allowance_keys_.empty();
  if (runs_) timer_ = context_.clock.call_after(kMeterPause, [this] { begin_round(); });
}

}  // namespace sluice::broker
