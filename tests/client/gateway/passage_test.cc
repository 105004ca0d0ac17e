// The credentials and the trace that a target gets from a caller.
#include <gtest/gtest.h>

#include "client/gateway/visits/passed_fields.h"
#include "protocol/base/base64.h"
#include "protocol/sasl/secret.h"

namespace sluice::gateway {
namespace {

TEST(Passage, APasswordPassesUnlessItCanBeThatOfItsUser) {
  Logins logins("sluice-gateway", 1);
  const auto passes = [&](std::size_t size) {
    Passage passage{logins};
    const std::string value = "Basic " + to_base64("admin:" + std::string(size, 'x'));
    const bool has_passed = passage.fields({{"Authorization", value}}).size() == 1;
    EXPECT_EQ(passage.dropped, has_passed ? "" : "Authorization");
    return has_passed;
  };
  logins.apply(broker::user_key("admin"), broker::encode_row(broker::User()));
  EXPECT_TRUE(passes(32)) << "the user has no secret";
  logins.apply(broker::secret_key("admin", 0), std::string(sasl::kWithheldHash));
  EXPECT_TRUE(passes(31));
  EXPECT_FALSE(passes(32));
  logins.apply(broker::secret_key("admin", 1), "");
  EXPECT_FALSE(passes(1)) << "a password of Kafka's tools has any size";
  logins.apply(broker::secret_key("admin", 1), std::nullopt);
  EXPECT_TRUE(passes(1));
}

TEST(Passage, AQueryLosesOnlyItsPrivateTokens) {
  const Logins logins("sluice-gateway", 1);
  Passage passage{logins};
  const std::string secret = "access_token=slu_" + std::string(43, 'x');
  EXPECT_EQ(passage.target("/a?&access_token=own&"), "/a?&access_token=own&");
  EXPECT_EQ(passage.target("/a?" + secret), "/a");
  EXPECT_EQ(passage.target("/a?" + secret + "&b=%20&" + secret + "&c"), "/a?b=%20&c");
}

TEST(Trace, TheRatioHoldsOnlyForNewTraces) {
  constexpr std::string_view kOwn = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  SeededRandom random(1);
  int sampled = 0;
  for (int nth = 0; nth < 10'000; ++nth)
    sampled += Trace(web::Fields(), random, 0.01).parent().ends_with("-01") ? 1 : 0;
  EXPECT_NEAR(sampled, 100, 35);
  const Trace callers({{"traceparent", kOwn}}, random, 0);
  EXPECT_EQ(callers.parent(), kOwn);
}

}  // namespace
}  // namespace sluice::gateway
