// Host names that resolve late. No test waits: each sets the answers of the name service and the passing of time.
#include "protocol/transport/process/await_addresses.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

using Addresses = std::vector<std::string>;

/// Fails with `error` this many times, then returns an address.
ResolveHost late(Errc error, int times) {
  return [=, left = times](const std::string& host) mutable -> Result<Addresses> {
    EXPECT_EQ(host, "broker");
    if (left-- > 0) return fail(error, "no answer");
    return Addresses{"10.0.0.1"};
  };
}

TEST(AwaitAddresses, ATemporaryFailureMayLast) {
  int pauses = 0;
  const auto found = await_addresses("kafka.listen", "broker", late(Errc::not_ready, 100'000), [&](Millis) {
    ++pauses;
    return false;
  });
  ASSERT_TRUE(found) << found.error().message;
  EXPECT_EQ(*found, Addresses{"10.0.0.1"});
  EXPECT_EQ(pauses, 100'000);
}

TEST(AwaitAddresses, AnUnknownNameIsAskedForDuringAMinute) {
  Millis waited(0);
  const auto pause = [&](Millis time) {
    waited += time;
    return false;
  };
  EXPECT_TRUE(await_addresses("kafka.listen", "broker", late(Errc::config, 59), pause));
  waited = Millis(0);
  const auto found = await_addresses("kafka.listen", "broker", late(Errc::config, 1'000'000), pause);
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, Errc::not_found);
  EXPECT_NE(found.error().message.find("kafka.listen: no answer"), std::string::npos) << found.error().message;
  EXPECT_EQ(waited, std::chrono::minutes(1));
}

TEST(AwaitAddresses, EndsWhenTheProcessIsToEnd) {
  const auto found = await_addresses("kafka.listen", "broker", late(Errc::not_ready, 100), [](Millis) { return true; });
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, Errc::shutting_down);
}

}  // namespace
}  // namespace sluice::broker
