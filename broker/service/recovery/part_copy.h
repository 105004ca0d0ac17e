// Copies a group's part from the archive into its incoming directory, with the node's workers. It repeats a step that fails.
// If objects are lost, it looks for them again and again, until the operator gives them up. Then an older replica of this
// node is better than a part with gaps, so the replica stays until all objects are read.
// Owner: RecoveryService. Thread safety: the shard's thread.
#pragma once

#include "broker/archive/group_fill.h"
#include "broker/service/service_context.h"
#include "protocol/base/lifetime.h"

namespace sluice::broker {

class PartCopy {
 public:
  enum class Stage : std::uint8_t { opening, fetching, read, sealing, whole, given_up };

  PartCopy(ServiceContext& context, archive::Workers& workers, RaftGroupId group, GroupRestart restart);

  void accept_losses() { accepts_losses_ = true; }
  /// Ends the stage `read`. The node must have no replica of the group any more.
  void seal();
  Stage stage() const { return stage_; }
  std::uint64_t done_bytes() const { return done_bytes_; }
  /// The last error; empty: the last step has succeeded.
  const std::string& obstacle() const { return obstacle_; }
  const std::vector<std::string>& losses() const { return losses_; }

 private:
  void step();
  void open();
  void give_up();
  void write_checkpoint();
  template <class Job>
  void run(Job job, UniqueFunction<void()> then);
  void step_later(Nanos delay);

  ServiceContext& context_;
  archive::Workers& workers_;
  const RaftGroupId group_;
  const GroupRestart restart_;
  const std::string directory_;
  std::shared_ptr<archive::GroupFill> fill_;
  Stage stage_ = Stage::opening;
  std::size_t next_ = 0;  ///< object or partition
  std::uint64_t done_bytes_ = 0;
  bool accepts_losses_ = false;
  std::string obstacle_;
  std::vector<std::string> losses_;
  Lifetime life_;
};

}  // namespace sluice::broker
