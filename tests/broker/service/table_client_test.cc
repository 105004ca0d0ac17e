// Followers of tables on two shards. Writes need a group, so whole nodes test them (tests/broker/app).
#include "broker/service/cluster/table_client.h"

#include <gtest/gtest.h>

#include <deque>

#include "protocol/base/random.h"
#include "tests/sim/clock/sim_clock.h"

namespace sluice::broker {
namespace {

struct Kept final : Mailbox {
  void post(Message message) override { messages.push_back(std::move(message)); }
  void run() {
    for (; !messages.empty(); messages.pop_front()) messages.front()();
  }
  std::deque<Message> messages;
};

class TableClientTest : public ::testing::Test {
 protected:
  TableClientTest() {
    for (ServiceContext* context : {&here_, &there_}) {
      context->peers = {&here_, &there_};
      context->mailboxes = {&to_here_, &to_there_};
    }
    follow(tables_here_, "here");
    follow(tables_there_, "there");
  }
  void follow(TableClient& client, const std::string& where) {
    client.follow("settings", [this, where](const std::string& key, const std::optional<std::string>& value,
                                            std::uint64_t revision) {
      told_ += where + ": " + key + "=" + value.value_or("none") + "@" + std::to_string(revision) + "; ";
    });
  }

  sim::SimScheduler scheduler_;
  sim::SimClock clock_{scheduler_, 1};
  SeededRandom random_{1};
  Kept to_here_, to_there_;
  ServiceContext here_{.options = {}, .id = ShardId(0), .shard_count = 2, .clock = clock_, .random = random_};
  ServiceContext there_{.options = {}, .id = ShardId(1), .shard_count = 2, .clock = clock_, .random = random_};
  TableClient tables_here_{here_}, tables_there_{there_};
  std::string told_;
};

TEST_F(TableClientTest, FollowersOnAllShardsSeeEveryRowInOrder) {
  tables_here_.row_changed("settings", "color", "red", 7);
  tables_here_.row_changed("others", "color", "green", 8);
  tables_here_.row_changed("settings", "color", std::nullopt, 9);
  EXPECT_EQ(told_, "here: color=red@7; here: color=none@9; ");
  told_.clear();
  to_there_.run();
  EXPECT_EQ(told_, "there: color=red@7; there: color=none@9; ");
  EXPECT_TRUE(to_here_.messages.empty());
}

TEST_F(TableClientTest, AWriteGoesToTheShardOfTheTable) {
  tables_there_.write("settings", {{"color", "red", 0}}, [](const Result<std::uint64_t>&) {});
  EXPECT_EQ(to_here_.messages.size(), 1U);
  EXPECT_TRUE(to_there_.messages.empty());
}

}  // namespace
}  // namespace sluice::broker
