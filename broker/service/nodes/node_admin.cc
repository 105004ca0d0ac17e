#include "broker/service/nodes/node_admin.h"

#include <fmt/ranges.h>

#include <chrono>
#include <utility>
#include <vector>

#include "broker/core/cluster/levels.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/archive/archive_service.h"
#include "broker/service/balance/balancer.h"
#include "broker/service/cluster/on_shard.h"
#include "broker/service/nodes/quorum.h"
#include "broker/service/tables/row_checks.h"
#include "broker/shard/shard.h"
#include "protocol/base/log_level.h"

namespace sluice::broker {

namespace {

constexpr Millis kNodeCallLimit = std::chrono::seconds(10);
constexpr Millis kLongestLogLevel = std::chrono::days(365);

/// Returns the value of the node's row; nullopt: the row is to be removed.
Result<std::optional<std::string>> plan_log_level(const ServiceContext& context, const LogLevelRequest& request) {
  const auto node = context.view.node_rows().find(request.node);
  if (node == context.view.node_rows().end() || node->second.state == NodeState::removed)
    return fail(Errc::not_found,
                fmt::format("there is no node {}; `sluice cluster status` lists the nodes", request.node.value));
  if (!request.level) return std::optional<std::string>();
  const auto level = log_level_named(*request.level);
  if (!level)
    return fail(Errc::config, fmt::format("a log level can't be '{}': it is one of {}", request.level->substr(0, 100),
                                          fmt::join(kLogLevelNames, ", ")));
  if (request.lasts < Millis(0) || request.lasts > kLongestLogLevel)
    return fail(Errc::config, "the time of a log level is at most 365 days; leave it out for a level without an end");
  if (request.node != context.options.node && node->second.level < kLevelOfLiveSettings)
    return fail(
        Errc::config,
        fmt::format("node {} runs an older release, which takes its log level only at a start; upgrade it first",
                    request.node.value));
  const std::int64_t until_ms = request.lasts == Millis(0) ? 0 : (context.cluster_time() + request.lasts).count();
  return std::optional(encode_log_level_row({*level, until_ms}));
}

/// On the controller's shard.
void write_log_level(ServiceContext& context, const LogLevelRequest& request, const RowAttributes& attributes,
                     UniqueFunction<void(Result<void>)> done) {
  auto& tables = context.service<TableClient>();
  tables.update(
      kClusterTable,
      [&context, &tables, request, attributes](const TableState& table) -> Result<std::vector<TableWrite>> {
        auto value = plan_log_level(context, request);
        if (!value) return fail(value.error());
        TableWrite write{log_level_key(request.node), std::move(*value), {}};
        const TableRow* const row = table.find(write.key);
        if (request.validate_only || (row == nullptr ? !write.value : write.value == row->value))
          return std::vector<TableWrite>();
        if (tables.keeps_attributes()) write.attributes = attributes;
        return std::vector{std::move(write)};
      },
      [done = std::move(done)](const Result<std::uint64_t>& written) mutable {
        done(written.map([](std::uint64_t) {}));
      });
}

}  // namespace

NodeAdmin::NodeAdmin(ServiceContext& context, TableClient& tables) : context_(context) {
  add_quorum_handler(context);
  tables.follow(kClusterTable, [this](const std::string& key, const std::optional<std::string>& value, std::uint64_t) {
    if (!key.starts_with(kLogLevelKeys)) return;
    rows_.erase(key);
    if (const auto row = decode_log_level_row(value.value_or(""))) rows_.emplace(key, *row);
    apply_log_level();
  });
}

/// A node that joins a cluster starts again in the same process, without its rows.
NodeAdmin::~NodeAdmin() {
  if (applied_) override_log_level(std::nullopt);
}

void NodeAdmin::set_log_level(const CallerPtr& caller, LogLevelRequest request,
                              UniqueFunction<void(Result<void>)> done) {
  on_shard_of(context_, kControllerGroup, kNodeCallLimit, std::move(done),
              [request = std::move(request), attributes = attributes_of(*caller)](ServiceContext& there, auto answer) {
                write_log_level(there, request, attributes, std::move(answer));
              });
}

std::optional<LogLevelRow> NodeAdmin::log_level(NodeId node) const {
  const auto found = rows_.find(log_level_key(node));
  if (found == rows_.end()) return std::nullopt;
  const LogLevelRow& row = found->second;
  return row.until_ms == 0 || context_.cluster_time().count() < row.until_ms ? std::optional(row) : std::nullopt;
}

void NodeAdmin::apply_log_level() {
  if (context_.id != context_.shard_of(kControllerGroup)) return;
  const NodeId self = context_.options.node;
  const auto row = log_level(self);
  const auto level = row ? std::optional(row->level) : std::nullopt;
  if (std::exchange(applied_, level) == level) return;
  override_log_level(level);
  // This line is written at any level, because it explains why others come or stay away.
  log_line(LogLevel::info, level ? fmt::format("the log level is {}; `sluice node log-level {} --end` ends that",
                                               log_level_name(*level), self.value)
                                 : "the setting log_level applies again");
}

bool NodeAdmin::finds_stored_groups() const {
  if (has_stored_groups_ || context_.shard == nullptr) return false;
  const TopicId topic = coordinator_topic_id(kGroupsTopic).value_or(TopicId());
  for (const auto& replica : context_.shard->replicas())
    for (std::int32_t index = 0; index < kCoordinatorPartitions; ++index)
      if (const Partition* const partition = replica->find({topic, PartitionIndex(index)});
          partition != nullptr && partition->state.end_offset() > Offset(0))
        return true;
  return false;
}

void NodeAdmin::describe_quorum(const CallerPtr&, UniqueFunction<void(Quorum)> done) {
  on_shard_of(context_, kControllerGroup, kNodeCallLimit, std::move(done), &ask_for_quorum);
}

/// The limit ends before that of a survey's round.
void NodeAdmin::describe_balance(const CallerPtr&, UniqueFunction<void(ToldBalance)> done) {
  constexpr Millis kLimit{900};
  auto explained = [done = std::move(done)](ToldBalance told) mutable {
    if (told.error && told.error->code != Errc::not_ready) told.error->message = "the controller has not answered";
    done(std::move(told));
  };
  on_shard_of<ToldBalance>(
      context_, kControllerGroup, kLimit, std::move(explained), [](ServiceContext& there, auto answer) {
        if (!there.view.leadership(kControllerGroup).ready)
          return answer({Error{Errc::not_ready, "this node reaches no controller"}});
        if (there.view.level() < kLevelOfGroupRows && there.view.member_count() > kMostVoters) {
          ToldBalance told;
          told.report.notes.emplace_back(
              "Each node has every group until the upgrade is finished. `sluice cluster upgrade` shows how far it is.");
          return answer(std::move(told));
        }
        ask_balance(there, [answer = std::move(answer)](Result<BalanceReport> report) mutable {
          answer(report ? ToldBalance{std::nullopt, *std::move(report)} : ToldBalance{report.error()});
        });
      });
}

void NodeAdmin::describe_archive(const CallerPtr&, UniqueFunction<void(ArchiveStatus)> done) {
  ask_archive_status(context_, std::move(done));
}

}  // namespace sluice::broker
