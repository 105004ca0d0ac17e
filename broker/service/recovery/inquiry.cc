#include "broker/service/recovery/inquiry.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "broker/archive/series.h"
#include "broker/core/cluster/cluster_words.h"
#include "broker/service/archive/archive_rows.h"
#include "broker/service/archive/archive_service.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/recovery/member_poll.h"

namespace sluice::broker {
namespace {

/// An election, or the restart of a node, takes less.
constexpr Nanos kLostAfter = std::chrono::seconds(10);

class Inquiry : public std::enable_shared_from_this<Inquiry> {
 public:
  using Done = UniqueFunction<void(Result<std::vector<PlannedRestart>>)>;

  Inquiry(ServiceContext& context, RecoverOrder order, RowAttributes author, Done done)
      : context_(context), order_(std::move(order)), author_(std::move(author)), done_(std::move(done)) {}

  void begin(const Result<void>& has_newest_rows) {
    if (!has_newest_rows)
      return refuse(
          "the controller has no majority. Start more nodes, or else stop all, and use `sluiced recover` with --from "
          "or --archive");
    if (auto allowed = check_formats(context_, kArchiveFormats, Errc::invalid_argument, "`cluster recover`"); !allowed)
      return refuse(allowed.error().message + ". `sluiced recover` works without that");
    for (const NodeId node : order_.lost)
      if (!view_.node_rows().contains(node))
        return done_(fail(Errc::not_found,
                          fmt::format("there is no node {}; `sluice cluster status` lists the nodes", node.value)));
    for (const RaftGroupId group : order_.accepted)
      if (view_.group_row(group) == nullptr)
        return refuse(fmt::format("--accept-lost: the cluster has no group {}", group.value));
    read_archive();
    poll();
  }

 private:
  void refuse(std::string why) { done_(fail(Errc::invalid_argument, std::move(why))); }
  bool is_gone(NodeId node) const {
    return order_.lost.contains(node) ||
           (view_.node_rows().contains(node) && view_.node_rows().at(node).state == NodeState::removed);
  }

  void read_archive() {
    archive::Workers* const workers = context_.service<ArchiveService>().workers();
    const auto name = archive::ManifestName::parse(archive_row(context_).last_manifest());
    if (workers == nullptr || !name) return;
    series_ = name->series;
    manifest_ = fail(Errc::timed_out, "it does not answer");
    workers->run(
        archive::Workers::Lane::control,
        [name = *name](archive::Site& site) { return archive::read_manifest(site, name); },
        [weak = weak_from_this()](Result<pb::ArchiveManifest> read) {
          if (const auto self = weak.lock()) self->manifest_ = std::move(read);
        });
  }

  void poll() {
    poll_members(context_, {}, order_.lost,
                 [self = shared_from_this()](const MemberPoll& answers) { self->take(answers); });
  }

  std::string text_of(NodeId node) const {
    const NodeInfo& row = view_.node_rows().at(node);
    return fmt::format("node {} at {}:{}", node.value, row.peer_host, row.peer_port);
  }

  /// Ids follow the order of joining, so operators confuse them with the numbers of their machines.
  std::string objection(const MemberPoll& answers) const {
    std::vector<std::string> down;
    for (const auto& [id, row] : view_.node_rows())
      if (view_.is_down(id) && row.state != NodeState::removed) down.push_back(text_of(id));
    for (const auto& [node, answer] : answers.nodes)
      for (const NodeId lost : order_.lost)
        if (lost == node || std::ranges::count(answer.reached(), lost.value) > 0)
          return fmt::format(
              "{} still answers, so it is not lost. {}{}", text_of(lost),
              down.empty() ? "No node is down; `sluice node remove` removes a living one" : "These are down: ",
              fmt::join(down, ", "));
    if (answers.silent.empty()) return {};
    return fmt::format("{} does not answer, and may have the newest records; start it, or name it with --lost, too",
                       text_of(answers.silent.front()));
  }

  void take(const MemberPoll& answers) {
    const SteadyTime now = context_.clock.steady();
    const std::string why = objection(answers);
    // A node may lag, and a link to a machine without power needs some time to end.
    if (!why.empty() && now - began_ > std::chrono::seconds(3)) return refuse(why);
    bool is_sure = why.empty() && manifest_.has_value();
    for (const NodeId node : order_.lost)
      is_sure &= view_.node_rows().at(node).state == NodeState::removed ||
                 (view_.is_down(node) && !view_.went_down_after(node, now - kLostAfter));
    std::vector<PlannedRestart> closing;
    for (const auto& [group, row] : view_.group_rows()) {
      if (!why.empty() || group == kControllerGroup) continue;
      // A leader takes a moment to notice that its majority is gone.
      if (!row.is_closed() && answers.is_led(group) && (is_sure || now - began_ > kLostAfter / 2)) led_.insert(group);
      const std::vector<NodeId> voters = view_.replicas(group, context_.options.node).voters;
      const auto is_lost = std::bind_front(&Inquiry::is_gone, this);
      if (row.is_closed() ? !is_gone(row.restart->source) : led_.contains(group) || order_.lost.empty()) continue;
      closing.push_back({group, restart_of(group, row)});
      is_sure &= row.is_closed() || 2 * std::ranges::count_if(voters, is_lost) >= std::ssize(voters);
    }
    if (is_sure || now - began_ > kLostAfter) return decide(answers, closing);
    context_.clock.call_after(Millis(250), [self = shared_from_this()] { self->poll(); });
  }

  GroupRestart restart_of(RaftGroupId group, const GroupRow& row) const {
    GroupRestart restart = row.restart.value_or(GroupRestart());
    restart.is_closed = true;
    restart.source = {};
    const auto nth = static_cast<int>(group.value);
    if (!manifest_ || nth >= manifest_->groups().size()) return restart;
    const pb::PartSummary kept = part_of(restart), &last = manifest_->groups()[nth].finished();
    if (std::pair(last.term(), last.index()) <= std::pair(kept.term(), kept.index())) return restart;
    restart.series = series_;
    restart.part = last.SerializeAsString();
    return restart;
  }

  /// Two nodes acknowledge a write from one disk.
  bool ends_failover() const {
    const auto is_member = [](const auto& row) { return row.second.state == NodeState::member; };
    const auto stays = [&](const auto& row) { return is_member(row) && !is_gone(row.first); };
    return std::cmp_greater_equal(std::ranges::count_if(view_.node_rows(), is_member), kMostVoters) &&
           std::cmp_less(std::ranges::count_if(view_.node_rows(), stays), kMostVoters);
  }

  void decide(const MemberPoll& answers, const std::vector<PlannedRestart>& closing) {
    std::vector<PlannedRestart> plan = choose_sources(context_, answers, closing);
    std::vector<std::uint32_t> doubtful;
    std::string topics;
    for (const auto& [group, restart, last_ms] : plan) {
      if (!order_.dry_run && !order_.shown.contains(group))
        return refuse(fmt::format("group {} has lost its leader meanwhile; run the command again", group.value));
      if ((manifest_ && restart.from != GroupRestart::From::nothing) || order_.accepted.contains(group) ||
          topics_text(view_, group).empty())
        continue;
      doubtful.push_back(group.value);
      if (doubtful.size() <= 8)
        topics += fmt::format(" Group {} has partitions of {}.", group.value, topics_text(view_, group));
    }
    if (!doubtful.empty())
      return refuse(fmt::format("{}{} --accept-lost {} gives these records up",
                                manifest_ ? "some Raft groups have no copy on the other nodes, or in an archive."
                                          : fmt::format("the archive may have newer records, but can't be read: {}.",
                                                        manifest_.error().message),
                                topics, fmt::join(doubtful, ",")));
    for (const auto& [group, row] : view_.group_rows()) {
      if (!row.is_closed() || is_gone(row.restart->source)) continue;
      const PlannedRestart known{group, *row.restart,
                                 row.restart->from == GroupRestart::From::part ? part_of(*row.restart).time_ms() : 0};
      plan.push_back(row.restart->source == NodeId() ? choose_sources(context_, answers, {known}).front() : known);
    }
    if (plan.empty() && ends_failover())
      return refuse(
          "all Raft groups have their majority, and fewer than three nodes would remain. Let another node join, and "
          "then run `sluice node remove`");
    std::ranges::sort(plan, {}, &PlannedRestart::group);
    if (order_.dry_run) return done_(std::move(plan));
    std::vector<TableWrite> writes;
    for (const PlannedRestart& one : closing) {
      GroupRow row = *view_.group_row(one.group);
      row.first = false;
      row.restart = one.restart;
      writes.push_back({group_row_key(one.group), encode_group_row(row), row.revision});
    }
    const auto self = shared_from_this();
    context_.service<TableClient>().update(
        kClusterTable,
        [self, writes, restarts = !plan.empty()](const TableState& table) {
          return self->with_removals(table, writes, restarts);
        },
        [self, plan](const Result<std::uint64_t>& written) {
          self->done_(written.map([&](std::uint64_t) { return plan; }));
        });
  }

  Result<std::vector<TableWrite>> with_removals(const TableState& table, std::vector<TableWrite> writes,
                                                bool restarts) const {
    for (const TableWrite& write : writes)
      if (table.find(write.key)->revision != write.expected_revision)
        return fail(Errc::not_ready, "the groups have changed; retry");
    pb::RecoveryRow recovery = recovery_row(context_);
    if (recovery.opened_ms() != 0) recovery.Clear();
    recovery.set_needs_operator(false);
    recovery.set_progress("");
    for (const RaftGroupId group : order_.accepted)
      if (std::ranges::count(recovery.accepted(), group.value) == 0) recovery.add_accepted(group.value);
    for (const NodeId id : order_.lost) {
      NodeInfo node = view_.node_rows().at(id);
      if (std::exchange(node.state, NodeState::removed) == NodeState::removed) continue;
      writes.push_back({node_row_key(id), encode_node_row(node), {}, author_});
      recovery.set_wanted_nodes(std::max(recovery.wanted_nodes(), 1U) - 1);
    }
    writes.push_back(
        {std::string(kNodeChangesKey), encode_number_row(static_cast<std::int64_t>(table.revision())), {}});
    if (restarts) writes.push_back({std::string(kRecoveryKey), recovery.SerializeAsString(), {}});
    return writes;
  }

  ServiceContext& context_;
  const ClusterView& view_ = context_.view;
  const RecoverOrder order_;
  const RowAttributes author_;
  Done done_;
  const SteadyTime began_ = context_.clock.steady();
  std::string series_;
  Result<pb::ArchiveManifest> manifest_;  ///< empty without an archive
  std::set<RaftGroupId> led_;
};

}  // namespace

void recover_groups(ServiceContext& context, RecoverOrder order, RowAttributes author,
                    UniqueFunction<void(Result<std::vector<PlannedRestart>>)> done) {
  if (context.nodes == nullptr)
    return done(
        fail(Errc::invalid_argument, "this is a single node; `sluiced recover --archive` restores its lost data"));
  catch_up_view(context,
                std::bind_front(&Inquiry::begin, std::make_shared<Inquiry>(context, std::move(order), std::move(author),
                                                                           std::move(done))));
}

}  // namespace sluice::broker
