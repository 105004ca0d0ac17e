#include "broker/service/records/unverified_batches.h"

#include <algorithm>
#include <iterator>

#include "broker/service/records/verification.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

void UnverifiedBatches::produce(const std::string& id, Replica& replica, AppendRequest append) {
  const Producer producer{append.header.producer_id, append.header.producer_epoch};
  auto queue = waiting_.find(std::tie(append.partition, producer, id));
  if (queue == waiting_.end()) {
    const Partition* const partition = replica.find(append.partition);
    // The replica refuses the batch in the first two cases.
    if (partition == nullptr || !replica.log().leads() || partition->state.continues_transaction(append.header))
      return replica.produce(std::move(append));
    unasked_[producer].push_back(append.partition);
    queue = waiting_.emplace(Key(append.partition, producer, id), Queue{replica.group()}).first;
  }
  queue->second.batches.push_back(std::move(append));
}

void UnverifiedBatches::ask(const std::string& id, TransactionVersion version) {
  for (const auto& [producer, partitions] : std::exchange(unasked_, {}))
    verify_partitions(context_, {id, {producer.first, producer.second}, version}, partitions,
                      [this, id, of = producer, asked = partitions](const std::vector<Result<Verification>>& results) {
                        for (std::size_t nth = 0; nth < asked.size(); ++nth)
                          release({asked[nth], of, id}, results[nth]);
                      });
}

void UnverifiedBatches::release(const Key& key, const Result<Verification>& verified) {
  Queue queue = std::move(waiting_.extract(key).mapped());
  Replica* const replica = context_.shard->replica(queue.group);
  // The first batch may be a late one, and the others may belong to a transaction that began after the question.
  const bool asks_again = !verified && verified.error().code == Errc::not_in_transaction && queue.batches.size() > 1;
  if (asks_again) {
    const auto& [partition, producer, id] = key;
    Queue& rest = waiting_.emplace(key, Queue{queue.group}).first->second;
    std::move(queue.batches.begin() + 1, queue.batches.end(), std::back_inserter(rest.batches));
    queue.batches.resize(1);
    unasked_[producer].push_back(partition);
  }
  for (AppendRequest& append : queue.batches) {
    if (replica == nullptr) {
      append.done(fail(not_served(queue.group)));
    } else if (!verified) {
      replica->refuse(std::move(append), verified.error());
    } else {
      append.verified = *verified;
      replica->produce(std::move(append));
    }
  }
  if (asks_again) ask(std::get<std::string>(key), TransactionVersion::v1);
}

}  // namespace sluice::broker
