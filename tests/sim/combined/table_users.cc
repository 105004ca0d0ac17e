#include "tests/sim/combined/table_users.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/api/lock_api.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {
constexpr const char* kAdded = "added";  ///< a service, and the prefix of settings and locks
}

void TableUsers::step() {
  if (world_.random().one_in(30)) write();
  if (!world_.random().one_in(30)) return;
  for (Machine* const machine : world_.running())
    if (machine->serves()) read_at(*machine);
}

void TableUsers::write() {
  ShardServices* const api = world_.any_api();
  if (api == nullptr) return;
  const std::uint64_t kind = ++writes_ % 3;
  if (kind == 0)
    return api->instances().register_instance(Users::caller(),
                                              {.service = kAdded, .id = std::to_string(writes_), .node = "10.0.0.7"},
                                              false, [this](const Result<std::string>& key) {
                                                if (key) known_[kDiscoveryTable].insert(*key);
                                              });
  const std::string key = fmt::format("{}/{}-{}", kAdded, kind == 1 ? "setting" : "lock", writes_);
  if (kind == 1)
    return api->rows().write_rows(Users::caller(), {std::string(kConfigTable), {{key, "on"}}},
                                  [this, key](const Result<std::uint64_t>& revision) {
                                    if (revision) known_[kConfigTable].insert(key);
                                  });
  lock_pb::LockStep hold;
  hold.set_verb(lock_pb::LockStep::HOLD);
  hold.set_key(key);
  hold.set_session(session_id(1, writes_));
  hold.mutable_wanted()->set_ttl_ms(3'600'000);
  api->locks().run_steps(Users::caller(), {{hold}}, [this, key](Result<LockOutcome> outcome) {
    if (unless_refused(std::move(outcome))) known_[kConfigTable].insert(key);
  });
}

void TableUsers::read_at(Machine& machine) {
  machine.life()->api(0).views().catch_up([this, &machine, before = known_](const Result<void>& newest) {
    if (!newest || machine.life() == nullptr) return;
    ++reads_;
    for (const auto& [table, keys] : before) judge(machine, table, keys);
  });
}

void TableUsers::judge(Machine& machine, std::string_view table, const Keys& known_before) {
  Keys read;
  machine.life()
      ->api(0)
      .views()
      .table(Users::caller(), table)
      .for_each(table == kConfigTable ? kAdded : instance_keys(kAdded),
                [&](const RowPtr& row) { read.insert(row->key); });
  for (const std::string& key : known_before)
    if (!read.contains(key))
      world_.violate(
          fmt::format("a consistent read at node {} lacks the earlier write of {}", machine.id().value, key));
  known_[table].insert(read.begin(), read.end());
  Keys& largest = largest_read_[table];
  if (read.size() > largest.size()) largest.swap(read);
  if (!std::ranges::includes(largest, read))
    world_.violate(fmt::format("two reads of {} show different orders of writes", table));
}

}  // namespace sluice::broker::sim
