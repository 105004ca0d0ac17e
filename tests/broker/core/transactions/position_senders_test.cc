#include "broker/core/groups/position_senders.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace sluice::broker {
namespace {

constexpr ProducerId kWriter(1);

struct PositionSendersTest : testing::Test {
  /// A connection is the time when it was opened.
  using Connection = std::shared_ptr<SteadyTime>;
  Connection open() { return std::make_shared<SteadyTime>(tick()); }
  bool sends(const Connection& on, ProducerId writer = kWriter) { return senders.admit(writer, on, *on, tick()); }
  SteadyTime tick() { return now += Millis(1); }

  SteadyTime now{0};
  PositionSenders senders{now};
};

TEST_F(PositionSendersTest, AConnectionThatWasReplacedIsRefusedOnce) {
  const Connection first = open();
  EXPECT_TRUE(sends(first));
  EXPECT_TRUE(sends(first));
  EXPECT_TRUE(sends(open()));
  EXPECT_FALSE(sends(first));
  EXPECT_TRUE(sends(first));
}

TEST_F(PositionSendersTest, AnAbortConcernsOnlyItsWriterAndOlderConnections) {
  const Connection old = open();
  EXPECT_TRUE(sends(old));
  senders.note_abort(kWriter, tick());
  EXPECT_TRUE(sends(old, ProducerId(2)));
  EXPECT_FALSE(sends(old));
  senders.note_abort(kWriter, tick());
  EXPECT_TRUE(sends(open()));
}

TEST_F(PositionSendersTest, ANewCoordinatorTrustsNoOlderConnection) {
  const Connection old = open();
  senders = PositionSenders(tick());
  EXPECT_FALSE(sends(old));
  EXPECT_TRUE(sends(open(), ProducerId(2)));
}

TEST_F(PositionSendersTest, AForgottenWriterIsRefusedOnce) {
  const Connection kept = open();
  EXPECT_TRUE(sends(kept));
  for (std::int64_t other = 0; other < std::int64_t{PositionSenders::kMostWriters}; ++other)
    senders.note_abort(ProducerId(2 + other), tick());
  EXPECT_FALSE(sends(kept));
  EXPECT_TRUE(sends(kept));
}

}  // namespace
}  // namespace sluice::broker
