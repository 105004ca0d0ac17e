// The classes behind sluice/key_value.h. They have a namespace of their own, for the same reason as those of
// config_types.h.
#pragma once

#include <sluice/pending.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// The classes of key-value views. sluice/key_value.h makes them `sluice::KeyValue` and so on.
namespace sluice_key_value {

/// The options of Client::key_value().
struct KeyValueOptions {
  /// The most memory for the entries. Each counts with its key, its value and 128 bytes. A larger view ends with
  /// limit_reached.
  std::size_t max_bytes = std::size_t{256} << 20;
  std::string prefix = {};       ///< the view holds and writes only the keys that begin with it
  bool create = true;            ///< creates a missing topic, with `cleanup.policy=compact`
  std::uint32_t partitions = 1;  ///< of that topic
};

/// A key with its last value. Both may contain any bytes.
struct KeyValueEntry {
  std::string key = {}, value = {};
  std::int64_t revision = 0;      ///< the offset of its record
  std::int32_t partition = 0;     ///< of its record
  std::int64_t timestamp_ms = 0;  ///< of its record, since 1970 UTC
};

/// A key was written or removed.
struct KeyValueChange {
  std::string key = {};
  std::optional<KeyValueEntry> before = {};  ///< none: the key is new to this watch
  std::optional<KeyValueEntry> after = {};   ///< none: the key was removed
};

/// One key of KeyValue::write_if().
struct KeyValueWrite {
  std::string key = {};
  std::optional<std::string> value = {};      ///< none removes the key
  std::optional<std::int64_t> revision = {};  ///< the key must have it; it may be KeyValue::kAbsent. None: any
};

/// A view of a topic. It follows the topic over lost connections, and shows only states that each partition really had.
/// Copies are handles of one view, and the end of the last one closes it. Any thread may call any function.
///
/// A write completes when the view has it, and gives the new revision. After outcome_unknown or no_space it may be
/// stored, even later. After other errors it is not: timed_out, unauthorized, unknown_topic, too_large, buffer_full.
/// would_deadlock is no outcome of the write, but of a get() in a callback. The write goes on.
class KeyValue {
 public:
  /// The longest time of a call; 0 = that of the client.
  using Timeout = std::chrono::milliseconds;
  /// The revision of a key that does not exist.
  static constexpr std::int64_t kAbsent = -1;

  /// An object without a view. Client::key_value() makes usable ones.
  KeyValue() = default;

  /// Returns a key's entry from memory.
  std::optional<KeyValueEntry> get(std::string_view key) const;
  /// Returns the entries whose keys begin with `prefix`, ordered by key. All are of one moment.
  std::vector<KeyValueEntry> entries(std::string_view prefix = {}) const;
  /// Calls `changed` for each entry whose key begins with `prefix`, and then for each change, on the library's thread.
  /// A view that fell behind may skip values that were replaced. The watch ends with the view.
  void watch(std::string prefix, sluice::Callback<void(const KeyValueChange&)> changed) const;
  /// Completes when the view has all records that were readable at the time of the call.
  sluice::Pending<void> catch_up(Timeout timeout = {}) const;

  /// Sets a key.
  sluice::Pending<std::int64_t> put(std::string_view key, std::string_view value, Timeout timeout = {}) const;
  /// Removes a key. It need not exist.
  sluice::Pending<std::int64_t> remove(std::string_view key, Timeout timeout = {}) const;
  /// Sets a key if it has this revision. Errors: conflict (get() then has the newer state), unsupported (an old broker).
  sluice::Pending<std::int64_t> put_if(std::string_view key, std::string_view value, std::int64_t revision,
                                       Timeout timeout = {}) const;
  /// Removes a key if it has this revision. Errors: as for put_if().
  sluice::Pending<std::int64_t> remove_if(std::string_view key, std::int64_t revision, Timeout timeout = {}) const;
  /// Makes all writes or none. It gives the revision of the first, and the others follow it.
  /// Errors: as for put_if(); invalid_argument (a key comes twice, or the keys are in different partitions).
  sluice::Pending<std::int64_t> write_if(std::vector<KeyValueWrite> writes, Timeout timeout = {}) const;

  /// Whether the view is cut off from its topic, catches up after that, or has ended. It keeps its entries meanwhile.
  bool stale() const;
  /// Returns the error that ended the view, such as limit_reached or unauthorized. close() is no failure.
  std::optional<sluice::Error> failure() const;
  /// Ends the watches, and waits for the calls that are under way. The view then stops following its topic.
  sluice::Pending<void> close(Timeout timeout = {}) const;

  struct Impl;
  explicit KeyValue(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice_key_value
