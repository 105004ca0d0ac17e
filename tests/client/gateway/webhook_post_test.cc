// The fields and the waits of a webhook's posts. Python's hashlib and hmac have made the expected hashes.
#include <gtest/gtest.h>

#include "client/gateway/base/retry_after.h"
#include "client/gateway/webhooks/pace.h"
#include "client/gateway/webhooks/post_fields.h"

namespace sluice::gateway {
namespace {

using namespace std::chrono_literals;

std::string posted_lines(const HeaderList& headers, std::string_view body = {}) {
  return std::string(content_fields(headers, body).lines());
}

TEST(WebhookFields, TheIdKeepsItsForm) {
  EXPECT_EQ(webhook_id("abc", "t/2/17"), "msg_224c6be6b42824b8d40b7f62c73576ed");
}

TEST(WebhookFields, ARecordFromAfterARecoveryHasAnotherId) {
  EXPECT_NE(webhook_id("abc", "t/2/17@800000000"), webhook_id("abc", "t/2/17"));
}

TEST(WebhookFields, EachSecretSigns) {
  web::Fields fields;
  add_signature(fields, "msg_1", 1'700'000'000'999ms, "{}", std::vector<std::string>{"new", "old"});
  EXPECT_EQ(fields.get("webhook-id"), "msg_1");
  EXPECT_EQ(fields.get("webhook-timestamp"), "1700000000");
  EXPECT_EQ(fields.get("webhook-signature"),
            "v1,5SL9sqPMtkTtjE6lP7b+3vBNVWBTy2GNQG0RR9JBDZ0= v1,2fOhhbH9/bMeeJ6ZfOXVFU5ZbPnjF4vMzxjQATtedoI=");
}

TEST(WebhookFields, AttributesArePercentEncoded) {
  EXPECT_EQ(posted_lines({{"ce_specversion", "1.0"}, {"ce_subject", "ü \"5%\"/\r\nx:y"}}),
            "ce-specversion: 1.0\r\nce-subject: %C3%BC%20%225%25%22/%0D%0Ax:y\r\n");
}

TEST(WebhookFields, NoHeaderOfARecordForgesAField) {
  EXPECT_EQ(posted_lines({{"content-type", "a\r\nx: y"},
                          {"ce_a\r\nx", "y"},
                          {"ce_b"},
                          {"ce_", "y"},
                          {"host", "y"},
                          {"webhook-id", "y"},
                          {"sluice-principal", "User:anna"}}),
            "content-type: application/octet-stream\r\n");
}

TEST(WebhookFields, TheFirstTypeCountsAndJsonIsRecognised) {
  EXPECT_EQ(posted_lines({{"Content-Type", "a/b"}, {"content-type", "c/d"}}, "{}"), "content-type: a/b\r\n");
  EXPECT_EQ(posted_lines({}, R"({"a":1})"), "content-type: application/json\r\n");
  EXPECT_EQ(posted_lines({}, std::string(100'000, '[')), "content-type: application/octet-stream\r\n");
}

TEST(WebhookPace, RetryAfterHasSecondsOrADate) {
  const WallTime now = 1'700'000'000s;
  for (const char* text : {"120", " 0120 ", "Tue, 14 Nov 2023 22:15:20 GMT", "Tuesday, 14-Nov-23 22:15:20 GMT",
                           "Tue Nov 14 22:15:20 2023"})
    EXPECT_EQ(asked_wait(text, now), 120s) << text;
  for (const char* text : {"36001", "99999999999999999999999999", "Fri, 31 Dec 9999 23:59:59 GMT"})
    EXPECT_EQ(asked_wait(text, now), 10h) << text;
  for (const char* text : {"", "-5", "1.5", "soon", "Tue, 14 Nov 2023 22:00:00 GMT"})
    EXPECT_EQ(asked_wait(text, now), 0s) << text;
}

TEST(WebhookPace, TheLastBackOffRepeats) {
  EXPECT_EQ(backoff_behind("5s,5m,2h", 1), 5s);
  EXPECT_EQ(backoff_behind("5s,5m,2h", 2), 5min);
  EXPECT_EQ(backoff_behind("5s,5m,2h", 9), 2h);
  EXPECT_EQ(backoff_behind("none", 1), 0s);
}

TEST(WebhookPace, FiveFailuresSlowDownUntilASuccess) {
  Pace pace;
  SteadyTime now = 1s;
  for (int failures = 0; failures < 8; ++failures) {
    EXPECT_EQ(pace.places(now), failures < 5 ? 8U : 0U);
    pace.note_failure(now, 503);
  }
  for (const auto pause : {1s, 2s, 4s, 8s, 16s, 32s, 64s, 128s, 256s, 300s, 300s}) {
    now += pause;
    EXPECT_EQ(pace.places(now - 1ms), 0U);
    EXPECT_EQ(pace.places(now), 1U);
    pace.note_failure(now, 503);
  }
  pace.note_success();
  EXPECT_EQ(pace.places(now), 8U);
}

TEST(WebhookPace, OnlyAQuickReceiverGetsJobsAhead) {
  const auto ahead_at = [](Nanos between_posts, std::size_t record_bytes) {
    ReadAhead ahead;
    ahead.note_record(true, record_bytes);
    for (int nth = 1; nth <= 200; ++nth) ahead.note_delivery(nth * between_posts);
    EXPECT_EQ(ahead.jobs(std::max(ahead.busy_until(), 200 * between_posts)), 0U);
    return ahead.jobs(200 * between_posts);
  };
  EXPECT_EQ(ahead_at(10ms, 100), 0U);
  EXPECT_EQ(ahead_at(2ms, 100), 17U);
  EXPECT_EQ(ahead_at(100us, 100), 64U);
  EXPECT_EQ(ahead_at(100us, 300'000), 3U);
}

}  // namespace
}  // namespace sluice::gateway
