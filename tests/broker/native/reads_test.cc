// READ_ROWS, READ_CONFIG and WRITE_ROWS on a connection, before a fake broker.
#include "protocol/native/rows.pb.h"
#include "tests/broker/native/harness.h"

namespace sluice::broker {
namespace {

using native::FrameKind;

struct NativeReadsTest : NativeTest {
  static RowPage page_with(std::string key, std::size_t bytes, bool synced) {
    return {{std::make_shared<const Row>(Row{{std::string(bytes, 'x'), 5}, std::move(key)})}, false, synced, 5};
  }
  FakeRows::Read& read_rows(std::uint32_t id, bool follow) {
    native::pb::ReadRows asked;
    asked.set_follow(follow);
    client->send(FrameKind::read_rows, id, asked);
    settle();
    return *broker_.fake_rows.reads.back();
  }
  std::unique_ptr<NativeClient> client = greeted();
};

TEST_F(NativeReadsTest, AReadEndsWhenItIsSyncedAndAFollowerWithUnfollowOrItsConnection) {
  FakeRows::Read &once = read_rows(2, false), &unfollowed = read_rows(3, true), &closed = read_rows(4, true);
  once.sink(page_with("a", 1, true));
  unfollowed.sink(page_with("a", 1, true));
  EXPECT_EQ(client->take<native::pb::Rows>(FrameKind::rows, 2).revision(), 5U);
  EXPECT_TRUE(once.ended);
  EXPECT_EQ(unfollowed.more, 1);
  client->send(FrameKind::unfollow, 3, native::pb::Unfollow());
  settle();
  EXPECT_TRUE(unfollowed.ended);
  EXPECT_FALSE(closed.ended);
  client->close();
  settle();
  EXPECT_TRUE(closed.ended);
}

TEST_F(NativeReadsTest, NoPageIsAskedForWhileTheClientTakesNothing) {
  FakeRows::Read& read = read_rows(2, true);
  client->stop_reading();
  int pages = 0;
  for (; pages == read.more && pages < 100; ++pages) {
    read.sink(page_with("a", 200'000, false));
    settle();
  }
  EXPECT_LT(pages, 10);
  client->go_on_reading();
  settle();
  EXPECT_EQ(read.more, pages);
}

TEST_F(NativeReadsTest, AConnectionHasAThousandReads) {
  for (std::uint32_t id = 2; id <= 1002; ++id) client->send(FrameKind::read_rows, id, native::pb::ReadRows());
  EXPECT_EQ(client->take_error(1002).code(), 502U);
}

TEST_F(NativeReadsTest, AConfigurationHasTheClustersProfileAndNoFolders) {
  native::pb::ReadConfig asked;
  asked.set_service("orders");
  client->send(FrameKind::read_config, 2, asked);
  settle();
  FakeRows::Read& read = *broker_.fake_rows.reads.back();
  EXPECT_EQ(read.request.prefixes.back(), "config/orders,prod/");
  read.sink(page_with("config/orders/db/", 0, false));
  read.sink(page_with("config/orders/db/pool", 1, true));
  EXPECT_EQ(client->take<native::pb::Config>(FrameKind::config, 2).entries_size(), 0);
  EXPECT_EQ(client->take<native::pb::Config>(FrameKind::config, 2).entries(0).name(), "db.pool");
  asked.set_service("orders/../x");
  client->send(FrameKind::read_config, 3, asked);
  EXPECT_EQ(client->take_error(3).code(), 103U);
}

TEST_F(NativeReadsTest, ThePayloadOfAWriteHasExactlyItsValues) {
  native::pb::WriteRows asked;
  asked.add_parts()->set_value_bytes(2);
  for (const char* wrong : {"1", "123"}) {
    client->send(FrameKind::write_rows, 2, asked, SharedBytes::copy_of(as_bytes(wrong)));
    EXPECT_EQ(client->take_error(2).code(), 100U);
  }
  EXPECT_TRUE(broker_.fake_rows.writes.empty());
}

}  // namespace
}  // namespace sluice::broker
