// The definitions of work queues, as one thread knows them. They are rows of `_cluster` (queue_rows.proto):
//
//   queue/NAME               QueueRow        the id, the phase and the settings
//   queue_topic/TOPIC/NAME   QueueTopicRow   the queue has this topic
//
// A view may lag, so the leader of a partition never asks it about a queue. Pure. Owner: ClusterView.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/queues/queue_types.h"
#include "protocol/base/error.h"

namespace sluice::broker {

class ClusterView;
struct TopicInfo;

/// The settings that were set by name. Names and values have Sluice's spelling (queue_settings.h).
using GivenQueueSettings = std::map<std::string, std::string, std::less<>>;

enum class QueuePhase : std::uint8_t {
  absent,  ///< the name only has settings
  live,
  altering,  ///< the settings have not reached every partition yet
  deleting,
};

struct QueueDefinition {
  std::string name;
  QueueId id = {};  ///< 0 while it is absent
  QueuePhase phase = QueuePhase::absent;
  WorkerKind made_by = WorkerKind::kafka;  ///< it chooses the defaults
  bool awaits_topic = false;               ///< a worker has made it, and it has had no topic yet
  GivenQueueSettings given = {};
  std::uint64_t after_topics = 0;  ///< the highest revision of the topics' rows when the queue was created
  std::vector<std::string> deleted_topics = {};  ///< the latest topics that it has lost by their deletion
  std::uint64_t left_topics = 0;                 ///< the number of ties that it has lost in any way
  // The rest is not encoded.
  QueueStart from = {};
  QueueRules rules = {};
  std::uint64_t revision = 0;
  bool muted = false;

  bool exists() const { return phase == QueuePhase::live || phase == QueuePhase::altering; }
};

/// The tie between a queue and one of its topics.
struct QueueTie {
  enum class Phase : std::uint8_t { attaching, attached, detaching };
  TopicId topic;  ///< the row outlives a deleted topic for a moment
  Phase phase = Phase::attaching;
  bool from_start = false;  ///< the setting `from` does not apply
};

class QueueView {
 public:
  using Definitions = std::map<std::string, QueueDefinition, std::less<>>;
  using Ties = std::map<std::string, QueueTie, std::less<>>;  ///< by the name of the topic
  using Names = std::set<std::string, std::less<>>;

  /// Ignores rows of other kinds. Errors: malformed; the view is then unchanged.
  Result<void> apply_row(std::string_view key, std::optional<std::string_view> value, std::uint64_t revision);

  /// nullptr: the queue does not exist.
  const QueueDefinition* find(std::string_view name) const;
  /// Includes the names that are absent or being deleted.
  const Definitions& rows() const { return rows_; }
  /// No queue's row has a higher revision.
  std::uint64_t newest_revision() const { return newest_revision_; }
  /// These three include ties in any phase, and those of deleted topics.
  const Ties& ties_of(std::string_view queue) const;
  const Names& queues_of(std::string_view topic) const;
  const std::map<std::string, Names, std::less<>>& by_topic() const { return by_topic_; }

 private:
  Result<void> apply_tie(const std::string& queue, const std::string& topic, std::optional<std::string_view> value);

  Definitions rows_;
  std::uint64_t newest_revision_ = 0;
  std::map<std::string, Ties, std::less<>> ties_;
  std::map<std::string, Names, std::less<>> by_topic_;
};

/// Returns the topic if it is live, and all its partitions have the queue.
const TopicInfo* attached_topic(const ClusterView& view, std::string_view queue, std::string_view topic);
/// All such topics, by name.
std::vector<const TopicInfo*> attached_topics(const ClusterView& view, std::string_view queue);
/// The queue's deleted topics whose names exist again. The queue does not read these successors.
std::vector<std::string> recreated_topics(const ClusterView& view, const QueueDefinition& queue);
/// Queues times their partitions.
std::size_t queue_partition_count(const ClusterView& view);
/// Checks such a count against its limit. Errors: limit_reached.
Result<void> check_queue_partitions(std::size_t count, std::size_t most);

}  // namespace sluice::broker
