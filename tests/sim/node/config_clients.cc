#include "tests/sim/node/config_clients.h"

#include <fmt/format.h>

namespace sluice::broker::sim {

template <class F>
void ConfigClients::after(Nanos most, F run) {
  const Nanos delay(random_.below(static_cast<std::uint64_t>(most.count())));
  scheduler_.schedule_after(delay, 0, [this, life = life_number_, run = std::move(run)]() mutable {
    if (life == life_number_) run();
  });
}

void ConfigClients::node_up(NodeLife& life) {
  if (!active_) return;
  life_ = &life;
  check_recovered();
  // The process opens its listeners at this point.
  life.unit(0).when_all_were_told([this, number = life_number_] {
    if (number != life_number_) return;
    for (Follower& follower : followers_) follow(follower);
    after(Millis(300), [this] { write(); });
  });
}

void ConfigClients::node_down() {
  for (Follower& follower : followers_) follower.reader.reset();
  life_ = nullptr;
  ++life_number_;
  under_way_ = 0;
}

ConfigClients::Values ConfigClients::rows_under(const std::string& prefix) const {
  Values values;
  if (table() != nullptr)
    for (const auto& [key, row] : table()->rows())
      if (key.starts_with(prefix)) values[key] = row.value;
  return values;
}

void ConfigClients::check_recovered() {
  if (table() == nullptr) return acknowledged_.empty() ? void() : violate("the table is gone");
  const RemovedRows::ByKey& removals = table()->removed().by_key();
  for (const auto& [key, write] : acknowledged_) {
    const TableRow* const row = table()->find(key);
    const std::uint64_t revision = row != nullptr ? row->revision : removals.contains(key) ? removals.at(key) : 0;
    const bool kept = write.value ? revision > write.revision ||
                                        (revision == write.revision && row != nullptr && row->value == write.value)
                                  : row == nullptr || revision > write.revision;
    if (!kept)
      return violate(fmt::format("'{}' has revision {} after a start, and had {}", key, revision, write.revision));
  }
}

// ---- Writers ----

void ConfigClients::write() {
  if (winding_down_) return;
  const auto any_key = [this](const char* prefix) { return fmt::format("{}/{}", prefix, random_.below(6)); };
  const std::string raced = any_key("a");
  const Row* const seen = life_->api(0).views().table(caller_, kConfigTable).find(raced);
  const auto expected = random_.one_in(2) ? std::optional(seen != nullptr ? seen->revision : 0) : std::nullopt;
  for (std::uint64_t writers = 1 + random_.below(3); writers > 0; --writers) {
    std::vector<RowChange> rows = {{raced, std::to_string(++last_value_), expected}};
    if (random_.one_in(2)) rows.push_back({any_key("b"), random_.one_in(2) ? rows.front().value : std::nullopt});
    ++under_way_;
    any_shard().rows().write_rows(caller_, {std::string(kConfigTable), rows},
                                  [this, rows, life = life_number_](const Result<std::uint64_t>& revision) {
                                    if (life == life_number_) written(rows, revision);
                                  });
  }
  after(Millis(60), [this] { write(); });
}

void ConfigClients::written(const std::vector<RowChange>& rows, const Result<std::uint64_t>& revision) {
  --under_way_;
  if (!revision) {
    const bool lost = revision.error().code == Errc::conflict;
    if (lost && !rows.front().expected_revision) violate("a write without a condition has a conflict");
    conflicts_ += lost ? 1 : 0;
    return;
  }
  history_.note(40, *revision);
  if (writes_++ == 0) {
    const auto identity = store_.read_durable("data/node.json");
    if (!identity || as_text(*identity).find(kNeedsPlatform) == std::string_view::npos)
      violate("a write is acknowledged, and older releases would open the directory");
  }
  if (life_->api(0).views().table(caller_, kConfigTable).revision() < *revision)
    violate("the view lacks an acknowledged write");
  if (const auto expected = rows.front().expected_revision;
      expected && !won_.emplace(rows.front().key, *expected).second)
    violate(fmt::format("two writes have replaced revision {} of '{}'", *expected, rows.front().key));
  for (const RowChange& row : rows)
    if (Acknowledged& last = acknowledged_[row.key]; *revision > last.revision) last = {*revision, row.value};
}

// ---- Followers ----

void ConfigClients::follow(Follower& follower) {
  follower.taken = follower.synced;
  ReadRowsRequest request{
      std::string(kConfigTable), {follower.prefix}, follower.revision, true, 1 + random_.below(600)};
  follower.reader =
      any_shard().rows().read_rows(caller_, std::move(request), [this, &follower](const Result<RowPage>& page) {
        if (!page) return violate("a read fails: " + page.error().message);
        take(follower, *page);
        after(random_.one_in(10) ? Millis(200) : Millis(2), [this, &follower] {
          if (random_.one_in(20)) return follow(follower);
          follower.reader->more();
        });
      });
}

void ConfigClients::take(Follower& follower, const RowPage& page) {
  if (page.whole) follower.taken.clear();
  for (const RowPtr& row : page.rows) {
    if (row->removed)
      follower.taken.erase(row->key);
    else
      follower.taken[row->key] = row->value;
  }
  if (!page.synced) return;
  if (page.revision < follower.revision)
    violate(fmt::format("revision {} follows {}", page.revision, follower.revision));
  follower.synced = follower.taken;
  follower.revision = page.revision;
  if (table() == nullptr || table()->revision() != page.revision) return;
  ++comparisons_;
  if (follower.synced != rows_under(follower.prefix))
    violate(fmt::format("the follower of '{}' has other rows than revision {}", follower.prefix, page.revision));
}

bool ConfigClients::settled(std::string& why) const {
  if (life_ == nullptr) return true;
  why = "a write of the configuration is not answered";
  if (under_way_ > 0) return false;
  why = "a follower of the configuration lacks a change";
  return std::ranges::all_of(followers_, [this](const Follower& one) { return one.synced == rows_under(one.prefix); });
}

}  // namespace sluice::broker::sim
