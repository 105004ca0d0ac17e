// A consumer group: numbered entries, and members that share their partitions. They hold batches for some time and release
// them in any order, give some back, leave and come back. One may be cut off for so long that others take its place.
// Half of the members take single records instead, and leave their loops at any record.
//
// Checks: each entry is processed. None is processed twice, unless a member gave a batch back or was cut off. At the
// end, the group's positions are behind the last entries.
// Owner: Users. Thread safety: one thread.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/client/process.h"
#include "tests/sim/client/promises.h"

namespace sluice::client::sim {

class Billing {
 public:
  struct Counts {
    std::uint64_t published = 0, processed = 0, repeated = 0, moved = 0, left = 0, given_back = 0, lost = 0;
  };

  Billing(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& publisher,
          std::vector<Process*> members);
  ~Billing();

  void step(bool publish);
  /// A member was cut off for longer than the group waits. Others may process its last entries again.
  void cut_off() { strict_ = false; }
  bool settled() const { return unsettled().empty(); }
  std::string unsettled() const;
  /// Ends the members, and then looks at the group's positions.
  void close();
  bool closed() const { return closing_ == 0; }
  const Counts& counts() const { return counts_; }

 private:
  static constexpr std::int32_t kPartitions = 4;
  struct Member {
    Process* process = nullptr;
    Subscriber subscriber;
    bool joined = false, joining = false, polling = false, leaving = false;
    std::uint64_t leaves = 0;
    SteadyTime back_at{0};
    std::vector<std::pair<SteadyTime, Batch>> held;
    bool by_record = false;
    std::optional<Subscriber::Records> loop;
    Subscriber::Records::Iterator at;
  };
  void make_topic();
  void publish();
  void join(Member& member);
  void poll(Member& member);
  void take(Member& member, Batch batch);
  void loop(Member& member);
  void process(const Record& record);
  void let_go(Member& member);
  void leave(Member& member);
  void told(const SubscriptionNotice& notice);
  void look_at_positions();
  /// Entries of a partition that were processed may come again.
  void excuse(std::int32_t partition) { excused_[partition] = processed_[partition].size(); }
  std::uint64_t below(std::uint64_t n) { return random_.below(n); }

  SimScheduler& scheduler_;
  Promises& promises_;
  SeededRandom random_;
  Process& publisher_;
  Producer producer_;
  bool making_ = false, made_ = false, strict_ = true;
  std::deque<Member> members_;               ///< a deque, because the members must keep their addresses
  std::vector<int> processed_[kPartitions];  ///< how often each entry was, by number
  std::size_t excused_[kPartitions] = {};    ///< lower numbers may come again
  std::uint64_t acknowledged_ = 0;
  int closing_ = 0;
  Counts counts_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::client::sim
