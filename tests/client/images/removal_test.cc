#include "tests/client/images/shelf.h"

namespace sluice::images {
namespace {

class Removals : public ::testing::Test, public Shelf {
 protected:
  Removal remove(const std::string& reference) { return carry_out(plan_remove(repository(), reference, running)); }
  Removal prune(std::size_t keep, std::int64_t older_than_ms = 0) {
    return carry_out(plan_prune(repository(), {keep, std::chrono::milliseconds(older_than_ms), now_ms}, running));
  }
  static std::string signature_tag(const std::string& image) { return "sha256-" + digest_of(image).substr(7) + ".sig"; }

  RunningTags running;
};

TEST_F(Removals, APruneKeepsTheChildThatAnotherIndexShares) {
  const std::string shared = push_image({"amd"}), old = push_image({"arm1"});
  push(index_of({shared, old}), "1");
  push(index_of({shared, push_image({"arm2"})}), "2");
  EXPECT_EQ(prune(1).tags, Texts{"1"});
  EXPECT_TRUE(keeps(shared) && keeps("amd") && keeps("arm2"));
  EXPECT_FALSE(keeps(old) || keeps("arm1"));
}

TEST_F(Removals, ASharedLayerStaysUntilItsLastImageGoes) {
  push_image({"a", "base"}, "1");
  push_image({"b", "base"}, "2");
  name = "shop";
  push_image({"a", "base"}, "1");
  remove("1");
  EXPECT_TRUE(keeps(image_of({"a", "base"})) && keeps("a"));
  name = "shop/orders";
  remove("1");
  EXPECT_TRUE(keeps("base") && !keeps("a"));
  remove("2");
  EXPECT_FALSE(keeps("base"));
}

TEST_F(Removals, ADigestOutlivesTheMoveOfItsTagUntilAPrune) {
  const std::string first = push_image({"a"}, "latest");
  push_image({"b"}, "latest");
  prune(2);
  EXPECT_TRUE(keeps(first) && keeps("a"));
  EXPECT_EQ(prune(1).manifests, Texts{digest_of(first)});
}

TEST_F(Removals, ImagesWithoutTagsAndSignaturesDisplaceNoRelease) {
  const std::string release = push_image({"a"}, "1");
  push_image({"untagged"});
  push_image({"signature"}, signature_tag(release));
  EXPECT_TRUE(prune(1).writes.empty());
}

TEST_F(Removals, APruneOfUntaggedImagesKeepsAllPartsOfReleases) {
  push_image({"bill"}, "", with_subject(push(index_of({push_image({"a"})}), "1")));
  const std::string oldest = push_image({"b"}, "latest");
  for (const char* layer : {"c", "d"}) push_image({layer}, "latest");
  EXPECT_EQ(plan_prune(repository(), {.keep = 1, .only_untagged = true}, {})->manifests, Texts{digest_of(oldest)});
}

TEST_F(Removals, ANewTagMakesAnImageYoung) {
  const std::string promoted = push_image({"a"}, "1");
  push_image({"b"}, "2");
  now_ms += 1'000;
  push(promoted, "stable");
  EXPECT_EQ(prune(0, 500).tags, Texts{"2"});
}

TEST_F(Removals, ReferrersGoAlongUnlessTheyHaveTheirOwnTags) {
  const std::string image = push_image({"a"}, "1"), bill = push_image({"bill"}, "", with_subject(image));
  push_image({"signed bill"}, "", with_subject(bill));
  push_image({"signature"}, signature_tag(image));
  push_image({"report"}, "report", with_subject(image));
  EXPECT_EQ(remove("1").manifests.size(), 4U);
  EXPECT_TRUE(keeps("report"));
}

TEST_F(Removals, AReferrerCanGoAlone) {
  const std::string bill = push_image({"bill"}, "", with_subject(push_image({"a"}, "1")));
  EXPECT_EQ(remove(digest_of(bill)).manifests, Texts{digest_of(bill)});
}

TEST_F(Removals, ARunningImageIsSparedWithAllItsParts) {
  const std::string index = push(index_of({push_image({"a"})}), "1");
  push_image({"signature"}, signature_tag(index));
  running = {"1"};
  for (const Removal& plan : {remove("1"), remove(digest_of(index)), prune(0)}) {
    EXPECT_TRUE(plan.writes.empty());
    EXPECT_EQ(plan.spared.at(0).reason, "an instance of the service orders runs version 1");
  }
}

TEST_F(Removals, ARunningTagSparesItsEarlierImages) {
  const std::string index = push(push(index_of({push_image({"a"})}), "latest"), "1");
  const std::string untagged = push_image({"b"}, "latest"), other = push_image({"c"}, "2");
  push_image({"d"}, "latest");
  running = {"latest"};
  const Removal idle = *plan_delete(repository(), digest_of(untagged));
  EXPECT_EQ(fault_of(check_not_running(idle, running).error_or({})), Fault::image_running);
  EXPECT_TRUE(remove(digest_of(untagged)).spared.at(0).is_running);
  EXPECT_EQ(prune(0).manifests, Texts{digest_of(other)});
  EXPECT_TRUE(remove("1").manifests.empty());
  EXPECT_TRUE(keeps(index) && keeps("a") && keeps("b"));
  running.clear();
  EXPECT_EQ(prune(1).manifests.size(), 3U);
}

TEST_F(Removals, NoTagIsRememberedBelowItsFeatureLevel) {
  remembers_tags = false;
  const std::string image = push_image({"a"}, "latest");
  EXPECT_EQ(get(manifest_key(name, digest_of(image)))->value.find(" tags="), std::string::npos);
}

TEST_F(Removals, OnlyTheTagGoesIfSomethingElseNeedsTheManifest) {
  const std::string image = push(push_image({"a"}, "1"), "stable");
  EXPECT_EQ(remove("1").spared.at(0).reason, "it also has the tag stable");
  push(index_of({image}), "all");
  EXPECT_EQ(fault_of(plan_delete(repository(), digest_of(image)).error()), Fault::manifest_in_use);
  EXPECT_TRUE(remove(digest_of(image)).writes.empty());
  EXPECT_EQ(remove("stable").tags, Texts{"stable"});
  EXPECT_TRUE(keeps(image));
}

TEST_F(Removals, ALargePlanLeavesWholeImagesAfterEachWrite) {
  Texts chain = {push(index_of({}))};
  for (int nth = 0; nth < 700; ++nth) chain.push_back(push(index_of({chain.back()})));
  push(chain.front(), "newest");
  const Removal plan = *plan_prune(repository(), {}, {});
  ASSERT_EQ(plan.writes.size(), 2U);
  ASSERT_EQ(plan.manifests.size(), chain.size());
  for (std::size_t nth = 0; nth < chain.size(); ++nth) ASSERT_EQ(plan.manifests[nth], digest_of(chain.rbegin()[nth]));
}

TEST_F(Removals, ADamagedManifestRowProtectsItsRepository) {
  const std::string image = push_image({"a"}, "1"), key = manifest_key(name, digest_of(image));
  write({{key, get(key)->value.substr(0, get(key)->value.find(" blobs="))}});
  EXPECT_TRUE(keeps("a") && keeps(image));
  EXPECT_EQ(plan_prune(repository(), {}, {}).error().code, ErrorCode::corrupt);
  push(image);
  EXPECT_EQ(prune(0).tags, Texts{"1"});
}

}  // namespace
}  // namespace sluice::images
