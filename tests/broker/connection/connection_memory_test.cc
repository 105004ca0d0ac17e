#include "broker/connection/connection_memory.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <list>
#include <random>
#include <tuple>

#include "protocol/base/byte_sizes.h"
#include "tests/sim/seeds/asked_seeds.h"

namespace sluice::broker {
namespace {

using Standing = ConnectionMemory::Standing;

struct Account final : ConnectionMemory::Account {
  void memory_freed() override { ++told; }
  int told = 0;
};

struct ConnectionMemoryTest : ::testing::Test {
  int wake_asked = 0;
  std::shared_ptr<ConnectionMemory> memory = std::make_shared<ConnectionMemory>(
      100 * kKiB, 50 * kKiB, ConnectionMemory::Events{[this] { ++wake_asked; }, [this] { ++pressed; }});
  int pressed = 0;
  SteadyTime now{0};
  Account others, a, b, c;
};

/// A waiting request that counts how often it was asked to end early.
struct Patient final : ConnectionMemory::Patient {
  void end_early() override {
    ++ended;
    charge = {};
  }
  int ended = 0;
  ConnectionMemory::Charge charge;
};

struct PatienceTest : ConnectionMemoryTest {
  /// Adds `count` requests of 1 KiB that wait for an event.
  void rest(std::size_t count) {
    while (count-- > 0) {
      Patient& patient = patients.emplace_back();
      patient.charge = memory->charge(others, kKiB);
      memory->park(patient, kKiB, now);
    }
  }
  std::size_t ended() const {
    return static_cast<std::size_t>(std::ranges::count_if(patients, [](const Patient& p) { return p.ended > 0; }));
  }
  std::list<Patient> patients;
};

TEST_F(PatienceTest, TheOldestMakeRoomWhenSomebodyWaits) {
  rest(95);
  memory->wake(now);
  EXPECT_EQ(ended(), 0U) << "nobody wants their memory";
  ASSERT_TRUE(memory->may_grow(b, 20 * kKiB, false)) << "one goes over the bound";
  memory->holds(b, {20 * kKiB, 0});
  ASSERT_FALSE(memory->may_grow(a, 10 * kKiB, false));
  EXPECT_GT(wake_asked, 0);
  memory->wake(now);
  EXPECT_EQ(ended(), 10U);
  EXPECT_EQ(patients.front().ended, 1);
  EXPECT_EQ(patients.back().ended, 0);
  EXPECT_EQ(a.told, 1);
}

TEST_F(PatienceTest, AFewAreLeftAlone) {
  rest(25);
  memory->holds(others, {70 * kKiB, 0});
  ASSERT_TRUE(memory->may_grow(b, 20 * kKiB, false)) << "one goes over the bound";
  memory->holds(b, {20 * kKiB, 0});
  ASSERT_FALSE(memory->may_grow(a, 10 * kKiB, false));
  memory->wake(now);
  EXPECT_EQ(ended(), 0U) << "it is not they who fill the memory";
}

TEST_F(PatienceTest, ThoseWhoHaveWaitedForAMomentGoDownToAHalf) {
  rest(60);
  EXPECT_EQ(wake_asked, 0);
  now += std::chrono::seconds(1);
  rest(1);
  EXPECT_EQ(wake_asked, 1);
  memory->wake(now);
  EXPECT_EQ(ended(), 11U);
}

TEST_F(PatienceTest, WhoGoesOnOrIsOverIsNotEnded) {
  rest(61);
  memory->resume(patients.front());
  memory->resume(patients.front());
  now += std::chrono::seconds(1);
  memory->wake(now);
  EXPECT_EQ(patients.front().ended, 0);
  EXPECT_EQ(ended(), 10U);
}

TEST_F(ConnectionMemoryTest, LargeBuffersLeaveRoomForSmallOnes) {
  memory->holds(others, {50 * kKiB, 0});
  EXPECT_TRUE(memory->may_grow(a, 25 * kKiB, true));
  memory->holds(a, {25 * kKiB, 0});
  EXPECT_TRUE(memory->may_grow(b, ConnectionMemory::kSmallBuffer, true));
  EXPECT_TRUE(memory->may_grow(b, 20 * kKiB, true)) << "nobody is favoured: it is";
  EXPECT_FALSE(memory->may_grow(c, 20 * kKiB, true));
  EXPECT_TRUE(memory->may_grow(c, ConnectionMemory::kSmallBuffer, false));
  memory->holds(others, {80 * kKiB, 0});
  EXPECT_FALSE(memory->may_grow(c, ConnectionMemory::kSmallBuffer, true)) << "small ones are bounded too";
  EXPECT_FALSE(memory->may_grow(c, ConnectionMemory::kLeastBuffer, false)) << "it has a request under way";
  EXPECT_TRUE(memory->may_grow(c, ConnectionMemory::kLeastBuffer, true));
}

TEST_F(ConnectionMemoryTest, TheBeginningOfALargeFrameIsNotASmallOne) {
  memory->holds(others, {90 * kKiB, 0});
  EXPECT_TRUE(memory->may_grow(a, 4 * kKiB, true, 200 * kKiB)) << "nobody is favoured: it is";
  EXPECT_FALSE(memory->may_grow(b, 4 * kKiB, true, 200 * kKiB));
  EXPECT_TRUE(memory->may_grow(c, 4 * kKiB, true, 4 * kKiB));
  EXPECT_TRUE(memory->may_grow(c, 4 * kKiB, true)) << "nobody knows yet";
}

TEST_F(ConnectionMemoryTest, SomebodyGoesOnWhenNothingElseWouldEnd) {
  // A request that exceeds the limit has begun. Its connection
  // has received more data after it, and all others wait as well.
  memory->holds(others, {95 * kKiB, 0});
  EXPECT_TRUE(memory->may_grow(a, 30 * kKiB, true));
  memory->holds(a, {30 * kKiB, 0});
  {
    const ConnectionMemory::Charge request = memory->charge(a, 30 * kKiB);
    EXPECT_FALSE(memory->may_grow(b, 20 * kKiB, true));
    memory->wake(now);
    EXPECT_EQ(b.told, 0) << "its end may be enough";
  }
  memory->wake(now);
  EXPECT_EQ(b.told, 1);
}

TEST_F(ConnectionMemoryTest, OneLargeRequestMayGoOverUntilItIsOver) {
  memory->holds(others, {90 * kKiB, 0});
  EXPECT_TRUE(memory->may_grow(a, 40 * kKiB, true)) << "nobody is favoured: it is";
  memory->holds(a, {40 * kKiB, 0});
  EXPECT_TRUE(memory->may_grow(a, 80 * kKiB, true));
  memory->holds(a, {80 * kKiB, 0});
  EXPECT_FALSE(memory->may_grow(b, 20 * kKiB, true));
  EXPECT_FALSE(memory->may_grow(c, 20 * kKiB, true));
  {
    const ConnectionMemory::Charge request = memory->charge(a, 80 * kKiB);
    memory->holds(a, {});
    memory->wake(now);
    EXPECT_EQ(b.told + c.told, 0) << "it is whole, and not over";
    memory->leave(a);  // the connection ends, but the request continues
    memory->wake(now);
    EXPECT_EQ(b.told + c.told, 0);
    wake_asked = 0;
  }
  EXPECT_EQ(wake_asked, 1);
  memory->wake(now);
  EXPECT_EQ((std::pair{b.told, c.told}), (std::pair{1, 0})) << "the next in the queue is favoured";
  memory->holds(others, {40 * kKiB, 0});
  memory->wake(now);
  EXPECT_EQ(c.told, 1) << "there is room for it";
  EXPECT_FALSE(memory->anybody_waits());
}

TEST_F(ConnectionMemoryTest, NobodyIsFavouredWhileRequestsGoOverTheBound) {
  memory->holds(others, {60 * kKiB, 0});
  auto request = std::make_optional(memory->charge(others, 50 * kKiB));
  EXPECT_FALSE(memory->may_grow(a, 20 * kKiB, true));
  EXPECT_TRUE(memory->full());
  request.reset();
  EXPECT_FALSE(memory->full());
  memory->wake(now);
  EXPECT_EQ(a.told, 1);
}

TEST_F(ConnectionMemoryTest, LargeRepliesWaitForRepliesToBeTaken) {
  memory->holds(others, {0, 38 * kKiB});
  EXPECT_FALSE(memory->may_answer(a));
  EXPECT_TRUE(memory->anybody_waits_to_answer());
  EXPECT_TRUE(memory->waits_to_answer(a));
  EXPECT_FALSE(memory->anybody_waits_to_send());
  EXPECT_EQ(pressed, 1);
  memory->holds(others, {0, 37 * kKiB});
  EXPECT_EQ(wake_asked, 1);
  memory->wake(now);
  EXPECT_EQ(a.told, 1);
  EXPECT_TRUE(memory->may_answer(a));
  EXPECT_FALSE(memory->anybody_waits());
  EXPECT_FALSE(memory->waits_to_answer(a));
}

TEST_F(ConnectionMemoryTest, WhoTakesNothingFillsAHalfWhoIsNotKnownThreeQuartersAndWhoTakesRepliesAll) {
  memory->stands(others, Standing::stuck);
  memory->stands(a, Standing::stuck);
  memory->stands(c, Standing::prompt);
  memory->holds(others, {0, 25 * kKiB - 1});
  EXPECT_TRUE(memory->may_answer(a) && memory->may_answer(b) && memory->may_answer(c));
  EXPECT_FALSE(memory->short_of_replies()) << "it matters for nobody";
  memory->holds(others, {0, 25 * kKiB});
  EXPECT_TRUE(memory->short_of_replies());
  EXPECT_FALSE(memory->may_answer(a));
  EXPECT_TRUE(memory->may_answer(b) && memory->may_answer(c));
  memory->holds(others, {0, 38 * kKiB});
  EXPECT_FALSE(memory->may_answer(b));
  EXPECT_TRUE(memory->may_answer(c));
  memory->holds(others, {0, 50 * kKiB});
  EXPECT_FALSE(memory->may_answer(c));
  memory->holds(others, {0, 40 * kKiB});
  memory->wake(now);
  EXPECT_EQ(std::tuple(a.told, b.told, c.told), std::tuple(0, 0, 1)) << "it came last, and takes what it is given";
  memory->holds(others, {0, 30 * kKiB});
  memory->wake(now);
  EXPECT_EQ(std::tuple(a.told, b.told, c.told), std::tuple(0, 1, 1)) << "nobody knows yet";
  memory->holds(others, {0, 20 * kKiB});
  memory->wake(now);
  EXPECT_EQ(std::tuple(a.told, b.told, c.told), std::tuple(1, 1, 1));
}

TEST_F(ConnectionMemoryTest, WhoTakesRepliesKeepsNobodyElseWaiting) {
  memory->stands(others, Standing::prompt);
  memory->holds(others, {0, 49 * kKiB});
  EXPECT_TRUE(memory->may_answer(a)) << "what others take is not what the unknown fill";
  memory->holds(others, {0, 50 * kKiB});
  EXPECT_FALSE(memory->may_answer(a));
  memory->stands(b, Standing::prompt);
  EXPECT_FALSE(memory->may_answer(b));
  memory->holds(others, {0, 49 * kKiB});
  memory->wake(now);
  EXPECT_EQ((std::pair{a.told, b.told}), (std::pair{1, 0})) << "the first in the queue";
}

TEST_F(ConnectionMemoryTest, WhoCameLastDoesNotWaitForAllWhoTakeNothing) {
  std::vector<Account> crowd(100);
  memory->holds(others, {0, 40 * kKiB});
  for (Account& account : crowd) ASSERT_FALSE(memory->may_answer(account));
  ASSERT_FALSE(memory->may_answer(a));
  const auto told = [&] {
    return std::ranges::count_if(crowd, [](const Account& account) { return account.told > 0; });
  };
  memory->holds(others, {0, 30 * kKiB});
  memory->wake(now);
  EXPECT_EQ(std::pair(told(), a.told), (std::pair<std::ptrdiff_t, int>(1, 0))) << "room for one: the first";
  EXPECT_EQ(crowd.front().told, 1);
  memory->wake(now);
  EXPECT_EQ(std::pair(told(), a.told), (std::pair<std::ptrdiff_t, int>(1, 1))) << "then the last";
  memory->wake(now);
  EXPECT_EQ(crowd[1].told, 1) << "and so on: nobody waits for ever";
  for (Account& account : crowd) memory->leave(account);
}

TEST_F(ConnectionMemoryTest, WhoStopsTakingFillsWhatTheUnknownMay) {
  memory->stands(others, Standing::prompt);
  memory->holds(others, {0, 40 * kKiB});
  EXPECT_TRUE(memory->may_answer(a));
  memory->stands(others, Standing::stuck);
  EXPECT_FALSE(memory->may_answer(a));
  memory->holds(others, {0, 45 * kKiB});
  wake_asked = 0;
  memory->stands(others, Standing::prompt);
  EXPECT_EQ(wake_asked, 1);
  memory->wake(now);
  EXPECT_EQ(a.told, 1);
  memory->stands(others, Standing::unproven);
  memory->holds(others, {});
  memory->stands(others, Standing::stuck);
  EXPECT_TRUE(memory->may_answer(a));
}

TEST_F(ConnectionMemoryTest, WhoBeginsToTakeIsToldThatItMayGoOn) {
  memory->holds(others, {0, 30 * kKiB});
  memory->stands(a, Standing::stuck);
  EXPECT_FALSE(memory->may_answer(a));
  wake_asked = 0;
  memory->stands(a, Standing::unproven);
  EXPECT_EQ(wake_asked, 1);
  memory->wake(now);
  EXPECT_EQ(a.told, 1);
}

TEST_F(ConnectionMemoryTest, WhoGoesIsForgotten) {
  memory->holds(others, {100 * kKiB, 0});
  EXPECT_TRUE(memory->may_grow(a, 32 * kKiB, true));
  EXPECT_FALSE(memory->may_grow(b, 32 * kKiB, true));
  memory->leave(b);
  memory->leave(a);
  memory->wake(now);
  EXPECT_EQ(a.told + b.told, 0);
}

TEST_F(ConnectionMemoryTest, WhoWantsNothingAnyMoreIsNotFavoured) {
  memory->holds(others, {90 * kKiB, 0});
  ASSERT_TRUE(memory->may_grow(b, 20 * kKiB, false)) << "one goes over the bound";
  memory->holds(b, {20 * kKiB, 0});
  ASSERT_FALSE(memory->may_grow(a, 20 * kKiB, false)) << "it has a request under way";
  ASSERT_FALSE(memory->may_grow(c, 20 * kKiB, false));
  ASSERT_TRUE(memory->may_grow(a, kKiB, true)) << "that is over, and its least buffer is enough";
  memory->leave(b);
  memory->wake(now);
  EXPECT_EQ((std::pair{a.told, c.told}), (std::pair{0, 1}));
  EXPECT_TRUE(memory->may_grow(c, 20 * kKiB, false));
  EXPECT_FALSE(memory->anybody_waits());
}

TEST_F(ConnectionMemoryTest, WhoIsToldAndDoesNotAskIsNotFavoured) {
  memory->holds(others, {100 * kKiB, 0});
  ASSERT_TRUE(memory->may_grow(b, 20 * kKiB, false)) << "one goes over the bound";
  memory->holds(b, {20 * kKiB, 0});
  ASSERT_FALSE(memory->may_grow(a, 20 * kKiB, false));
  ASSERT_FALSE(memory->may_grow(c, 20 * kKiB, false));
  memory->leave(b);
  memory->holds(b, {});
  memory->wake(now);
  EXPECT_EQ((std::pair{a.told, c.told}), (std::pair{1, 0})) << "one of them";
  wake_asked = 0;
  memory->wake(now);
  EXPECT_EQ(c.told, 1) << "the first did not ask";
  EXPECT_TRUE(memory->may_grow(c, 20 * kKiB, false));
}

TEST_F(ConnectionMemoryTest, AFavourEndsWithTheFrameThatItWasFor) {
  memory->holds(others, {100 * kKiB, 0});
  ASSERT_TRUE(memory->may_grow(a, 20 * kKiB, false)) << "one goes over the bound";
  memory->holds(a, {20 * kKiB, 0});
  ASSERT_FALSE(memory->may_grow(b, 20 * kKiB, false));
  wake_asked = 0;
  memory->frame_over(a);  // the frame was no request, and the connection still holds the data after it
  EXPECT_EQ(wake_asked, 1);
  memory->holds(others, {70 * kKiB, 0});
  memory->wake(now);
  EXPECT_TRUE(memory->may_grow(b, 20 * kKiB, false)) << "nobody is favoured: it is";
  memory->holds(b, {20 * kKiB, 0});
  ASSERT_FALSE(memory->may_grow(c, 20 * kKiB, false));
  memory->holds(b, {});
  memory->wake(now);
  EXPECT_EQ(c.told, 1) << "who holds nothing goes over no bound";
}

TEST_F(ConnectionMemoryTest, OneMayWaitToGrowAndToAnswer) {
  memory->holds(others, {100 * kKiB, 50 * kKiB});
  ASSERT_TRUE(memory->may_grow(b, 20 * kKiB, false)) << "one goes over the bound";
  memory->holds(b, {20 * kKiB, 0});
  ASSERT_FALSE(memory->may_answer(a));
  ASSERT_FALSE(memory->may_grow(a, 20 * kKiB, false));
  EXPECT_TRUE(memory->anybody_waits_to_answer() && memory->anybody_waits_to_send());
  memory->holds(others, {100 * kKiB, 0});
  memory->wake(now);
  EXPECT_EQ(a.told, 1) << "there is room for its answer";
  ASSERT_FALSE(memory->may_grow(a, 20 * kKiB, false));
  EXPECT_FALSE(memory->anybody_waits_to_answer());
  memory->holds(others, {0, 50 * kKiB});
  ASSERT_FALSE(memory->may_answer(a));
  memory->wake(now);
  EXPECT_EQ(a.told, 2) << "it may grow";
}

/// A model of a connection's memory. It receives frames, some of which are requests,
/// with up to two in progress. Its client falls silent now and then, until all
/// others are silent too. A silent connection must not keep memory that others need.
struct Sender final : ConnectionMemory::Account {
  void memory_freed() override { waits = false; }

  /// Does the next possible step. Returns false if the connection
  /// waits for memory or for the end of one of its requests.
  bool step(ConnectionMemory& memory, std::mt19937& random) {
    if (waits || under_way.size() == 2 || frames_left == 0) return false;
    if (silent) {
      waits = !memory.may_grow(*this, kKiB, under_way.empty());
      return false;
    }
    if (frame == 0) frame = kKiB << random() % 7;
    if (received < frame) {
      const std::size_t buffer = std::min(frame, std::max(kKiB, 2 * received));
      if (buffer > held && !memory.may_grow(*this, buffer, under_way.empty(), received == 0 ? 0 : frame)) {
        waits = true;
        return false;
      }
      held = std::max(held, buffer);
      received = random() % 4 == 0 ? buffer - kKiB / 2 : buffer;
      memory.holds(*this, {held > kKiB ? held : 0, 0});
      return true;
    }
    if (random() % 3 != 0) under_way.push_back(memory.charge(*this, frame));
    memory.frame_over(*this);
    frame = received = 0;
    held = random() % 2 == 0 ? std::min(held, 2 * kKiB) : 0;  // data after the frame
    --frames_left;
    silent = random() % 2 == 0;
    if (silent) held = 0;
    memory.holds(*this, {held > kKiB ? held : 0, 0});
    return true;
  }
  bool end_a_request() {
    if (under_way.empty()) return false;
    under_way.pop_front();
    waits = false;  // it tries again
    return true;
  }
  /// The client closes the connection, or has sent everything.
  void end(ConnectionMemory& memory) {
    memory.leave(*this);
    memory.holds(*this, {});
    frames_left = 0;
    waits = false;
  }

  bool waits = false, silent = false;
  std::size_t frame = 0, received = 0, held = 0;
  int frames_left = 40;
  std::deque<ConnectionMemory::Charge> under_way;
};

TEST(ConnectionMemoryModel, EverybodyGetsOnWhateverTheOrder) {
  for (const std::uint64_t seed : sim::asked_seeds(300)) {
    std::mt19937 random(seed);
    bool wake = false;
    const auto memory = std::make_shared<ConnectionMemory>(256 * kKiB, kKiB,
                                                           ConnectionMemory::Events{[&wake] { wake = true; }, nullptr});
    std::vector<Sender> senders(24);
    std::size_t most = 0;
    int idle = 0;  // consecutive steps that found nothing to do
    while (std::ranges::any_of(senders, [](const Sender& s) { return s.frames_left > 0; })) {
      ASSERT_LT(idle, 5000) << "seed " << seed << ": all wait, and nothing is left that would end";
      Sender& sender = senders[random() % senders.size()];
      bool did = false;
      if (wake && random() % 2 == 0) {
        wake = false;
        memory->wake(SteadyTime(0));
        did = std::ranges::any_of(senders, [](const Sender& s) { return !s.waits && s.frames_left > 0; });
      } else if (random() % 4 == 0) {
        did = sender.end_a_request();
      } else {
        did = sender.step(*memory, random);
        if (sender.frames_left == 0) sender.end(*memory);
      }
      if (std::ranges::all_of(senders, [](const Sender& s) { return s.silent || s.frames_left == 0; })) {
        for (Sender& all : senders) all.silent = false;
        did = true;
      }
      idle = did ? 0 : idle + 1;
      most = std::max(most, memory->held().request_bytes);
    }
    EXPECT_LE(most, (256 + 64 + 24 * 2) * kKiB) << "seed " << seed;
    for (Sender& sender : senders) sender.under_way.clear();
    EXPECT_EQ(memory->held().request_bytes, 0U) << "seed " << seed;
    EXPECT_FALSE(memory->anybody_waits()) << "seed " << seed;
  }
}

TEST(ConnectionMemoryShare, AFetchMayBringAShareOfWhatIsFree) {
  ConnectionMemory memory(0, 32U << 20, {});
  Account account;
  EXPECT_EQ(memory.fetch_bytes(), 4U << 20);
  memory.holds(account, {0, 16U << 20});
  EXPECT_EQ(memory.fetch_bytes(), 2U << 20);
  memory.holds(account, {0, 32U << 20});
  EXPECT_EQ(memory.fetch_bytes(), ConnectionMemory::kLeastFetch) << "never less than that";
  memory.holds(account, {});
}

}  // namespace
}  // namespace sluice::broker
