// The calls of Admin for consumer groups. See sluice/admin.h.
#include <algorithm>
#include <map>
#include <set>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/native/groups.pb.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {

constexpr NoHandle kNoGroupAdmin{"Admin", "Client::admin()"};

/// One list_groups() call. Each node lists the groups that it coordinates. A coordinator that moves meanwhile may be
/// in no list, so the call ends only when the leaders have stayed the same. The loop's thread.
struct AskingGroups : std::enable_shared_from_this<AskingGroups> {
  void ask() {
    core->cluster.ask(
        FrameKind::layout, std::make_shared<pb::Layout>(), true, deadline,
        [self = shared_from_this()](Result<native::Frame> answer) {
          if (!answer) return self->done(answer.error());
          pb::LayoutReply reply;
          if (auto parsed = parse_header(*answer, reply); !parsed) return self->done(to_public(parsed.error()));
          if (!self->leaders.empty() && self->leaders == reply.group_leaders()) return self->finish();
          self->leaders = reply.group_leaders();
          self->is_of_cluster = reply.nodes_size() > 1;
          for (const std::int32_t leader : reply.group_leaders()) self->nodes.emplace(leader);
          if (self->nodes.erase(NodeId()) > 0 && !reply.coordinators_ready() && self->needs_all)
            return self->done(make_error(ErrorCode::not_ready, "some groups have no coordinator at the moment", true));
          if (self->nodes.empty()) self->nodes.emplace();
          self->ask_next();
        });
  }
  void finish() {
    std::vector<GroupInfo> all;
    all.reserve(groups.size());
    for (auto& [name, group] : groups) all.push_back(std::move(group));
    done(std::move(all));
  }
  void ask_next() {
    if (nodes.empty()) return is_of_cluster && !leaders.empty() ? ask() : finish();
    // The node may have died a moment ago. Then the list begins again, with the new coordinators.
    const NodeId node = nodes.extract(nodes.begin()).value();
    const SteadyTime until =
        node == NodeId() ? deadline : std::min(deadline, core->runtime->clock().steady() + patience);
    core->cluster.ask({.node = node},
                      {FrameKind::list_groups, std::make_shared<pb::ListGroups>(), true, until, native::kFeatureGroups},
                      [self = shared_from_this(), until](Result<native::Frame> answer) {
                        if (!answer && answer.error().retriable && until < self->deadline) {
                          self->patience *= 2;
                          self->nodes.clear();
                          self->leaders.clear();
                          return self->ask();
                        }
                        if (!answer) return self->done(answer.error());
                        pb::GroupList reply;
                        if (auto parsed = parse_header(*answer, reply); !parsed)
                          return self->done(to_public(parsed.error()));
                        for (const auto& told : reply.groups())
                          self->groups[told.name()] = {told.name(), told.state(), told.members()};
                        self->ask_next();
                      });
  }

  std::shared_ptr<Core> core;
  SteadyTime deadline;
  UniqueFunction<void(Result<std::vector<GroupInfo>>)> done;
  Nanos patience = std::chrono::seconds(1);
  std::vector<std::int32_t> leaders = {};  ///< of the Raft groups, when the nodes were chosen
  bool is_of_cluster = false, needs_all = true;
  std::set<NodeId> nodes = {};  ///< that are still to be asked
  std::map<std::string, GroupInfo> groups = {};
};

Pending<std::vector<GroupInfo>> ask_for_groups(const std::shared_ptr<Core>& core, bool needs_all,
                                               Admin::Timeout timeout) {
  auto pending = core->pending<std::vector<GroupInfo>>();
  core->post([core, needs_all, timeout, done = pending.finisher()] {
    const auto asking = std::make_shared<AskingGroups>();
    asking->core = core;
    asking->deadline = core->deadline(timeout);
    asking->done = done;
    asking->needs_all = needs_all;
    asking->ask();
  });
  return pending;
}

}  // namespace

Pending<std::vector<GroupInfo>> Admin::list_groups(Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  return ask_for_groups(impl_->core, true, timeout);
}

Pending<std::vector<GroupInfo>> Admin::list_served_groups(Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  return ask_for_groups(impl_->core, false, timeout);
}

Pending<GroupDescription> Admin::describe_group(std::string name, Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::DescribeGroup>();
  question->set_name(name);
  return impl_->ask<GroupDescription, pb::GroupDescription>(
      FrameKind::describe_group, question, true, timeout,
      [](const pb::GroupDescription& reply) -> Result<GroupDescription> {
        GroupDescription group;
        group.state = reply.state();
        for (const auto& told : reply.members())
          group.members.push_back({told.id(), told.instance(), told.client(), told.host(),
                                   told.connection().empty() ? "unknown" : told.connection()});
        group.muted = reply.muted();
        for (const std::string& topic : reply.missing_topics()) group.missing_topics.push_back(topic);
        for (const auto& told : reply.history())
          group.history.push_back({told.time_ms(), told.event(), told.text(), told.member(), told.host()});
        group.joins = reply.joins();
        group.leaves = reply.leaves();
        group.restarts = reply.restarts();
        for (const auto& told : reply.transactions())
          group.transactions.push_back({told.id(), told.owner(), told.age_ms()});
        for (const auto& told : reply.partitions()) {
          GroupPartition& entry = group.partitions.emplace_back();
          entry.partition = {told.topic(), told.partition()};
          if (told.member() >= 0 && told.member() < reply.members_size())
            entry.member = static_cast<std::size_t>(told.member());
          entry.position = told.position();
          entry.committed_ms = told.committed_ms();
          entry.since_ms = told.since_ms();
          entry.start_offset = told.start_offset();
          entry.end_offset = told.end_offset();
          if (told.has_committed_end()) entry.committed_end = told.committed_end();
          entry.aborted_before_start = told.aborted_before_start();
          entry.metadata = told.metadata();
        }
        return group;
      },
      native::kFeatureGroups, {name});
}

Pending<void> Admin::set_group_positions(std::string name, std::vector<GroupPosition> positions,
                                         Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::GroupCommit>();
  question->set_group(name);
  for (const GroupPosition& position : positions) {
    auto* into = question->add_parts();
    into->set_topic(position.partition.topic);
    into->set_partition(position.partition.partition);
    into->set_offset(position.offset);
    into->set_metadata(position.metadata);
  }
  return impl_->ask<void, pb::GroupCommitted>(FrameKind::group_commit, question, true, timeout,
                                              [](const pb::GroupCommitted& reply) -> Result<void> {
                                                for (const auto& part : reply.parts())
                                                  if (part.has_error()) return to_public(part.error());
                                                return {};
                                              },
                                              native::kFeatureGroups, {name});
}

Pending<void> Admin::move_group_positions(std::string name, std::vector<GroupPosition> positions,
                                          Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::ChangeGroup>();
  question->set_name(name);
  for (const GroupPosition& position : positions) {
    auto* into = question->add_positions();
    into->set_topic(position.partition.topic);
    into->set_partition(position.partition.partition);
    into->set_offset(position.offset);
  }
  return impl_->ask<void, pb::Done>(FrameKind::change_group, question, false, timeout,
                                    [](const pb::Done&) { return Result<void>(); }, native::kFeatureGroupChanges,
                                    {name});
}

Pending<void> Admin::check_group_rights(std::string name, const std::vector<std::string>& topics,
                                        Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::ChangeGroup>();
  question->set_name(std::move(name));
  question->set_check_rights(true);
  for (const std::string& topic : topics) {
    auto* into = question->add_positions();
    into->set_topic(topic);
    into->set_offset(-1);  // no node would store this
  }
  return impl_->ask<void, pb::Done>(
      FrameKind::change_group, question, true, timeout, [](const pb::Done&) { return Result<void>(); },
      native::kFeatureGroupChanges);
}

Pending<void> Admin::remove_group_member(std::string name, std::string member, Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::ChangeGroup>();
  question->set_name(name);
  question->set_remove_member(std::move(member));
  return impl_->ask<void, pb::Done>(FrameKind::change_group, question, false, timeout,
                                    [](const pb::Done&) { return Result<void>(); }, native::kFeatureGroupChanges,
                                    {name});
}

Pending<void> Admin::set_group_muted(std::string name, bool muted, Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::ChangeGroup>();
  question->set_name(name);
  question->set_muted(muted);
  return impl_->ask<void, pb::Done>(FrameKind::change_group, question, true, timeout,
                                    [](const pb::Done&) { return Result<void>(); }, native::kFeatureGroupChanges,
                                    {name});
}

Pending<void> Admin::delete_group(std::string name, Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::DeleteGroup>();
  question->set_name(name);
  return impl_->ask<void, pb::Done>(FrameKind::delete_group, question, false, timeout,
                                    [](const pb::Done&) { return Result<void>(); }, native::kFeatureGroups, {name});
}

Pending<void> Admin::delete_group_positions(std::string name, std::vector<std::string> topics, Timeout timeout) const {
  if (!impl_) return kNoGroupAdmin;
  auto question = std::make_shared<pb::DeleteGroup>();
  question->set_name(name);
  for (std::string& topic : topics) question->add_topics(std::move(topic));
  if (topics.empty())  // the node would delete the group
    return impl_->core->refuse<void>(make_error(ErrorCode::invalid_argument, "no topic is named"));
  return impl_->ask<void, pb::Done>(FrameKind::delete_group, question, false, timeout,
                                    [](const pb::Done&) { return Result<void>(); }, native::kFeatureGroups, {name});
}

}  // namespace sluice
