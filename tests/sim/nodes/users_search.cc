// The search of the console. It must find each record that remains, while leaders change and old records are deleted.
#include <fmt/format.h>

#include "protocol/base/record_batch.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

constexpr const char* kSearched = "searched";
constexpr Millis kWriteLimit{1'000};

}  // namespace

void Users::begin_searches() {
  create(kSearched, [this] {
    write_searched();
    search({});
  });
}

/// The times of the records go back and forth. Now and then the oldest record is deleted instead.
void Users::write_searched() {
  if (winding_down_) return;
  const PartitionIndex partition(static_cast<std::int32_t>(world_.random().below(2)));
  const auto oldest = remaining_.lower_bound({partition.value, 0});
  const bool deletes = world_.random().one_in(5) && oldest != remaining_.end() && oldest->first == partition.value;
  const Offset start(deletes ? remaining_.extract(oldest).value().second + 1 : 0);
  retry(
      "writing for the search",
      [=, this](const Outcome& outcome) {
        ShardServices* const api = leader_of(kSearched, partition);
        if (api == nullptr) return outcome(Error{Errc::not_leader, "no leader is known"});
        if (deletes)
          return api->topics().delete_records(
              caller(), {{{kSearched, {}}, partition, start}}, kWriteLimit,
              [=](const std::vector<DeleteRecordsResult>& results) { outcome(results.front().error); });
        BatchBuilder builder({});
        const auto age_ms = static_cast<std::int64_t>(world_.random().below(5'000)) - 1'000;
        for (const std::string_view value : {"hay", "needle"})
          builder.add(api->context().cluster_time().count() - age_ms, std::nullopt, as_bytes(value));
        api->produce(caller(),
                     {Acks::all, kWriteLimit, {{{kSearched, {}}, partition, SharedBytes::take(builder.build())}}},
                     [=, this](const std::vector<ProducePartResult>& results) {
                       // An answer that comes late must not bring a deleted record back.
                       const Place needle(partition.value, results.front().base_offset.value + 1);
                       if (!results.front().error && needle.second > last_written_[partition])
                         last_written_[partition] = remaining_.insert(needle).first->second;
                       outcome(results.front().error);
                     });
      },
      [this] { write_searched(); });
}

/// Each step goes to any node.
void Users::search(const std::string& cursor) {
  if (cursor.empty() && winding_down_) return;
  if (cursor.empty()) unfound_ = remaining_;
  const auto step = std::make_shared<SearchStep>();
  retry(
      "searching",
      [=, this](const Outcome& outcome) {
        const std::vector<Machine*> nodes = world_.running();
        Machine* const node = nodes.empty() ? nullptr : nodes[world_.random().below(nodes.size())];
        if (node == nullptr || !node->serves()) return outcome(Error{Errc::not_ready, "the node does not serve"});
        node->search().search({.topic = kSearched, .cursor = cursor, .text = "needle", .limit = 3},
                              [=](const Result<SearchStep>& taken) {
                                if (taken) *step = *taken;
                                outcome(taken ? std::nullopt : std::optional(taken.error()));
                              });
      },
      [=, this] {
        for (const FoundRecord& record : step->records) {
          if (record.value != "needle") world_.blame_for_user("a search returns another record: " + record.unreadable);
          unfound_.erase({record.partition, record.offset});
        }
        if (step->cursor) return search(*step->cursor);
        for (const Place& place : unfound_)
          if (remaining_.contains(place))
            world_.blame_for_user(
                fmt::format("a search has missed offset {} of partition {}", place.second, place.first));
        world_.scheduler().schedule_after(std::chrono::seconds(1), 0, [this] { search({}); });
      });
}

}  // namespace sluice::broker::sim
