// The URLs that the store writes, and the answers that it reads.
#include <gtest/gtest.h>

#include <map>

#include "storage/s3/answers.h"
#include "storage/s3/bucket.h"
#include "storage/s3/signature.h"

namespace sluice::storage::s3 {
namespace {

Result<Bucket> bucket_with(S3Options options, const std::map<std::string, const char*>& variables = {}) {
  options.variable = [&](const char* name) { return variables.contains(name) ? variables.at(name) : nullptr; };
  return bucket_of(options);
}

std::string place_of_x(const S3Options& options) {
  const web::Url url = bucket_with(options).value().object_url("x");
  return url.authority() + url.target;
}

TEST(Bucket, IsInTheHostOnlyAtAws) {
  EXPECT_EQ(place_of_x({"s3://acme/a/b/"}), "acme.s3.us-east-1.amazonaws.com/a/b/x");
  EXPECT_EQ(place_of_x({"s3://ac.me", "", "cn-north-1"}), "s3.cn-north-1.amazonaws.com.cn/ac.me/x");
  EXPECT_EQ(place_of_x({"s3://acme/a", "http://[::1]:9000/"}), "[::1]:9000/acme/a/x");
}

TEST(Bucket, TakesTheFirstRegionThatIsSet) {
  EXPECT_EQ(bucket_with({"s3://b", "", "a"}, {{"AWS_REGION", "b"}})->region, "a");
  EXPECT_EQ(bucket_with({"s3://b"}, {{"AWS_REGION", "b"}, {"AWS_DEFAULT_REGION", "c"}})->region, "b");
  EXPECT_EQ(bucket_with({"s3://b"}, {{"AWS_REGION", ""}, {"AWS_DEFAULT_REGION", "c\n"}})->region, "c");
}

TEST(Bucket, RefusesWrongOptions) {
  for (const char* const url :
       {"", "s3://", "s3:///a", "b/a", "s3://b//a", "s3://b/../a", "s3://b/a=1", "s3://id:key@b"})
    EXPECT_FALSE(bucket_with({url})) << url;
  for (const char* const endpoint : {"host:9000", "ftp://host", "http://host/b", "http://id:key@host"})
    EXPECT_FALSE(bucket_with({"s3://b", endpoint})) << endpoint;
  EXPECT_FALSE(bucket_with({"s3://b", "", "eu:west"}));
}

// The figures are those of the example for a listing in AWS's manual.
TEST(Signature, IsThatOfAws) {
  const HttpRequest request{
      .url = {true, "examplebucket.s3.amazonaws.com", 443, "/?max-keys=2&prefix=J"},
      .headers = {"x-amz-content-sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"},
      .signer = {"ID", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"},
      .region = "us-east-1"};
  EXPECT_EQ(signed_headers(request, 1'369'353'600).back(),
            "Authorization: AWS4-HMAC-SHA256 Credential=ID/20130524/us-east-1/s3/aws4_request, "
            "SignedHeaders=host;x-amz-content-sha256;x-amz-date, "
            "Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
}

TEST(Bucket, WritesACanonicalQuery) {
  EXPECT_EQ(bucket_with({"s3://b/p"})->listing_url("f/", true, "a+/=~").target,
            "/?continuation-token=a%2B%2F%3D~&delimiter=%2F&list-type=2&prefix=p%2Ff%2F");
}

TEST(Answers, AListingIsWholeOrRefused) {
  const std::string start = "<ListBucketResult><Contents><Key>a&amp;b</Key><Size>5000000000</Size></Contents>",
                    end = "</ListBucketResult>";
  const ListedObject object = parse_listing(start + end).value_or(ListingPage{}).objects.at(0);
  EXPECT_EQ(object.name, "a&b");
  EXPECT_EQ(object.size_bytes, 5'000'000'000U);
  EXPECT_FALSE(parse_listing(start));
  EXPECT_FALSE(parse_listing(start + "<IsTruncated>true</IsTruncated>" + end));
  EXPECT_FALSE(parse_listing(start + "<Contents><Key>c</Key><Size>-1</Size></Contents>" + end));
}

TEST(Answers, TimesHaveFractionsAndZones) {
  for (const char* const text : {"1970-01-02T00:00:00Z", "1970-01-02T00:00:00.123456Z", "1970-01-02T01:30:00+01:30"})
    EXPECT_EQ(parse_timestamp(text), WallTime(86'400'000)) << text;
  for (const char* const text : {"", ".", "1970-13-02T00:00:00Z", "1970-01-02T00:00:00Zx"})
    EXPECT_FALSE(parse_timestamp(text)) << text;
}

TEST(Answers, NoLineBreakReachesAHeaderOrAMessage) {
  const std::string start = R"({"AccessKeyId":"a","SecretAccessKey":"b","Expiration":"2030-01-01T00:00:00Z","Token":)";
  EXPECT_TRUE(parse_json_credentials(start + R"("c"})"));
  EXPECT_FALSE(parse_json_credentials(start + R"("c\r\nd: e"})"));
  EXPECT_EQ(parse_refusal("<Error><Code>a\nb</Code></Error>").code, "");
}

}  // namespace
}  // namespace sluice::storage::s3
