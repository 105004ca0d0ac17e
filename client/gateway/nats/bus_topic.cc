#include "client/gateway/nats/bus_topic.h"

#include <fmt/format.h>

namespace sluice::gateway::nats {
namespace {

constexpr std::uint32_t kLevelThatHidesTheBus = 3;
constexpr std::size_t kBusBytes = 16U << 20, kMostBusRecordBytes = 9U << 20;
constexpr std::string_view kBusIsDown = "NATS' clients do not reach those of other gateways";

}  // namespace

BusTopic::BusTopic(Hub& hub, std::function<void()> opened, std::function<void(std::string_view)> take)
    : hub_(hub), opened_(std::move(opened)), take_(std::move(take)) {
  check_nodes();
}

void BusTopic::send(std::string_view record) {
  if (producer_) (void)producer_->send(name_, {.value = record, .partition = 0});
}

void BusTopic::check_nodes() {
  hub_.client.admin().cluster_status().then(
      hub_.context.on_loop(life_, [this](const Result<sluice_cluster::ClusterStatus>& cluster) {
        if (!cluster) return failed(cluster.error().with_grant("--monitor"));
        if (cluster->level == 0) return check_single_node();
        const auto is_new = [](const auto& member) { return member.level >= kLevelThatHidesTheBus; };
        create_if(is_new(*cluster) || std::ranges::all_of(cluster->members, is_new));
      }));
}

/// It has no level.
void BusTopic::check_single_node() {
  hub_.client.admin().status().then(hub_.context.on_loop(life_, [this](const Result<BrokerStatus>& node) {
    if (!node) return failed(node.error().with_grant("--monitor"));
    create_if(!node->version.starts_with("0.2.") && !node->version.starts_with("0.3."));
  }));
}

void BusTopic::create_if(bool nodes_hide_it) {
  if (!nodes_hide_it)
    return refuse("a node of an earlier release would show their messages to other users", "Upgrade all nodes");
  const auto check = hub_.context.on_loop(life_, [this](const Result<std::vector<TopicInfo>>& found) {
    found ? check_topic(found->at(0)) : failed(found.error());
  });
  hub_.client.admin()
      .create_topic({.name = name_,
                     .partitions = 1,
                     .settings = {{"storage", "memory"},
                                  {"retention.bytes", std::to_string(kBusBytes)},
                                  {"retention.ms", "60000"},
                                  {"max.message.bytes", std::to_string(kMostBusRecordBytes)}}})
      .then(hub_.context.on_loop(life_, [this, check](const Result<TopicInfo>& made) {
        if (made) return read();
        if (made.error().code != ErrorCode::topic_exists) return failed(made.error());
        hub_.client.admin().list_topics({name_}).then(check);
      }));
}

void BusTopic::check_topic(const TopicInfo& topic) {
  if (topic.memory) return read();
  refuse(fmt::format("the topic {} is on disk", name_),
         "The gateway makes it anew after this: sluice topic delete " + name_);
}

void BusTopic::read() {
  const auto report = hub_.context.on_loop(life_, [this](const Error& why) {
    hub_.report({"nats_bus", "the bus has refused live messages within the last 5 minutes: " + why.message,
                 fmt::format("Check the limits of the topic {}, and the rights of the gateway", name_)});
  });
  const auto on_delivery = [report](const DeliveryReport& told) {
    if (told.error != nullptr &&
        (told.error->code == ErrorCode::too_large || told.error->code == ErrorCode::unauthorized))
      report(*told.error);
  };
  const auto started = [this, on_delivery] {
    // Without acks the library would pace its frames.
    producer_ = hub_.client.producer({.acks = Acks::leader,
                                      .idempotent = false,
                                      .when_full = WhenFull::drop_oldest,
                                      .buffer_bytes = 2 * kBusBytes,
                                      .delivery_timeout = kBrokerPatience,
                                      .create_topics = false,
                                      .on_delivery = on_delivery});
    problem_.clear();
    opened_();
  };
  const auto take_all = [this](const Batch& batch) {
    for (const Record& record : batch) take_(record.value.value_or(""));
  };
  tail_.emplace(hub_, SubscribeOptions{.topics = {name_}, .from = Position::end()},
                Tail::Events{started, take_all, [](std::uint64_t) {}, [this](const Error& why) { failed(why); }});
}

void BusTopic::failed(const Error& why) {
  if (producer_) std::exchange(producer_, std::nullopt)->close(Millis(1)).forget();
  const bool is_gone = why.code == ErrorCode::unknown_topic || why.code == ErrorCode::unknown_topic_id;
  if (!is_gone) problem_.raise(kBusIsDown, why);
  next_try_.set(is_gone ? Millis(200) : Millis(1'000));
}

void BusTopic::refuse(std::string_view why, std::string advice) {
  problem_.raise({"nats_bus", fmt::format("{}: {}", kBusIsDown, why), std::move(advice)});
  next_try_.set(Millis(1'000));
}

}  // namespace sluice::gateway::nats
