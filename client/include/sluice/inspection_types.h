// The classes behind sluice/inspection.h. They have a namespace of their own, for the same reason as those of config_types.h.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

/// The answers for operators. sluice/inspection.h makes them `sluice::SubjectFigures` and so on.
namespace sluice_inspection {

/// The requests of the last minute to one version of a subject, over all nodes.
struct SubjectFigures {
  std::string subject = {};  ///< `(unserved)` and `(other)` stand for the subjects without figures of their own
  std::string version = {};  ///< empty = the server has none, or no server got the requests
  std::uint32_t servers = 0;
  std::uint64_t requests = 0, errors = 0;
  double requests_a_second = 0;
  std::map<std::string, std::uint64_t> failures = {};  ///< the errors by outcome, such as `timed_out`
  std::uint64_t p50_us = 0, p99_us = 0;                ///< at most an eighth too high; 0 = no server got a request
  std::uint64_t total_requests = 0, total_errors = 0;  ///< since the start of the nodes
  bool only_figures = false;                           ///< this client may look up no service of the subject
};
/// The answer of Admin::subjects().
struct SubjectReport {
  std::vector<SubjectFigures> subjects = {};     ///< by subject and version
  std::vector<std::int32_t> missing_nodes = {};  ///< they are down, or run an earlier release
};

/// One connection of a native or Kafka client. The rates cover the last 4 to 10 seconds.
struct ClientConnection {
  std::string id = {};
  std::int32_t node = 0;
  std::string protocol = {}, name = {}, principal = {}, software = {}, address = {};
  bool tls = false;
  std::uint64_t age_ms = 0, idle_ms = 0;
  std::uint64_t received_bytes = 0, sent_bytes = 0;  ///< by the node
  std::uint64_t received_bytes_a_second = 0, sent_bytes_a_second = 0;
  double requests_a_second = 0;
};
/// The answer of Admin::connections().
struct ConnectionPage {
  std::vector<ClientConnection> connections = {};  ///< by id
  bool has_more = false;
  std::vector<std::int32_t> missing_nodes = {};  ///< they are down, or run an earlier release
};

/// The schema with which the console shows the keys or the values of a topic.
struct TopicSchema {
  std::string topic = {};
  bool of_key = false;
  std::string name = {};                ///< of the first file
  std::vector<std::string> texts = {};  ///< a .proto or .avsc file, and then those that it needs; up to 240 KiB
  std::string message = {};             ///< of Protobuf; empty = the first one
};

/// A transactional id, and its latest transaction. The figures leave out topics that this client may not describe.
struct TransactionInfo {
  /// A partition of the transaction.
  struct Partition {
    std::string topic = {};
    std::int32_t partition = 0;
    std::int64_t first_offset = -1;  ///< -1 = the transaction has no open record here
    std::uint64_t held_back = 0;     ///< the offsets from there to the end
    bool known = true;               ///< false = its leader has not answered
  };
  std::string id = {};
  std::string state = {};  ///< `empty`, `open`, `committing`, `aborting`, `committed` or `aborted`
  std::string owner = {};  ///< the principal of its writer
  std::int64_t producer_id = -1;
  std::int32_t producer_epoch = -1;
  std::int64_t start_ms = -1;  ///< ms since 1970; -1 = no transaction has begun
  std::int64_t age_ms = -1;    ///< -1 = none is open or ending
  std::uint64_t timeout_ms = 0;
  std::uint32_t partition_count = 0;
  std::uint64_t held_back = 0;             ///< in all partitions
  std::vector<Partition> partitions = {};  ///< the 2,000 that hold back most; lists have none
  bool complete = true;                    ///< false = `held_back` lacks a partition
};
/// The answer of Admin::list_transactions().
struct TransactionReport {
  std::vector<TransactionInfo> transactions = {};  ///< the oldest first; up to 2,000
  std::uint64_t total = 0;                         ///< before that limit
  bool complete = true;                            ///< false = a coordinator has not answered
};

/// A problem of the cluster or of a node. Its code and its subject identify it, while its text may change.
struct ClusterProblem {
  std::string code = {};      ///< `disk_full` and others (docs/internals/protocol.md)
  std::string subject = {};   ///< a consumer group, a queue, a service, the id of a node, or empty
  std::string severity = {};  ///< `error`, `warning` or `notice`
  std::string text = {}, advice = {};
  std::int32_t node = 0;  ///< the node that has found it in itself; 0 = it is a problem of the cluster
  bool planned = false;   ///< a node has stopped in order less than 2 minutes ago, so this should raise no alert yet
};
/// The answer of Admin::problems().
struct ProblemReport {
  std::vector<ClusterProblem> problems = {};  ///< the gravest first; up to 1,000
  /// false = the list is cut, or figures are missing. A problem that is absent may then still exist.
  bool complete = true;
  std::vector<std::int32_t> missing_nodes = {};  ///< their own problems are unknown, even in a complete list
  std::int32_t node = 0;                         ///< the node that has answered
};

/// The answer of Admin::backlog(). docs/operate/backlog.md has the rules.
struct Backlog {
  bool is_queue = false;          ///< false = it is a consumer group
  std::uint64_t backlog = 0;      ///< the jobs or records that need a worker now
  std::uint32_t partitions = 0;   ///< of all its topics; 0 = it has no topic yet
  std::uint32_t members = 0;      ///< or workers
  std::uint64_t uncommitted = 0;  ///< unread offsets from the start of an open transaction on
  bool finished = false;          ///< it has a topic, and no work remains for now or for later. Dead jobs may remain

  // Of a consumer group.
  std::uint64_t lag = 0;  ///< with all records of the stuck partitions
  std::uint32_t stuck_partitions = 0;
  std::uint32_t partitions_without_position = 0;  ///< that have records
  bool rebalancing = false;

  // Of a queue.
  bool paused = false;
  std::uint64_t ready = 0, running = 0, waiting = 0, blocked = 0, dead = 0;
  std::uint64_t done = 0;            ///< since the queue got its topics
  std::uint64_t next_due_in_ms = 0;  ///< of the waiting jobs
};

}  // namespace sluice_inspection
