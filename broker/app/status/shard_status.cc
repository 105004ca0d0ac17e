// This part of ShardUnit adds up the figures of all shards for `sluice status`. It measures nothing before somebody
// asks.
#include <sys/vfs.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/app/node_certificates.h"
#include "broker/app/process/log_writer.h"
#include "broker/app/settings/memory_plan.h"
#include "broker/app/shard_unit.h"
#include "broker/app/status/node_problems.h"
#include "broker/http/metrics_text.h"
#include "broker/net/address.h"

namespace sluice::broker {
namespace {

constexpr Millis kStuckLimit{1'000};
constexpr long kTmpfs = 0x01021994, kRamfs = 0x858458f6;  // linux/magic.h

bool is_in_memory(const std::string& directory) {
  struct statfs system{};
  return !directory.empty() && ::statfs(directory.c_str(), &system) == 0 &&
         (system.f_type == kTmpfs || system.f_type == kRamfs);
}

bool is_on_network(const std::string& listen) {
  const auto address = parse_host_port(listen);
  return address && !address->host.starts_with("127.") && address->host != "::1" && address->host != "localhost";
}

NodeFacts facts_behind(const NodeStatus& status, const Settings& settings) {
  NodeFacts facts;
  facts.uptime = status.uptime;
  facts.resident_bytes = status.memory_bytes;
  facts.memory_limit_bytes = usable_memory();
  facts.log_dropped_ago = log_dropped_ago();
  for (const std::string& directory : {settings.data_dir, settings.journal_dir})
    if (facts.in_memory.empty() && is_in_memory(directory)) facts.in_memory = directory;
  return facts;
}

}  // namespace

NodeStatus ShardUnit::status_of(const NodeSnapshot& node) const {
  NodeStatus status;
  status.uptime = std::chrono::duration_cast<Millis>(clock_.steady() - started_at_);
  status.shards = identity_.shards;
  status.topics = node.topics;
  status.partitions = node.partitions;
  status.disk = node.disk;
  if (!settings_.journal_dir.empty()) status.journal_disk = node.journal_disk;
  if (!node.shards.empty()) {
    status.journal = NodeStatus::Journal{};
    status.connections = NodeStatus::Connections{};
  }
  for (const ShardSnapshot& shard : node.shards) {
    status.journal->used_bytes += shard.shard.journal_used_bytes;
    status.journal->capacity_bytes += shard.shard.journal_capacity_bytes;
    status.connections->kafka += shard.connections;
    status.connections->native += shard.native_connections;
    status.fetched_bytes += shard.services.fetched_bytes;
    status.write_ns.add(shard.shard.journal.write_ns);
  }
  status.max_connections = settings_.kafka_max_connections;
  status.max_partitions = settings_.topics_max_partitions;
  status.memory_bytes = process_stats(0).resident_bytes;
  status.memory_budget_bytes =
      settings_.memory_budget_bytes != 0 ? settings_.memory_budget_bytes : default_memory_budget();
  status.environment = settings_.environment;
  status.certificate_left = node.tls.certificate_left;
  status.on_network = std::ranges::any_of(
      std::array{settings_.kafka_listen, native_listen_address(settings_), http_address_}, is_on_network);
  status.http_address = http_address_;
  status.dns_address = dns_address_;
  return status;
}

void ShardUnit::status(UniqueFunction<void(NodeStatus)> done, bool with_groups) {
  struct Call {
    UniqueFunction<void(NodeStatus)> done;
    Clock::TimerId timer = 0;
  };
  auto call = std::make_shared<Call>();
  call->done = std::move(done);
  const auto answer = [this, call](const NodeSnapshot& node) {
    NodeStatus status = status_of(node);
    NodeFacts facts = facts_behind(status, settings_);
    facts.requires_tls = services_.access().view().policy().tls;
    if (certificates_) facts.certificate = certificates_->faults();
    status.problems = find_problems(node, facts, settings_);
    std::exchange(call->done, nullptr)(std::move(status));
  };
  call->timer = clock_.call_after(kStatusLimit, [this, alive = std::weak_ptr(alive_), call, answer] {
    if (!alive.expired() && call->done) answer(node_snapshot());
  });
  collect(with_groups, [this, call, answer](NodeSnapshot node) {
    find_stuck_groups(std::move(node), [this, call, answer](const NodeSnapshot& whole) {
      if (!call->done) return;
      clock_.cancel(call->timer);
      answer(whole);
    });
  });
}

/// A position that has not moved is stuck only if the next record has waited as long: on a quiet topic it may
/// have come just now.
void ShardUnit::find_stuck_groups(NodeSnapshot node, UniqueFunction<void(const NodeSnapshot&)> done) {
  std::vector<ListOffsetsPart> questions;
  for (const UnmovedPosition& unmoved : node.groups.unmoved)
    questions.push_back({{unmoved.topic, {}},
                         unmoved.partition,
                         OffsetQuery::at_time,
                         clock_.wall().count() - settings_.groups_stuck_ms,
                         std::nullopt});
  if (questions.empty()) return done(node);
  services_.list_offsets(nullptr, std::move(questions), Isolation::read_uncommitted, kStuckLimit,
                         [node = std::move(node), done = std::move(done)](const auto& answers) mutable {
                           std::vector<UnmovedPosition> stuck;
                           for (std::size_t nth = 0; nth < answers.size(); ++nth) {
                             const Offset recent = answers[nth].offset;
                             UnmovedPosition& unmoved = node.groups.unmoved[nth];
                             if (!answers[nth].error && (recent.value < 0 || recent > unmoved.position))
                               stuck.push_back(std::move(unmoved));
                           }
                           node.groups.unmoved = std::move(stuck);
                           done(node);
                         });
}

}  // namespace sluice::broker
