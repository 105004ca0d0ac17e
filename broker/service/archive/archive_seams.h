// A shard reaches the archive through these seams.
#pragma once

#include <functional>
#include <memory>

#include "broker/archive/archive.pb.h"
#include "broker/archive/site.h"

namespace sluice::broker {

struct ArchiveSeams {
  std::unique_ptr<archive::Workers> workers;
  /// Adds the node's `auth.key` and CA to a manifest. It runs in a job.
  std::function<Result<void>(pb::ArchiveManifest&)> add_keys;
};

}  // namespace sluice::broker
