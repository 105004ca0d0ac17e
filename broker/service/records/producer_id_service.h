// Producer ids. The controller's table gives each shard blocks of ids, and the shard gives them out one by
// one. An id with its epoch is never given twice, because a block is written to the table before its first
// id is given out. The rest of a block is lost at a restart, by design. The controller's shard keeps the
// identities of ended producers, for new ones that will also report their end. Owner: ShardServices.
#pragma once

#include <deque>

#include "broker/service/cluster/table_client.h"
#include "broker/service/records/ended_producers.h"

namespace sluice::broker {

class ProducerIdService {
 public:
  static constexpr ServiceName kName = ServiceName::producer_ids;

  ProducerIdService(ServiceContext& context, TableClient& tables) : context_(context), tables_(tables) {
    context.offer(*this);
  }
  ~ProducerIdService();

  /// Gives a new id with epoch 0. Producers without a transactional id always get a new one, as in
  /// Kafka. Errors: busy (too many are waiting), not_ready, timed_out (there is none after `limit`).
  void init(Millis limit, UniqueFunction<void(Result<ProducerIdentity>)> done);

  /// The same, but it may give an ended producer's id with its next epoch.
  void begin(const std::string& user, Millis limit, UniqueFunction<void(Result<ProducerIdentity>)> done);
  void end(const std::string& user, ProducerIdentity producer);

  /// On the controller's shard: takes a block from the table.
  void allocate_block(UniqueFunction<void(Result<std::int64_t>)> done);

 private:
  void ask_for_block();
  void take_block(const Result<std::int64_t>& first);

  ServiceContext& context_;
  TableClient& tables_;
  std::int64_t next_ = 0;
  std::int64_t end_ = 0;
  bool asking_ = false;
  struct Waiting {
    std::uint64_t number = 0;
    Clock::TimerId timer = 0;
    UniqueFunction<void(Result<ProducerIdentity>)> done;
  };
  void time_is_over(std::uint64_t number);
  void end(Waiting waiting, Result<ProducerIdentity> outcome);

  EndedProducers ended_;  ///< on the controller's shard
  std::deque<Waiting> waiting_;
  std::uint64_t last_ = 0;
};

}  // namespace sluice::broker
