// Produce validates each batch at the origin, appends it on its
// group's shard, and puts the answers together. Owner: ShardServices.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "broker/service/records/producer_shares.h"
#include "broker/service/records/unverified_batches.h"

namespace sluice::broker {

class ProduceService {
 public:
  static constexpr ServiceName kName = ServiceName::produce;

  explicit ProduceService(ServiceContext& context) : context_(context) { context.offer(*this); }

  void produce(ProduceRequest request, const CallerPtr& caller,
               UniqueFunction<void(std::vector<ProducePartResult>)> done);
  /// Answers requests whose time is over with timed_out; their outcome is unknown. Called about once a second.
  void sweep();

 private:
  struct Call {
    std::vector<ProducePartResult> results;
    std::size_t waiting = 0;    ///< parts without a result
    std::size_t under_way = 0;  ///< parts whose batches their shards still hold
    SteadyTime began{0}, deadline{0};
    /// Kept until nothing is under way, even if it was called at the deadline. It holds
    /// the request's memory, which must be counted as long as the batches are in a queue.
    UniqueFunction<void(std::vector<ProducePartResult>)> done;
    bool told = false;  ///< `done` was called
    std::vector<bool> answered;
    /// So many more records without a key may be named. The limit bounds the reply to a small compressed request.
    std::size_t keyless_room = 10'000;
    // These two are constant, and the shards of the partitions read them.
    std::string transactional_id;
    TransactionVersion transaction_version{};
  };
  struct Item {
    std::size_t nth = 0;  ///< its index in the request's parts
    RaftGroupId group;
    AppendRequest append;
  };
  struct Answer {
    std::size_t nth = 0;
    Result<AppendResult> result;
  };

  /// Shuts older releases out first. `what` names the feature, and must be a literal.
  void allow_and_produce(ProduceRequest request, const CallerPtr& caller, std::string_view what,
                         UniqueFunction<void(std::vector<ProducePartResult>)> done);
  Result<Item> prepare(const ProduceRequest& request, std::size_t nth, Call& call, ShardId& shard) const;
  void append_local(std::vector<Item> items, const Call& call, const Caller* user,
                    UniqueFunction<void(std::vector<Answer>)> done);
  void take_answers(const std::shared_ptr<Call>& call, std::vector<Answer> answers);
  void tell(Call& call);
  static void settle(Call& call, std::size_t nth, const Result<AppendResult>& result);

  ServiceContext& context_;
  std::vector<std::weak_ptr<Call>> calls_;
  ProducerShares shares_{context_};
  UnverifiedBatches unverified_{context_};
};

}  // namespace sluice::broker
