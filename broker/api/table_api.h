// The platform's tables, as listeners see them. TableApi serves every thread: its calls and callbacks are on the
// caller's thread. TableViews exists only on the platform's thread, and reads without waiting.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/registry/registry_view.h"
#include "broker/core/tables/row_cursor.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

inline constexpr std::size_t kMostPrefixesARead = 64, kMostNamesARead = 2'000;

struct RowChange {
  std::string key;
  std::optional<std::string> value;                     ///< nullopt removes the row
  std::optional<std::uint64_t> expected_revision = {};  ///< 0: the row must not exist
  std::uint64_t flags = 0;
};
struct WriteRowsRequest {
  std::string table;
  std::vector<RowChange> rows;
  std::string comment = {};
  bool validate_only = false;
};

struct ReadRowsRequest {
  std::string table;
  std::vector<std::string> prefixes;
  std::uint64_t revision = 0;  ///< of the rows that the reader has; 0: it has none
  bool follow = false;
  std::size_t page_bytes = 256U << 10;
  std::vector<std::string> names = {};  ///< only the keys of these settings behind the one prefix; empty: all keys
  /// Of `_auth`: the rows of users' secrets have their SHA-256 and expiry. An anonymous reader gets none. Those of
  /// administrators are left out, because a person may have chosen the secret.
  bool with_hashes = false;
  bool only_current = false;  ///< the read fails with not_ready if this node may lack acknowledged writes
  /// Of `_discovery`, without `follow`: a gateway gets the versions of any service's instances, but not their addresses.
  bool only_versions = false;
};
/// Its destruction ends the read. No page comes after that.
class RowReader {
 public:
  virtual ~RowReader() = default;
  /// Asks for the page behind the last one. If the reader is synced, the page comes with the next change.
  virtual void more() = 0;
};
/// Gets the pages of a read, never inside a call of TableApi or RowReader. An error ends the read. It may destroy
/// the RowReader.
using RowSink = UniqueFunction<void(Result<RowPage>)>;

class TableApi {
 public:
  /// Writes all rows or none. Rows that would stay the same are left alone. `done` gets the table's revision when the
  /// write is durable and this node's answers contain it. Errors: conflict, invalid_argument, too_large, limit_reached,
  /// no_space, not_found (no such table), and those of a group that is not led here.
  virtual void write_rows(const CallerPtr& caller, WriteRowsRequest request,
                          UniqueFunction<void(Result<std::uint64_t>)> done) = 0;
  /// The first page comes by itself. Errors: not_found, invalid_argument, limit_reached.
  virtual std::unique_ptr<RowReader> read_rows(const CallerPtr& caller, ReadRowsRequest request, RowSink sink) = 0;
  /// Calls `done` when this node has all writes that were acknowledged before the call. Errors: not_ready, timed_out.
  virtual void catch_up(UniqueFunction<void(Result<void>)> done) = 0;
  /// The cluster's environment: Consul's datacenter, and the profile of callers that name none.
  virtual const std::string& environment() const = 0;

 protected:
  ~TableApi() = default;
};

class TableViews {
 public:
  /// Its destruction ends the watch.
  using Watch = std::shared_ptr<const void>;

  /// `name` is one of kPlatformTables.
  virtual const TableView& table(const CallerPtr& caller, std::string_view name) const = 0;
  /// Calls `changed` whenever keys of the table with this prefix have changed. It may end any watch.
  virtual Watch watch(const CallerPtr& caller, std::string_view table, std::string prefix,
                      UniqueFunction<void()> changed) = 0;
  /// Whether other nodes may have acknowledged writes that the views lack.
  virtual bool may_lag() const = 0;
  /// Calls `done` when the views have all writes that were acknowledged before the call. The callers limit their
  /// requests under way. Errors: not_ready.
  virtual void catch_up(UniqueFunction<void(Result<void>)> done) = 0;
  /// Whether the tables have a leader that this node knows.
  virtual bool has_leader() const = 0;
  virtual const RegistryView& registry(const CallerPtr& caller) const = 0;
  /// The text of the last result of an instance's check. It is not in the table.
  virtual std::string_view check_output(const Row& instance, std::size_t nth) const = 0;

 protected:
  ~TableViews() = default;
};

}  // namespace sluice::broker
