// A shard's side of the archive's rounds. It takes the groups that it leads through their marks, and uploads the checkpoints.
//
// Invariants: no leader pauses for longer than kLongestPause, whatever the controller does. A group has one job at the
// workers at most. An upload goes on without the lead, and ends with its replica, or when the controller stops asking.
// Owner: ArchiveService. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <set>

#include "broker/archive/upload.h"
#include "broker/group/round_mark.h"
#include "broker/service/archive/round.pb.h"
#include "broker/service/service_context.h"
#include "protocol/base/deadline.h"
#include "protocol/base/lifetime.h"

namespace sluice::broker {

/// `release` is repeated until the upload has ended. The numbers are sent.
enum class RoundStep : std::uint8_t { announce = 0, pause = 1, release = 2 };

class Uploads {
 public:
  static constexpr Millis kLongestPause{400};

  Uploads(ServiceContext& context, archive::Workers& workers) : context_(context), workers_(workers) {}

  pb::RoundAnswer::Group answer(const pb::RoundQuestion& round, const pb::RoundQuestion::Group& asked);
  /// Call this once a second.
  void look();

 private:
  struct Task {
    archive::UploadOrder order;
    std::shared_ptr<RoundMark> mark = {};
    std::shared_ptr<archive::Upload> upload = {};
    pb::RoundAnswer::Group state = {};
    SteadyTime began{0}, asked{0};
    unsigned failures = 0, steps = 0;
    std::string last_error = {};
    Lifetime life = {};
  };

  Task* announce(const pb::RoundQuestion& round, const pb::RoundQuestion::Group& asked);
  void pause(Task& task);
  /// nullptr: the mark is lost or has ended.
  Replica* replica_of(const Task& task) const;
  void step_after(Task& task, Nanos delay);
  void step(Task& task);
  void stepped(Task& task, const Result<archive::UploadProgress>& progress);
  void end_with_part(Task& task, const archive::UploadProgress& progress);
  void end(Task& task, const std::string& obstacle);

  ServiceContext& context_;
  archive::Workers& workers_;
  std::map<RaftGroupId, Task> tasks_;  ///< of each group's last round
  std::set<RaftGroupId> at_workers_;
  std::map<RaftGroupId, SteadyTime> keeps_tombstones_until_;
  Lifetime life_;
};

}  // namespace sluice::broker
