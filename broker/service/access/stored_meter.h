// Measures the topics of the users that have a limit on partitions or storage, and tells the gate who is beyond it.
//
// The meter on the platform's thread works in rounds: it lists the topics of each user, asks for their sizes, and sends the
// sums to the meters of all threads. So the path of a record has only a look-up, and a user can exceed its limit by what it
// writes during one round. The subject of an outside issuer is measured from its first record on.
//
// The removal of a key or an object is a record, too. Such records have an allowance beyond the limit. It is bounded,
// because a tombstone can carry data in its key. Its end is a row of `_auth`, so that a restart does not renew it:
//
//   key/allowance-HASH   {"storage_bytes":LIMIT}; the flags are the end. HASH is that of Login::holder()
//
// The row is below `key/`, because older releases skip it there, and clients can't write it.
//
// Invariants: no timer runs while nobody has such a limit. A partition that does not answer keeps its last size.
// Owner: AccessService. Thread safety: its thread.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

struct UserAmounts;

class StoredMeter {
 public:
  explicit StoredMeter(ServiceContext& context) : context_(context) {}
  ~StoredMeter() { context_.clock.cancel(timer_); }
  StoredMeter(const StoredMeter&) = delete;
  StoredMeter& operator=(const StoredMeter&) = delete;

  void limits_changed();
  /// Sets ProducePart::refusal_if_new if the user's storage is used up.
  void restrict(const Login& login, std::vector<ProducePart>& parts) {
    if (is_needed_) restrict_if_full(login, parts);
  }
  void add_to(UserAmounts& amounts) const;

 private:
  struct Usage {
    std::uint64_t partitions = 0, bytes = 0;
    std::uint64_t removes_below = UINT64_MAX;  ///< the end of the allowance, once the limit is reached
  };
  using Usages = std::map<std::string, Usage>;  ///< by Login::holder()
  struct Round;
  using RoundPtr = std::shared_ptr<Round>;

  void restrict_if_full(const Login& login, std::vector<ProducePart>& parts);
  void note_subject(std::string holder);
  void begin_round();
  /// Goes through the users, some in each turn. It runs once before the sizes are there, and once after that.
  void visit_users(const RoundPtr& round);
  void ask_sizes(const RoundPtr& round);
  /// Shortens the allowances to the stored ones, stores new ones, and removes those that have ended.
  void keep_allowances(Usages& usages);
  void end_round(Round& round);

  ServiceContext& context_;
  bool is_needed_ = false;
  std::shared_ptr<const Usages> usages_ = std::make_shared<const Usages>();
  // Only on the platform's thread.
  bool runs_ = false;
  Clock::TimerId timer_ = 0;
  std::deque<std::string> subjects_;                     ///< the latest ones
  std::map<TopicId, std::vector<std::uint64_t>> sizes_;  ///< by partition
  std::map<std::string, std::string> allowance_keys_;    ///< of the holders that this node has seen at their limit
  bool stores_ = false;                                  ///< a write of allowances is under way
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
