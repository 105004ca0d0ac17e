#include "protocol/transport/net/handshake_thread.h"

#include <gtest/gtest.h>

#include <future>

#include "tests/protocol/transport/net/drive.h"

namespace sluice::broker {
namespace {

TEST(HandshakeThread, TheLoopTurnsDuringAJobAndThenGetsItsResult) {
  EventLoop loop;
  HandshakeThread thread(loop);
  std::promise<void> turned;
  const std::future<void> turn = turned.get_future();
  std::thread::id job_on, result_on;
  thread.run([&] {
    job_on = std::this_thread::get_id();
    turn.wait_for(std::chrono::seconds(60));
    return [&] { result_on = std::this_thread::get_id(); };
  });
  loop.defer([&] { turned.set_value(); });
  ASSERT_TRUE(drive_until(loop, [&] { return result_on != std::thread::id(); }));
  EXPECT_NE(job_on, std::this_thread::get_id());
  EXPECT_EQ(result_on, std::this_thread::get_id());
}

}  // namespace
}  // namespace sluice::broker
