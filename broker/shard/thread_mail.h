// The mailboxes of one thread, to all threads and from them. A turn visits only those that have messages, so its cost
// does not grow with the number of shards. Owner: NodeThread. Thread safety: that thread, after connect().
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "broker/shard/thread_mailbox.h"

namespace sluice::broker {

class ThreadMail {
 public:
  /// Other threads call `wake` when this one has messages.
  explicit ThreadMail(UniqueFunction<void()> wake) : wake_(std::move(wake)) {}
  ThreadMail(const ThreadMail&) = delete;
  ThreadMail& operator=(const ThreadMail&) = delete;

  /// Makes a mailbox from each thread to each.
  static void connect(std::span<ThreadMail* const> threads);
  /// By receiver.
  std::vector<Mailbox*> mailboxes() const;

  /// Runs a bounded number of each sender's messages. Returns whether there were some.
  bool receive();
  /// The same for this thread's messages to itself.
  bool receive_own() { return drain(own_); }
  /// Wakes the receivers of this turn's messages. Returns whether some messages still wait for room.
  bool deliver();

 private:
  void note_sender(std::size_t sender);
  bool drain(std::size_t sender);

  UniqueFunction<void()> wake_;
  std::size_t own_ = 0;
  std::vector<std::unique_ptr<ThreadMailbox>> outgoing_;  ///< by receiver
  std::vector<std::size_t> undelivered_;                  ///< receivers
  std::vector<ThreadMailbox*> incoming_;                  ///< by sender
  std::vector<std::atomic<std::uint64_t>> senders_;       ///< a bit for each that may have messages; they set it
};

}  // namespace sluice::broker
