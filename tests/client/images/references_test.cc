#include "tests/client/images/shelf.h"

namespace sluice::images {
namespace {

class References : public ::testing::Test, public Shelf {
 protected:
  using Remover = std::function<Writes(const Shelf&)>;

  /// Only one of the two writes may succeed, also if the addition comes between two reads of the remover.
  void expect_conflict(const Addition& addition, const Remover& remover) const {
    const Shelf& before = *this;
    Shelf removed = before;
    ASSERT_TRUE(removed.write(remover(removed)));
    EXPECT_FALSE(removed.add(addition));
    for (int nth = 1, reads = 1; nth <= reads; ++nth) {
      Shelf added = before;
      reads = 0;
      added.after_listing = [&] { EXPECT_TRUE(++reads != nth || added.add(addition)); };
      const Writes removal = remover(added);
      EXPECT_TRUE(removal.empty() || !added.write(removal)) << "after read " << nth;
    }
  }
  static Remover deleting(const std::string& manifest) {
    return [=](const Shelf& shelf) {
      const auto plan = plan_delete(shelf.repository(), digest_of(manifest));
      return plan ? plan->writes.front() : Writes();
    };
  }
  static Remover collecting(std::vector<KeyValueEntry> (*find)(const Index&)) {
    return [=](const Shelf& shelf) { return removal_of(find(shelf)); };
  }
};

TEST_F(References, ATagRacesWithTheRemovalOfItsManifest) {
  const std::string image = push_image({"a"});
  expect_conflict(*plan_push(image, "1"), deleting(image));
}

TEST_F(References, AnIndexRacesWithTheRemovalOfItsChild) {
  const std::string image = push_image({"a"});
  expect_conflict(*plan_push(index_of({image})), deleting(image));
}

TEST_F(References, AManifestRacesWithTheCollectionOfItsLink) {
  link({"a"});
  expect_conflict(*plan_push(image_of({"a"})), collecting(unreferenced_links));
}

TEST_F(References, AManifestRacesWithTheCollectionOfItsObject) {
  const std::string image = push_image({"a"});
  write(deleting(image)(*this));
  expect_conflict(*plan_push(image), collecting(unreferenced_objects));
}

TEST_F(References, ALinkRacesWithTheCollectionOfItsObject) {
  link({"a"});
  write(removal_of(unreferenced_links(*this)));
  expect_conflict(plan_link(*this, "other", digest_of("a")), collecting(unreferenced_objects));
}

TEST_F(References, ATagNeverMovesAndKeepsItsTime) {
  const std::string first = push_image({"a"}, "1"), second = push_image({"b"});
  const std::string row = get(tag_key(name, "1"))->value;
  push(first, "1");
  EXPECT_EQ(get(tag_key(name, "1"))->value, row);
  EXPECT_EQ(fault_of(plan_push(second, "1").error()), Fault::tag_immutable);
  EXPECT_EQ(fault_of(plan_push(second, digest_of(first)).error()), Fault::digest_invalid);
}

TEST_F(References, AManifestNeedsWhatItListsInItsOwnRepository) {
  const std::string image = push_image({"a"});
  name = "shop";
  EXPECT_EQ(fault_of(read_blob(*this, name, digest_of("a")).error()), Fault::blob_unknown);
  for (const std::string& manifest : {image, index_of({image})})
    EXPECT_EQ(fault_of(plan_push(manifest).error()), Fault::manifest_blob_unknown);
  EXPECT_TRUE(add(*plan_mount(*this, name, digest_of("a"), "shop/orders")));
  EXPECT_TRUE(plan_push(image_of({"a"}, with_subject("absent"))));
}

TEST_F(References, ALayerWithUrlsMayBeMissingAndStaysIfItWasPushed) {
  std::string image = image_of({"a", "foreign"});
  image.insert(image.rfind(R"("size")"), R"("urls":["https://example.com/layer"],)");
  link({"a"});
  push(image);
  link({"foreign"});
  push(image);
  EXPECT_TRUE(keeps("foreign"));
}

TEST_F(References, AMarkedLinkServesAManifestButNoMount) {
  link({"a"});
  write({{link_key(name, digest_of("a")), std::string(kMarkedLink)}});
  EXPECT_TRUE(read_blob(*this, name, digest_of("a"))->marked);
  EXPECT_FALSE(plan_mount(*this, "other", digest_of("a"), name));
  push(image_of({"a"}));
  EXPECT_FALSE(read_blob(*this, name, digest_of("a"))->marked);
}

TEST_F(References, AThousandOfThemFitIntoOneWrite) {
  name.assign(255, 'n');
  Texts blobs, children;
  const Texts shared = {"a", "b", "c", "d", "e", "f", "g", "h"};
  link(shared);
  for (std::size_t nth = 0; nth < kMostReferences; ++nth)
    children.push_back(push(image_of(shared, with_subject(blobs.emplace_back(std::to_string(nth))))));
  link(blobs);
  for (const std::string& manifest : {image_of(blobs), index_of(children)}) {
    const Addition addition = *plan_push(manifest);
    std::size_t bytes = 0;
    for (const KeyValueWrite& one : addition.writes) bytes += one.key.size() + one.value->size();
    EXPECT_LT(bytes, 512U << 10);
  }
}

TEST_F(References, EachDescriptorNeedsTheRightSize) {
  const std::string image = push_image({"a", "b"});
  for (std::string manifest : {image, image_of({"a"}), image_of({"a", "b", "b"}), index_of({image})}) {
    manifest.insert(manifest.rfind(':') + 1, "1");
    EXPECT_EQ(fault_of(plan_push(manifest).error_or({})), Fault::manifest_invalid) << manifest;
  }
}

}  // namespace
}  // namespace sluice::images
