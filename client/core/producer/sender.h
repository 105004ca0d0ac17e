// Sends the buffer's batches to the leaders of their partitions, and decides what each answer means.
//
// Batches grow while others are under way. A full batch is sent at once, up to kMostInFlight of a partition. Any other
// batch is sent when no batch of its partition is under way. Without acks no batch is ever under way, so a small batch
// waits for the end of its pace.
//
// Invariants:
// - Batches of a partition are sent and appended in order.
// - The sender may give up a batch without knowing whether it was appended. It then also gives up all later batches
//   in the same state.
// - A conditional batch travels alone, because a refused batch uses no sequences, and the next batch takes them.
//
// Thread safety: the loop's thread. Owner: Producer::Impl.
#pragma once

#include "client/core/producer/sequencer.h"
#include "client/core/producer/sifter.h"

namespace sluice {

class ProducerSender {
 public:
  using Partition = ProducerBuffer::Partition;

  ProducerSender(ProducerContext& context, ProducerBuffer& buffer, ProducerSequencer& sequencer,
                 ProducerOutcomes& outcomes)
      : context_(context),
        options_(context.options),
        cluster_(context.core->cluster),
        buffer_(buffer),
        sequencer_(sequencer),
        outcomes_(outcomes) {}

  /// Sends the batches that are due, and gives up those that are late.
  void send_due(const std::vector<Partition*>& partitions);

 private:
  static constexpr std::size_t kMostInFlight = 5;
  static constexpr Nanos kMostPause = std::chrono::seconds(1);

  struct Sent {
    Partition* partition;
    OutgoingBatchPtr batch;
  };
  /// The batches that one node gets in this turn.
  struct Parcel {
    void add(Partition& partition, OutgoingBatchPtr batch);
    ConnectionPtr connection;
    std::vector<Sent> batches;
    std::size_t bytes = 0;
  };

  // sender.cc
  void look_at(Partition& partition, std::map<std::int32_t, Parcel>& parcels);
  void take_waiting(Partition& partition, bool is_compacted, Parcel& parcel);
  void send(Parcel& parcel);
  void send_frame(Connection& connection, std::vector<Sent> batches);
  void refuse_too_large(std::vector<Sent>& batches);
  void refuse_unfit_conditions(const Connection& connection, std::vector<Sent>& batches);
  // sender_answers.cc
  void answered(const std::vector<Sent>& batches, const Result<native::Frame>& answer);
  void refused(Partition& partition, const OutgoingBatchPtr& batch, const Error& error);
  void conditional_refused(Partition& partition, const OutgoingBatchPtr& batch, const Error& error);
  void retry_later(SendWindow& window);
  void expire(Partition& partition, SteadyTime now, const std::optional<Error>& gone);

  ProducerContext& context_;
  const ProducerOptions& options_;
  Cluster& cluster_;
  ProducerBuffer& buffer_;
  ProducerSequencer& sequencer_;
  ProducerOutcomes& outcomes_;
  BatchSifter sifter_{buffer_, outcomes_};
};

}  // namespace sluice
