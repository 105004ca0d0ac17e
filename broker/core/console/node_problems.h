// The rules for the problems that a node finds without asking other nodes. They have the thresholds, and the advice for
// operators. problems.h joins the lists of all nodes. Invariants: no two have the same code and subject;
// errors come first. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/archive/archive_status.h"
#include "broker/core/cluster/cluster_health.h"
#include "broker/core/console/certificate_faults.h"
#include "broker/core/console/issuer_state.h"
#include "broker/core/console/problem.h"
#include "broker/core/console/user_problems.h"
#include "broker/core/registry/marked_service.h"
#include "broker/core/registry/policy_row.h"
#include "broker/core/registry/rollout.h"
#include "protocol/base/clock.h"
#include "storage/io/disk.h"

namespace sluice::broker {

/// Everything that the rules look at.
struct NodeFacts {
  struct Use {
    std::uint64_t used = 0;
    std::uint64_t limit = 0;  ///< 0: unknown
  };
  struct Shard {
    Use journal_bytes;
    std::uint64_t raft_groups = 0, raft_groups_led = 0, stopped_partitions = 0;
    bool disk_full = false, clock_trusted = true;
    std::uint64_t failing_compactions = 0;
    std::string compaction_failure = {};
    std::uint64_t damaged_segments = 0, lost_segments = 0;
  };
  /// A coordinator has refused a client at a limit.
  struct Refusal {
    std::string_view what, advice;
    Nanos ago{0};
  };
  struct Tls {
    std::string cert_file, key_file;  ///< empty: the node makes its own certificate
    bool is_off = false;              ///< by the settings
    bool is_required = false;         ///< by the policy
    Use connections;
    std::optional<Millis> certificate_left;  ///< nullopt: none is in use
    CertificateFaults faults;
  };
  struct Services {
    std::vector<std::string> unavailable;  ///< the first ones without an instance that is up
    std::size_t unavailable_count = 0;
    bool are_silent = false;                 ///< most instances have fallen silent at once
    std::vector<std::string> refusing = {};  ///< the first ones with an instance that refuses a setting
    std::size_t refusing_count = 0;
    std::vector<SeenRollout> rollouts = {};
    std::vector<MeshedService> meshed = {};
    std::vector<StandInVersion> stand_ins = {};
    std::vector<MarkedService> marked = {};
    bool has_more_marked = false;
  };

  Nanos uptime{0};
  std::vector<Shard> shards;  ///< by id; empty: one of them did not answer
  ClusterHealth cluster;      ///< without members on a single node
  NodeFaults faults;          ///< of a member
  std::string data_dir;
  std::string journal_dir;  ///< empty: the journals are in `data_dir`
  std::string in_memory;    ///< a directory of the data that is in memory; empty: none
  std::optional<storage::DiskSpace> disk, journal_disk;
  std::uint64_t min_free_bytes = 0;
  Use memory_bytes;  ///< the limit is that of the machine, or less if a control group says so
  Use partitions, connections, producers;
  bool telemetry_is_used_up = false;
  std::optional<Nanos> log_dropped_ago;  ///< time since the log last lost a line
  std::vector<Refusal> refusals;         ///< the latest one of each shard
  Tls tls;
  Services services;
  std::vector<IssuerState> issuers;
  UserAmounts users;
  ArchiveStatus archive;
  bool archive_is_beside_data = false, is_drill = false;
};

std::vector<Problem> find_problems(const NodeFacts& node);
/// The problem of a node with a shard that does not answer.
Problem stuck_shard();
/// The notice that a list lacks the problems of some services.
Problem more_services();

}  // namespace sluice::broker
