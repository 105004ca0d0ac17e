#include "tests/sim/client/gateway/ledger.h"

namespace sluice::gateway::sim {

Ledger::Ledger(Site& site, std::string topic) : site_(site), topic_(std::move(topic)) {
  (void)site.await([&] {
    return site.client.subscribe({.topics = {topic_},
                                  .from = Position::start(),
                                  .on_batch = life_.guard([this](const Batch& batch) { take(batch); }),
                                  .empty_batches = true});
  });
}

void Ledger::take(const Batch& batch) {
  const auto partition = static_cast<std::size_t>(batch.extent()->partition);
  end.resize(std::max(end.size(), partition + 1));
  end[partition] = batch.extent()->to;
  for (const Record& record : batch)
    records[{partition, record.offset}] = {std::string(record.key.value_or("")),
                                           std::string(record.value.value_or(""))};
}

void Ledger::catch_up() {
  site_.run_until([&]() -> std::string {
    const auto topic = site_.await([&] { return site_.client.admin().describe_topic(topic_); });
    for (std::size_t nth = 0; topic && nth < topic->partitions.size(); ++nth)
      if (const auto& told = topic->partitions[nth];
          told.error || std::max(offset_in(end, nth), told.start_offset) < told.end_offset)
        return "a subscriber does not reach the end of " + topic_;
    return {};
  });
}

std::vector<std::string_view> Ledger::between(const Offsets& from, const Offsets& to, std::string_view key) const {
  std::vector<std::string_view> values;
  for (std::size_t nth = 0; nth < to.size(); ++nth)
    for (auto next = records.lower_bound({nth, offset_in(from, nth)});
         next != records.end() && next->first < Place(nth, to[nth]); ++next)
      if (key.empty() || next->second.key == key) values.emplace_back(next->second.value);
  return values;
}

}  // namespace sluice::gateway::sim
