// An index in memory that takes conditional writes, and the words in which the tests of plans are written.
#pragma once

#include <gtest/gtest.h>

#include "client/images/fault.h"
#include "client/images/garbage.h"
#include "client/images/references.h"
#include "client/images/removal.h"
#include "protocol/platform/object_row.h"
#include "tests/client/images/samples.h"

namespace sluice::images {

class Shelf : public Index {
 public:
  std::optional<KeyValueEntry> get(std::string_view key) const override {
    const auto found = rows_.find(key);
    return found == rows_.end() ? std::nullopt : std::optional(found->second);
  }
  std::vector<KeyValueEntry> entries(std::string_view prefix) const override {
    std::vector<KeyValueEntry> found;
    for (auto at = rows_.lower_bound(prefix); at != rows_.end() && at->first.starts_with(prefix); ++at)
      found.push_back(at->second);
    if (after_listing) after_listing();
    return found;
  }

  /// Returns false after a conflict.
  bool write(const Writes& writes) {
    std::set<std::string> keys;
    for (const KeyValueWrite& one : writes) {
      EXPECT_TRUE(keys.insert(one.key).second) << one.key << " comes twice";
      if (one.revision && *one.revision != (get(one.key) ? get(one.key)->revision : KeyValue::kAbsent)) return false;
    }
    for (const KeyValueWrite& one : writes) {
      rows_.erase(one.key);
      if (one.value) rows_[one.key] = {one.key, *one.value, ++now_ms};
    }
    return true;
  }
  bool add(Addition addition, std::size_t size = 0) {
    ObjectRow object{.upload = std::string(32, '0'), .chunk_bytes = 1U << 20, .reserved = 1};
    if (size > 0) object.extents.push_back({.bytes = static_cast<std::uint32_t>(size)});
    if (addition.stores_object)
      addition.writes.push_back(
          {object_key(addition.target.digest), encode_object_row(object), addition.stores_object});
    return write(addition.writes);
  }

  void link(const Texts& blobs) {
    for (const std::string& bytes : blobs) EXPECT_TRUE(add(plan_link(*this, name, digest_of(bytes)), bytes.size()));
  }
  Result<Addition> plan_push(const std::string& bytes, const std::string& tag = "") const {
    const ManifestPush push{
        name, tag.empty() ? digest_of(bytes) : tag, {}, "", bytes, {"latest"}, {"ci", now_ms}, remembers_tags};
    return check_push(push).and_then([&](const CheckedPush& checked) { return plan_manifest(*this, push, checked); });
  }
  std::string push(const std::string& bytes, const std::string& tag = "") {
    EXPECT_TRUE(add(*plan_push(bytes, tag)));
    return bytes;
  }
  std::string push_image(const Texts& blobs, const std::string& tag = "", const std::string& more = "") {
    link(blobs);
    return push(image_of(blobs, more), tag);
  }

  Repository repository() const { return *read_repository(*this, name); }
  Removal carry_out(const Result<Removal>& plan) {
    for (const Writes& writes : plan->writes) EXPECT_TRUE(write(writes));
    return *plan;
  }
  static Writes removal_of(const std::vector<KeyValueEntry>& rows) {
    Writes writes;
    for (const KeyValueEntry& row : rows) writes.push_back({.key = row.key, .revision = row.revision});
    return writes;
  }
  /// Whether the bytes outlive a collection.
  bool keeps(const std::string& bytes) {
    for (const auto find : {unreferenced_links, unreferenced_objects}) EXPECT_TRUE(write(removal_of(find(*this))));
    return get(object_key(digest_of(bytes))).has_value();
  }

  std::string name = "shop/orders";  ///< of the repository that the calls use
  std::int64_t now_ms = 0;           ///< also the last revision
  bool remembers_tags = true;
  std::function<void()> after_listing;

 private:
  std::map<std::string, KeyValueEntry, std::less<>> rows_;
};

}  // namespace sluice::images
