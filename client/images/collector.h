// One collection of the bucket `oci`: links without references, objects without references, and then the bucket's own
// garbage. Any number of collectors may run beside pushes.
//
//   Collector collector(bucket, options);
//   collector.step(now_ms, done);  // again after `pause`, until `finished`
//
// Invariants: a collector never removes a tag or a manifest. A wrong clock can only make a push fail.
// Thread safety: any thread, with one step at a time. A step needs no Collector once it has begun.
#pragma once

#include <sluice/objects.h>

#include "client/images/index.h"

namespace sluice::images {

/// How long things without references stay. 0: the clock does not matter.
struct GarbageWaits {
  std::chrono::milliseconds mark = std::chrono::hours(1), unlink = std::chrono::hours(24);
  std::chrono::milliseconds object = std::chrono::hours(1);
};

struct CollectorOptions {
  /// Skips all waits, also that of the trash. It watches for pushes instead, and spares their repositories.
  bool now = false;
  /// With `now`, it watches so long before it marks links, and again before it removes them.
  std::chrono::milliseconds watch = std::chrono::seconds(3);
  GarbageWaits waits = {};
  CollectOptions bucket = {};  ///< for the uploads and the trash
};

/// The sum of all steps so far.
struct CollectedImages {
  struct Spared {
    std::string repository = {};
    std::size_t links = 0;
    std::size_t open_uploads = 0;  ///< 0: a push changed the repository meanwhile
  };

  bool finished = false;
  std::chrono::milliseconds pause = {};  ///< before the next step
  std::size_t marked_links = 0, removed_links = 0;
  std::size_t waiting_links = 0;    ///< they have no references, and their wait is not over
  std::size_t trashed_objects = 0;  ///< blobs and manifests
  std::vector<Spared> spared = {};
  CollectReport bucket = {};
};

class Collector {
 public:
  Collector(Bucket bucket, CollectorOptions options);

  /// `now_ms` is the time since 1970 UTC. An error ends the collection, and a later one does the rest.
  void step(std::int64_t now_ms, Done<CollectedImages> done) const;

 private:
  class Run;
  std::shared_ptr<Run> run_;
};

}  // namespace sluice::images
