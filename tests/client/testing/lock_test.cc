// Locks, as a program sees them in its unit tests.
#include <gtest/gtest.h>
#include <sluice/config.h>
#include <sluice/lock.h>
#include <sluice/testing.h>

#include <future>

namespace {

using namespace std::chrono_literals;

class LockTest : public ::testing::Test {
 protected:
  sluice::Client connect() {
    return *broker_.connect({.reconnect_least = 1ms, .log = [](auto, auto) {}});
  }
  sluice::Lock take(sluice::LockOptions options = {.ttl = 1h}) { return *first_.lock("job", std::move(options)).get(); }
  bool is_taken() {
    const auto lock = second_.lock("/job/", {.wait = false}).get();
    return !lock && lock.error().code == sluice::ErrorCode::in_use;
  }

  sluice::testing::Broker broker_;
  sluice::Client first_ = connect(), second_ = connect();
};

TEST_F(LockTest, GoesToAWaiterWithAHigherNumber) {
  const sluice::Lock lock = take({.value = "host-a", .ttl = 1h});
  std::promise<sluice::Lock> next;
  second_.lock("job").then([&](sluice::Result<sluice::Lock> taken) { next.set_value(*taken); });
  EXPECT_TRUE(lock.held() && is_taken());
  const auto sessions = *second_.admin().sessions().get();
  ASSERT_EQ(sessions.size(), 1U);
  EXPECT_EQ(sessions[0].id, lock.session());
  EXPECT_EQ(sessions[0].locks.at(0).key, "job/.lock");
  const auto ended = lock.ended();
  EXPECT_TRUE(lock.release().get() && ended.get() && !lock.held());
  EXPECT_GT(next.get_future().get().fence(), lock.fence());
}

TEST_F(LockTest, EndsWithItsLastHandleAndWithItsClient) {
  take();
  const sluice::Lock again = take();
  const auto waiting = first_.lock("job");
  first_.close();
  EXPECT_FALSE(again.held());
  EXPECT_EQ(waiting.get().error().code, sluice::ErrorCode::closed);
  EXPECT_TRUE(second_.lock("job", {}, 60s).get());
}

TEST_F(LockTest, AWaitThatHasEndedTakesNothing) {
  const sluice::Lock lock = take();
  const auto cancelled = second_.lock("job", {.ttl = 1h});
  EXPECT_EQ(second_.lock("job", {.ttl = 1h}, 20ms).get().error().code, sluice::ErrorCode::timed_out);
  cancelled.cancel();
  ASSERT_TRUE(lock.release().get());
  EXPECT_TRUE(second_.lock("job", {}, 60s).get());
}

TEST_F(LockTest, OutlastsACrashOfTheBroker) {
  const sluice::Lock lock = take();
  broker_.crash();
  ASSERT_TRUE(broker_.start());
  EXPECT_TRUE(is_taken() && lock.held());
}

TEST_F(LockTest, IsLostWithoutABroker) {
  std::promise<sluice::ErrorCode> lost;
  const sluice::Lock lock = take({.ttl = 1s, .on_lost = [&](const sluice::Error& why) { lost.set_value(why.code); }});
  broker_.crash();
  EXPECT_EQ(lost.get_future().get(), sluice::ErrorCode::timed_out);
  EXPECT_FALSE(lock.held());
  ASSERT_TRUE(broker_.start());
}

TEST_F(LockTest, StaysBarredUntilItsHolderHasStopped) {
  const sluice::Lock lock = take(), other = *first_.lock("other", {.ttl = 1h}).get();
  ASSERT_TRUE(second_.admin().write_config({{.key = lock.key()}}).get());
  ASSERT_TRUE(second_.admin().end_session(other.session()).get());
  EXPECT_EQ(lock.ended().get().error().code, sluice::ErrorCode::conflict);
  EXPECT_EQ(other.ended().get().error().code, sluice::ErrorCode::not_found);
  EXPECT_TRUE(is_taken());
  EXPECT_FALSE(second_.lock("other", {.wait = false}).get());
  ASSERT_TRUE(lock.release().get() && other.release().get());
  EXPECT_FALSE(is_taken());
  EXPECT_TRUE(second_.lock("other", {.wait = false}).get());
}

TEST_F(LockTest, RefusesWrongNamesAndOptions) {
  ASSERT_TRUE(first_.admin().write_config({{.key = "plain", .value = "1"}}).get());
  EXPECT_EQ(first_.lock("plain", {.name_is_key = true}).get().error().code, sluice::ErrorCode::conflict);
  for (const char* name : {"", "/", "a\nb", "\xff", ".sluice"})
    EXPECT_EQ(first_.lock(name).get().error().code, sluice::ErrorCode::invalid_argument) << name;
  EXPECT_EQ(first_.lock("job", {.ttl = 1ms}).get().error().code, sluice::ErrorCode::invalid_argument);
  EXPECT_FALSE(sluice::Lock().held() || sluice::Lock().release().get());
}

}  // namespace
