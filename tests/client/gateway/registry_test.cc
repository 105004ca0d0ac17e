// The registry's paths and ranges, and the turns of its transfers in virtual time.
#include <gtest/gtest.h>

#include "client/gateway/registry/endpoint.h"
#include "client/gateway/registry/transfers.h"
#include "tests/sim/clock/sim_clock.h"

namespace sluice::gateway::registry {
namespace {

using namespace std::chrono_literals;

/// The repository and the reference, or the reason of the refusal.
std::string named_by(std::string_view method, std::string_view path) {
  const auto endpoint = endpoint_of(method, path);
  return endpoint ? endpoint->repository + " " + endpoint->reference : std::string(endpoint.error().kind.reason);
}

TEST(RegistryPaths, ARepositoryMayHaveTheWordsOfTheApi) {
  const std::string hex(64, 'a');
  EXPECT_EQ(named_by("GET", "/v2/blobs/uploads/manifests/list"), "blobs/uploads list");
  EXPECT_EQ(named_by("GET", "/v2/a/manifests/tags/list"), "a/manifests list");
  EXPECT_EQ(named_by("PATCH", "/v2/v2/blobs/blobs/uploads/7"), "v2/blobs 7");
  EXPECT_EQ(named_by("HEAD", "/v2/a/blobs/sha256%3A" + hex), "a sha256:" + hex);
}

TEST(RegistryPaths, OtherPathsAreRefused) {
  for (const char* path : {"", "/", "/v2x", "/v2//", "/v2/a", "/v2/a/uploads/7", "/v2/a/tags/list/"})
    EXPECT_EQ(named_by("GET", path), "no_route") << path;
  for (const char* path : {"/v2/tags/list", "/v2/a/../b/tags/list", "/v2/a%2Fb/tags/list", "/v2/a//tags/list"})
    EXPECT_EQ(named_by("GET", path), "name_invalid") << path;
  EXPECT_EQ(named_by("GET", "/v2/a/referrers/1.0"), "digest_invalid");
  EXPECT_EQ(named_by("put", "/v2/a/manifests/1.0"), "wrong_method");
}

TEST(RegistryRanges, OfDownloads) {
  for (const char* tail : {"bytes=7-", "bytes=-3", "Bytes=7-9", "bytes=7-99999999999999999999999"})
    EXPECT_EQ(download_range(tail, 10), ByteRange({7, 3})) << tail;
  for (const char* whole : {"", "lines=1-2", "bytes=0-1,4-5"}) EXPECT_FALSE(download_range(whole, 10)) << whole;
  for (const char* none : {"bytes=10-", "bytes=5-4", "bytes=-0", "bytes=-", "bytes=5", "bytes=1--2", "bytes=x-"})
    EXPECT_EQ(download_range(none, 10).value().length, 0U) << none;
  EXPECT_EQ(download_range("bytes=-11", 10), ByteRange({0, 10}));
  EXPECT_FALSE(download_range("bytes=0-", 0));
}

TEST(RegistryRanges, OfUploads) {
  for (const char* good : {"7-9", "bytes 7-9/*"}) EXPECT_EQ(upload_range(good), ByteRange({7, 3})) << good;
  for (const char* bad : {"", "7", "7-", "-7", "7-5", "bytes /"}) EXPECT_FALSE(upload_range(bad)) << bad;
  EXPECT_EQ(upload_range("7-6"), ByteRange({7, 0}));
  EXPECT_EQ(upload_range("0--1"), ByteRange());
}

class RegistryTransfers : public testing::Test {
 protected:
  struct Loop final : Mailbox {
    void post(UniqueFunction<void()> work) override { events.schedule_after({}, 0, std::move(work)); }
    sim::SimScheduler events;
  };

  std::unique_ptr<Transfer> enter(const std::string& name) {
    auto transfer = std::make_unique<Transfer>(clock_, [this, name](Transfer::Loss loss) {
      told_ += name + (loss == Transfer::Loss::long_wait ? " gives up. " : " is slow. ");
    });
    transfer->enter(one_, [this, name] { told_ += name + " begins. "; });
    return transfer;
  }
  std::string after(Nanos time) {
    loop_->events.run_for(time);
    return std::exchange(told_, {});
  }

 private:
  std::shared_ptr<Loop> loop_ = std::make_shared<Loop>();
  sim::SimClock clock_{loop_->events, 0};
  Transfers one_{loop_, 1};
  std::string told_;
};

TEST_F(RegistryTransfers, ATurnOutlastsAClientThatLeaves) {
  auto a = enter("a"), b = enter("b"), c = enter("c"), d = enter("d");
  Transfer::Turn in_the_library = a->turn();
  a.reset();
  b.reset();
  EXPECT_EQ(after(1s), "a begins. ");
  in_the_library.reset();
  EXPECT_EQ(after(1s), "c begins. ");
  EXPECT_EQ(after(kLongestWait), "d gives up. ");
}

TEST_F(RegistryTransfers, ASlowClientLosesItsTurnOnlyWhileOthersWait) {
  const auto a = enter("a");
  a->awaits_client(true);
  EXPECT_EQ(after(1h), "a begins. ");
  const auto b = enter("b");
  a->count(kLeastPaceBytes);
  EXPECT_EQ(after(kPaceEvery + 40s), "");
  a->awaits_client(false);
  a->count(1);
  EXPECT_EQ(after(5min), "");
  a->awaits_client(true);
  EXPECT_EQ(after(kPaceEvery - 40s), "a is slow. b begins. ");
}

}  // namespace
}  // namespace sluice::gateway::registry
