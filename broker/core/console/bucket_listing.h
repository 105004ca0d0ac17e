// The objects and images of one bucket, as the console lists them. It takes the records of the bucket's index, and keeps
// only what a list shows. A row that can't be decoded is left out. Pure. Owner: BucketListings (broker/service/search).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::broker {

struct ListingQuery {
  enum class Kind : std::uint8_t { objects, images };
  Kind kind = Kind::objects;
  std::string bucket;
  std::string find = {};  ///< a part of the name or of the digest, in lower case
  std::size_t offset = 0, limit = 50;
  std::string repository = {};  ///< of images; empty: all
  /// The number of instances, by the service in lower case and the version.
  std::map<std::pair<std::string, std::string>, std::size_t> instances = {};
};

struct ListedContent {
  std::string digest = {};
  std::string user = {};  ///< who pushed an image
  std::uint64_t bytes = 0;
  std::int64_t time_ms = 0, expires_ms = 0;
  std::vector<std::size_t> needed = {};  ///< of a manifest: the hashes of its own digest and of its blobs' digests
};

struct ListingPage {
  struct Item {
    std::string repository, name;  ///< the name of an image is its tag
    ListedContent content;
    std::size_t instances = 0;
  };
  std::vector<Item> items;  ///< objects by name; images with instances first, and then the newest
  std::size_t total = 0;    ///< that match
  // These sums ignore `find`.
  std::size_t count = 0, uploads = 0, repositories = 0, running = 0;
  std::uint64_t object_bytes = 0, upload_bytes = 0;
  bool complete = true;  ///< false: the index is still being read, or is too large
};

class BucketListing {
 public:
  /// A record without a value removes its row.
  void take(std::string_view key, std::optional<std::string_view> value);
  ListingPage page(const ListingQuery& query, std::int64_t now_ms) const;
  std::size_t memory_bytes() const { return memory_bytes_; }

 private:
  using Rows = std::map<std::string, ListedContent, std::less<>>;
  template <class Visit>
  void for_each(std::string_view prefix, Visit visit) const;
  ListingPage objects(const ListingQuery& query, std::int64_t now_ms) const;
  ListingPage images(const ListingQuery& query) const;

  Rows rows_;
  std::size_t memory_bytes_ = 0;
};

}  // namespace sluice::broker
