// See sluice/admin.h.
#include "client/core/platform/admin.h"

#include <algorithm>

#include "client/core/no_handle.h"
#include "client/core/positions.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/base/utf8.h"
#include "protocol/native/status.pb.h"
#include "protocol/native/values.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {

std::uint32_t timeout_field(const Core& core, std::chrono::milliseconds timeout) {
  return static_cast<std::uint32_t>(core.limit(timeout).count());
}

TopicInfo to_info(const pb::TopicLayout& told) {
  TopicInfo info;
  info.name = told.name();
  if (auto id = native::to_topic_id(told.topic_id())) info.id = id->hex();
  info.memory = told.storage() == pb::STORAGE_MEMORY;
  for (const auto& partition : told.partitions())
    info.partitions.push_back({partition.leader_node(), partition.leader_epoch()});
  for (const auto& setting : told.settings()) info.settings.push_back({setting.name(), setting.value()});
  return info;
}

template <class Told>
std::optional<Error> error_of(const Told& told) {
  if (!told.has_error()) return std::nullopt;
  return to_public(told.error());
}

DiskRoom to_room(const pb::StatusReply::Disk& told) { return {told.free_bytes(), told.total_bytes()}; }

BrokerProblem to_problem(const pb::StatusReply::Problem& told) {
  return {told.code(), told.severity() == pb::StatusReply::ERROR, told.text(), told.advice()};
}

BrokerStatus to_status(const pb::StatusReply& told) {
  BrokerStatus status;
  status.version = told.version();
  status.uptime = std::chrono::milliseconds(told.uptime_ms());
  status.shards = told.shards();
  status.topics = told.topics();
  status.partitions = told.partitions();
  if (told.has_disk()) status.disk = to_room(told.disk());
  if (told.has_journal_disk()) status.journal_disk = to_room(told.journal_disk());
  if (told.has_journal()) status.journal = {told.journal().used_bytes(), told.journal().capacity_bytes()};
  if (told.has_connections()) status.connections = {told.connections().kafka(), told.connections().native()};
  status.max_connections = told.max_connections();
  status.max_partitions = told.max_partitions();
  status.memory_bytes = told.memory_bytes();
  status.memory_budget_bytes = told.memory_budget_bytes();
  for (const auto& problem : told.problems()) status.problems.push_back(to_problem(problem));
  return status;
}

constexpr NoHandle kNoAdmin{"Admin", "Client::admin()"};
constexpr std::size_t kOffsetsPart = 32;  ///< of a part of OFFSETS, at most, beside its topic's name

/// One offsets() call: as many questions at a time as a node takes in one header. The loop's thread.
struct AskingOffsets : std::enable_shared_from_this<AskingOffsets> {
  void ask() {
    core->cluster.connect(NodeId(0), deadline, [self = shared_from_this()](Result<ConnectionPtr> connection) {
      if (!connection) return self->done(connection.error());
      self->ask_next((*connection)->welcome().max_header_bytes());
    });
  }
  void ask_next(std::size_t most_header) {
    auto question = std::make_shared<pb::Offsets>();
    std::size_t header = 0;
    for (std::size_t at = answers.size(); at < queries.size(); ++at) {
      const OffsetQuery& query = queries[at];
      header += query.partition.topic.size() + kOffsetsPart;
      if (question->parts_size() != 0 && (header > most_header || query.uncommitted != question->uncommitted())) break;
      question->set_uncommitted(query.uncommitted);
      auto* into = question->add_parts();
      into->set_topic(query.partition.topic);
      into->set_partition(query.partition.partition);
      fill_position(*into->mutable_position(), query.position);
    }
    core->cluster.ask(FrameKind::offsets, question, true, deadline,
                      [self = shared_from_this(), asked = question->parts_size()](Result<native::Frame> answer) {
                        if (!answer) return self->done(answer.error());
                        self->take(*answer, asked);
                      });
  }
  void take(const native::Frame& answer, int asked) {
    pb::OffsetsReply reply;
    if (auto parsed = parse_header(answer, reply); !parsed) return done(to_public(parsed.error()));
    if (reply.parts_size() != asked)
      return done(make_error(ErrorCode::malformed, "OFFSETS_REPLY does not answer what was asked"));
    for (const auto& told : reply.parts()) {
      OffsetAnswer& found = answers.emplace_back();
      found.partition = queries[answers.size() - 1].partition;
      found.error = error_of(told);
      if (found.error) continue;
      found.offset = told.offset();
      found.timestamp_ms = told.timestamp_ms();
    }
    if (answers.size() < queries.size()) return ask();
    done(std::move(answers));
  }

  std::shared_ptr<Core> core;
  std::vector<OffsetQuery> queries;
  SteadyTime deadline;
  UniqueFunction<void(Result<std::vector<OffsetAnswer>>)> done;
  std::vector<OffsetAnswer> answers = {};
};

/// One topic_usage() call: page after page. The loop's thread.
struct AskingUsage : std::enable_shared_from_this<AskingUsage> {
  void ask() {
    core->cluster.ask(FrameKind::topic_usage, question, true, deadline,
                      [self = shared_from_this()](Result<native::Frame> answer) {
                        if (!answer) return self->done(answer.error());
                        self->take(*answer);
                      });
  }
  void take(const native::Frame& answer) {
    pb::TopicUsageReply reply;
    if (auto parsed = parse_header(answer, reply); !parsed) return done(to_public(parsed.error()));
    for (const auto& told : reply.topics()) {
      // Names that ascend also bound how many pages there can be.
      if (told.name() <= question->after() || told.name().size() > TopicPattern::kMostBytes)
        return done(make_error(ErrorCode::malformed, "TOPIC_USAGE_REPLY is out of order"));
      question->set_after(told.name());
      topics.push_back({told.name(), told.records(), told.size_bytes(), told.newest_ms(), error_of(told),
                        told.has_gaps(), told.missing_partitions()});
    }
    if (reply.more() && reply.topics_size() != 0) return ask();
    done(std::move(topics));
  }

  std::shared_ptr<Core> core;
  std::shared_ptr<pb::TopicUsage> question;
  SteadyTime deadline;
  UniqueFunction<void(Result<std::vector<TopicUsage>>)> done;
  std::vector<TopicUsage> topics = {};
};

/// One delete_topic() call. It deletes by id, because a paused node may carry the request out after the call has
/// timed out, when the name has a new topic. The loop's thread.
struct DeletingTopic : std::enable_shared_from_this<DeletingTopic> {
  /// Sends the name in place of the id, to keep the order with a creation of this client.
  void hurry() {
    meets_creation = true;
    if (!is_sent) remove({});
  }
  void look_up() {
    if (meets_creation) return;
    auto layout = std::make_shared<pb::Layout>();
    layout->add_names(name);
    Cluster::Question question{FrameKind::layout, layout, true, deadline};
    question.first_asked = core->runtime->clock().steady() - std::chrono::hours(1);  // so it waits for no leaders
    core->cluster.ask(
        Cluster::Addressee{}, std::move(question), [self = shared_from_this()](Result<native::Frame> answer) {
          if (self->meets_creation) return;
          if (!answer) return self->done(answer.error());
          pb::LayoutReply reply;
          if (auto parsed = parse_header(*answer, reply); !parsed) return self->done(to_public(parsed.error()));
          if (reply.errors_size() != 0 && to_public(reply.errors(0)).code == ErrorCode::unknown_topic) {
            self->awaits_other = reply.errors(0).retry_after_ms() != 0;
            return self->awaits_other ? self->look_up_later("the topic is still being deleted")
                                      : self->done(to_public(reply.errors(0)));
          }
          if (self->awaits_other) return self->deny();  // the name has a new topic already
          self->remove(reply.topics_size() != 0 ? std::string(reply.topics(0).topic_id()) : std::string());
        });
  }
  /// Without an id it sends the name, so that a refusal names the topic and the missing right.
  void remove(const std::string& id) {
    is_sent = true;
    auto question = std::make_shared<pb::DeleteTopic>();
    id.empty() ? question->set_name(name) : question->set_topic_id(id);
    question->set_timeout_ms(timeout_ms);
    core->cluster.ask(FrameKind::delete_topic, question, false, deadline,
                      [self = shared_from_this(), by_id = !id.empty()](Result<native::Frame> answer) {
                        if (answer) return self->done(Result<void>());
                        const ErrorCode code = answer.error().code;
                        if (by_id && !self->meets_creation && code == ErrorCode::unauthorized) return self->remove({});
                        if (code != ErrorCode::unknown_topic_id) return self->done(answer.error());
                        if (self->meets_creation) return self->deny();
                        self->is_sent = false;
                        // The node lags, or somebody else was faster.
                        self->look_up_later("the node did not learn the topic's present id in time");
                      });
  }
  void look_up_later(const char* why_too_late) {
    constexpr Nanos kPause = std::chrono::milliseconds(50);
    Clock& clock = core->runtime->clock();
    if (clock.steady() + kPause >= deadline) return done(make_error(ErrorCode::timed_out, why_too_late, true));
    clock.call_after(kPause, [self = shared_from_this()] { self->look_up(); });
  }
  void deny() { done(make_error(ErrorCode::unknown_topic, "there is no topic '" + name + "'")); }

  std::shared_ptr<Core> core;
  std::string name;
  SteadyTime deadline{0};
  std::uint32_t timeout_ms = 0;
  bool is_sent = false, meets_creation = false;
  bool awaits_other = false;  ///< an earlier deletion is under way
  UniqueFunction<void(Result<void>)> done;
};

}  // namespace

Pending<TopicInfo> Admin::create_topic(TopicSpec spec, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto question = std::make_shared<pb::CreateTopic>();
  question->set_name(to_utf8(spec.name));  // the broker can then read a wrong name, and answers with its rule
  question->set_partitions(spec.partitions);
  question->set_replication_factor(spec.replication);
  question->set_validate_only(spec.validate_only);
  question->set_restores(spec.restores);
  question->set_most_log_topics(spec.most_log_topics);
  question->set_timeout_ms(timeout_field(*impl_->core, timeout));
  if (spec.compacted && std::ranges::count(spec.settings, "cleanup.policy", &Setting::name) == 0)
    spec.settings.push_back({"cleanup.policy", "compact"});
  for (const Setting& setting : spec.settings) {
    auto* into = question->add_settings();
    into->set_name(setting.name);
    into->set_value(setting.value);
  }
  std::uint64_t features = 0;
  if (std::ranges::any_of(spec.first_offsets, [](std::int64_t offset) { return offset != 0; })) {
    *question->mutable_first_offsets() = spec.first_offsets;
    features = native::kFeatureFirstOffsets;
  }
  auto pending = impl_->core->pending<TopicInfo>();
  impl_->core->post(
      [core = impl_->core, name = std::move(spec.name), question, timeout, features, done = pending.finisher()] {
        std::vector<std::function<void()>> deletions;
        for (auto [at, last] = core->topic_changes.equal_range(name); at != last; ++at)
          if (at->second) deletions.push_back(at->second);
        for (const auto& hurry : deletions) hurry();
        const auto entry = core->topic_changes.emplace(name, nullptr);
        core->cluster.ask(Cluster::Addressee{},
                          {FrameKind::create_topic, question, false, core->deadline(timeout), features},
                          [core, entry, done](Result<native::Frame> answer) {
                            core->topic_changes.erase(entry);
                            if (!answer) return done(answer.error());
                            pb::TopicCreated reply;
                            if (auto parsed = parse_header(*answer, reply); !parsed)
                              return done(to_public(parsed.error()));
                            done(to_info(reply.topic()));
                          });
      });
  return pending;
}

std::vector<TopicInfo> topics_of(const pb::LayoutReply& reply) {
  std::vector<TopicInfo> topics;
  for (const auto& topic : reply.topics()) topics.push_back(to_info(topic));
  std::ranges::sort(topics, {}, &TopicInfo::name);
  return topics;
}

Pending<std::vector<TopicInfo>> Admin::list_topics(std::vector<std::string> names_and_patterns, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto question = std::make_shared<pb::Layout>();
  question->set_all(names_and_patterns.empty());
  question->set_with_settings(true);
  for (const std::string& text : names_and_patterns) {
    auto pattern = TopicPattern::parse(text);
    if (!pattern) return impl_->core->refuse<std::vector<TopicInfo>>(to_public(pattern.error()));
    pattern->is_literal() ? question->add_names(text) : question->add_patterns(text);
  }
  return impl_->ask<std::vector<TopicInfo>, pb::LayoutReply>(
      FrameKind::layout, question, true, timeout, [](const pb::LayoutReply& reply) -> Result<std::vector<TopicInfo>> {
        if (reply.errors_size() != 0) return to_public(reply.errors(0));
        return topics_of(reply);
      });
}

Pending<TopicDescription> Admin::describe_topic(std::string name, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto question = std::make_shared<pb::DescribeTopic>();
  question->set_name(name);
  return impl_->ask<TopicDescription, pb::TopicDescription>(
      FrameKind::describe_topic, question, true, timeout,
      [](const pb::TopicDescription& reply) -> Result<TopicDescription> {
        TopicDescription description;
        description.topic = to_info(reply.topic());
        description.replication = reply.replication_factor();
        for (const auto& told : reply.settings())
          description.settings.push_back(
              {told.name(), told.value(), told.default_value(), told.help(), told.is_default()});
        for (const auto& told : reply.partitions())
          description.partitions.push_back(
              {told.start_offset(), told.end_offset(), told.size_bytes(), error_of(told), told.has_gaps()});
        return description;
      });
}

Pending<std::vector<TopicUsage>> Admin::topic_usage(std::vector<std::string> names_and_patterns,
                                                    Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto asking = std::make_shared<AskingUsage>();
  asking->question = std::make_shared<pb::TopicUsage>();
  for (std::string& text : names_and_patterns) asking->question->add_topics(std::move(text));
  auto pending = impl_->core->pending<std::vector<TopicUsage>>();
  impl_->core->post([core = impl_->core, asking, timeout, done = pending.finisher()] {
    asking->core = core;
    asking->deadline = core->deadline(timeout);
    asking->done = done;
    asking->ask();
  });
  return pending;
}

Pending<void> Admin::alter_topic(std::string name, std::vector<SettingChange> changes, bool validate_only,
                                 Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto question = std::make_shared<pb::AlterTopic>();
  question->set_name(name);
  question->set_validate_only(validate_only);
  question->set_timeout_ms(timeout_field(*impl_->core, timeout));
  for (const SettingChange& change : changes) {
    auto* into = question->add_changes();
    into->set_name(change.name);
    if (change.value) into->set_value(*change.value);
  }
  return impl_->ask<void, pb::Done>(FrameKind::alter_topic, question, true, timeout,
                                    [](const pb::Done&) { return Result<void>(); });
}

Pending<void> Admin::grow_topic(std::string name, std::uint32_t partitions, bool validate_only, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto question = std::make_shared<pb::GrowTopic>();
  question->set_name(name);
  question->set_partitions(partitions);
  question->set_validate_only(validate_only);
  question->set_timeout_ms(timeout_field(*impl_->core, timeout));
  return impl_->ask<void, pb::Done>(FrameKind::grow_topic, question, false, timeout,
                                    [](const pb::Done&) { return Result<void>(); });
}

Pending<void> Admin::delete_topic(std::string name, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto pending = impl_->core->pending<void>();
  impl_->core->post([core = impl_->core, name = std::move(name), timeout, done = pending.finisher()] {
    const auto call = std::make_shared<DeletingTopic>();
    call->core = core;
    call->name = name;
    call->deadline = core->deadline(timeout);
    call->timeout_ms = timeout_field(*core, timeout);
    const auto [first, last] = core->topic_changes.equal_range(name);
    const bool follows_creation = std::any_of(first, last, [](const auto& other) { return !other.second; });
    const auto entry = core->topic_changes.emplace(name, [weak = std::weak_ptr(call)] {
      if (const auto alive = weak.lock()) alive->hurry();
    });
    call->done = [core, entry, done](Result<void> outcome) {
      core->topic_changes.erase(entry);
      done(std::move(outcome));
    };
    follows_creation ? call->hurry() : call->look_up();
  });
  return pending;
}

Pending<std::vector<RecordsDeleted>> Admin::delete_records(std::vector<DeleteBefore> parts, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto question = std::make_shared<pb::DeleteRecords>();
  question->set_timeout_ms(timeout_field(*impl_->core, timeout));
  for (const DeleteBefore& part : parts) {
    auto* into = question->add_parts();
    into->set_topic(part.partition.topic);
    into->set_partition(part.partition.partition);
    if (part.offset) into->set_before(*part.offset);
  }
  return impl_->ask<std::vector<RecordsDeleted>, pb::RecordsDeleted>(
      FrameKind::delete_records, question, true, timeout,
      [parts = std::move(parts)](const pb::RecordsDeleted& reply) -> Result<std::vector<RecordsDeleted>> {
        std::vector<RecordsDeleted> answers;
        for (std::size_t i = 0; i < std::min(parts.size(), static_cast<std::size_t>(reply.parts_size())); ++i) {
          const auto& told = reply.parts(static_cast<int>(i));
          answers.push_back({parts[i].partition, told.start_offset(), error_of(told)});
        }
        return answers;
      });
}

Pending<PartitionDamage> Admin::trim_damaged(TopicPartition partition, bool validate_only, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto question = std::make_shared<pb::DeleteRecords>();
  question->set_timeout_ms(timeout_field(*impl_->core, timeout));
  auto* part = question->add_parts();
  part->set_topic(std::move(partition.topic));
  part->set_partition(partition.partition);
  part->set_before(0);
  part->set_damaged(validate_only ? 1 : 2);
  return impl_->ask<PartitionDamage, pb::RecordsDeleted>(
      FrameKind::delete_records, question, true, timeout,
      [](const pb::RecordsDeleted& reply) -> Result<PartitionDamage> {
        if (reply.parts_size() != 1) return make_error(ErrorCode::internal, "the broker's answer lacks the partition");
        const auto& told = reply.parts(0);
        if (auto error = error_of(told)) return std::move(*error);
        if (told.damage() < 1 || told.damage() > 3)
          return make_error(ErrorCode::unsupported, "the broker is too old to trim damaged records; upgrade it");
        PartitionDamage damage{static_cast<PartitionDamage::State>(told.damage() - 1), {}, told.spooled_jobs()};
        for (const auto& lost : told.lost()) damage.lost.push_back({lost.first(), lost.last()});
        return damage;
      });
}

Pending<std::vector<OffsetAnswer>> Admin::offsets(std::vector<OffsetQuery> queries, Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto pending = impl_->core->pending<std::vector<OffsetAnswer>>();
  impl_->core->post([core = impl_->core, queries = std::move(queries), timeout, done = pending.finisher()]() mutable {
    auto asking = std::make_shared<AskingOffsets>();
    asking->core = core;
    asking->queries = std::move(queries);
    asking->deadline = core->deadline(timeout);
    asking->done = done;
    asking->ask();
  });
  return pending;
}

Pending<ClusterInfo> Admin::cluster(Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto pending = impl_->core->pending<ClusterInfo>();
  impl_->core->post([core = impl_->core, timeout, done = pending.finisher()] {
    core->cluster.connect(NodeId(0), core->deadline(timeout),
                          [&known = core->cluster, done](Result<ConnectionPtr> connection) {
                            if (!connection) return done(connection.error());
                            const pb::Welcome& welcome = (*connection)->welcome();
                            ClusterInfo info{welcome.cluster_id(), welcome.node_id(), welcome.server_software(), {}};
                            for (const auto& node : known.node_addresses())
                              info.nodes.push_back({node.id(), node.host(), node.port()});
                            done(std::move(info));
                          });
  });
  return pending;
}

Pending<BrokerStatus> Admin::status(Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  return impl_->ask<BrokerStatus, pb::StatusReply>(
      FrameKind::status, std::make_shared<pb::Status>(), true, timeout,
      [](const pb::StatusReply& reply) { return Result<BrokerStatus>(to_status(reply)); });
}

Pending<sluice_inspection::ProblemReport> Admin::problems(Timeout timeout) const {
  using sluice_inspection::ProblemReport;
  if (!impl_) return kNoAdmin;
  const auto convert = [](const pb::ProblemList& list) {
    ProblemReport report{.complete = list.complete(), .node = list.node()};
    for (const std::int32_t node : list.missing_nodes()) report.missing_nodes.push_back(node);
    for (const pb::ProblemList::Problem& one : list.problems())
      report.problems.push_back(
          {one.code(), one.subject(), one.severity(), one.text(), one.advice(), one.node(), one.planned()});
    return Result<ProblemReport>(std::move(report));
  };
  return impl_->ask<ProblemReport, pb::ProblemList>(FrameKind::list_problems, std::make_shared<pb::ListProblems>(),
                                                    true, timeout, convert, native::kFeatureProblems);
}

Pending<BrokerReport> Admin::report(Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  return impl_->ask<BrokerReport, pb::StatusReply>(FrameKind::status, std::make_shared<pb::Status>(), true, timeout,
                                                   [](const pb::StatusReply& reply) {
                                                     BrokerReport report{to_status(reply)};
                                                     report.telemetry_bytes = reply.telemetry_bytes();
                                                     report.telemetry_budget_bytes = reply.telemetry_budget_bytes();
                                                     if (reply.has_free_telemetry_shares()) {
                                                       report.free_telemetry_shares = reply.free_telemetry_shares();
                                                       report.free_log_shares = reply.free_log_shares();
                                                     }
                                                     for (const auto& notice : reply.notices())
                                                       report.notices.push_back(to_problem(notice));
                                                     return Result<BrokerReport>(std::move(report));
                                                   });
}

Pending<std::chrono::nanoseconds> Admin::ping(Timeout timeout) const {
  if (!impl_) return kNoAdmin;
  auto pending = impl_->core->pending<std::chrono::nanoseconds>();
  impl_->core->post([core = impl_->core, timeout, done = pending.finisher()] {
    const SteadyTime deadline = core->deadline(timeout);
    core->cluster.connect(NodeId(0), deadline, [core, deadline, done](Result<ConnectionPtr> connection) {
      if (!connection) return done(connection.error());
      const auto before = core->runtime->clock().steady();
      core->cluster.ask(FrameKind::ping, std::make_shared<pb::Ping>(), true, deadline,
                        [core, before, done](Result<native::Frame> pong) {
                          if (!pong) return done(pong.error());
                          done(core->runtime->clock().steady() - before);
                        });
    });
  });
  return pending;
}

}  // namespace sluice
