// The store and the collector against a simulated node, without faults.
#include <gtest/gtest.h>

#include "protocol/platform/object_row.h"
#include "tests/client/images/samples.h"
#include "tests/sim/client/objects/yard.h"

namespace sluice::images::sim {
namespace {

class ImageStore : public ::testing::Test {
 protected:
  void TearDown() override { EXPECT_EQ(yard.promises.violation(), ""); }

  template <class T>
  Result<T> outcome_of(const std::function<void(Done<T>)>& call) {
    const Pending<T> pending;
    call(pending.finisher());
    yard.run_until([&] { return pending.ready() ? "" : "a call has no outcome"; });
    return pending.get();
  }
  Upload open_upload(const std::string& repository) {
    return *yard.await([&] { return yard.bucket.upload({.note = repository}); });
  }
  Result<void> link(const std::string& repository, const std::string& bytes, const std::string& digest) {
    const Upload upload = open_upload(repository);
    (void)yard.await([&] { return upload.write(bytes); });
    return outcome_of<void>([&](auto done) { store.link(repository, digest, upload, done); });
  }
  void push_blob(const std::string& repository, const std::string& bytes) {
    EXPECT_TRUE(link(repository, bytes, digest_of(bytes)));
  }
  static ManifestPush push_of(const std::string& repository, const std::string& tag, const std::string& bytes) {
    return {repository, tag.empty() ? digest_of(bytes) : tag, {}, "", bytes, {"latest"}};
  }
  void push(const std::string& repository, const std::string& tag, const std::string& bytes) {
    EXPECT_TRUE(
        outcome_of<StoredManifest>([&](auto done) { store.put_manifest(push_of(repository, tag, bytes), done); }));
  }
  Result<void> remove(const std::string& repository, const std::string& reference) {
    return outcome_of<void>([&](auto done) { store.delete_manifest(repository, reference, {}, done); });
  }
  Texts repositories() {
    return *outcome_of<Texts>([&](auto done) { store.repositories(done); });
  }
  ReferrersPage referrers(const ReferrersQuery& query) {
    return *outcome_of<ReferrersPage>([&](auto done) { store.referrers(query, done); });
  }
  std::size_t count(std::string_view prefix) const { return yard.bucket.rows({std::string(prefix)}).size(); }

  Yard yard{1, 1};
  const Store store{yard.bucket};
};

TEST_F(ImageStore, TakesAMissingBucketAsEmpty) {
  EXPECT_EQ(repositories(), Texts());
  EXPECT_EQ(fault_of(remove("shop", "1").error()), Fault::name_unknown);
  EXPECT_TRUE(referrers({"shop", digest_of("")}).index.ends_with("[]}"));
  EXPECT_TRUE(yard.collect({.now = true}).finished);
  push("shop", "1", index_of({}));
  EXPECT_EQ(repositories(), Texts{"shop"});
}

TEST_F(ImageStore, StoresABlobOnceAndAWrongDigestNever) {
  push_blob("a", "layer");
  push_blob("b", "layer");
  EXPECT_EQ(count(kUploadRows), 0U);
  EXPECT_FALSE(link("a", "forged", digest_of("true")));
  EXPECT_EQ(count(kObjectRows), 1U);
  EXPECT_EQ(count(kLinkRows), 2U);
}

TEST_F(ImageStore, APushReplacesOnlyACopyThatLacksChunks) {
  const std::string layer = content_of(3), image = image_of({layer});
  const auto push_both = [&] {
    push_blob("shop", layer);
    push("shop", "1", image);
    return yard.bucket.rows({object_key("")});
  };
  const auto first = push_both(), second = push_both();
  for (std::size_t nth = 0; nth < 2; ++nth) {
    EXPECT_EQ(first.at(nth).value, second.at(nth).value);
    ObjectRow row = decode_object_row(second[nth].value).value();
    row.reserved += 1;
    row.extents.back().first_chunk += 1;
    (void)yard.await([&] { return yard.bucket.write_rows({{second[nth].key, encode_object_row(row)}}); });
  }
  EXPECT_FALSE(outcome_of<std::string>([&](auto done) { yard.bucket.get(digest_of(layer)).then(done); }));
  push_both();
  for (const std::string& bytes : {layer, image})
    EXPECT_EQ(yard.await([&] { return yard.bucket.get(digest_of(bytes)); }).value_or(""), bytes);
}

TEST_F(ImageStore, MarksALinkAfterAnHourAndRemovesItADayLater) {
  push_blob("shop", "layer");
  EXPECT_EQ(yard.collect({}, 59min).marked_links, 0U);
  EXPECT_EQ(yard.collect({}, 61min).marked_links, 1U);
  EXPECT_EQ(yard.collect({}, 23h).waiting_links, 1U);
  const CollectedImages last = yard.collect({}, 25h);
  EXPECT_EQ(last.removed_links, 1U);
  EXPECT_EQ(last.trashed_objects, 1U);
  EXPECT_EQ(last.bucket.waiting, 1U);
}

TEST_F(ImageStore, OneCollectionWithoutWaitsFreesEverything) {
  for (const char* bytes : {"config", "orphan"}) push_blob("shop", bytes);
  push("shop", "1", image_of({"config"}));
  EXPECT_TRUE(remove("shop", digest_of(image_of({"config"}))));
  EXPECT_EQ(repositories(), Texts());
  EXPECT_EQ(yard.collect({.now = true}).trashed_objects, 3U);
  EXPECT_EQ(count(""), 0U);
}

TEST_F(ImageStore, ACollectionWithoutWaitsSparesARepositoryWithAnOpenUpload) {
  push_blob("busy", "first");
  push_blob("quiet", "second");
  open_upload("busy");
  const CollectedImages report = yard.collect({.now = true});
  EXPECT_EQ(report.removed_links, 1U);
  ASSERT_EQ(report.spared.size(), 1U);
  EXPECT_EQ(report.spared[0].repository, "busy");
  EXPECT_EQ(report.spared[0].open_uploads, 1U);
  EXPECT_EQ(yard.collect({.now = true}, 61min).removed_links, 1U);
  yard.collect({.now = true, .bucket = {.upload_idle = 1s}});
  EXPECT_EQ(count(""), 0U);
}

TEST_F(ImageStore, ACollectionWithoutWaitsSparesAPushBetweenTwoRequests) {
  push_blob("base", "layer");
  push("base", "1", image_of({"layer"}));
  push_blob("shop", "config");
  for (const Millis pause : {2s, 5s}) {
    yard.scheduler.schedule_after(pause, 0, [&] { store.mount("shop", digest_of("layer"), "base", {}); });
    const CollectedImages report = yard.collect({.now = true});
    EXPECT_EQ(report.marked_links > 0, pause > CollectorOptions().watch);
    EXPECT_EQ(report.removed_links, 0U);
  }
  push("shop", "1", image_of({"config", "layer"}));
}

TEST_F(ImageStore, ManyPushesOfOneLayerAllSucceedAndOneGetsEachTag) {
  push_blob("shop", "base");
  std::map<Fault, int> refused;
  int stored = 0, answered = 0;
  for (int nth = 0; nth < 64; ++nth)
    store.put_manifest(push_of("shop", std::to_string(nth / 2), image_of({"base"}, fmt::format(R"(,"n":{})", nth))),
                       [&](Result<StoredManifest> outcome) {
                         ++answered;
                         ++(outcome ? stored : refused[fault_of(outcome.error())]);
                       });
  yard.run_until([&] { return answered == 64 ? "" : "a push has no outcome"; });
  EXPECT_EQ(stored, 32);
  EXPECT_EQ(refused[Fault::tag_immutable], 32);
  EXPECT_EQ(count(kUploadRows), 0U);
  EXPECT_EQ(*outcome_of<Texts>([&](auto done) { store.tags("shop", "1", 2, done); }), (Texts{"10", "11"}));
}

TEST_F(ImageStore, ListsReferrersInPagesWithTheirAnnotations) {
  for (const char* type : {"x/a", "x/b", "x/c"})
    push("shop", "",
         index_of(
             {}, with_subject("absent") + fmt::format(R"(,"artifactType":"{0}","annotations":{{"k":"\"{0}"}})", type)));
  const auto listed = [](const ReferrersPage& page) { return parse_manifest(page.index, "").value().children.size(); };
  const ReferrersPage first = referrers({"shop", digest_of("absent"), "", "", 2});
  const ReferrersPage second = referrers({"shop", digest_of("absent"), "", first.next_after, 2});
  EXPECT_EQ(listed(first), 2U);
  EXPECT_EQ(listed(second), 1U);
  EXPECT_EQ(second.next_after, "");
  const ReferrersPage filtered = referrers({"shop", digest_of("absent"), "x/b"});
  EXPECT_EQ(listed(filtered), 1U);
  EXPECT_TRUE(filtered.index.ends_with(R"("artifactType":"x/b","annotations":{"k":"\"x/b"}}]})")) << filtered.index;
  EXPECT_EQ(listed(referrers({"other", digest_of("absent")})), 0U);
}

}  // namespace
}  // namespace sluice::images::sim
