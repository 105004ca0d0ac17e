// A queue with drawn settings, and its worker. Each acknowledged job must be done, wait or be dead with its record, or be
// counted and reported as lost. With `keep`, only a trim may lose jobs. Owner: World. Thread safety: one thread.
#pragma once

#include <sluice/queues.h>
#include <sluice/worker.h>

#include <list>
#include <optional>
#include <set>
#include <string>

#include "tests/sim/combined/readers.h"

namespace sluice::client::sim::combined {

class QueueReader final : public Reader {
 public:
  QueueReader(Scene& scene, Topic& read) : Reader(scene, read, "queue") {}

  // These run the world until they are done.
  void create();
  void change_settings();
  std::string waiting_work(const Contents& contents) override;
  /// The worker stays connected, and takes no more jobs until its restart.
  void hang() { hangs_ = true; }

 private:
  struct Running {
    Job job;
    SteadyTime until;
  };
  void work() override;
  void drop_handles() override;
  void finish(const Job& job);
  std::string list_resting(std::set<std::size_t>& resting);
  std::string unaccounted(const Contents& contents, const std::set<std::size_t>& resting,
                          const QueueDescription& queue);

  const bool per_key_ = scene_.one_in(3), adds_topics_ = scene_.one_in(2);
  bool has_always_kept_ = per_key_ || !scene_.one_in(3), hangs_ = false;
  std::optional<Worker> worker_;
  std::optional<Pending<Job>> next_;
  std::list<Running> running_;
  std::set<std::size_t> done_;
  std::uint32_t known_deletions_ = 0;
  std::size_t first_job_ = 0;  ///< earlier records may have left a new topic before the queue got it
};

}  // namespace sluice::client::sim::combined
