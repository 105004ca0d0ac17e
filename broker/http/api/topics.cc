// Topics, and their clients.
#include <fmt/format.h>

#include "broker/core/console/system_names.h"
#include "broker/http/api/api_call.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostReaders = 500;

struct ListedTopic {
  std::pair<double, std::size_t> order;  ///< the sort key, and the place among the names
  const TopicInfo* topic;
  const TopicFigures* sums;  ///< nullptr: the topic is newer than the figures, and counts as empty
};

JsonText topic_json(const TopicFigures& topic, const Figures& figures) {
  const auto sum = [&](std::uint64_t value) { return topic.known ? JsonText(value) : JsonText(); };
  const auto rate = [&](double value) { return topic.has_rates ? JsonText(value) : JsonText(); };
  return JsonText::object({{"name", topic.name},
                           {"id", topic.id.hex()},
                           {"storage", topic.memory ? "memory" : "log"},
                           {"internal", topic.internal},
                           {"damaged", std::ranges::count(figures.damaged, topic.name, &DamagedTopic::name) > 0},
                           {"records", sum(topic.records)},
                           {"has_gaps", topic.has_gaps},
                           {"bytes", sum(topic.bytes)},
                           {"newest_ms", JsonText::known(topic.known ? topic.newest_ms : -1)},
                           {"records_per_second", rate(topic.records_a_second)},
                           {"bytes_per_second", rate(topic.bytes_a_second)},
                           {"growth_bytes_per_day", std::round(topic.growth_a_second * 86'400)}});
}

double sort_key_of(const TopicFigures& topic, std::string_view sort) {
  if (sort == "size") return static_cast<double>(topic.bytes);
  if (sort == "records") return static_cast<double>(topic.records);
  if (sort == "age") return static_cast<double>(topic.newest_ms);
  return sort == "rate" ? topic.records_a_second : sort == "growth" ? topic.growth_a_second : 0;
}

JsonText partitions_json(const ApiCall& call, const TopicInfo& topic, std::span<const PartitionFigures> partitions) {
  const ClusterView& view = call.broker.cluster(call.caller);
  JsonText all = JsonText::list();
  for (std::size_t nth = 0; nth < std::min(partitions.size(), topic.partitions.size()); ++nth) {
    const PartitionFigures& one = partitions[nth];
    const GroupLeadership leadership = view.leadership(topic.partitions[nth].group);
    all.add(JsonText::object({{"partition", nth},
                              {"leader", JsonText::known(leadership.ready ? leadership.leader.value : -1)},
                              {"start", JsonText::known(one.start)},
                              {"end", JsonText::known(one.end)},
                              {"records", one.end < 0 ? JsonText() : JsonText(one.end - one.start)},
                              {"bytes", one.end < 0 ? JsonText() : JsonText(one.bytes)},
                              {"newest_ms", JsonText::known(one.newest_ms)}}));
  }
  return all;
}

JsonText readers_json(const ApiCall& call, const Figures& figures, const std::string& topic) {
  JsonText all = JsonText::list();
  std::size_t count = 0;
  for (const GroupFigures& group : figures.groups) {
    const auto own = std::ranges::equal_range(group.positions, topic, {}, &PositionFigures::topic);
    if (own.empty() || !may_see_group(call.rights(), group.id) || ++count > kMostReaders) continue;
    std::uint64_t lag = 0;
    for (const PositionFigures& position : own) lag += position.lag().value_or(0);
    all.add(JsonText::object(
        {{"group", group.id},
         {"state", group.state},
         {"members", group.members.size()},
         {"lag", std::ranges::all_of(own, &PositionFigures::has_known_lag) ? JsonText(lag) : JsonText()}}));
  }
  return all;
}

JsonText topic_queues_json(const ApiCall& call, const Figures& figures, const std::string& topic) {
  JsonText all = JsonText::list();
  std::size_t count = 0;
  for (const QueueFigures& queue : figures.queues) {
    const JobSums* const jobs = queue.in_topic(topic);
    if (jobs == nullptr || !may_see_group(call.rights(), queue.name) || ++count > kMostReaders) continue;
    all.add(JsonText::object({{"name", queue.name},
                              {"worker_count", queue.workers},
                              {"ready", jobs->is_whole() ? JsonText(jobs->ready) : JsonText()},
                              {"dead", jobs->is_whole() ? JsonText(jobs->dead) : JsonText()}}));
  }
  return all;
}

std::ptrdiff_t count_queues_of(const std::string& topic, const Figures& figures, const Access& rights) {
  return std::ranges::count_if(figures.queues, [&](const QueueFigures& queue) {
    return queue.in_topic(topic) != nullptr && may_see_group(rights, queue.name);
  });
}

JsonText topic_settings_json(const ApiCall& call, const TopicInfo& topic) {
  if (!call.rights().allows({Resource::topic, Operation::describe_configs}, topic.name)) return nullptr;
  return settings_json(describe_topic_settings(topic.settings));
}

void reply_with_topic(const ApiCallPtr& call, const std::string& name, bool fresh) {
  call->console.figures(fresh, [call, name, fresh](const FiguresPtr& figures) {
    const TopicInfo* const topic = call->topic_for(Operation::describe, name);
    if (topic == nullptr) return;
    const TopicFigures* const sums = figures->topic(name);
    if (sums == nullptr || sums->id != topic->id)
      return fresh ? call->fail({Errc::not_ready, "the topic is being created; retry"})
                   : reply_with_topic(call, name, true);
    call->reply(topic_json(*sums, *figures)
                    .add({{"time_ms", figures->time_ms},
                          {"partitions", partitions_json(*call, *topic, figures->partitions_of(*sums))},
                          {"compacted", topic->settings.compacts()},
                          {"may_read", call->rights().allows({Resource::topic, Operation::read}, name)},
                          {"groups", readers_json(*call, *figures, name)},
                          {"groups_complete", figures->has_all_groups},
                          {"queues", topic_queues_json(*call, *figures, name)},
                          {"settings", topic_settings_json(*call, *topic)}}));
  });
}

}  // namespace

void get_topics(const ApiCallPtr& call) {
  static constexpr std::array<std::string_view, 6> kSorts = {"name", "size", "records", "age", "rate", "growth"};
  const ListPage page(call->given);
  const std::string_view sort = call->given.choice("sort", kSorts);
  const bool with_internal = call->given.flag("internal"), hides_system = call->given.flag("hide_system");
  if (call->refuses_arguments()) return;
  call->console.figures(false, [call, page, sort, with_internal, hides_system](const FiguresPtr& figures) {
    const Access& rights = call->rights();
    // The names come from the view, because the figures may be older than a topic.
    std::vector<ListedTopic> shown;
    std::size_t system_total = 0;
    for (const auto& [name, topic] : call->broker.cluster(call->caller).topics()) {
      if (topic.phase != TopicPhase::live || (topic.internal && !with_internal)) continue;
      if (!page.finds(name) || !may_see_topic(rights, name)) continue;
      const bool is_system = is_system_topic(name);
      system_total += is_system ? 1 : 0;
      if (is_system && hides_system) continue;
      const TopicFigures* sums = figures->topic(name);
      if (sums != nullptr && sums->id != topic.id) sums = nullptr;
      shown.push_back({{sums == nullptr ? 0 : -sort_key_of(*sums, sort), shown.size()}, &topic, sums});
    }
    const auto before = [](const ListedTopic& one, const ListedTopic& other) { return one.order < other.order; };
    JsonText json = page.of(std::move(shown), before, [&](const ListedTopic& one) {
      const TopicInfo& topic = *one.topic;
      const TopicFigures sums = one.sums != nullptr ? *one.sums
                                                    : TopicFigures{topic.name, topic.id, topic.internal,
                                                                   topic.settings.storage == TopicStorage::memory};
      return topic_json(sums, *figures)
          .add({{"partitions", topic.partitions.size()},
                {"groups", sums.groups},
                {"queues", count_queues_of(topic.name, *figures, rights)},
                {"compacted", topic.settings.compacts()}});
    });
    json.add({{"groups_complete", figures->has_all_groups}, {"system_total", system_total}});
    if (const Totals totals = totals_of(*figures); may_see_cluster(rights) && totals.fullest != nullptr) {
      const auto left = totals.until_full();
      json.add("disk", JsonText::object({{"free_bytes", totals.fullest->disk_free_bytes()},
                                         {"total_bytes", totals.fullest->disk_total_bytes()},
                                         {"growth_bytes_per_day", std::round(totals.growth_a_second * 86'400)},
                                         {"watched_ms", totals.fastest ? totals.fastest->watched.count() : 0},
                                         {"full_ms", left ? JsonText(figures->time_ms + left->count()) : JsonText()}}));
    }
    call->reply(json);
  });
}

void get_topic(const ApiCallPtr& call) {
  const std::string name = call->given.text("name");
  if (!call->refuses_arguments() && call->topic_for(Operation::describe, name) != nullptr)
    reply_with_topic(call, name, false);
}

void get_clients(const ApiCallPtr& call) {
  const std::string topic = call->given.text("topic");
  const ListPage page(call->given);
  if (call->refuses_arguments() || call->topic_for(Operation::describe, topic) == nullptr) return;
  call->console.clients(call->caller, topic, [call, page](Result<TopicClientList> list) {
    if (call->refuses(list)) return;
    std::erase_if(list->clients, [&](const pb::TopicClient& one) {
      return !page.finds(one.client_id()) && !page.finds(one.principal()) && !page.finds(one.address());
    });
    const auto order = [](const pb::TopicClient& one) {
      return std::tuple(!one.connected(), ~one.bytes_a_second(), one.idle_ms());
    };
    call->reply(page.of(
                        std::move(list->clients),
                        [&](const auto& one, const auto& other) { return order(one) < order(other); },
                        [now_ms = call->clock.wall().count()](const pb::TopicClient& one) {
                          return JsonText::object({{"client_id", one.client_id()},
                                                   {"principal", one.principal()},
                                                   {"address", one.address()},
                                                   {"node", one.node()},
                                                   {"direction", one.writes() ? "writes" : "reads"},
                                                   {"bytes", one.bytes()},
                                                   {"bytes_per_second", one.bytes_a_second()},
                                                   {"last_ms", now_ms - static_cast<std::int64_t>(one.idle_ms())},
                                                   {"connected", one.connected()}});
                        })
                    .add("missing", ids_json(list->missing)));
  });
}

}  // namespace sluice::broker
