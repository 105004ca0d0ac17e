#include "broker/service/cluster/table_client.h"

#include <algorithm>
#include <utility>

#include "broker/core/tables/tables.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/cluster/leaders.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {
constexpr int kMostConflicts = 16;
}

// ---- Writes ----

void TableClient::write(std::string_view table, std::vector<TableWrite> writes, Written done) {
  WriteTableCommand command{std::string(table), std::move(writes)};
  if (home() == context_.id) return write_here(std::move(command), std::move(done));
  context_.post_to<TableClient>(
      home(), [command = std::move(command), done = std::move(done), origin = context_.id](TableClient& there) mutable {
        there.write_here(std::move(command),
                         [&there, origin, done = std::move(done)](Result<std::uint64_t> written) mutable {
                           there.context_.post(origin, [done = std::move(done), written = std::move(written)](
                                                           ServiceContext&) mutable { done(std::move(written)); });
                         });
      });
}

void TableClient::write_here(WriteTableCommand command, Written done) {
  when_controller_is_led(context_, [this, command = std::move(command), done = std::move(done)]() mutable {
    submit_to_leader(context_, kControllerGroup, std::move(command), std::move(done));
  });
}

/// One current update, on the shard of the table.
struct TableClient::Attempt {
  TableClient& client;
  std::string table;
  Change change;
  Written done;
  int conflicts = 0;
  bool has_newest = false;  ///< a majority has confirmed that the rows are not older than the call
};

void TableClient::update(std::string_view table, Change change, Written done) {
  if (home() == context_.id) {
    const auto update =
        std::make_shared<Attempt>(Attempt{*this, std::string(table), std::move(change), std::move(done)});
    update->has_newest = context_.nodes == nullptr;
    // A leader needs no proof for a write, because a deposed one can't commit it.
    return update->has_newest || context_.shard->replica(kControllerGroup)->ready() ? attempt(update)
                                                                                    : attempt_on_newest(update);
  }
  context_.post_to<TableClient>(home(), [table = std::string(table), change = std::move(change), done = std::move(done),
                                         origin = context_.id](TableClient& there) mutable {
    there.update(
        table, std::move(change), [&there, origin, done = std::move(done)](Result<std::uint64_t> written) mutable {
          there.context_.post(origin, [done = std::move(done), written = std::move(written)](ServiceContext&) mutable {
            done(std::move(written));
          });
        });
  });
}

void TableClient::attempt_on_newest(const std::shared_ptr<Attempt>& update) {
  update->client.context_.service<Leaders>().catch_up([update](const Result<void>& newest) {
    if (!newest) return update->done(fail(newest.error()));
    update->has_newest = true;
    attempt(update);
  });
}

void TableClient::attempt(const std::shared_ptr<Attempt>& update) {
  ServiceContext& context = update->client.context_;
  const Replica* const replica = context.shard->replica(kControllerGroup);
  // A follower's rows may have become old. Then the write has a conflict, and its answer comes with the newer rows.
  if (replica == nullptr || !(replica->ready() || is_led_elsewhere(context, kControllerGroup)))
    return update->done(fail(Errc::not_ready, "the controller is starting; retry"));
  const TableState* const table = replica->table(update->table);
  if (table == nullptr) return update->done(fail(Errc::internal, "there is no table " + update->table));
  auto writes = update->change(*table);
  if (!update->has_newest && (!writes || writes->empty())) return attempt_on_newest(update);
  if (!writes) return update->done(fail(writes.error()));
  if (writes->empty()) return update->done(table->revision());
  for (TableWrite& write : *writes) {
    const TableRow* const row = table->find(write.key);
    write.expected_revision = row ? row->revision : 0;
  }
  submit_to_leader(context, kControllerGroup, WriteTableCommand{update->table, std::move(*writes)},
                   [update](Result<std::uint64_t> written) {
                     if (!written && written.error().code == Errc::conflict) {
                       if (++update->conflicts < kMostConflicts) return attempt(update);
                       written.error().code = Errc::busy;
                     }
                     update->done(std::move(written));
                   });
}

bool TableClient::keeps_attributes() const {
  if (context_.nodes != nullptr || context_.view.find(kGroupsTopic) != nullptr) return true;
  const Replica& controller = *context_.shard->replica(kControllerGroup);
  return std::ranges::any_of(kPlatformTables,
                             [&](std::string_view table) { return controller.table(table) != nullptr; });
}

// ---- Followers ----

void TableClient::follow(std::string_view table, Follower follower) {
  followers_.push_back({std::string(table), std::move(follower)});
}

void TableClient::start() {
  if (context_.shard == nullptr) return;
  for (const auto& replica : context_.shard->replicas())
    if (const TableState* const table = replica->table(kClusterTable))
      for (const auto& [key, row] : table->rows()) row_changed(table->name(), key, row.value, row.revision);
}

void TableClient::row_changed(const std::string& table, const std::string& key, const std::optional<std::string>& value,
                              std::uint64_t revision) {
  tell_followers(table, key, value, revision);
  for (std::uint32_t shard = 0; shard < context_.peers.size(); ++shard)
    if (shard != context_.id.value)
      context_.post_to<TableClient>(ShardId(shard), [table, key, value, revision](TableClient& peer) {
        peer.tell_followers(table, key, value, revision);
      });
}

void TableClient::tell_followers(const std::string& table, const std::string& key,
                                 const std::optional<std::string>& value, std::uint64_t revision) {
  for (Following& following : followers_)
    if (following.table == table) following.follower(key, value, revision);
}

}  // namespace sluice::broker
