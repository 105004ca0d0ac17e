// A leader's side of the mending. The controller asks all leaders for one pass, until each has finished it.
// A new controller begins with the first pass, because all can be repeated. Owner: RecoveryService. Thread safety: the shard's thread.
#pragma once

#include "broker/service/recovery/mending.h"
#include "broker/service/recovery/recovery.pb.h"
#include "broker/service/service_context.h"
#include "protocol/base/lifetime.h"

namespace sluice::broker {

/// The numbers are sent.
enum class MendingPass : std::uint8_t {
  none = 0,
  layout =
      1,  ///< closed groups follow the rows, and open coordinators abort what may have lost records. It finds decided commits
  commits = 2,    ///< all partitions get those
  writers = 3,    ///< closed groups forget transactions, members and producers. It finds the ends of their partitions
  positions = 4,  ///< all coordinators move positions back to those
};

class Mender {
 public:
  explicit Mender(ServiceContext& context) : context_(context) {}

  /// Begins the changes that the replica still needs. Returns whether it has finished the pass.
  bool mend(Replica& leader, const pb::RecoveryQuestion& question, pb::RecoveryAnswer& answer);

 private:
  struct Progress {
    std::pair<Term, std::uint32_t> pass;
    std::size_t under_way = 0;
    bool has_ended = false;  ///< the pass's last changes are made, or under way
    Lifetime life;
  };

  bool survey_transactions(Replica& leader, pb::RecoveryAnswer& answer);
  Mends needs_of(Replica& leader, const pb::RecoveryQuestion& question, Progress& progress) const;

  ServiceContext& context_;
  std::map<RaftGroupId, Progress> groups_;
};

}  // namespace sluice::broker
