// A queue with drawn settings, and its workers. Each acknowledged job must be done, wait or be dead with its record, or be
// counted and reported as lost. With `keep`, only a trim or `retention.bytes` may lose jobs.
// Owner: World. Thread safety: one thread.
#pragma once

#include <sluice/queues.h>

#include <set>
#include <string>

#include "tests/sim/combined/readers.h"
#include "tests/sim/combined/workers.h"

namespace sluice::client::sim::combined {

class QueueReader final : public Reader {
 public:
  QueueReader(Scene& scene, Topic& read) : Reader(scene, read, "queue") {}

  void step() override { workers_.step(); }
  void restart_after(Nanos time) override { workers_.restart_after(time); }
  void hang() { workers_.hang(); }

  // These run the world until they are done.
  void create();
  void change_settings();
  std::string waiting_work(const Contents& contents) override;

 private:
  bool is_for_tomorrow(std::size_t number) const {
    return topic.ledger[number].due_ms > (scene_.true_time() + 1h).count();
  }
  std::string list_resting(std::set<std::size_t>& resting, std::uint64_t& dead);
  std::string unaccounted(const Contents& contents, const std::set<std::size_t>& resting,
                          const QueueDescription& queue);

  Workers workers_{scene_, topic, name};
  bool has_always_kept_ = workers_.per_key || !scene_.one_in(3);
  std::uint32_t known_deletions_ = 0;
  std::size_t first_job_ = 0;  ///< earlier records may have left a new topic before the queue got it
};

}  // namespace sluice::client::sim::combined
