#include "broker/service/tables/table_home.h"

#include <algorithm>
#include <utility>

#include "broker/core/table_feed.h"
#include "broker/service/tables/platform_service.h"

namespace sluice::broker {

const TableState* TableHome::config() const {
  const Replica* const replica = context_.shard == nullptr ? nullptr : context_.shard->replica(kControllerGroup);
  return replica == nullptr ? nullptr : replica->table(kConfigTable);
}

void TableHome::start() {
  if (const TableState* const table = config())
    context_.post_to<PlatformService>(
        context_.platform, [all = changes_of(*table)](PlatformService& platform) { platform.take(all, {}); });
}

// ---- Writes ----

void TableHome::write(std::uint64_t number, WriteTableCommand command) {
  if (waiting_.empty() && (prepared_ || config() != nullptr)) return submit(number, std::move(command));
  waiting_.push_back({number, std::move(command)});
  if (waiting_.size() > 1) return;
  if (!context_.options.before_storing) return prepare();
  context_.options.before_storing(StoredKind::platform, [this](const Result<void>& marked) {
    if (!marked) return prepared(marked);
    prepare();
  });
}

void TableHome::prepare() {
  tables_.update(
      kClusterTable,
      [](const TableState& cluster) -> Result<std::vector<TableWrite>> {
        std::vector<TableWrite> writes;
        const std::string key = topic_row_key(kConfigTable);
        if (cluster.find(key) == nullptr)
          writes.push_back({key, encode_topic_row(table_feed_topic(kConfigTable, kControllerGroup)), {}});
        return writes;
      },
      [this](const Result<std::uint64_t>& written) { prepared(written.map([](std::uint64_t) {})); });
}

void TableHome::prepared(const Result<void>& result) {
  prepared_ = result.has_value();
  for (Waiting& one : std::exchange(waiting_, {})) {
    if (result)
      submit(one.number, std::move(one.command));
    else
      answer(one.number, fail(result.error()));
  }
}

void TableHome::submit(std::uint64_t number, WriteTableCommand command) {
  Replica* const replica = context_.shard->replica(kControllerGroup);
  if (replica == nullptr) return answer(number, fail(Errc::not_leader, "the tables are not served here"));
  // The disk's reserve is for the changes that free space.
  const auto has_value = [](const TableWrite& write) { return write.value.has_value(); };
  if (context_.shard->disk_full() && std::ranges::any_of(command.writes, has_value))
    return answer(number, fail(Errc::no_space, "the broker's disk is full; keys can be set once there is room"));
  replica->submit(std::move(command),
                  [this, number](Result<std::uint64_t> revision) { answer(number, std::move(revision)); });
}

// ---- To the platform's thread ----

void TableHome::answer(std::uint64_t number, Result<std::uint64_t> revision) {
  outcomes_.push_back({number, std::move(revision)});
  flush_later();
}

void TableHome::row_changed(const std::string& key) {
  changed_.insert(key);
  flush_later();
}

void TableHome::flush_later() {
  if (std::exchange(flush_due_, true)) return;
  context_.post_to<TableHome>(context_.id, [](TableHome& home) { home.flush(); });
}

void TableHome::flush() {
  if (!std::exchange(flush_due_, false)) return;
  std::optional<TableChanges> changes;
  if (!changed_.empty()) changes = changes_of(*config(), std::exchange(changed_, {}));
  context_.post_to<PlatformService>(
      context_.platform, [changes = std::move(changes), outcomes = std::exchange(outcomes_, {})](
                             PlatformService& platform) mutable { platform.take(changes, std::move(outcomes)); });
}

}  // namespace sluice::broker
