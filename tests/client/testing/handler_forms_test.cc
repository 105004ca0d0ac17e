// The four kinds of handlers follow one convention.
#include <gtest/gtest.h>

#include <csignal>
#include <future>

#include "tests/client/testing/logged_client.h"

namespace sluice::handler_form_tests {

using namespace std::chrono_literals;
using HandlerForms = LoggedClient;

Result<void> fail_once(std::atomic<int>& calls) {
  if (calls++ == 0) return Error{.message = "the database is down"};
  return {};
}

TEST_F(HandlerForms, ARecordComesAgainAfterAnErrorAndIsFinishedByAReturn) {
  producer_.publish("orders", "one").get().value();
  std::atomic<int> calls = 0;
  std::promise<std::string> seen;
  const SubscribeOptions options{.topics = {"orders"}, .from = Position::start()};
  ASSERT_TRUE(
      client_.subscribe(options, [&, own = std::make_unique<int>()](const Record&) { return fail_once(calls); }).get());
  ASSERT_TRUE(client_.subscribe(options, [&](const auto& one) { seen.set_value(std::string(*one.value)); }, 30s).get());
  EXPECT_EQ(seen.get_future().get(), "one");
  EXPECT_TRUE(comes_true([&] { return calls == 2; }));
  EXPECT_TRUE(client_.subscribe(options, {}).get()) << "this is still a timeout";
  EXPECT_FALSE(client_.subscribe({.topics = {"orders"}, .on_batch = [](Batch) {}}, [](const Record&) {}).get());
  client_.close();
}

TEST_F(HandlerForms, TheResultIsTheOutcomeOfAJobThatHasNone) {
  for (const char* value : {"good", "bad", "dead"}) producer_.publish("mail", value).get().value();
  const auto handler = [](Job& job) -> Result<void> {
    if (job.record().value == "dead") job.reject("no such mailbox");
    if (job.record().value == "bad" && job.attempt() == 1) return Error{.message = "the server is busy"};
    return {};
  };
  const Worker worker = *client_.work({.topics = {"mail"}, .queue = "mailer"}, handler).get();
  EXPECT_TRUE(comes_true([&] { return worker.statistics().done == 2 && worker.statistics().rejected == 1; }));
  EXPECT_EQ(worker.statistics().retried, 1U);
  EXPECT_EQ(lines_with("attempt 1 of job mail/0/1 in queue 'mailer' has failed: the server is busy"), 1);
  EXPECT_EQ(lines_with("has failed"), 1);
}

TEST_F(HandlerForms, AWorkerLogsJobsWithoutAnOutcomeAndExceptions) {
  for (const char* value : {"forgotten", "throws"}) producer_.publish("mail", value).get().value();
  const auto handler = [](const Job& job) {
    if (job.record().value == "throws") throw std::runtime_error("no memory");
  };
  ASSERT_TRUE(client_.work({.topics = {"mail"}, .queue = "mailer"}, handler).get());
  EXPECT_TRUE(
      comes_true([&] { return lines_with("without an outcome") > 0 && lines_with("exception: no memory") > 0; }));
}

TEST_F(HandlerForms, AnErrorAbortsTheTransactionOfAProcessor) {
  producer_.publish("orders", "one").get().value();
  std::atomic<int> calls = 0;
  const auto handler = [&](const Record&, Transaction& out) {
    out.send("invoices", std::to_string(calls));
    return fail_once(calls);
  };
  const Processor processor = *client_.process({.topics = {"orders"}, .group = "billing"}, handler).get();
  EXPECT_TRUE(comes_true([&] { return processor.statistics().records == 1; }));
  EXPECT_EQ(first_batch("invoices").begin()->value, "1");
  EXPECT_EQ(lines_with("the database is down"), 1);
  client_.close();
}

TEST_F(HandlerForms, TheResultAnswersARequestThatHasNoAnswer) {
  for (const std::uint32_t workers : {0U, 2U}) {
    auto handler = [price = std::make_unique<std::string>("2.40")](Invocation call) -> Result<void> {
      if (call.body() == "unicorns") return Error{.message = "no such fruit", .service_code = 404};
      if (call.body() == "pears") return Error{.message = "the database is down"};
      if (call.body() == "apples") call.reply(*price);
      return {};
    };
    const Responder service = *client_.serve({.subject = "price", .workers = workers}, std::move(handler)).get();
    const auto ask = [&](const char* body) { return client_.request({.subject = "price", .body = body}).get(); };
    EXPECT_EQ(ask("apples").value().body, "2.40");
    EXPECT_EQ(ask("ping").value().body, "");
    EXPECT_EQ(ask("unicorns").error().service_code, 404);
    EXPECT_EQ(ask("pears").error().service_code, 500);
    EXPECT_EQ(ask("pears").error().message, "the database is down");
    ASSERT_TRUE(service.close().get());
  }
  EXPECT_TRUE(client_.serve({.subject = "old"}, [](Invocation) { return 0; }).get());
  EXPECT_FALSE(client_.serve({.subject = "none"}, Handler()).get());
}

TEST_F(HandlerForms, AReturnedTextOrReplyIsTheAnswer) {
  const auto ask = [this](const char* subject) { return client_.request({.subject = subject}).get(); };
  ASSERT_TRUE(client_.serve({.subject = "literal"}, [](Invocation) { return "240"; }).get());
  ASSERT_TRUE(client_.serve({.subject = "result"}, [](const Invocation&) { return Result<std::string>("240"); }).get());
  ASSERT_TRUE(
      client_.serve({.subject = "proxy", .workers = 1}, [ask](const Invocation&) { return ask("result"); }).get());
  for (const char* subject : {"literal", "result", "proxy"})
    EXPECT_EQ(ask(subject).value_or({}).body, "240") << subject;
  client_.close();
}

TEST_F(HandlerForms, ARefusedOutputBringsItsRecordAgainAndNamesItsTopic) {
  ASSERT_TRUE(client_.admin().create_topic({.name = "status", .settings = {{"cleanup.policy", "compact"}}}).get());
  producer_.publish("orders", "one").get().value();
  const auto publish = [this](const Record&) { return producer_.publish("status", "no key").get(); };
  const auto send = [](const Record&, Transaction& out) { out.send("status", "no key"); };
  ASSERT_TRUE(client_.subscribe({.topics = {"orders"}, .from = Position::start()}, publish).get());
  ASSERT_TRUE(client_.process({.topics = {"orders"}, .group = "g"}, send).get());
  EXPECT_TRUE(
      comes_true([&] { return lines_with("attempt 2 has failed") > 0 && lines_with("a message for 'status'") > 0; }));
  client_.close();
}

TEST_F(HandlerForms, TheirThreadsHaveTheSignalMaskOfTheProgram) {
  producer_.publish("orders", "one").get().value();
  std::atomic<int> calls = 0;
  const auto check = [&](const auto&...) -> Result<void> {
    sigset_t mask;
    pthread_sigmask(SIG_SETMASK, nullptr, &mask);
    EXPECT_FALSE(sigismember(&mask, SIGTERM));
    EXPECT_TRUE(sigismember(&mask, SIGUSR1));
    ++calls;
    return {};
  };
  std::thread([&] {
    sigset_t own;
    sigemptyset(&own);
    sigaddset(&own, SIGUSR1);
    pthread_sigmask(SIG_SETMASK, &own, nullptr);
    EXPECT_TRUE(client_.subscribe({.topics = {"orders"}, .from = Position::start()}, check).get());
    EXPECT_TRUE(client_.work({.topics = {"orders"}, .queue = "q"}, check).get());
    EXPECT_TRUE(client_.process({.topics = {"orders"}, .group = "g"}, check).get());
    EXPECT_TRUE(client_.serve({.subject = "s", .workers = 1}, check).get());
    EXPECT_TRUE(client_.request({.subject = "s"}).get());
    const Client other = *broker_.connect();
    other.admin().ping().then(
        [&](const auto&) { other.subscribe({.topics = {"orders"}, .from = Position::start()}, check).forget(); });
    EXPECT_TRUE(comes_true([&] { return calls == 5; }));
  }).join();
  client_.close();
}

}  // namespace sluice::handler_form_tests
