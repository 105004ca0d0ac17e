// Writes the rows of a coordinator's partition. One batch is under way at a time, and the rows that arrive meanwhile
// form the next one. So a busy coordinator writes large batches and an idle one answers at once. Of several rows with
// the same key, a batch has the last. The rows of a transaction have a batch of their own, and several of these may be
// under way together. Owner: GroupCoordinator, TransactionCoordinator. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

struct CoordinatorRow {
  std::string key;
  std::optional<std::string> value;  ///< nullopt deletes the row
  std::vector<RecordHeader> headers = {};
};

class RowWriter {
 public:
  using Done = UniqueFunction<void(Result<void>)>;

  enum class Kind : std::uint8_t {
    positions,  ///< may be spread over batches; fails with not_ready if a batch takes 5 s
    group,      ///< goes into one batch, up to 6 MiB; waits without a limit
  };

  /// The transaction that a write belongs to.
  struct Within {
    ProducerIdentity producer;
    Verification verified;
  };

  /// The writer may outlive the replica, so it keeps only the group's id.
  RowWriter(ServiceContext& context, const Replica& replica, const PartitionId& partition);

  /// Writes the rows in their order. `done` is called when all of them are applied, or with the first error; never
  /// inside this call. `rows` must have some.
  void write(Kind kind, std::vector<CoordinatorRow> rows, Done done, std::optional<Within> transaction = std::nullopt);
  bool idle() const { return writes_.empty(); }
  /// The keys of rows that are not applied yet. They are valid until the next write() or answer.
  std::unordered_set<std::string_view> pending_keys() const;
  /// The same, but only of transactions.
  std::unordered_set<std::string_view> transactional_keys() const;
  /// Answers everybody who waits. The log decides what becomes of the batch under way.
  void stop(const Error& why);

 private:
  struct Write {
    Kind kind{};
    std::vector<CoordinatorRow> rows;
    Done done;  ///< empty: it was answered early
    std::optional<Within> transaction;
    std::size_t taken = 0;      ///< rows that are in a batch
    Result<void> outcome = {};  ///< of the batch that begins with this write
  };
  std::vector<const CoordinatorRow*> take_batch();
  void send();
  /// `first` is the place of the batch's first write.
  void send_batch(std::size_t first, const std::vector<const CoordinatorRow*>& rows);
  void sent(std::size_t first, Result<void> outcome);
  void watch_time();
  /// Answers the writes of this kind early, and drops those that are in no batch.
  void give_up(Kind kind, const Error& why);

  ServiceContext& context_;
  const RaftGroupId group_;
  const PartitionId partition_;
  std::deque<Write> writes_;  ///< a batch is under way unless this is empty; its writes come first
  std::size_t batches_under_way_ = 0;
  SteadyTime waited_from_{0};
  bool watching_ = false;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
