// A whole node, with a small language for topics and queues. Calls return "ok" or the name of their error.
#pragma once

#include "broker/api/queue_api.h"
#include "broker/group/queue_machine.h"
#include "tests/broker/caller.h"
#include "tests/sim/node/lone_node.h"

namespace sluice::broker::sim {

class QueueNode : public LoneNode {
 protected:
  using Names = std::vector<std::string>;
  static constexpr Millis kLimit{5'000};

  QueueNode() { add_topic("t", 3); }

  ShardServices& api() { return life_->api(1); }
  QueueApi& queues() { return api().gate().queues(); }
  const ClusterView& view() { return api().cluster(); }
  static std::string text(const std::optional<Error>& error) {
    return error ? std::string(errc_name(error->code)) : "ok";
  }
  template <class Value>
  static std::string text(const Result<Value>& result) {
    return text(result ? std::nullopt : std::optional(result.error()));
  }

  void add_topic(const std::string& name, std::int32_t partitions, const std::string& storage = "log") {
    EXPECT_EQ(text(answer_to<std::vector<CreateTopicResult>>([&](auto done) {
                     api().topics().create_topics(kSomebody, {{name, partitions, -1, {}, {{"storage", storage}}}},
                                                  kLimit, done);
                   })
                       ->at(0)
                       .error),
              "ok");
  }
  void delete_topic(const std::string& name) {
    EXPECT_EQ(text(answer_to<std::vector<DeleteTopicResult>>(
                       [&](auto done) { api().topics().delete_topics(kSomebody, {{name, {}}}, kLimit, done); })
                       ->at(0)
                       .error),
              "ok");
  }
  std::string grow(std::int32_t count) {
    return text(answer_to<std::vector<Result<void>>>([&](auto done) {
                  api().topics().grow_topics(kSomebody, {{"t", count, {}}}, kLimit, done);
                })->at(0));
  }
  void publish(std::int32_t partition, Millis age = {}) {
    BatchBuilder builder({});
    builder.add((api().context().cluster_time() - age).count(), std::nullopt, as_bytes(std::string_view("job")), {});
    const ProducePart part{{"t", {}}, PartitionIndex(partition), SharedBytes::take(builder.build())};
    EXPECT_EQ(text(answer_to<std::vector<ProducePartResult>>(
                       [&](auto done) { api().produce(kSomebody, {Acks::all, kLimit, {part}}, done); })
                       ->at(0)
                       .error),
              "ok");
  }

  /// A word is NAME=VALUE, +TOPIC or -TOPIC.
  static QueueEdit edit_of(QueueEdit::Kind kind, const std::string& queue, const Names& words) {
    QueueEdit edit{kind, queue};
    for (const std::string& word : words) {
      if (const std::size_t sign = word.find('='); sign != std::string::npos)
        edit.settings.push_back({word.substr(0, sign), TopicSettingChange::Operation::set, word.substr(sign + 1)});
      else
        (word[0] == '+' ? edit.attach : edit.detach).push_back(word.substr(1));
    }
    return edit;
  }
  Result<EditedQueue> edit(const QueueEdit& change) {
    return answer_to<EditedQueue>([&](auto done) { queues().edit(kSomebody, change, done); });
  }
  std::string create(const Names& words, const std::string& queue = "q") {
    return text(edit(edit_of(QueueEdit::Kind::create, queue, words)));
  }
  std::string alter(const Names& words) { return text(edit(edit_of(QueueEdit::Kind::alter, "q", words))); }
  std::string configure(const Names& words, const std::string& queue = "q") {
    return text(edit(edit_of(QueueEdit::Kind::configure, queue, words)));
  }
  Result<EditedQueue> enlist(const Enlistment& worker) {
    return answer_to<EditedQueue>([&](auto done) { queues().enlist(kSomebody, worker, done); });
  }
  std::string remove(const std::string& queue = "q", bool only_if_idle = false) {
    return text(answer_to<void>([&](auto done) { queues().remove(kSomebody, queue, only_if_idle, done); }));
  }
  /// The ready jobs of each partition.
  std::string ready(const std::string& queue = "q") {
    const auto described = answer_to<DescribedQueue>([&](auto done) { queues().describe(kSomebody, queue, done); });
    if (!described) return text(described);
    std::string all;
    for (const auto& part : described->partitions) all += part.error ? "?" : std::to_string(part.figures.ready());
    return all;
  }
  /// A consumer without membership commits a position.
  std::string commit(const std::string& group = "q") {
    EXPECT_TRUE(answer_to<std::vector<Result<void>>>([&](auto done) {
                  api().groups().find_coordinators(kSomebody, {group}, kLimit, done);
                })->at(0));
    const CommitRequest request{group, {}, -1, Millis(-1), {{"t", PartitionIndex(0), Offset(0), LeaderEpoch(-1), {}}}};
    return text(answer_to<CommitReply>([&](auto done) { api().groups().commit(kSomebody, request, done); })->error);
  }

  /// Checks that the partitions have exactly the queues and the rules of the rows. Returns queues times partitions.
  std::size_t attached() {
    std::size_t count = 0;
    for (const auto& [group, leadership] : view().groups())
      for (const auto& [index, state] : life_->replica(group).queues().all()) {
        const QueueDefinition* const queue = view().queues().find(state->name);
        EXPECT_TRUE(queue != nullptr && queue->id == state->id && queue->rules == state->rules &&
                    attached_topic(view(), state->name, view().find(state->partition.topic)->name) != nullptr)
            << state->name;
        ++count;
      }
    EXPECT_EQ(count, queue_partition_count(view()));
    return count;
  }
};

}  // namespace sluice::broker::sim
