// Runs a Sweep once an hour, beside the rounds, and writes its findings into the archive's row.
// Owner: Archivist. Thread safety: the first shard's thread.
#pragma once

#include "broker/archive/sweep.h"
#include "broker/service/service_context.h"
#include "protocol/base/lifetime.h"

namespace sluice::broker {

class Sweeper {
 public:
  Sweeper(ServiceContext& context, archive::Workers& workers) : context_(context), workers_(workers) {}

  /// Call this between two rounds, with the manifest that the row names.
  void begin_if_due(const archive::ManifestName& last);
  void make_due() { due_ = SteadyTime(0); }
  /// The cluster has left the series.
  void stop();

 private:
  void step();
  void end(const std::string& obstacle);

  ServiceContext& context_;
  archive::Workers& workers_;
  std::shared_ptr<archive::Sweep> sweep_;
  std::string series_;
  SteadyTime due_{0};
  unsigned failures_ = 0;  ///< in a row
  Lifetime life_;
};

}  // namespace sluice::broker
