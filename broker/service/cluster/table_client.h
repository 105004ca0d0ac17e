// The services' access to tables. A table is a map of rows that every replica of its group
// holds (broker/core/tables/table_state.h). Any service on any shard can write to it under
// conditions, and can follow its content.
//
// A typed view, for example ClusterView, is a class that a follower fills with rows. Every
// shard has its own view, and reads it without asking others. Followers get the rows in the
// order in which they were written. Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/commands.h"
#include "broker/core/tables/table_state.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class TableClient {
 public:
  static constexpr ServiceName kName = ServiceName::tables;

  explicit TableClient(ServiceContext& context) : context_(context) { context.offer(*this); }

  /// Gets the revision that was written. Errors: conflict (a row had another revision
  /// than its write expects), not_leader, not_ready, and other errors of a command.
  using Written = UniqueFunction<void(Result<std::uint64_t>)>;
  /// Writes all rows or none. `done` is called once on this shard, perhaps inside this call.
  void write(std::string_view table, std::vector<TableWrite> writes, Written done);

  /// Returns the writes that the table needs; empty: it is as it should be. It runs where
  /// the table is. It runs again if somebody else has changed one of these rows first.
  using Change = UniqueFunction<Result<std::vector<TableWrite>>(const TableState&)>;
  /// Reads, changes and writes rows in one step. `done` is called as in
  /// write(). It gets the table's revision if nothing had to be written.
  void update(std::string_view table, Change change, Written done);

  /// Whether rows of `_cluster` may have attributes. The release of format 1 drops them, and would build another feed
  /// from the same entry. So the data directory must have something else that makes it format 2. On the table's shard.
  bool keeps_attributes() const;

  /// Takes a row that was written; nullopt: the row was deleted.
  using Follower =
      UniqueFunction<void(const std::string& key, const std::optional<std::string>& value, std::uint64_t revision)>;
  /// Passes every row of the table to `follower` from now on. Called before start(), so that no row is missed.
  void follow(std::string_view table, Follower follower);
  /// Tells the followers on all shards the content of the tables after recovery.
  void start();
  /// A table of this shard's groups has changed. Tells all shards.
  void row_changed(const std::string& table, const std::string& key, const std::optional<std::string>& value,
                   std::uint64_t revision);

 private:
  struct Following {
    std::string table;
    Follower follower;
  };
  struct Attempt;

  void tell_followers(const std::string& table, const std::string& key, const std::optional<std::string>& value,
                      std::uint64_t revision);
  /// The shard of the table's group.
  ShardId home() const { return context_.shard_of(kControllerGroup); }
  void write_here(WriteTableCommand command, Written done);
  static void attempt(const std::shared_ptr<Attempt>& update);
  static void attempt_on_newest(const std::shared_ptr<Attempt>& update);

  ServiceContext& context_;
  std::vector<Following> followers_;
};

}  // namespace sluice::broker
