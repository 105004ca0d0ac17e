// The node's one view of the platform's tables, with its readers and watchers. It also passes the clients' writes to
// TableHome. Only the object on the platform's thread is used.
//
// Invariants: a reader has at most one page under way. At most kMostWritesInFlight writes are at the controller's
// shard. The others wait here in their order; the limits of their connections bound them.
// Clients' writes of `_auth` go one at a time, because each is completed from the rows before it.
// Owner: ShardServices. Thread safety: the platform's thread.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "broker/api/table_api.h"
#include "broker/core/tables/prefix_index.h"
#include "broker/service/tables/table_home.h"

namespace sluice::broker {

class SharedKeyWrites;
struct SharedKeyWrite;

/// The service that keeps the leases and checks of the instances in `_discovery`.
class InstanceKeeper {
 public:
  // PlatformService calls these two before its view takes the changes.
  virtual void take_instance(const Row& row, const Instance* instance) = 0;
  virtual void take_routes(const TableChanges& changes) = 0;
  /// Comes before take_instance() gets the same rows.
  virtual void take_moves(const TableChanges& changes) = 0;
  /// As in TableViews.
  virtual std::string_view check_output(const Row& instance, std::size_t nth) const = 0;

 protected:
  ~InstanceKeeper() = default;
};

class PlatformService final : public TableViews {
 public:
  static constexpr ServiceName kName = ServiceName::platform;
  static constexpr std::size_t kMostWritesInFlight = 256;
  /// The thread of a reader, and its number there.
  using ReaderId = std::pair<std::uint32_t, std::uint64_t>;
  using Written = UniqueFunction<void(Result<std::uint64_t>)>;

  explicit PlatformService(ServiceContext& context);
  ~PlatformService();
  /// The keeper calls this when it is made, before any rows come.
  void set_keeper(InstanceKeeper& keeper) { keeper_ = &keeper; }
  /// `follower` gets each changed row below kOwnKeys, when the views of all tables have the changes of its turn.
  void follow_own_keys(UniqueFunction<void(const Row&)> follower) { own_keys_follower_ = std::move(follower); }

  // Messages of RowService.
  void write(const Caller& caller, WriteRowsRequest request, Written done);
  void open(ReaderId id, ReadRowsRequest request);
  void more(ReaderId id);
  void close(ReaderId id);
  // Messages of TableHome.
  void take(TableNews news);
  void caught_up(const Result<void>& newest);
  /// Submits a write that the node has made itself.
  void submit(WriteTableCommand command, Written done);
  /// The same for `_auth`. It first marks the formats that the rows of issuers need.
  void submit_auth(WriteTableCommand command, Written done);
  SharedKeyWrites& shared_key_writes() { return *shared_key_writes_; }

  // TableViews
  const TableView& table(const CallerPtr&, std::string_view name) const override { return named(name).view; }
  Watch watch(const CallerPtr&, std::string_view table, std::string prefix, UniqueFunction<void()> changed) override;
  bool may_lag() const override { return context_.view.node_rows().size() > 1; }
  void catch_up(UniqueFunction<void(Result<void>)> done) override;
  bool has_leader() const override { return !may_lag() || context_.view.leadership(kControllerGroup).ready; }
  const RegistryView& registry(const CallerPtr&) const override { return registry_; }
  std::string_view check_output(const Row& instance, std::size_t nth) const override;

 private:
  struct Table {
    TableView view;
    PrefixIndex<ReaderId> read_prefixes;
    PrefixIndex<std::uint64_t> watched_prefixes;
  };
  struct Reader {
    Table* table = nullptr;
    RowCursor cursor;
    std::size_t page_bytes = 0;
    bool follow = false;
    bool asks = true;     ///< it waits for a page
    bool synced = false;  ///< its last page was, and none of its rows has changed since
  };
  struct Write {
    WriteTableCommand command;
    Written done;
    bool validate_only = false;
  };

  Table& named(std::string_view name) { return tables_[platform_table_number(name)]; }
  const Table& named(std::string_view name) const { return tables_[platform_table_number(name)]; }
  Result<void> check_route_count(const WriteTableCommand& command) const;
  Result<std::uint64_t> validate(const WriteTableCommand& command) const;
  void ask_for_newest();
  void write_policies(Write write);
  void write_shared_keys(SharedKeyWrite shared, Write write);
  void send_writes();
  void send_auth_writes();
  void serve(ReaderId id, Reader& reader, std::optional<SteadyTime> committed_at = {});
  void send_page(ReaderId id, Result<RowPage> page);
  void take_changes(Table& table, const TableChanges& changes, SteadyTime committed_at);

  ServiceContext& context_;
  InstanceKeeper* keeper_ = nullptr;
  UniqueFunction<void(const Row&)> own_keys_follower_;
  std::array<Table, kPlatformTables.size()> tables_;
  RegistryView registry_{named(kDiscoveryTable).view};
  std::map<ReaderId, Reader> readers_;
  std::unordered_map<std::uint64_t, std::shared_ptr<UniqueFunction<void()>>> watches_;
  std::deque<Write> waiting_, waiting_auth_;
  bool writes_auth_ = false;
  const std::unique_ptr<SharedKeyWrites> shared_key_writes_;
  /// One question to the controller is under way at a time. It serves those who came before it was sent.
  std::vector<UniqueFunction<void(Result<void>)>> catching_up_, catching_up_next_;
  std::unordered_map<std::uint64_t, Written> in_flight_;
  std::uint64_t last_number_ = 0;  ///< of writes and watches
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
