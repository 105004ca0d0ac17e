// All that changes the topic: callers that publish by HTTP, a writer of transactions, and an operator who adds partitions
// and deletes records. The operator deletes only records that the ledger has.
//
// Promises: a record with a 200 is at its offset, also after all crashes. A refused record is never stored. No record is
// stored twice. Thread safety: one thread. Owner: GatewayWorld.
#pragma once

#include "tests/sim/client/gateway/ledger.h"

namespace sluice::gateway::sim {

class Writers {
 public:
  Writers(Site& site, const Ledger& ledger);

  /// Unless the world is `busy`, no new work begins.
  void step(bool busy);
  void publish();
  bool is_settled() const { return !is_asking_ && !transaction_ && site_.open_calls() == 0; }
  /// The name of a record is its number. This is that of the next one.
  std::uint64_t next_number() const { return next_number_; }
  Offsets deleted_at(SteadyTime time) const { return std::prev(deleted_.upper_bound(time))->second; }
  void check() const;

 private:
  std::string any_key() { return {static_cast<char>('a' + site_.random.below(5))}; }
  std::string next_value();
  void begin_transaction();
  void end_transaction();
  void delete_records();

  Site& site_;
  const Ledger& ledger_;
  const bool deletes_, grows_, has_transactions_;
  std::uint64_t next_number_ = 0;
  std::map<std::string, web::Fetched> answers_;  ///< by value
  std::map<SteadyTime, Offsets> deleted_{{SteadyTime(0), {}}};
  std::optional<sluice_transactions::TransactionWriter> writer_;
  std::optional<sluice_transactions::Transaction> transaction_;
  bool is_asking_ = false;
  Lifetime life_;
};

}  // namespace sluice::gateway::sim
