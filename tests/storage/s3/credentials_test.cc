#include "storage/s3/credentials.h"

#include <gtest/gtest.h>

#include "storage/s3/credential_cache.h"

namespace sluice::storage::s3 {
namespace {

TEST(CredentialsFile, IsReadAsPeopleSaveIt) {
  for (const char* const text :
       {"[default]\naws_access_key_id=id\naws_secret_access_key=a/+#=",
        "\xef\xbb\xbf[ default ] ; mine\r\n aws_access_key_id = id # new\r\n#aws_access_key_id = "
        "old\r\n\r\naws_secret_access_key:\ta/+#=\r\n",
        "export AWS_ACCESS_KEY_ID=\"id\"\nAWS_SECRET_ACCESS_KEY='a/+#='\n[other]\naws_session_token=other\n"})
    EXPECT_EQ(parse_credentials_file(text, "").value_or(Credentials{}), (Credentials{"id", "a/+#="})) << text;
}

TEST(CredentialsFile, HasProfilesThatDoNotMix) {
  const char* const text =
      "[default]\naws_access_key_id=a\n[profile b]\naws_access_key_id=b\naws_secret_access_key=s\naws_session_token=t";
  EXPECT_EQ(parse_credentials_file(text, "b").value(), (Credentials{"b", "s", "t"}));
  EXPECT_TRUE(parse_credentials_file(text, "").error().message.starts_with("has no aws_secret_access_key"));
  EXPECT_FALSE(parse_credentials_file(text, "c"));
  EXPECT_TRUE(parse_credentials_file({"\xff\xfe[\0", 4}, "").error().message.ends_with("UTF-8"));
}

/// The credentials last an hour, and their id is the number of the fetch.
struct Renewal : testing::Test {
  std::string id_at_minute(int minute) {
    now = std::chrono::minutes(minute);
    return cache.current().value_or(Credentials{"none"}).key_id;
  }
  Result<Credentials> fetch() {
    ++fetches;
    if (is_down) return fail(Errc::io_error, "down");
    return Credentials{std::to_string(fetches), "s", "t", now + std::chrono::hours(1)};
  }

  WallTime now = {};
  int fetches = 0;
  bool is_down = false;
  CredentialCache cache{{"test", [this] { return fetch(); }}, [this] { return now; }};
};

TEST_F(Renewal, ComesHalfwayToTheExpiration) {
  EXPECT_EQ(id_at_minute(0), "1");
  EXPECT_EQ(id_at_minute(29), "1");
  EXPECT_EQ(id_at_minute(30), "2");
}

TEST_F(Renewal, MayFailWhileTheOldCredentialsLast) {
  id_at_minute(0);
  is_down = true;
  EXPECT_EQ(id_at_minute(40), "1");
  EXPECT_EQ(id_at_minute(40), "1");
  EXPECT_EQ(fetches, 2);
  EXPECT_EQ(id_at_minute(60), "none");
  is_down = false;
  EXPECT_EQ(id_at_minute(60), "4");
}

TEST_F(Renewal, FollowsOnlyTheFirstRejection) {
  const Credentials first = cache.current().value();
  for (int i = 0; i < 2; ++i) {
    cache.reject(first);
    EXPECT_EQ(id_at_minute(1), "2");
  }
}

}  // namespace
}  // namespace sluice::storage::s3
