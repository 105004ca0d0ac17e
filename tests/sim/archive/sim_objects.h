// The simulated archive, and the workers of a simulated node. The store fails, hangs, loses answers, applies requests late,
// and flips bits on the way back. Owner: ArchiveCluster. Thread safety: one thread.
#pragma once

#include <map>

#include "broker/archive/site.h"
#include "tests/sim/node/node_life.h"

namespace sluice::broker::sim {

class SimObjects final : public storage::ObjectStore {
 public:
  SimObjects(SimScheduler& scheduler, std::uint64_t seed) : scheduler_(scheduler), random_(seed) {}

  Result<void> put(const std::string& name, ByteSpan content) override;
  Result<std::size_t> get(const std::string& name, std::uint64_t position, MutableByteSpan into) override;
  Result<std::vector<storage::ListedObject>> list(const std::string& folder) override;
  Result<std::vector<std::string>> folders() override;
  Result<void> remove(const std::string& name) override;
  void close() override {}

  /// Gives each shard of a node its workers.
  void connect(NodeLife& life, SimStore& disk);

  std::map<std::string, std::string> objects;
  std::uint64_t fails_one_in = 0;  ///< of the calls of nodes; 0: never
  SteadyTime down_until{0}, hangs_until{0};
  Nanos least_job{0},
      longest_job = Millis(10);  ///< of the lane for data; a job takes the first, and up to the second more
  std::function<void(const std::string& name, bool is_put)> on_upload_call;  ///< sees the gets and puts of that lane
  std::uint64_t removed = 0;

 private:
  class SimWorkers;

  bool fails();
  void note_call(const std::string& name, bool is_put) const;
  Result<void> change(const std::function<void()>& apply);

  SimScheduler& scheduler_;
  SeededRandom random_;
  std::optional<archive::Workers::Lane> lane_;  ///< of the job that runs
  bool has_flipped_ = false;
};

/// A Site for blocking calls on a machine's disk.
struct SimSite {
  SimSite(SimScheduler& scheduler, SimObjects& objects, SimStore& store, std::uint64_t seed)
      : clock(scheduler, scheduler.new_owner()),
        random(seed),
        disk(store, clock, random),
        site(objects, "secret", disk, random) {}

  SimClock clock;
  SeededRandom random;
  SimDisk disk;
  archive::Site site;
};

}  // namespace sluice::broker::sim
