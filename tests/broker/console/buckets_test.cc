// The problems of buckets, and the lists of their objects and images.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "broker/core/access/access.h"
#include "broker/core/console/bucket_figures.h"
#include "broker/core/console/bucket_listing.h"
#include "protocol/platform/image_rows.h"
#include "protocol/platform/object_row.h"

namespace sluice::broker {
namespace {

std::string stored_row(std::uint32_t bytes, std::int64_t expires_ms = 0) {
  return encode_object_row({std::string(32, 'a'), 0, 1'000, 1, 5, expires_ms, {{0, 0, 0, bytes}}, "sha256:0123456789"});
}

std::string listed_names(const BucketListing& listing, const ListingQuery& query) {
  std::string names;
  for (const ListingPage::Item& item : listing.page(query, 100).items)
    names += fmt::format("{}:{}={} ", item.repository, item.name, item.content.bytes);
  return names;
}

TEST(BucketProblems, NameTheFullestThatTheReaderMaySee) {
  const std::vector<BucketFigures> buckets = {
      {"a", 100, -1, 89}, {"b", 100, -1, 90}, {"oci", 100, -1, 120}, {"unknown", 1}};
  EXPECT_TRUE(problems_of_buckets(buckets, Access(), 5).empty());
  const auto all = problems_of_buckets(buckets, Access::of_administrator(), 2);
  ASSERT_EQ(all.size(), 2U);
  EXPECT_NE(all[0].advice.find("sluice image prune"), std::string::npos);
  EXPECT_EQ(all[1].subject, "b");
  EXPECT_EQ(problems_of_buckets(buckets, Access::of_administrator(), 1).back().code, "more_buckets");
}

TEST(BucketListing, LeavesOutExpiredAndForeignRowsAndGivesItsMemoryBack) {
  BucketListing listing;
  const auto keys = {"object/a", "object/B1", "object/c", "object/d", "upload/1", "trash/2"};
  for (const char* key : keys) listing.take(key, stored_row(7));
  listing.take("object/c", stored_row(7, 100));
  listing.take("object/d", "v=2");
  listing.take("object/" + std::string(10'000, 'x'), stored_row(7));
  constexpr auto kObjects = ListingQuery::Kind::objects;
  EXPECT_EQ(listed_names(listing, {kObjects, "b", "", 1}), ":a=7 ");
  EXPECT_EQ(listed_names(listing, {kObjects, "b", "1"}), ":B1=7 ");
  EXPECT_EQ(listed_names(listing, {kObjects, "b", "01234567"}), ":B1=7 :a=7 ");
  EXPECT_EQ(listing.page({}, 100).upload_bytes, 7U);
  for (const char* key : keys) listing.take(key, std::nullopt);
  EXPECT_EQ(listing.memory_bytes(), 0U);
}

TEST(BucketListing, ImagesThatRunComeFirstAndThenTheNewest) {
  BucketListing listing;
  const std::string digest = "sha256:" + std::string(64, 'a');
  std::int64_t now_ms = 0;
  for (const char* key : {"tag/shop/pay:1", "tag/shop/pay:2", "tag/shop/pay2:1"})
    listing.take(key, images::encode(images::TagRow{digest, {"ci", ++now_ms}}));
  listing.take(images::manifest_key("shop/pay", digest),
               images::encode(images::ManifestRow{.media_type = "a/b", .image_bytes = 9}));
  ListingQuery query{.kind = ListingQuery::Kind::images, .bucket = "oci", .instances = {{{"pay", "1"}, 2}}};
  EXPECT_EQ(listed_names(listing, query), "shop/pay:1=9 shop/pay2:1=0 shop/pay:2=9 ");
  EXPECT_EQ(listing.page(query, 0).repositories, 2U);
  query.repository = "shop/pay";
  EXPECT_EQ(listed_names(listing, query), "shop/pay:1=9 shop/pay:2=9 ");
}

TEST(BucketListing, TheBlobsOfARemovedImageAreGarbage) {
  BucketListing listing;
  const std::string manifest = "sha256:" + std::string(64, 'a'), blob = "sha256:" + std::string(64, 'b');
  for (const std::string& digest : {manifest, blob}) listing.take(object_key(digest), stored_row(7));
  const std::string key = images::manifest_key("shop", manifest);
  listing.take(key, images::encode(images::ManifestRow{.media_type = "a/b", .blobs = {blob}}));
  EXPECT_EQ(listing.page({.bucket = "oci"}, 0).object_bytes, 14U);
  listing.take(key, std::nullopt);
  EXPECT_EQ(listing.page({.bucket = "oci"}, 0).object_bytes, 0U);
}

}  // namespace
}  // namespace sluice::broker
