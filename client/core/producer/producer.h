// The producer. It joins its parts, takes their turns on the loop, and answers the calls that wait for them.
//
//   program's threads --> ProducerBuffer --> ProducerSender --> node --> ProducerOutcomes --> callbacks
//                               ^                  ^
//                         ProducerPlacer     ProducerSequencer
//
// Thread safety: see the groups of functions. Only the buffer has a lock.
#pragma once

#include "client/core/producer/placer.h"
#include "client/core/producer/sender.h"

namespace sluice {

struct Producer::Impl final : ClusterObserver, ProducerContext {
  using ProducerContext::ProducerContext;
  using Then = ProducerBuffer::Then;

  // ---- Any thread ----
  void start();
  /// In place of start(). Messages wait for send_as().
  void start_within(TransactionLink link);
  Result<void> send(std::string_view topic, const Message& message, std::uint64_t tag, ProducerBuffer::Call call,
                    Then next, OutgoingBatchPtr conditional = nullptr);
  /// Sends one batch to the partition of the first message. `call` gets that message's outcome.
  Result<void> send_if(std::string_view topic, std::span<const Message> messages, OutgoingBatch::Condition condition,
                       ProducerBuffer::Call call, Then next);
  Pending<void> room(std::chrono::milliseconds timeout);
  Pending<void> flush(std::chrono::milliseconds timeout);
  Pending<CloseReport> close(std::chrono::milliseconds timeout);
  /// The last handle is gone. The producer ends when all its messages have an outcome.
  void let_go();
  ProducerStatistics statistics() const;
  /// As CloseReport counts.
  std::uint64_t undelivered() const { return buffer_.statistics().waiting + outcomes_.untold(); }

  // ---- The loop's thread ----
  void cluster_changed() override;
  void pump() override;
  /// Gives up all messages.
  void abandon();
  void send_as(ProducerId id, std::int16_t epoch);
  /// Accepts no more messages, and calls `done` when all have an outcome.
  void drain(UniqueFunction<void()> done);

 private:
  struct Waiter {
    std::uint64_t generation = 0;
    bool for_room = false;
    UniqueFunction<void(Result<void>)> done;
    SteadyTime deadline{0};
    Result<void> outcome = {};
  };
  /// Another thread of the parent may have held the buffer's lock, so the child of a fork() must not take it.
  bool inherited() const { return core->runtime->inherited(); }
  /// From any thread: sends all messages at once, and calls `done` when they have an outcome.
  void when_flushed(std::chrono::milliseconds timeout, UniqueFunction<void(Result<void>)> done);
  void add_waiter(Waiter waiter);
  void settle_waiters();

  ProducerBuffer buffer_{*this};
  ProducerOutcomes outcomes_{*this, buffer_};
  ProducerPlacer placer_{*this, buffer_, outcomes_};
  ProducerSequencer sequencer_{*this};
  ProducerSender sender_{*this, buffer_, sequencer_, outcomes_};
  std::vector<ProducerBuffer::Partition*> busy_;
  std::vector<Waiter> waiters_;
  bool pumping_ = false;
};

}  // namespace sluice
