#include "tests/sim/client/tally.h"

#include <fmt/format.h>

#include "protocol/base/partitioner.h"

namespace sluice::client::sim {
namespace {
constexpr const char *kTallyTopic = "tally", *kTallyKey = "count";
}

Tally::Tally(Promises& promises, std::uint64_t seed, const std::vector<Process*>& processes)
    : promises_(promises), random_(seed) {
  for (Process* const process : processes) holders_.push_back({process});
  make_topic();
}

void Tally::make_topic() {
  const TopicSpec topic{
      .name = kTallyTopic,
      .partitions = kPartitions,
      .settings = {{"cleanup.policy", "compact"}, {"delete.retention.ms", "1"}, {"max.compaction.lag.ms", "100"}}};
  holders_.front().process->client.admin().create_topic(topic).then(
      [this, alive = std::weak_ptr(alive_)](const Result<TopicInfo>& made) {
        if (alive.expired()) return;
        made_ = made || made.error().code == ErrorCode::topic_exists;
        if (!made_)
          made.error().retriable ? make_topic() : promises_.broken("no topic for views: " + made.error().text());
      });
}

void Tally::step(bool busy) {
  if (!made_ || closed_) return;
  for (Holder& holder : holders_) {
    if (!holder.calling && (!holder.view || (busy && random_.one_in(1'000)))) open(holder);
  }
  if (!busy || !random_.one_in(30)) return;
  // All write at one moment, so that they conflict.
  for (Holder& holder : holders_) {
    if (holder.calling) continue;
    const auto value = random_.one_in(3) ? std::nullopt : std::optional(std::to_string(random_.next()));
    write(holder,
          random_.one_in(3) ? Writes{{fmt::format("key-{}", random_.below(12)), value}} : next_step(*holder.view));
  }
}

void Tally::open(Holder& holder) {
  holder = {.process = holder.process, .calling = true};
  holder.process->client.key_value(kTallyTopic)
      .then([this, &holder, alive = std::weak_ptr(alive_)](Result<KeyValue> view) {
        if (alive.expired()) return;
        if (!view) return promises_.broken("a view does not open: " + view.error().text());
        holder.calling = false;
        holder.view = *view;
        view->watch("", [this, &holder](const KeyValueChange& change) {
          const auto known = holder.watched.extract(change.key);
          if ((known ? known.mapped() : "") != (change.before ? change.before->value : ""))
            promises_.broken("a watch has missed a change of " + change.key);
          if (change.after) holder.watched[change.key] = change.after->value;
          look_at(*holder.view);
        });
      });
}

void Tally::look_at(const KeyValue& view) {
  std::map<std::int32_t, State> states;
  for (const KeyValueEntry& entry : view.entries()) states[entry.partition][entry.key] = entry.value;
  for (auto& [partition, state] : states) histories_[partition].shown.insert(std::move(state));
}

/// The batch has a second key, which shows whether it appears whole.
Tally::Writes Tally::next_step(const KeyValue& view) const {
  std::string twin = "twin";
  while (partition_of_key(twin, kPartitions) != partition_of_key(kTallyKey, kPartitions)) twin += '+';
  const auto old = view.get(kTallyKey);
  const std::string next = std::to_string(old ? std::stoull(old->value) + 1 : 1);
  return {{kTallyKey, next, old ? old->revision : KeyValue::kAbsent}, {twin, next}};
}

void Tally::write(Holder& holder, Writes writes) {
  holder.calling = true;
  holder.view->write_if(writes).then(
      [this, &holder, writes, alive = std::weak_ptr(alive_)](const Result<std::int64_t>& stored) {
        if (alive.expired()) return;
        holder.calling = false;
        const KeyValueWrite& first = writes.front();
        if (!stored && stored.error().code != ErrorCode::conflict)
          return promises_.broken("a view's write fails: " + stored.error().text());
        if (stored) histories_[partition_of_key(first.key, kPartitions)].batches[*stored] = writes;
        if (!first.revision) return;
        ++(stored ? counts_.steps : counts_.conflicts);
        promises_.note(counts_.steps, counts_.conflicts);
        if (const auto count = holder.view->get(kTallyKey);
            !count || count->revision < stored.value_or(*first.revision + 1))
          promises_.broken("a conditional write has ended before its view had the new revision");
      });
}

void Tally::replay(const Writes& writes, State& state) {
  for (const KeyValueWrite& write : writes) {
    state.erase(write.key);
    if (write.value) state[write.key] = *write.value;
  }
}

std::string Tally::unsettled() const {
  State last;
  for (const auto& [partition, history] : histories_)
    for (const auto& [offset, writes] : history.batches) replay(writes, last);
  for (const Holder& holder : holders_) {
    if (holder.calling || !holder.view) return "a call of a view is under way";
    if (holder.watched != last || holder.view->stale()) return "a view lacks the last state";
  }
  return {};
}

void Tally::close() {
  closed_ = true;
  for (const auto& [partition, history] : histories_) check(history);
  for (Holder& holder : holders_) holder.view.reset();
}

void Tally::check(History history) {
  State state;
  std::int64_t end = 0, count = 0;
  for (const auto& [offset, writes] : history.batches) {
    if (offset != std::exchange(end, offset + std::ssize(writes)))
      promises_.broken(fmt::format("a refused or repeated write was stored before offset {}", offset));
    if (writes.front().key == kTallyKey && writes.front().value != std::to_string(++count))
      promises_.broken(fmt::format("step {} of the counter has the value {}", count, *writes.front().value));
    replay(writes, state);
    history.shown.erase(state);
  }
  if (!history.shown.empty()) promises_.broken("a view has shown a state that its partition never had");
}

}  // namespace sluice::client::sim
