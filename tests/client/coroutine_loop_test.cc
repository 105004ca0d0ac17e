// A coroutine that takes single records loses none when it is stopped.
#include <sluice/awaitable.h>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <future>

#include "tests/client/group_fixture.h"

namespace sluice::client {
namespace {

using CoroutineLoopTest = ConsumerGroupTest;

asio::awaitable<void> ask_for_each_record(Client client, Subscriber member) {
  while (co_await async(member.wait()))
    for (const Record& record : member.records(0ms)) {
      const auto reply = client.request({.subject = "stock", .body = std::string(*record.value)});
      need(co_await async(reply));
    }
}

TEST_F(CoroutineLoopTest, TheContextMayEndDuringARecord) {
  publish(0, 10, 0);
  const Subscriber member = join(client_);
  std::optional<asio::io_context> context(std::in_place);
  std::promise<Invocation> unanswered;
  const auto answer = [&](Invocation call) {
    if (call.body() != "6") return call.reply("yes");
    context->stop();
    unanswered.set_value(std::move(call));
  };
  need(client_.serve({.subject = "stock"}, answer).get());
  asio::co_spawn(*context, ask_for_each_record(client_, member), asio::detached);
  context->run();
  const Invocation late = unanswered.get_future().get();
  context.reset();
  late.reply("yes");
  EXPECT_EQ(process({member}, 4), numbers(6, 10));
}

}  // namespace
}  // namespace sluice::client
