// The copy of followed rows in ClientOptions::cache_dir. A file is replaced as a whole, at most once a second. It has a
// CRC-32C in four bytes, and then the rows as a CONFIG frame has them. A damaged file counts as none.
// NAME.current may have the time at which the rows were last known to be current, in ms since 1970.
// Thread safety: the loop's thread. Owner: TableRead.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "client/core/core.h"
#include "protocol/native/rows.pb.h"

namespace sluice {

/// The rows that have changed since the rows were last complete. Only READ_CONFIG gives them a name and a layer.
struct ChangedRows {
  std::map<std::string, native::pb::Config::Entry> by_key;
  bool whole = false;  ///< all other rows are gone
  std::uint64_t revision = 0;
  std::string profile;
  bool may_lack_policy = false;  ///< the rows are from the cache of an earlier library
};

class RowCache {
 public:
  /// `name` consists of characters that a file's name may have.
  RowCache(Core& core, const std::string& name);
  ~RowCache() { flush(); }
  RowCache(const RowCache&) = delete;
  RowCache& operator=(const RowCache&) = delete;

  /// Whether the directory has a file for the client's brokers.
  static bool has_files(const ClientOptions& options);
  std::optional<ChangedRows> load() const;
  /// The same, but it ignores a file that another user owns, or that is open to all.
  std::optional<ChangedRows> load_private() const;
  void take(const ChangedRows& changed);
  /// Writes the changes that wait for their second.
  void flush();
  /// The rows were current so long ago. The file gets that once in 10 s, and only if it has these rows.
  void note_current(Nanos ago);
  /// The time since the stored rows were last known to be current. If that is unknown, it counts from 1970.
  Nanos age() const;

 private:
  void write();

  Core& core_;
  const std::string path_;
  ChangedRows rows_;
  Clock::TimerId timer_ = 0;
  SteadyTime next_write_{0}, next_note_{0};
  bool failed_ = false;  ///< the last write did, and that is logged
};

}  // namespace sluice
