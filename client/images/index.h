// The rows of the bucket's index, as the plans read them. The rows may change between two calls.
#pragma once

#include <sluice/key_value.h>

#include "protocol/platform/image_rows.h"

namespace sluice::images {

using Writes = std::vector<KeyValueWrite>;
/// It is called once, on the library's thread. Pending<T>::finisher() fits.
template <class T>
using Done = Callback<void(Result<T>)>;

class Index {
 public:
  virtual ~Index() = default;
  virtual std::optional<KeyValueEntry> get(std::string_view key) const = 0;
  /// Ordered by key, and of one moment.
  virtual std::vector<KeyValueEntry> entries(std::string_view prefix) const = 0;
};

class ViewedIndex final : public Index {
 public:
  explicit ViewedIndex(KeyValue view) : view_(std::move(view)) {}
  std::optional<KeyValueEntry> get(std::string_view key) const override { return view_.get(key); }
  std::vector<KeyValueEntry> entries(std::string_view prefix) const override { return view_.entries(prefix); }

 private:
  KeyValue view_;
};

/// Catches up with the bucket's index. A missing bucket has no rows.
void catch_up(const sluice_objects::Bucket& bucket, Done<ViewedIndex> done);

/// Reads an object, and drops its bytes. The batches have checksums, so it needs no hash to find damage.
void read_through(const sluice_objects::Bucket& bucket, const std::string& digest, const Done<void>& done);

/// The failures of one call.
struct Attempts {
  int conflicts = 0, outages = 0;
};
/// Counts the error, and returns whether the call should plan its write again.
bool may_try_again(const Error& error, Attempts& attempts);

}  // namespace sluice::images
