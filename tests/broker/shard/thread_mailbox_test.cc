#include "broker/shard/thread_mailbox.h"

#include <gtest/gtest.h>

#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

#include "broker/shard/thread_mail.h"

namespace sluice::broker {
namespace {

TEST(ThreadMailbox, KeepsOrderAlsoBeyondItsRing) {
  ThreadMailbox mailbox([] {});
  std::vector<int> seen;
  for (int i = 0; i < 5000; ++i) mailbox.post([&seen, i] { seen.push_back(i); });
  while (mailbox.deliver() || seen.size() < 5000) mailbox.drain(700);
  ASSERT_EQ(seen.size(), 5000U);
  for (int i = 0; i < 5000; ++i) ASSERT_EQ(seen[static_cast<std::size_t>(i)], i);
}

TEST(ThreadMailbox, WakesOnceUntilDrained) {
  int wakes = 0;
  ThreadMailbox mailbox([&] { ++wakes; });
  mailbox.post([] {});
  EXPECT_EQ(wakes, 0) << "posting alone wakes nobody";
  mailbox.deliver();
  mailbox.post([] {});
  mailbox.deliver();
  EXPECT_EQ(wakes, 1);
  EXPECT_EQ(mailbox.drain(10), 2U);
  mailbox.post([] {});
  mailbox.deliver();
  EXPECT_EQ(wakes, 2);
}

TEST(ThreadMailbox, DestroysWhatNobodyTook) {
  auto held = std::make_shared<int>(1);
  {
    ThreadMailbox mailbox([] {});
    for (int i = 0; i < 3000; ++i) mailbox.post([held] {});
  }
  EXPECT_EQ(held.use_count(), 1);
}

TEST(ThreadMailbox, LosesNoWakeUpBetweenThreads) {
  std::mutex mutex;
  std::condition_variable changed;
  bool awake = false;
  ThreadMailbox mailbox([&] {
    const std::lock_guard lock(mutex);
    awake = true;
    changed.notify_one();
  });
  constexpr int kMessages = 200'000;
  int next = 0;
  bool in_order = true;
  std::thread receiver([&] {
    while (next < kMessages) {
      if (mailbox.drain(64) > 0) continue;
      std::unique_lock lock(mutex);
      changed.wait(lock, [&] { return awake; });
      awake = false;
    }
  });
  for (int i = 0; i < kMessages; ++i) {
    mailbox.post([&next, &in_order, i] { in_order &= next++ == i; });
    if (i % 7 == 0) mailbox.deliver();
  }
  while (mailbox.deliver()) std::this_thread::yield();
  receiver.join();
  EXPECT_TRUE(in_order);
}

struct MailThreads {
  explicit MailThreads(std::size_t count) : woken(count) {
    std::vector<ThreadMail*> all;
    all.reserve(count);
    for (std::atomic<bool>& flag : woken)
      all.push_back(&mail.emplace_back([&flag] {
        flag = true;
        flag.notify_one();
      }));
    ThreadMail::connect(all);
  }
  std::vector<std::atomic<bool>> woken;
  std::deque<ThreadMail> mail;
};

TEST(ThreadMail, EachOfManySendersWakesOnlyItsReceiver) {
  MailThreads threads(70);
  std::size_t received = 0;
  for (ThreadMail& sender : threads.mail) {
    sender.mailboxes()[3]->post([&] { ++received; });
    EXPECT_FALSE(sender.deliver());
    EXPECT_TRUE(threads.woken[3].exchange(false));
    EXPECT_TRUE(threads.mail[3].receive());
    EXPECT_FALSE(threads.mail[3].receive());
  }
  EXPECT_EQ(received, 70U);
  for (const auto& flag : threads.woken) EXPECT_FALSE(flag);
}

TEST(ThreadMail, AMessageArrivesAlthoughTheReceiverHasLookedEarlierInTheSendersTurn) {
  MailThreads threads(2);
  Mailbox& mailbox = *threads.mail[0].mailboxes()[1];
  mailbox.post([] {});
  EXPECT_TRUE(threads.mail[1].receive());
  mailbox.post([] {});
  threads.mail[0].deliver();
  EXPECT_TRUE(threads.mail[1].receive());
}

TEST(ThreadMail, LosesNoWakeUpOfSeveralSenders) {
  constexpr int kMessages = 50'000;
  MailThreads threads(4);
  std::vector<int> next(4);
  int left = 3 * kMessages;
  std::vector<std::jthread> senders;
  for (std::size_t nth = 1; nth < 4; ++nth)
    senders.emplace_back([&, nth] {
      Mailbox& mailbox = *threads.mail[nth].mailboxes()[0];
      for (int number = 0; number < kMessages; ++number) {
        mailbox.post([&, nth, number] {
          EXPECT_EQ(next[nth]++, number);
          --left;
        });
        if (number % 7 == 0) threads.mail[nth].deliver();
      }
      while (threads.mail[nth].deliver()) std::this_thread::yield();
    });
  while (left > 0) {
    threads.woken[0] = false;
    if (!threads.mail[0].receive()) threads.woken[0].wait(false);
  }
}

}  // namespace
}  // namespace sluice::broker
