// A queue as operators see it: its definition, and the figures of its partitions' leaders. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/queues/led_queues.pb.h"
#include "broker/core/queues/queue_view.h"
#include "broker/core/topics/topic_settings.h"

namespace sluice::broker {

/// The counts cover the partitions whose leaders have answered.
struct QueueSummary {
  std::string name;
  std::vector<std::string> topics = {};
  bool paused = false, keep = false;
  WorkerKind made_by = WorkerKind::native;
  std::uint64_t ready = 0, running = 0, waiting = 0, blocked = 0, dead = 0, lost = 0;
  std::int64_t oldest_ready_ms = 0;
  std::size_t workers = 0;
  bool incomplete = false;  ///< a leader has not answered
  bool has_gaps = false;    ///< `ready` is an upper bound
};

struct DescribedQueue {
  struct Part {
    std::string topic;
    PartitionId id;
    NodeId leader;                    ///< 0: unknown
    std::optional<Error> error = {};  ///< the figures are missing
    pb::LedQueue figures = {};
  };
  QueueDefinition definition;
  QueueSummary summary;
  std::vector<TopicSettingText> settings = {};  ///< in Sluice's spelling
  std::vector<Part> partitions = {};            ///< by topic and index
  std::vector<pb::LedWorker> workers = {};      ///< each once, with the jobs of all partitions
  std::vector<std::string> recreated = {};      ///< see recreated_topics()
};

}  // namespace sluice::broker
