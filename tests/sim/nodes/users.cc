#include "tests/sim/nodes/users.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/topics/coordinator_topics.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker::sim {
namespace {

constexpr Millis kRequestLimit{1'000};
constexpr std::int32_t kPartitions = 4, kMostGroups = 8;
constexpr const char* kProbed = "probed";
constexpr const char* kPassing = "passing";
constexpr const char* kReaders = "readers";
constexpr const char* kSetting = "config/application/level";

/// The errors that clients retry. A node that is behind does not know the newest topics.
bool may_be_retried(Errc code) {
  return code == Errc::not_leader || code == Errc::not_ready || code == Errc::leadership_lost || code == Errc::busy ||
         code == Errc::timed_out || code == Errc::shutting_down || code == Errc::unknown_topic ||
         code == Errc::offset_not_available || code == Errc::no_space;
}

Error unreachable() { return {Errc::not_leader, "no node is known that could answer"}; }

template <class Value>
std::optional<Error> error_in(const Result<Value>& result) {
  return result ? std::nullopt : std::optional(result.error());
}

/// An earlier attempt has had its effect.
std::optional<Error> except(Errc done_before, const std::optional<Error>& error) {
  return error && error->code == done_before ? std::nullopt : error;
}

}  // namespace

const CallerPtr& Users::caller() {
  static const CallerPtr anonymous = std::make_shared<const Caller>();
  return anonymous;
}

void Users::retry(const std::string& what, const std::function<void(Outcome)>& attempt,
                  const std::function<void()>& next) {
  const auto place = under_way_.insert(what);
  const auto ended = std::make_shared<bool>(false);
  const Outcome outcome = [=, this](const std::optional<Error>& error) {
    if (std::exchange(*ended, true)) return;
    if (error && !may_be_retried(error->code))
      world_.blame_for_user(fmt::format("{} is answered {}: {}", what, errc_name(error->code), error->message));
    world_.counts().answers += error ? 0 : 1;
    const auto longest_us = static_cast<std::uint64_t>(error || winding_down_ || probes() ? 100'000 : pace_.count());
    world_.scheduler().schedule_after(std::chrono::microseconds(1 + world_.random().below(longest_us)), 0, [=, this] {
      under_way_.erase(place);
      error ? retry(what, attempt, next) : next();
    });
  };
  world_.scheduler().schedule_after(2 * kRequestLimit, 0, [outcome] { outcome(Error{Errc::timed_out, "no answer"}); });
  attempt(outcome);
}

ShardServices* Users::leader_of(std::string_view topic, PartitionIndex partition) {
  const ShardServices* const asked = world_.any_api();
  const TopicInfo* const known = asked == nullptr ? nullptr : asked->cluster().find(topic);
  if (known == nullptr || !asked->leader_epoch(*known, partition)) return nullptr;
  return world_.api_of(
      asked->cluster().leadership(known->partitions[static_cast<std::size_t>(partition.value)].group).leader);
}

void Users::begin(const std::function<void()>& others) {
  for (std::int32_t partition = 0; partition < kPartitions; ++partition)
    producers_.push_back({PartitionIndex(partition)});
  const auto begin_all = [this, others] {
    create(kOrders, [this] {
      for (Producer& producer : producers_) get_id(producer);
      commit();
    });
    change_topic(0);
    begin_searches();
    others();
  };
  create(kProbed, begin_all, kMostGroups);  // the first topic is spread over all groups
  configure();
  locks_.begin();
}

// ---- Topics ----

void Users::create(const std::string& topic, const std::function<void()>& next, std::int32_t partitions) {
  retry(
      "creating " + topic,
      [=, this](const Outcome& outcome) {
        ShardServices* const api = world_.any_api();
        if (api == nullptr) return outcome(unreachable());
        api->topics().create_topics(caller(), {{topic, partitions, -1, {}, {{"retention.ms", "-1"}}}}, kRequestLimit,
                                    [=, this](const std::vector<CreateTopicResult>& results) {
                                      const CreateTopicResult& result = results.front();
                                      if (!result.error && result.partitions != partitions)
                                        world_.blame_for_user("a new topic is described wrongly");
                                      outcome(except(Errc::topic_exists, result.error));
                                    });
      },
      next);
}

/// A request that timed out may still arrive. So each round has a topic of its own.
void Users::change_topic(int step) {
  if (winding_down_) return;
  const std::string topic = fmt::format("{}-{}", kPassing, step / 4);
  const auto next = [this, step] { change_topic(step + 1); };
  if (step % 4 == 0) return create(topic, next);
  retry(
      "changing " + topic,
      [=, this](const Outcome& outcome) {
        ShardServices* const api = world_.any_api();
        if (api == nullptr) return outcome(unreachable());
        const auto changed = [=, this](const std::vector<Result<void>>& results) {
          const TopicInfo* const seen = api->cluster().find(topic);
          if (results.front() && seen != nullptr && seen->partitions.size() != kPartitions + 1)
            world_.blame_for_user("a node has answered before its view has the change of " + topic);
          outcome(except(Errc::invalid_partitions, error_in(results.front())));
        };
        if (step % 4 == 1)
          return api->topics().grow_topics(caller(), {{topic, kPartitions + 1, {}}}, kRequestLimit, changed);
        if (step % 4 == 2)
          return api->topics().alter_topics(caller(), {{topic, {{.name = "retention.ms", .value = "100000"}}}},
                                            kRequestLimit, changed);
        api->topics().delete_topics(caller(), {{topic, {}}}, kRequestLimit,
                                    [=](const std::vector<DeleteTopicResult>& results) {
                                      outcome(except(Errc::unknown_topic, results.front().error));
                                    });
      },
      next);
}

// ---- Records ----

void Users::get_id(Producer& producer) {
  retry(
      "getting a producer id",
      [this, &producer](const Outcome& outcome) {
        ShardServices* const api = world_.any_api();
        if (api == nullptr) return outcome(unreachable());
        api->init_producer_id(caller(), std::nullopt, kRequestLimit,
                              [=, this, &producer](const Result<ProducerIdentity>& given) {
                                if (given && !ids_.insert(given->id).second)
                                  world_.blame_for_user("two producers have got one id");
                                if (given && producer.id.value < 0) producer.id = given->id;
                                outcome(error_in(given));
                              });
      },
      [this, &producer] { produce(producer); });
}

void Users::produce(Producer& producer) {
  if (winding_down_) return;
  BatchBuilder builder({.producer_id = producer.id, .producer_epoch = 0, .base_sequence = producer.acknowledged});
  builder.add(1'700'000'000'000, std::nullopt, as_bytes(std::to_string(producer.acknowledged)));
  const SharedBytes batch = SharedBytes::take(builder.build());
  const Offset expected(producer.acknowledged);
  retry(
      "producing",
      [=, this, &producer](const Outcome& outcome) {
        ShardServices* const api = leader_of(kOrders, producer.partition);
        if (api == nullptr) return outcome(unreachable());
        api->produce(caller(), {Acks::all, kRequestLimit, {{{kOrders, {}}, producer.partition, batch}}},
                     [=, this](const std::vector<ProducePartResult>& results) {
                       if (!results.front().error && results.front().base_offset != expected)
                         world_.blame_for_user(fmt::format("record {} is at offset {}", expected.value,
                                                           results.front().base_offset.value));
                       outcome(results.front().error);
                     });
      },
      [this, &producer] {
        ++producer.acknowledged;
        read_behind(producer);
        world_.random().one_in(20) ? get_id(producer) : produce(producer);
      });
}

/// A consumer that has read everything asks any node. 'Out of range' would make it lose its position.
void Users::read_behind(const Producer& producer) {
  ShardServices* const api = world_.any_api();
  if (api == nullptr) return;
  FetchRequest request;
  request.parts.push_back({{kOrders, {}}, producer.partition, Offset(producer.acknowledged), 1, {}, {}});
  api->fetch(caller(), std::move(request), [this](const std::vector<FetchPartResult>& results) {
    if (const auto& error = results.front().error; error && error->code == Errc::offset_out_of_range)
      world_.blame_for_user("a deposed leader makes a consumer lose its position: " + error->message);
  });
}

void Users::check_records(const Producer& producer, Offset from) {
  if (from.value == producer.acknowledged) return;
  const auto reached = std::make_shared<Offset>(from);
  retry(
      "fetching",
      [=, this, &producer](const Outcome& outcome) {
        ShardServices* const api = leader_of(kOrders, producer.partition);
        if (api == nullptr) return outcome(unreachable());
        FetchRequest request;
        request.parts.push_back({{kOrders, {}}, producer.partition, from, 1U << 20, {}, {}});
        api->fetch(caller(), std::move(request), [=, this, &producer](const std::vector<FetchPartResult>& results) {
          const FetchPartResult& result = results.front();
          if (!result.error && result.high_watermark.value != producer.acknowledged)
            world_.blame_for_user(fmt::format("{} records were acknowledged, and {} are there", producer.acknowledged,
                                              result.high_watermark.value));
          *reached = from;
          for (const SharedBytes& batch : result.batches) {
            if (parse_batch_header(batch)->base_sequence != reached->value || !batch_crc_holds(batch))
              world_.blame_for_user(fmt::format("another record is at offset {}", reached->value));
            *reached = reached->next();
          }
          outcome(result.error);
        });
      },
      [=, this, &producer] { check_records(producer, *reached); });
}

std::uint64_t Users::orders() const {
  std::uint64_t sum = 0;
  for (const Producer& producer : producers_) sum += static_cast<std::uint64_t>(producer.acknowledged);
  return sum;
}

// ---- Probes ----

std::optional<std::pair<PartitionId, RaftGroupId>> Users::first_partition() {
  const ShardServices* const api = world_.any_api();
  const TopicInfo* const topic = api == nullptr ? nullptr : api->cluster().find(kOrders);
  if (topic == nullptr || producers_.front().acknowledged < 2) return std::nullopt;
  return std::pair(PartitionId{topic->id, PartitionIndex(0)}, topic->partitions.front().group);
}

void Users::probe() {
  probes_ += kMostGroups + 1;
  BatchBuilder builder({});
  builder.add(world_.true_time().count(), std::nullopt, as_bytes(std::string_view("probe")));
  const SharedBytes batch = SharedBytes::take(builder.build());
  for (PartitionIndex partition(0); partition.value < kMostGroups; partition = partition.next()) {
    const auto write = [=, this](const Outcome& outcome) {
      ShardServices* const api = leader_of(kProbed, partition);
      if (api == nullptr) return outcome(unreachable());
      api->produce(caller(), {Acks::all, kRequestLimit, {{{kProbed, {}}, partition, batch}}},
                   [=](const std::vector<ProducePartResult>& results) { outcome(results.front().error); });
    };
    retry("a probe's write", write, [this] { --probes_; });
  }
  const auto read = [this](const Outcome& outcome) {
    ShardServices* const api = leader_of(kOrders, PartitionIndex(0));
    if (api == nullptr) return outcome(unreachable());
    FetchRequest request;
    request.parts.push_back({{kOrders, {}}, PartitionIndex(0), Offset(0), 1, {}, {}});
    api->fetch(caller(), std::move(request), [=, this](const std::vector<FetchPartResult>& results) {
      for (const SharedBytes& first : results.front().batches)
        if (!batch_crc_holds(first)) world_.blame_for_user("a damaged batch is served");
      outcome(results.front().error);
    });
  };
  retry("a probe's read", read, [this] { --probes_; });
}

// ---- Positions and settings ----

void Users::commit() {
  if (winding_down_) return;
  retry(
      "committing",
      [this](const Outcome& outcome) {
        ShardServices* const asked = world_.any_api();
        if (asked == nullptr) return outcome(unreachable());
        asked->groups().find_coordinators(
            caller(), {kReaders}, kRequestLimit / 2, [=, this, offset = Offset(position_ + 1)](const auto&) {
              ShardServices* const api = leader_of(kGroupsTopic, coordinator_partition(kReaders));
              if (api == nullptr || offset.value <= position_) return outcome(unreachable());
              api->groups().commit(
                  caller(),
                  {.group = kReaders, .name = {}, .parts = {{kOrders, PartitionIndex(0), offset, LeaderEpoch(-1), ""}}},
                  [=](const CommitReply& reply) { outcome(reply.error ? reply.error : reply.errors.front()); });
            });
      },
      [this] {
        ++position_;
        commit();
      });
}

/// Each value has a key of its own, because a write that timed out may still arrive.
void Users::configure() {
  if (winding_down_) return;
  const std::string key = fmt::format("{}{}", kSetting, setting_ + 1);
  retry(
      "writing a setting",
      [=, this](const Outcome& outcome) {
        ShardServices* const api = world_.any_api();
        if (api == nullptr) return outcome(unreachable());
        api->rows().write_rows(caller(), {std::string(kConfigTable), {{key, "on"}}},
                               [=](const Result<std::uint64_t>& revision) { outcome(error_in(revision)); });
      },
      [this, key] {
        ++setting_;
        read_setting(key);
        configure();
      });
}

/// Configuration, discovery and locks share this way. A paused node takes the read before it notices its pause.
void Users::read_setting(const std::string& key) {
  for (const Machine* const node : world_.running()) {
    if (!node->listens() || (node->serves() && !world_.random().one_in(8))) continue;
    NodeLife* const life = node->life();
    life->api(0).context().service<Leaders>().catch_up([this, life, key](const Result<void>& newest) {
      const TableState* const table = life->replica(kControllerGroup).table(kConfigTable);
      if (newest && (table == nullptr || table->find(key) == nullptr))
        world_.blame_for_user("a linearizable read misses the acknowledged " + key);
    });
  }
}

void Users::check_everything() {
  locks_.take_once_more();
  for (const Producer& producer : producers_) check_records(producer, Offset(0));
  for (const Machine* const node : world_.running())
    for (std::int64_t nth = 1; nth <= setting_; ++nth)
      if (node->life()->api(0).views().table(caller(), kConfigTable).find(fmt::format("{}{}", kSetting, nth)) ==
          nullptr)
        world_.blame_for_user(fmt::format("node {} lacks setting {}", node->id().value, nth));
  if (position_ == 0) return;
  retry(
      "reading the position",
      [this](const Outcome& outcome) {
        ShardServices* const api = leader_of(kGroupsTopic, coordinator_partition(kReaders));
        if (api == nullptr) return outcome(unreachable());
        api->groups().offsets(caller(), {.group = kReaders, .parts = {}}, [=, this](const OffsetsReply& reply) {
          if (!reply.error &&
              (reply.parts.size() != 1 || reply.parts.front().committed.value().offset.value != position_))
            world_.blame_for_user(fmt::format("position {} was acknowledged, and is not there", position_));
          outcome(reply.error);
        });
      },
      [] {});
}

}  // namespace sluice::broker::sim
