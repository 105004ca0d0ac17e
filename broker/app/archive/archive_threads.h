// The real Workers: two threads for uploads, and one for the controller. They have a low priority, and hold no buffers
// between two rounds. A network file system can hang for ever, so the node does not wait long for them when it stops.
// Owner: Node, which destroys this before the shards' loops.
#pragma once

#include <memory>
#include <thread>
#include <vector>

#include "broker/app/archive/archive_access.h"
#include "broker/archive/site.h"
#include "protocol/sasl/crypto.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

/// A Site with a disk of its own, for one thread.
struct ThreadSite {
  explicit ThreadSite(const ArchiveAccess& access) : site(*access.store, access.secret, *disk, random) {}

  const std::unique_ptr<storage::Disk> disk = storage::make_thread_disk({.threads = 1});
  sasl::SecureRandom random;
  archive::Site site;
};

class ArchiveThreads {
 public:
  explicit ArchiveThreads(ArchiveAccess access);
  ~ArchiveThreads();
  ArchiveThreads(const ArchiveThreads&) = delete;
  ArchiveThreads& operator=(const ArchiveThreads&) = delete;

  /// Errors: limit_reached.
  Result<void> start();
  std::unique_ptr<archive::Workers> workers_for(EventLoop& loop) const;

 private:
  struct Shared;
  class Port;

  const std::shared_ptr<Shared> shared_;
  std::vector<std::thread> threads_;
};

}  // namespace sluice::broker
