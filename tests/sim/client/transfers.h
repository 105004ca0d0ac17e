// Transactions: a customer writes each numbered transfer to both partitions of a topic. The tellers of a consumer group
// copy the records to a second topic, together with their positions. All of them abort at times, and give commits too
// little time. Tellers also try a batch again, and begin the next transaction during a commit.
//
// Checks, on the second topic: a committed transfer appears once from each partition, and an aborted one never. One with
// an unknown outcome appears from both partitions or from none.
// Owner: Users. Thread safety: one thread.
#pragma once

#include <sluice/transactions.h>

#include <array>
#include <deque>

#include "tests/sim/client/process.h"
#include "tests/sim/client/promises.h"

namespace sluice::client::sim {

class Transfers {
 public:
  struct Counts {
    std::uint64_t committed = 0, aborted = 0, unknown = 0, copied = 0;
  };

  Transfers(Promises& promises, std::uint64_t seed, Process& customer, const std::vector<Process*>& tellers);
  ~Transfers() { alive_.reset(); }

  void step(bool busy);
  std::string unsettled() const;
  const Counts& counts() const { return counts_; }

 private:
  enum class Outcome : std::uint8_t { unknown, committed, aborted };
  struct Transfer {
    Outcome outcome = Outcome::unknown;
    std::array<int, 2> copies = {};
  };
  struct Party {
    Process* process = nullptr;
    std::string id;
    std::optional<TransactionWriter> writer;
    std::optional<Subscriber> reader;
    std::optional<Transaction> open;
    bool asking = false;
    int commits = 0;  ///< under way
  };

  /// Calls `then` with the outcome, unless this object has ended.
  template <class T, class Then>
  void await(const Pending<T>& call, Then then);
  bool is_ready(Party& party);
  void commit(Party& party, UniqueFunction<void(Outcome)> then);
  void order();
  void copy(Party& teller);
  void audit();

  Promises& promises_;
  SeededRandom random_;
  Party customer_;
  std::deque<Party> tellers_;
  std::vector<Transfer> transfers_;
  std::size_t topics_made_ = 0;
  bool busy_ = true, has_last_ = false;  ///< the last transfer is committed when the world is calm
  Counts counts_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::client::sim
