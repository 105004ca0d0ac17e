// The text of a transfer's progress.
#include "client/cli/objects/transfer.h"

#include <gtest/gtest.h>

namespace sluice::cli {
namespace {

TEST(TransferText, HasTheRestOnlyIfItIsKnown) {
  using std::chrono::seconds;
  EXPECT_EQ(transfer_text(100, 400, seconds(10)), "25 %  100 B of 400 B  10 B/s  30s left");
  EXPECT_EQ(transfer_text(0, 400, seconds(0)), "0 %  0 B of 400 B  0 B/s");
  EXPECT_EQ(transfer_text(100, 0, seconds(10)), "100 B  10 B/s");
  EXPECT_EQ(transfer_text(500, 400, seconds(10)), "500 B  50 B/s");
}

}  // namespace
}  // namespace sluice::cli
