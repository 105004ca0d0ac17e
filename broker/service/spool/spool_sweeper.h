// Lets dead jobs expire, and makes the spool's start follow its oldest job. It appends nothing, so it works on a full disk.
// Owner: Spool. Thread safety: the shard's thread.
#pragma once

#include <cstdint>

#include "broker/service/spool/spool_reads.h"

namespace sluice::broker {

class SpoolSweeper {
 public:
  explicit SpoolSweeper(SpoolSite& site) : site_(site) {}

  /// Once a second.
  void tick();

 private:
  void drop_missing();
  void expire(std::int64_t died_by_ms);
  void expire_head(const SpoolRun& run, std::int64_t died_by_ms);
  void advance_start();

  SpoolSite& site_;
  bool busy_ = false;
};

}  // namespace sluice::broker
