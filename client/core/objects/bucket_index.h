// The rows of a bucket, in a key-value view. The first call makes the view, and a call after its failure makes a new one.
//
// Invariant: the view may be larger than the index's limit, so that a full index can still be loaded and reduced.
// Thread safety: the loop's thread, except for page(). Owner: Bucket::Impl, which each `done` must keep alive.
#pragma once

#include "client/core/key_value/view.h"
#include "client/core/objects/steps.h"

namespace sluice::objects {

/// Decodes the row of an object, an upload or the trash. None: it is unreadable, or does not fit its key.
std::optional<ObjectRow> row_of(const KeyValueEntry& entry);
/// Returns the writes that move a row to the trash. The first one removes it. An unreadable row leaves no trash.
std::vector<KeyValueWrite> moves_to_trash(const KeyValueEntry& entry, std::int64_t time_ms);

class BucketIndex {
 public:
  BucketIndex(CorePtr core, std::string bucket, const BucketOptions& options)
      : core_(std::move(core)), bucket_(std::move(bucket)), options_(options) {}
  ~BucketIndex();
  BucketIndex(const BucketIndex&) = delete;
  BucketIndex& operator=(const BucketIndex&) = delete;

  bool is_loaded() const;
  void catch_up(const Done<void>& done);
  void load(const Done<void>& done) { is_loaded() ? done({}) : catch_up(done); }
  std::vector<KeyValueEntry> page(const ObjectQuery& query) const;

  // These need an earlier load.
  /// After a conflict, the view has the newer rows. Errors: those of Bucket::write_rows().
  void write(std::vector<KeyValueWrite> writes, const Done<std::int64_t>& done);
  std::optional<KeyValueEntry> get(std::string_view key) const { return view_->entries.get(key); }
  std::int64_t revision_of(std::string_view key) const;
  /// Visits the rows behind `after`, until `visit` returns false.
  void scan(std::string_view prefix, std::string after, const std::function<bool(const KeyValueEntry&)>& visit) const;
  std::uint64_t size_bytes() const { return view_->entries.size_bytes(); }
  const std::shared_ptr<KeyValue::Impl>& view() const { return view_; }

 private:
  Error explained(const Error& why) const;

  const CorePtr core_;
  const std::string bucket_;
  const BucketOptions& options_;
  mutable std::mutex mutex_;
  std::shared_ptr<KeyValue::Impl> view_;  ///< changed under the mutex
};

}  // namespace sluice::objects
