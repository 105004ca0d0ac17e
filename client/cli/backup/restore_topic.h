// Creates one topic of a backup again: with its partitions at
// their old offsets, then its records and their jobs, and finally its settings.
//
// Settings that would change, refuse or delete records are held back until all
// records are there (kHeld). They also mark a topic whose restore did not complete.
#pragma once

#include <sluice/client.h>

#include <filesystem>
#include <string>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/backup/bucket_contents.h"
#include "client/cli/base/crew.h"

namespace sluice::cli {

/// The topic to create: with its own settings, or with those that it has while it is filled.
TopicSpec spec_of(const BackupTopic& topic, bool filling);
/// Whether an existing topic comes from a restore that did not complete.
bool is_unfinished(const TopicInfo& topic);
/// Whether the topic needs a share of the budget for telemetry.
bool has_share(const BackupTopic& topic);

struct RestoreContext {
  Client client;
  std::filesystem::path directory;
  std::chrono::milliseconds timeout;
  Crew& crew;
  const std::vector<BackupQueue>& queues;
};
enum class RestoreState : std::uint8_t { not_begun, unfinished, restored };
/// After a problem or a signal, `state` tells whether the topic exists. Only the data of a bucket has `bucket`.
Outcome restore_topic(const RestoreContext& context, const BackupTopic& topic, RestoreState& state,
                      const BucketContents* bucket = nullptr);
/// Restores the index first, because a collector removes chunks without a row. It counts as unfinished without the data.
Outcome restore_bucket(const RestoreContext& context, const Backup& backup, const BackupBucket& bucket,
                       std::vector<RestoreState>& states);

}  // namespace sluice::cli
