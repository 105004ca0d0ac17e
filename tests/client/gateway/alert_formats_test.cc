// The bodies of alerts, and the URLs of their receivers.
#include <gtest/gtest.h>

#include "client/gateway/alerts/formats.h"
#include "protocol/base/utf8.h"

namespace sluice::gateway::alerts {
namespace {

TEST(AlertFormats, UsersTextStaysText) {
  const std::string odd = "<!here> & \"x\"\nERROR\x1b\xff\xe2\x80\xa8.";
  const Alert alert{"c", odd, Severity::warning, odd, "<a|b>"};
  EXPECT_EQ(
      body_of(Format::slack, {alert}, "m", {}),
      R"({"text":"WARNING c: &lt;!here&gt; &amp; \"x\" ERROR ÿ .\u000a    next: &lt;a|b&gt;\u000aFrom Sluice's gateway on m",)"
      R"("mrkdwn":false,"parse":"none","unfurl_links":false,"unfurl_media":false})");
  for (const Format format : {Format::json, Format::alertmanager}) {
    const std::string body = body_of(format, {alert}, "m", {});
    EXPECT_TRUE(is_printable(body));
    EXPECT_NE(body.find(R"("subject":"<!here> & \"x\"\u000aERROR\u001b\u00ff)"), std::string::npos) << body;
  }
}

TEST(AlertFormats, ALongMessageForSlackBeginsWithErrorsAndCountsTheRest) {
  std::vector<Alert> many(1'000, {"c", "", Severity::notice, std::string(3'000, '&'), std::string(3'000, '&')});
  many.front().ended = WallTime(1);
  many.back().severity = Severity::error;
  const std::string body = body_of(Format::slack, many, "m", {});
  EXPECT_TRUE(body.starts_with(R"({"text":"ERROR c)"));
  EXPECT_NE(body.find("998 open, 1 resolved"), std::string::npos);
  EXPECT_LT(body.size(), 40'000U);
}

TEST(AlertFormats, AlertmanagerGetsFourMinutesAndNoEndBeforeTheStart) {
  Alert alert{.started = WallTime(1'500)};
  EXPECT_TRUE(body_of(Format::alertmanager, {alert}, "m", WallTime(2'000))
                  .ends_with(R"("startsAt":"1970-01-01T00:00:01.500Z","endsAt":"1970-01-01T00:04:02.000Z"}])"));
  alert.ended = WallTime(1'000);
  EXPECT_TRUE(body_of(Format::alertmanager, {alert}, "m", WallTime(1'000))
                  .ends_with(R"("startsAt":"1970-01-01T00:00:01.000Z","endsAt":"1970-01-01T00:00:01.000Z"}])"));
}

TEST(AlertFormats, AnEndDoesNotReadLikeTheAlert) {
  const Alert alert{.text = "node 3 is down", .ended = WallTime(1)};
  for (const Format format : {Format::json, Format::alertmanager})
    EXPECT_NE(body_of(format, {alert}, "m", {}).find("this has ended. It was: node 3"), std::string::npos);
}

TEST(AlertReceivers, CompleteAlertmanagersPathAndTakeALogin) {
  Settings settings;
  for (const char* value :
       {"alertmanager=http://a", "alertmanager=http://u:p%40@a/x/?y=@", "alertmanager=http://b/api/v2/alerts"})
    ASSERT_TRUE(settings.add_receiver(value)) << value;
  EXPECT_EQ(settings.receivers[0].url.target, "/api/v2/alerts");
  EXPECT_EQ(settings.receivers[1].url.target, "/x/api/v2/alerts?y=@");
  EXPECT_EQ(settings.receivers[1].authorization, "Basic dTpwQA==");
  EXPECT_EQ(settings.receivers[2].url.target, "/api/v2/alerts");
  EXPECT_EQ(settings.receivers[2].name, "alertmanager-3");
}

}  // namespace
}  // namespace sluice::gateway::alerts
