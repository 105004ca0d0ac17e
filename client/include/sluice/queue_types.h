// The classes behind sluice/queues.h. They have a namespace of their own, for the same reason as those of config_types.h.
#pragma once

#include <sluice/error.h>
#include <sluice/record.h>
#include <sluice/setting_types.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

/// The administration of work queues. sluice/queues.h makes these classes `sluice::QueueInfo` and so on.
namespace sluice_queues {

/// A queue to create.
struct QueueSpec {
  std::string name = {};
  std::vector<std::string> topics = {};        ///< names of existing topics; workers can add others
  std::vector<sluice::Setting> settings = {};  ///< such as {"per_key", "1"} and {"backoff", "5s,1m,1h"}
  bool validate_only = false;                  ///< it does not check whether a consumer group has the name
};
/// The changes of a queue.
struct QueueChange {
  std::vector<sluice::SettingChange> settings = {};
  std::vector<std::string> add_topics = {};
  std::vector<std::string> remove_topics = {};  ///< the queue drops their jobs
  bool validate_only = false;
};

/// The jobs of a queue, or of one of its partitions.
struct JobCounts {
  std::uint64_t ready = 0;  ///< with the unread offsets, and an estimate of the waiting jobs that are due
  std::uint64_t running = 0, waiting = 0, blocked = 0, dead = 0;
  std::uint64_t lost = 0;       ///< their records were deleted first; it counts since the queue began
  std::uint64_t oldest_ms = 0;  ///< the age of the oldest ready job
};
/// A queue in a list. The figures leave out topics that this client may not describe.
struct QueueInfo {
  std::string name = {};
  std::vector<std::string> topics = {};
  JobCounts jobs = {};
  std::uint64_t workers = 0;
  bool paused = false;
  bool complete = true;   ///< false = the leader of a partition has not answered
  bool has_gaps = false;  ///< `jobs.ready` is an upper bound, because some offsets may have no record
};
/// Everything that is known about a queue.
struct QueueDescription {
  /// The queue in one partition.
  struct Partition {
    std::string topic = {};
    std::int32_t partition = 0;
    std::int32_t leader_node = 0;  ///< 0 = no leader at present
    JobCounts jobs = {};
    std::int64_t next_offset = 0;             ///< the first one that the queue has not read
    std::uint64_t held_bytes = 0;             ///< that retention would delete without this queue
    std::uint64_t spool_bytes = 0;            ///< the copies of waiting and dead jobs on disk
    std::optional<sluice::Error> error = {};  ///< if it is set, the figures are unknown
  };
  /// A worker, or a member of Kafka's share group.
  struct Worker {
    std::string id = {}, name = {};
    std::string protocol = {};  ///< `native` or `kafka`
    std::string address = {}, principal = {};
    std::uint64_t running = 0;
  };
  /// A reason why jobs do not move.
  struct Cause {
    std::string code = {};  ///< never changes: `no_workers` and others (docs/operate/queue-alerts.md)
    bool is_warning = false;
    std::string text = {}, advice = {};
    std::string job = {};  ///< the id of the job that the text names; empty = none
  };
  QueueInfo queue = {};
  std::uint64_t done = 0, retried = 0, purged = 0, expired = 0;  ///< since the queue began
  std::vector<sluice::SettingInfo> settings = {};
  std::vector<Partition> partitions = {};  ///< by topic and number
  std::vector<Worker> workers = {};
  std::vector<Cause> causes = {};  ///< the gravest first
  std::int64_t redriven_ms = 0;    ///< the time of the last redrive; 0: there was none since the last change of leaders
};

/// The state of one job.
struct JobInfo {
  std::string id = {};  ///< `TOPIC/PARTITION/OFFSET`
  /// `ready`, `running`, `waiting`, `blocked` or `dead`. A job that was asked for by its id may also be `unread`,
  /// `finished` (done, purged or lost) or `unknown`.
  std::string state = {};
  std::uint32_t attempts = 0;  ///< including a running one
  std::int64_t time_ms = -1;   ///< when a waiting job is due, a running one began, or a dead one died; ms since 1970
  std::string reason = {};     ///< of the last failure
  std::string worker = {};     ///< the id of the worker that runs it
  /// Its views live as long as the pointer. Null = the call brings no records, or this one is gone or unreadable.
  std::shared_ptr<const sluice::Record> record = {};
  bool shortened = false;  ///< the record is above 2 MiB, so its headers and the ends of its parts are missing here
};
/// The options of Admin::peek_jobs().
struct PeekOptions {
  std::string state = {};       ///< `ready`, `running`, `waiting`, `blocked` or `dead`; empty = any of them
  std::string job = {};         ///< an id: only this job, and the other options do not count
  std::uint32_t limit = 100;    ///< a page has at most 1,000 jobs, and about 1 MiB
  std::string cursor = {};      ///< of the page before
  bool without_unread = false;  ///< leaves out the records that the queue has not read; release 0.3 does not support it
};
/// The answer of Admin::peek_jobs(). A job that changes between two pages may be missing, or appear twice.
struct JobPage {
  std::vector<JobInfo> jobs = {};
  std::string cursor = {};  ///< empty = no job follows
};
/// The jobs of a queue in one partition, for Admin::restore_jobs(). All other offsets below `next_offset` are finished.
struct SavedJobs {
  /// A job that is unfinished or dead.
  struct Job {
    std::int64_t offset = 0;
    std::string state = {};  ///< `ready`, `waiting` or `dead`
    std::uint32_t attempts = 0;
    std::int64_t time_ms = 0;    ///< when a waiting job is due, or a dead one died; ms since 1970
    std::uint64_t key_hash = 0;  ///< FNV-1a of the first MiB of its record's key; 0 = it has no key
    std::string reason = {};     ///< of the last failure
  };
  std::string topic = {};
  std::int32_t partition = 0;
  std::int64_t next_offset = 0;  ///< the first one that the queue has not read
  std::vector<Job> jobs = {};    ///< by offset; up to 5,000
};
/// The options of Admin::redrive_jobs().
struct RedriveOptions {
  bool waiting = false;                 ///< the waiting jobs instead of the dead ones
  std::optional<std::string> job = {};  ///< an id: only this job, if it has that state
  bool retries = false;                 ///< only the waiting jobs that have used an attempt, so no delayed ones
};
/// The options of Admin::purge_jobs().
struct PurgeOptions {
  bool dead = false;                    ///< the dead jobs instead of the ready, waiting and blocked ones
  std::optional<std::string> job = {};  ///< an id: only this job. Without `dead`, it may be dead too
};

}  // namespace sluice_queues
