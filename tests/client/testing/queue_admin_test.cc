// The calls of Admin for queues. tests/process/cli covers those that the command line makes.
#include <gtest/gtest.h>
#include <sluice/queues.h>
#include <sluice/testing.h>
#include <sluice/worker.h>

namespace sluice {
namespace {

TEST(QueueAdminTest, FollowsOneJobThroughItsStates) {
  sluice::testing::Broker broker;
  const auto client = broker.connect();
  ASSERT_TRUE(client);
  const Admin admin = client->admin();
  const auto state = [&]() -> std::string {
    const auto job = admin.job("mailer", "mail/0/0").get();
    return job ? job->state + " " + std::to_string(job->attempts) + " " + job->reason : job.error().text();
  };
  ASSERT_TRUE(client->producer().publish("mail", {.value = "hello", .headers = {{"to", "ann"}}}).get());
  ASSERT_TRUE(admin.create_queue({"mailer", {"mail"}, {{"paused", "true"}}}).get());
  EXPECT_EQ(state(), "unread 0 ");

  ASSERT_TRUE(admin.resume_queue("mailer").get());
  const auto worker = client->work({.topics = {"mail"}, .queue = "mailer"}).get();
  ASSERT_TRUE(worker);
  const auto job = worker->next().get();
  ASSERT_TRUE(job);
  EXPECT_EQ(state(), "running 1 ");
  job->reject("no such mailbox");
  ASSERT_TRUE(worker->close().get());
  EXPECT_EQ(state(), "dead 1 no such mailbox");

  const auto record = admin.peek_jobs("mailer", {.state = "dead"}).get()->jobs.at(0).record;  // it outlives its page
  ASSERT_TRUE(record);
  EXPECT_EQ(record->topic, "mail");
  EXPECT_EQ(record->value, "hello");
  EXPECT_EQ(record->header("to"), "ann");

  EXPECT_EQ(admin.peek_jobs("mailer", {.state = "done"}).get().error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(admin.purge_jobs("mailer", {.dead = true, .job = ""}).get().error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(*admin.purge_jobs("mailer", {.dead = true}).get(), 1U);
  EXPECT_EQ(state(), "finished 0 ");
  ASSERT_TRUE(admin.delete_queue("mailer").get());
  EXPECT_EQ(admin.job("mailer", "mail/0/0").get().error().code, ErrorCode::unknown_queue);
  EXPECT_FALSE(Admin().job("mailer", "mail/0/0").get());
}

}  // namespace
}  // namespace sluice
