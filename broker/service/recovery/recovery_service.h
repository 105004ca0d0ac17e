// A shard's side of the restart of groups. It makes its replicas follow the closed rows, and answers the controller.
//
//   the row                  the replica
//   closed, no source        is closed, and only then reports its log
//   closed, another source   is set aside
//   closed, this source      becomes the only voter. A part or nothing may first take its place
//   open                     opens
//
// Invariant: it acts only after it has had the newest rows once in this life, because a start replays old ones.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>

#include "broker/service/service_context.h"
#include "protocol/base/deadline.h"
#include "protocol/base/lifetime.h"

namespace sluice::broker {

class Mender;
class PartCopy;
class Restarter;
namespace pb {
class RecoveryAnswer;
class RecoveryQuestion;
}  // namespace pb

class RecoveryService {
 public:
  static constexpr ServiceName kName = ServiceName::recovery;

  explicit RecoveryService(ServiceContext& context);
  ~RecoveryService();

  /// Call this once a second, and between turns when the recovery's row has changed.
  void look();

 private:
  struct Closed {
    std::uint64_t revision = 0;  ///< of the row that the replica follows
    std::unique_ptr<PartCopy> copy;
    std::string obstacle;
  };

  bool has_newest_rows();
  /// Returns whether the replica follows the row.
  bool follow(RaftGroupId group, const GroupRestart& restart, Closed& closed);
  Result<void> begin_source(RaftGroupId group, const GroupRestart& restart, Closed& closed);
  pb::RecoveryAnswer answer(const pb::RecoveryQuestion& question);

  ServiceContext& context_;
  std::map<RaftGroupId, Closed> closed_;
  const std::unique_ptr<Mender> mender_;
  std::unique_ptr<Restarter> restarter_;  ///< while this node is the controller, and a row has a restart
  bool has_caught_up_ = false, catches_up_ = false;
  Deadline next_look_{context_.clock, [this] { look(); }};
  Lifetime life_;
};

}  // namespace sluice::broker
