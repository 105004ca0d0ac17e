// The uploads of one shard's groups share its link to the store, and its memory.
#include <gtest/gtest.h>

#include "tests/sim/archive/archive_cluster.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

class UploadsTest : public ::testing::Test, protected ArchiveCluster {
 protected:
  UploadsTest() : ArchiveCluster(1, {}) {}
  void TearDown() override { EXPECT_EQ(violation_, ""); }

  /// Starts a node of one shard, and waits until its clients have ended and their records are in a point.
  void found_quiet_node() {
    found_with(1, 1);
    users_->wind_down();
    await([this] { return users_->waits_for(); });
    make_point();
  }
};

TEST_F(UploadsTest, ARoundOnASlowLinkWaitsWhileItsUploadsGoOn) {
  archive_ = {.url = archive_.url, .every = 1h, .longest_upload = 1s};
  found_quiet_node();
  const std::uint64_t round = archive_status().exact.value().round;

  // Each group needs at least two objects, so the round takes longer than any single upload may stand still.
  objects_.least_job = 90s;
  const SteadyTime began = scheduler_.now();
  ask_for_point();
  run_until(20min, [&] { return archive_status().exact.value().round > round ? "" : "there is no new point"; });
  EXPECT_EQ(archive_status().exact.value().round, round + 1) << archive_status().obstacle;
  EXPECT_GT(scheduler_.now() - began, 5min + archive_.longest_upload);
}

TEST_F(UploadsTest, GroupsWithLargePartsTakeTurns) {
  archive_.object_bytes = archive_.busy_bytes = 256;  // each part is large beside such objects
  found_quiet_node();

  // An upload holds its group's last part from reading it until it has written the next one.
  std::set<std::string> holding, all;
  std::size_t most_at_once = 0;
  objects_.on_upload_call = [&](const std::string& name, bool is_put) {
    if (!name.ends_with("-part")) return;
    const std::string folder = name.substr(0, name.rfind('/'));
    is_put ? void(holding.erase(folder)) : void(holding.insert(folder));
    all.insert(folder);
    most_at_once = std::max(most_at_once, holding.size());
  };
  make_point();
  objects_.on_upload_call = nullptr;
  EXPECT_GT(all.size(), 1U);
  EXPECT_EQ(most_at_once, 1U);
}

}  // namespace
}  // namespace sluice::broker::sim
