#include "broker/core/console/node_problems.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "broker/core/cluster/cluster_words.h"
#include "broker/core/console/archive_problems.h"
#include "broker/core/console/phrases.h"
#include "protocol/base/byte_sizes.h"
#include "protocol/base/size_text.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/agent_marks.h"

namespace sluice::broker {
namespace {

constexpr std::uint64_t kMostSpareBytes = 10 * kGiB;  ///< a tenth of a large disk lasts for long
constexpr std::uint64_t kFewFiles = 1000;
/// The clocks are compared during the first seconds of each start.
constexpr Nanos kClocksAreKnownAfter = std::chrono::seconds(30);
constexpr Nanos kNewsOfTheLog = std::chrono::hours(1);
constexpr Millis kIssuerMayFailFor = std::chrono::hours(1);
constexpr std::chrono::days kCertificateEndsSoon{7}, kCertificateIsNoticed{14};

bool is_nearly(NodeFacts::Use use) { return use.limit > 0 && use.used >= use.limit - use.limit / 10; }

struct Finder {
  using Severity = Problem::Severity;

  const NodeFacts& node;
  std::vector<Problem> found = {};

  void add(Severity severity, std::string_view code, std::string text, std::string advice, std::string subject = {}) {
    const auto milder = std::ranges::upper_bound(found, severity, std::greater(), &Problem::severity);
    found.insert(milder, Problem{std::string(code), severity, std::move(text), std::move(advice)})->subject =
        std::move(subject);
  }

  std::uint64_t sum(std::uint64_t NodeFacts::Shard::* figure) const {
    std::uint64_t total = 0;
    for (const NodeFacts::Shard& shard : node.shards) total += shard.*figure;
    return total;
  }

  bool is_scarce(const storage::DiskSpace& disk) const {
    const std::uint64_t spare = std::min(disk.total_bytes / 10, kMostSpareBytes);
    return disk.free_bytes < std::max(spare, 2 * node.min_free_bytes) || disk.free_files < kFewFiles;
  }

  bool others_serve() const { return node.cluster.members.size() >= kMostVoters; }

  /// A trim needs the partition's leader, and a deletion only the controller.
  std::string ways_to_delete() const {
    return node.cluster.without_leader > 0
               ? "start the nodes that are down, delete topics (`sluice topic delete`)"
               : "delete topics or old records (`sluice topic delete`, `sluice topic trim`)";
  }

  void disks() {
    const bool apart = !node.journal_dir.empty();
    const storage::DiskSpace* fullest = node.disk ? &*node.disk : nullptr;
    std::string name = node.data_dir;
    if (apart && node.journal_disk && (fullest == nullptr || node.journal_disk->free_bytes < fullest->free_bytes)) {
      fullest = &*node.journal_disk;
      name = node.journal_dir;
    }
    std::string room;
    if (fullest != nullptr)
      room = fullest->free_files < kFewFiles
                 ? fmt::format(" ({} can be made)", phrase::count(fullest->free_files, "more file"))
                 : fmt::format(" ({} of {} are free)", size_text(fullest->free_bytes), size_text(fullest->total_bytes));
    const std::string remedy = ways_to_delete() + ", remove other programs' files, or make the disk larger";
    if (std::ranges::any_of(node.shards, &NodeFacts::Shard::disk_full))
      add(Severity::error, "disk_full",
          fmt::format(
              "the disk of {} is full{}: {}", name, room,
              others_serve() ? "other nodes take over if they have room" : "producing is refused, reading goes on"),
          fmt::format("{}. A trim frees a segment only if its other records fit the free space. Producing resumes by "
                      "itself with room for disk.min_free_bytes ({}), the records in memory and a margin",
                      remedy, size_text(node.min_free_bytes)));
    else if (fullest != nullptr && is_scarce(*fullest))
      add(Severity::warning, "disk_nearly_full", fmt::format("the disk of {} is nearly full{}", name, room), remedy);
  }

  void damage() {
    const auto stopped = sum(&NodeFacts::Shard::stopped_partitions),
               segments = sum(&NodeFacts::Shard::damaged_segments);
    if (stopped == 0 && segments == 0) return;
    const bool is_alone = node.cluster.members.size() <= 1;
    add(Severity::error, "partitions_stopped",
        stopped > 0 ? fmt::format("{} not served{}, since the disk failed or a file is damaged",
                                  stopped == 1 ? "1 partition is" : phrase::count(stopped, "partition") + " are",
                                  is_alone ? "" : " by this node")
                    : fmt::format("the disk has {}, and a read of the damage stops its partition",
                                  phrase::count(segments, "damaged segment")),
        fmt::format("the broker's log names them; {}",
                    is_alone || sum(&NodeFacts::Shard::lost_segments) > 0
                        ? "no other copy exists, so restore a backup, or give up the lost records with `sluice topic "
                          "trim TOPIC --damaged`"
                        : kRepairAdvice));
  }

  void partitions() {
    damage();
    const auto groups = sum(&NodeFacts::Shard::raft_groups);
    const auto led = sum(&NodeFacts::Shard::raft_groups_led);
    if (!node.cluster.members.empty())
      cluster();
    else if (led < groups)
      add(Severity::error, "groups_without_leader",
          fmt::format("{} of {} Raft groups have no leader: their partitions are not served", groups - led, groups),
          "wait some seconds; if it lasts, the broker's log says why");
    if (is_nearly(node.partitions))
      add(Severity::warning, "partitions_nearly_used_up",
          fmt::format("there are {} partitions, and {} are allowed", node.partitions.used, node.partitions.limit),
          "raise topics.max_partitions, or delete topics");
    if (node.telemetry_is_used_up)
      add(Severity::warning, "telemetry_budget_used_up",
          "telemetry's part of the disk has no share left for the logs of a new service",
          "delete the topics otlp_logs.SERVICE of old services, or raise telemetry.disk_percent on all nodes");
  }

  void compaction() {
    const auto shard = std::ranges::max_element(node.shards, {}, &NodeFacts::Shard::failing_compactions);
    if (const auto failing = sum(&NodeFacts::Shard::failing_compactions))
      add(Severity::warning, "compaction_fails",
          fmt::format("the compaction of {} fails: {}", phrase::count(failing, "partition"), shard->compaction_failure),
          "the broker's log names the topics; free or repair the disk, and the broker tries again by itself");
  }

  void cluster() {
    const ClusterHealth& health = node.cluster;
    if (health.without_leader > 0)
      add(Severity::error, "groups_without_leader",
          fmt::format("{} of {} Raft groups have no leader: their partitions are not served", health.without_leader,
                      health.groups),
          health.closed_groups > 0
              ? "a recovery is under way, and `sluice cluster status` shows its progress"
              : fmt::format(
                    "a group needs two of its three nodes; `sluice cluster status` shows which nodes are down. {}",
                    health.members.size() > kMostVoters
                        ? "Start them. If they are gone for good, run `sluice cluster recover --lost NODES`"
                        : "If two are lost for good, `sluiced recover` makes a single node of the third"));
    if (std::ranges::count(health.faults, "all_replicas_damaged", &ClusterHealth::Fault::code) > 0)
      add(Severity::error, "all_replicas_damaged",
          "all replicas of a Raft group are damaged: some records are not served",
          "`sluice topic trim TOPIC --damaged --dry-run` lists the lost records; the logs of the damaged nodes name "
          "each topic and file");
    if (std::ranges::count(health.faults, "groups_without_space", &ClusterHealth::Fault::code) > 0)
      add(Severity::error, "groups_without_space",
          "too few replicas of some Raft groups have room on their disks: producing is refused, reading goes on",
          ways_to_delete() + ", or make the full disks larger");
    if (node.faults.clock_ahead.count() != 0)
      add(Severity::warning, "clock_wrong", "the clock is a minute or more from those of the other nodes",
          "look at the time service (`timedatectl`); `sluice cluster status` shows the difference");
    if (node.faults.causes_elections)
      add(Severity::warning, "elections_frequent",
          fmt::format("the broker often stands still or loses its majority, which has caused elections. The election "
                      "timeout has grown to {} ms",
                      node.faults.election_timeout.count()),
          "look for a lack of CPU, for swapping and for a faulty network; if that can't be changed, raise "
          "cluster.election_timeout_ms on all nodes");
    if (std::ranges::count(health.faults, "node_cloned", &ClusterHealth::Fault::code) > 0)
      add(Severity::warning, "node_cloned", "two processes have run as the same node, and the second one was ended",
          "`sluice cluster status` shows the address of the one that stays; empty the other's data directory");
    zones();
    for (const ClusterHealth::Member& member : health.members)
      if (member.replaced)
        add(Severity::warning, "node_replaced",
            fmt::format("node {} is down, and the other nodes have all replicas", member.row.id.value),
            fmt::format("start it, or run `sluice node remove {}`", member.row.id.value),
            std::to_string(member.row.id.value));
      else if (member.down)
        add(Severity::warning, "nodes_down", fmt::format("node {} is down, or can't be reached", member.row.id.value),
            "start it, or replace it; stop no other node meanwhile", std::to_string(member.row.id.value));
    if (std::ranges::any_of(health.members, [](const auto& one) { return one.down && !one.replaced; })) return;
    if (std::ranges::count(health.faults, "link_broken", &ClusterHealth::Fault::code) > 0)
      add(Severity::warning, "link_broken", "two nodes are up, and have no direct link",
          "`sluice cluster status` names them; look at the network between them, and stop no other node meanwhile");
    else if (health.lacking_replicas > 0 && health.without_leader == 0)
      add(Severity::warning, "replicas_behind",
          fmt::format("{} of {} Raft groups have a replica that is not in sync", health.lacking_replicas,
                      health.groups),
          "`sluice cluster status --wait` waits for them; if it lasts, that node's log says why");
  }

  void mark_restarts() {
    const auto& members = node.cluster.members;
    const auto is_excused = [](const ClusterHealth::Member& one) {
      return one.restarts || one.replaced || one.in_sync == one.replicas;
    };
    for (const ClusterHealth::Member& member : members)
      for (Problem& problem : found)
        problem.is_planned |=
            member.restarts && (((problem.code == "nodes_down" || problem.code == "node_replaced") &&
                                 problem.subject == std::to_string(member.row.id.value)) ||
                                (problem.code == "replicas_behind" && std::ranges::all_of(members, is_excused)));
  }

  void zones() {
    const ClusterHealth& health = node.cluster;
    if (health.breaking_zones > 0)
      add(Severity::warning, "zones_broken",
          fmt::format("{} of {} Raft groups have too many of their voters in one zone", health.breaking_zones,
                      health.groups),
          "`sluice cluster moves` shows whether they move; if not, add nodes or disk space to the other zones");
    if (std::string alike = alike_zones_text(health); !alike.empty())
      add(Severity::warning, "zones_alike", std::move(alike), "correct cluster.zone, and restart that node");
    if (std::string unequal = unequal_zones_text(health); !unequal.empty())
      add(Severity::notice, "zones_unequal", std::move(unequal),
          "the nodes of smaller zones carry more; give all zones the same number of nodes (cluster.zone)");
  }

  void journal() {
    if (node.faults.disk_slow)
      add(Severity::warning, "disk_slow",
          fmt::format("the disk of {} hangs, or takes more than a second for a sync",
                      node.journal_dir.empty() ? node.data_dir : node.journal_dir),
          "look at the disk, and at other programs that use it; stop no other node meanwhile");
    for (std::size_t shard = 0; shard < node.shards.size(); ++shard) {
      const NodeFacts::Use bytes = node.shards[shard].journal_bytes;
      if (!is_nearly(bytes)) continue;
      return add(Severity::warning, "journal_nearly_full",
                 fmt::format("{} of {} of the journal of shard {} are in use: producers wait while it is full",
                             size_text(bytes.used), size_text(bytes.limit), shard),
                 "if it lasts, the disk is too slow for what is produced; raise journal.capacity_bytes for bursts");
    }
  }

  void memory() {
    if (is_nearly(node.memory_bytes))
      add(Severity::warning, "memory_nearly_full",
          fmt::format("the broker uses {} of the {} that it may have: the system ends it when it needs more",
                      size_text(node.memory_bytes.used), size_text(node.memory_bytes.limit)),
          "give it more memory, or lower memory.budget_bytes");
    if (!node.in_memory.empty())
      add(Severity::warning, "data_not_on_disk",
          fmt::format("{} is in memory: its records are lost when the machine ends", node.in_memory),
          "name a directory on a disk with data_dir and journal_dir");
  }

  static std::string some_of(const std::vector<std::string>& first, std::size_t count) {
    std::string names;
    for (const std::string& name : first) names += fmt::format("{}'{}'", names.empty() ? "" : ", ", name);
    if (count > first.size()) names += fmt::format(" and {} more", count - first.size());
    return names;
  }

  void meshed_service(const MeshedService& service) {
    const auto& [name, mesh, census] = service;
    if (census.is_cut_off(mesh))
      add(Severity::warning, "policy_without_instances",
          fmt::format("agents and gateways can't call '{}': its mesh is {}", name,
                      mesh == MeshSwitch::on ? "on, and no instance that is up has a `mesh` endpoint"
                                             : "off, and the instances that are up take only TLS"),
          mesh == MeshSwitch::on ? fmt::format("start its instances with `sluice service run {} --mesh`", name)
                                 : fmt::format("run `sluice service policy {} --mesh on`", name),
          name);
    else if (mesh == MeshSwitch::off && census.up_inside != 0)
      add(Severity::notice, "mesh_off",
          fmt::format("the mesh of '{}' is off, so calls go past its proxies in plaintext. They fail if its programs "
                      "listen only on loopback",
                      name),
          fmt::format("`sluice service policy {} --mesh on` brings the encryption back", name), name);
    else if (mesh != MeshSwitch::off && census.up_outside != 0)
      add(Severity::notice, "instances_outside_mesh",
          fmt::format("'{}' has {} outside the mesh, {}", name,
                      phrase::count(static_cast<std::size_t>(census.up_outside), "instance"),
                      mesh == MeshSwitch::on ? "which agents and gateways don't call" : "so it is called in plaintext"),
          "`sluice mesh status` names each one; start it with `sluice service run --mesh`", name);
  }

  void marked_service(const MarkedService& service) {
    const std::string& name = service.name;
    std::string detail = to_utf8(fmt::format(" at its instance {}: {}", service.instance, service.text));
    if (!is_printable(detail)) detail.clear();
    if (service.mark == kCrashesMeta)
      add(Severity::warning, "service_crash_loop", fmt::format("an instance of '{}' is in a crash loop", name),
          fmt::format(
              "`sluice service describe {}` names it, and its output has the cause; repair the program or its settings",
              name),
          lower_cased(name));
    if (service.mark == kLogsRefusedMeta)
      add(Severity::warning, "logs_refused", fmt::format("the log lines of '{}' are not stored{}", name, detail),
          "remove the cause soon, because each instance keeps only 8 MiB of lines", lower_cased(name));
    if (service.mark == kUnreachableMeta)
      add(Severity::warning, "instance_unreachable", fmt::format("plaintext calls of '{}' fail{}", name, detail),
          fmt::format("run `sluice service policy {} --mesh on`, or let the program listen at that address", name),
          lower_cased(name));
  }

  void services() {
    const NodeFacts::Services& registry = node.services;
    for (const MarkedService& service : registry.marked) marked_service(service);
    for (const std::string& name : registry.unavailable)
      add(Severity::warning, "service_without_instances", fmt::format("no instance is up of '{}'", name),
          fmt::format(
              "`sluice service describe {}` has their checks; `sluice service delete` removes instances that are "
              "gone for good",
              name),
          lower_cased(name));
    for (const std::string& name : registry.refusing)
      add(Severity::warning, "settings_refused",
          fmt::format("instances of '{}' refuse a value of their configuration", name),
          fmt::format("`sluice config explain --service {}` shows the value; correct it, or roll it back", name),
          lower_cased(name));
    for (const auto& [name, version] : registry.stand_ins)
      add(Severity::warning, "split_without_instances",
          fmt::format(
              "'{}' has no instance with a weight that is up, so the version '{}' gets calls despite its weight 0",
              name, version),
          fmt::format(
              "start a version that has a weight, or choose another with `sluice service route {} --split VERSION=100`",
              name),
          name);
    constexpr std::chrono::minutes kAbandonedAfter(3);  // a rollout writes its row each minute
    for (const SeenRollout& rollout : registry.rollouts)
      if (rollout.still_for >= kAbandonedAfter)
        add(Severity::warning, "rollout_abandoned",
            fmt::format("the rollout of '{}' has stopped: {} gets {} % of the calls, and nothing judges them",
                        rollout.service, rollout.version, rollout.percent),
            fmt::format("run the same command again to continue, or go back with `sluice rollout {} {} --abort`",
                        rollout.service, rollout.version),
            rollout.service);
    for (const MeshedService& service : registry.meshed) meshed_service(service);
    if (registry.unavailable_count > registry.unavailable.size() ||
        registry.refusing_count > registry.refusing.size() || registry.has_more_marked)
      found.push_back(more_services());
    if (registry.are_silent)
      add(Severity::warning, "instances_silent",
          "most instances have fallen silent at once, so all keep their states for up to 10 minutes",
          "look at the network between the broker and the services");
  }

  void clients() {
    if (is_nearly(node.connections))
      add(Severity::warning, "connections_nearly_used_up",
          fmt::format("{} of {} connections are open, and more are refused", node.connections.used,
                      node.connections.limit),
          "raise kafka.max_connections, and the limit of open files with it (LimitNOFILE=)");
    if (is_nearly(node.producers))
      add(Severity::warning, "producers_nearly_used_up",
          fmt::format("{} of {} idempotent producers are remembered, and new ones wait", node.producers.used,
                      node.producers.limit),
          "close producers that are done, or raise log.max_producers");
    const auto refusal = std::ranges::min_element(node.refusals, {}, &NodeFacts::Refusal::ago);
    if (refusal != node.refusals.end() && refusal->ago < std::chrono::minutes(5))
      add(Severity::warning, "limit_reached",
          fmt::format("a limit is reached, so {} were refused within the last 5 minutes", refusal->what),
          std::string(refusal->advice));
  }

  void tls() {
    if (is_nearly(node.tls.connections))
      add(Severity::warning, "tls_connections_nearly_used_up",
          fmt::format("{} of {} TLS connections are open, and more are refused", node.tls.connections.used,
                      node.tls.connections.limit),
          "give the broker more memory: TLS connections may use an eighth of it");
  }

  void users() {
    for (Problem& problem : found)
      if (problem.code.ends_with("connections_nearly_used_up")) name_most_connected(node.users, problem);
    for (const Problem& one : problems_of_users(node.users)) add(one.severity, one.code, one.text, one.advice);
  }

  void certificate_faults() {
    const CertificateFaults& faults = node.tls.faults;
    const bool own = node.tls.cert_file.empty();
    const std::string mend = own ? fmt::format("repair {}/tls; the broker looks at it again within 30 s", node.data_dir)
                                 : fmt::format("put a valid pair into {} and {}; the broker reads them within 30 s",
                                               node.tls.cert_file, node.tls.key_file);
    if (node.tls.is_required && node.tls.is_off)
      add(Severity::error, "tls_unusable",
          "TLS is required, but tls.cert is \"none\": no client on another machine can connect",
          "remove that setting and restart the broker");
    else if (!faults.failure.empty() && !node.tls.certificate_left)
      add(Severity::error, "tls_unusable", "TLS is refused: " + faults.failure, mend);
    else if (!faults.failure.empty())
      add(Severity::warning, "certificate_files_refused", "the old certificate stays in use: " + faults.failure, mend);
    // It is only a notice, because anybody who reaches a port can cause it.
    if (faults.rejected_handshakes >= 3)
      add(Severity::notice, "handshakes_failing",
          fmt::format("{} TLS handshakes have failed, the last one within a minute", faults.rejected_handshakes),
          fmt::format("the node's log has the clients and the reasons. Usually they lack the CA{}",
                      own ? ", which `sluice auth ca` prints" : " of tls.cert"));
    if (faults.ca_is_in_doubt)
      add(Severity::warning, "ca_differs",
          "its CA for TLS is not known to be that of the other nodes, so clients may refuse it",
          "start or upgrade the other nodes, or remove lost ones; then all take the same CA by themselves");
    if (faults.not_yet_valid)
      add(Severity::error, "certificate_not_yet_valid", "the broker's certificate is not valid yet",
          "look at the clock (`timedatectl`), or " + mend);
    if (!faults.missing_names.empty())
      add(Severity::warning, "certificate_lacks_name",
          fmt::format("the broker's certificate does not name {}, which the broker advertises", faults.missing_names),
          "get a certificate with the advertised names, or change kafka.advertise and native.advertise");
  }

  void certificate_expiry() {
    const std::optional<Millis>& left = node.tls.certificate_left;
    if (!left || *left > kCertificateIsNoticed) return;
    const std::string advice =
        node.tls.cert_file.empty()
            ? fmt::format(
                  "its CA ends: stop all nodes, remove {}/tls on each, start them, and give the clients the new CA",
                  node.data_dir)
            : fmt::format("replace {} and {}; the broker reads them within 30 s", node.tls.cert_file,
                          node.tls.key_file);
    if (*left <= Millis(0))
      return add(Severity::error, "certificate_expired", "the broker's certificate has expired", advice);
    if (*left > kCertificateEndsSoon)
      return add(Severity::notice, "certificate_expires",
                 "the broker's certificate expires in " + phrase::duration(left->count()), advice);
    const auto hours = static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::hours>(*left).count());
    add(Severity::warning, "certificate_expires",
        "the broker's certificate expires within " + phrase::count(hours, "hour"), advice);
  }

  void issuers() {
    const auto is_failing = [](const IssuerState& issuer) { return issuer.failing_for >= kIssuerMayFailFor; };
    const auto first = std::ranges::find_if(node.issuers, is_failing);
    if (first == node.issuers.end()) return;
    const auto count = static_cast<std::size_t>(std::ranges::count_if(node.issuers, is_failing));
    add(Severity::warning, "issuer_unreachable",
        fmt::format("the keys of the issuer {} could not be fetched for {}: {}", some_of({first->name}, count),
                    phrase::duration(first->failing_for.count()), first->failure),
        "repair the issuer, or correct it with `sluice auth issuer set`; tokens with a new key are refused until then");
  }

  void process() {
    if (node.is_drill)
      add(Severity::notice, "drill",
          "this node is a drill: it has an old point of the archive, and --topics may have left topics empty, whose "
          "jobs count as lost only here",
          "copy what you need with `sluice backup`; then stop it, and delete its data directory");
    if (node.shards.empty()) found.insert(found.begin(), stuck_shard());
    if (node.log_dropped_ago && *node.log_dropped_ago < kNewsOfTheLog)
      add(Severity::warning, "log_lines_lost", "lines of the broker's log were lost during the last hour",
          "see that whatever reads its standard error keeps up, and that its disk has room");
    const auto in_doubt = [](const NodeFacts::Shard& shard) { return !shard.clock_trusted; };
    if (node.uptime >= kClocksAreKnownAfter && std::ranges::any_of(node.shards, in_doubt))
      add(Severity::warning, "clock_not_trusted",
          "the system's clock was set within the last seconds: no record expires by its age until it holds",
          "nothing, unless it comes again; then look at the time service (`timedatectl`)");
  }
};

}  // namespace

Problem more_services() {
  return {"more_services",
          Problem::Severity::notice,
          "more services have a problem, and are left out",
          "`sluice service list` shows the instances of all services",
          false,
          "services"};
}

Problem stuck_shard() {
  return {"shard_stuck", Problem::Severity::error,
          "a shard of the broker does not answer: its partitions are not served",
          "if it lasts, look at the disks and at the broker's log, then restart the broker"};
}

std::vector<Problem> find_problems(const NodeFacts& node) {
  Finder finder{node};
  finder.process();
  finder.disks();
  finder.partitions();
  finder.compaction();
  finder.journal();
  finder.memory();
  finder.clients();
  finder.tls();
  finder.users();
  finder.certificate_faults();
  finder.certificate_expiry();
  finder.services();
  finder.issuers();
  for (const Problem& one : problems_of_archive(node.archive, node.archive_is_beside_data))
    finder.add(one.severity, one.code, one.text, one.advice);
  finder.mark_restarts();
  return std::move(finder.found);
}

}  // namespace sluice::broker
