// Decides which rows an order for a queue writes first. QueueJobs does the rest.
//
// Invariants: a topic comes under `keep` only by the order of a caller that may keep it. That holds for all ways: the default,
// settings that precede their queue, later settings and later topics. `per_key` never changes while the queue has a topic. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/queues/queue_order.pb.h"
#include "broker/core/topics/user_topics.h"

namespace sluice::broker {

/// So many rows of a queue's topics fit into one write.
inline constexpr std::size_t kMostTiesAWrite = 500;

struct QueueRoom {
  std::size_t most = 0;  ///< of queues times their partitions, and also of names
  /// Writes under way add these.
  std::size_t planned_partitions = 0, planned_names = 0;
  UserQueues caller = {};  ///< including the writes under way
};

struct QueuePlan {
  QueueDefinition queue;      ///< as its row will be
  QueueView::Ties ties = {};  ///< that change
  bool writes = false, creates = false;
  bool has_more = false;       ///< a worker has further topics, which need another plan
  std::size_t partitions = 0;  ///< that the queue gains
  std::string note = {};       ///< these two are as in EditedQueue
  std::map<std::string, Error> refused = {};
};

/// Whether the queue's rows have nothing left to do.
bool is_queue_settled(const ClusterView& view, std::string_view name);
/// Returns the tie's topic, unless that is deleted or being deleted.
const TopicInfo* tied_topic(const ClusterView& view, const QueueTie& tie);
/// Returns the queue if the order enlists a worker whose topics are all attached.
const QueueDefinition* enlisted_already(const ClusterView& view, const pb::QueueOrder& order);

/// The queue must be settled. The order is no FINISH and no REMOVE. Errors: those of QueueApi::edit() and enlist().
Result<QueuePlan> plan_queue(const ClusterView& view, const pb::QueueOrder& order, const QueueRoom& room);

}  // namespace sluice::broker
