// Names, digests, manifests and rows.
#include "client/images/names.h"
#include "tests/client/images/shelf.h"

namespace sluice::images {
namespace {

TEST(ImageNames, FollowTheSpecification) {
  for (const char* name : {"a", "shop/orders", "a.b_c__d---e/0"}) EXPECT_TRUE(check_repository(name)) << name;
  for (const char* name : {"", "A", "/a", "a/", "a//b", "a/../b", "a___b", "a-.b", "a@b", "a:b", "a/>", "a b"})
    EXPECT_FALSE(check_repository(name)) << name;
  EXPECT_FALSE(check_repository(std::string(256, 'a')));
  EXPECT_TRUE(check_tag("_V1.5-rc"));
  for (const std::string& tag : Texts{"", ".a", "-a", "a+b", "a/b", std::string(129, 'a')})
    EXPECT_FALSE(check_tag(tag));
  for (const std::string& digest : Texts{"sha256:" + std::string(64, 'A'), "sha512:" + std::string(64, 'a'), "md5:"})
    EXPECT_FALSE(check_digest(digest));
  EXPECT_EQ(check_tag("\x1b[2J").error().message.find('\x1b'), std::string::npos);
}

TEST(ImageNames, HaveATagOrADigest) {
  EXPECT_EQ(parse_image_name("shop/orders:1.5")->reference, "1.5");
  EXPECT_EQ(parse_image_name("shop:1@" + digest_of(""))->reference, digest_of(""));
  EXPECT_EQ(fault_of(parse_image_name("shop").error()), Fault::tag_invalid);
  EXPECT_EQ(fault_of(parse_image_name("localhost:5000/shop:1").error()), Fault::name_invalid);
}

TEST(ImageNames, PatternsMakeTagsMovable) {
  const Texts patterns = {"latest", "sha256-*", "*cache", "ab*x*ba"};
  for (const char* tag : {"latest", "sha256-1.sig", "cache", "buildcache", "abxba"})
    EXPECT_TRUE(is_movable(patterns, tag));
  for (const char* tag : {"latest2", "xsha256-", "cached", "abba"}) EXPECT_FALSE(is_movable(patterns, tag));
}

TEST(Digests, AreThoseOfSha2) {
  EXPECT_EQ(digest_of("abc"), "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_TRUE(digest_of("abc", "sha512:").starts_with("sha512:ddaf35a193617aba"));
  EXPECT_TRUE(check_digest(digest_of("abc", "sha512:")));
}

Fault fault_in(const std::string& bytes, std::string_view content_type = "") {
  return fault_of(parse_manifest(bytes, content_type).error_or({}));
}

TEST(Manifests, NameEachReferenceOnce) {
  const Manifest image = *parse_manifest(image_of({"a", "a", "a"}, with_subject("s")), "application/json");
  EXPECT_EQ(image.media_type, kOciManifest);
  EXPECT_EQ(image.artifact_type, "x/config");
  EXPECT_EQ(image.blobs, Texts{digest_of("a")});
  EXPECT_EQ(image.subject, digest_of("s"));
  const std::string list = "application/vnd.docker.distribution.manifest.list.v2+json";
  EXPECT_EQ(parse_manifest(index_of({"a"}), list + "; charset=utf-8")->media_type, list);
}

TEST(Manifests, TheIndexOfABuildCacheListsBlobs) {
  const std::string cache = fmt::format(R"({{"schemaVersion":2,"manifests":[{}]}})", descriptors_of({"a"}, "x/layer"));
  EXPECT_EQ(parse_manifest(cache, kOciIndex)->blobs, Texts{digest_of("a")});
}

TEST(Manifests, InvalidOnesAreRefused) {
  for (const char* more :
       {R"(,"schemaVersion":1)", R"(,"manifests":[])", R"(,"layers":7)", R"(,"Layers":[])", R"(,"layers":[[]])",
        R"(,"config":null)", R"(,"subject":{"digest":"sha256:1","size":1})", R"(,"mediaType":"text/html")",
        R"(,"artifactType":"a blobs=b")", R"(,"annotations":{"a":1})", ",\"a\":\"\xff\"", ","})
    EXPECT_EQ(fault_in(image_of({"a"}, more)), Fault::manifest_invalid) << more;
  for (const std::string& bytes : Texts{"", "[]", index_of({}) + '\0' + "rest"})
    EXPECT_EQ(fault_in(bytes), Fault::manifest_invalid);
  EXPECT_EQ(fault_in(image_of({"a"}), kOciIndex), Fault::manifest_invalid);
}

TEST(Manifests, HaveLimits) {
  const auto with = [](const std::string& value) { return index_of({}, R"(,"x":)" + value); };
  const std::string bulk(kMostManifestBytes - with(R"("")").size(), '[');
  EXPECT_EQ(fault_in(with('"' + bulk + '"')), Fault::none);
  EXPECT_EQ(fault_in(with('"' + bulk + "\" ")), Fault::manifest_too_large);
  EXPECT_EQ(fault_in(with(std::string(64, '[') + std::string(64, ']'))), Fault::manifest_invalid);
  std::string zeros;
  for (int nth = 0; nth < 100'000; ++nth) zeros += "0,";
  EXPECT_EQ(fault_in(with("[" + zeros + "0]")), Fault::manifest_too_large);
  Texts blobs;
  while (blobs.size() <= kMostReferences) blobs.push_back(std::to_string(blobs.size()));
  EXPECT_EQ(fault_in(image_of(blobs)), Fault::manifest_too_large);
}

TEST(ImageRows, KeepTheirFormat) {
  const std::string manifest =
      "v=1 type=t size=1 image=2 artifact=a subject=s blobs=b,c children=d time=3 user=ann b=c";
  EXPECT_EQ(encode(ManifestRow{"t", "a", "s", 1, 2, {"b", "c"}, {"d"}, {"ann b=c", 3}}), manifest);
  EXPECT_EQ(encode(decode_manifest_row(manifest).value()), manifest);
  EXPECT_EQ(encode(decode_tag_row("v=1 digest=d later=1 time=3 user=").value()), "v=1 digest=d time=3 user=");
  for (const char* value : {"", "v=2 digest=d user=", "v=1 user=", "v=1 digest=d time=x user=", "v=1 digest=\n user="})
    EXPECT_FALSE(decode_tag_row(value)) << value;
}

}  // namespace
}  // namespace sluice::images
