// The table `_config`: attributes, writes that change nothing, removals, its stored form, and its view with readers.
#include <gtest/gtest.h>

#include "broker/core/tables/config_layers.h"
#include "broker/core/tables/prefix_index.h"
#include "broker/core/tables/row_cursor.h"
#include "broker/core/tables/table_feed.h"
#include "broker/core/tables/table_snapshot.h"
#include "protocol/base/random.h"
#include "protocol/platform/setting_name.h"

namespace sluice::broker {
namespace {

using Values = std::map<std::string, std::string>;

TableState config_table(std::size_t removals = kMostRemovals) {
  TableLimits limits = table_limits(kConfigTable);
  limits.max_removals = removals;
  return TableState(std::string(kConfigTable), limits);
}
WriteTableCommand config_write(std::vector<TableWrite> writes) {
  return {std::string(kConfigTable), std::move(writes), true};
}
TableWrite row_write(std::string key, std::optional<std::string> value, RowAttributes attributes = {}) {
  return {std::move(key), std::move(value), std::nullopt, std::move(attributes)};
}

TEST(PlatformTable, ARowKeepsItsOrigin) {
  TableState table = config_table();
  EXPECT_EQ(table.apply(config_write({row_write("a", "1", {{"by", "first"}})}), 100), 2U) << "1 is the empty table";
  EXPECT_EQ(table.apply(config_write({row_write("a", "2", {{"by", "second"}, {"comment", "why"}})}), 200), 3U);
  const TableRow& row = *table.find("a");
  EXPECT_EQ(row.created, 2U);
  EXPECT_EQ(row.changed_ms, 200);
  EXPECT_EQ(row.attributes, (RowAttributes{{"by", "second"}, {"comment", "why"}}));
}

TEST(PlatformTable, OnlyWritesThatAskForItLeaveEqualRowsAlone) {
  TableState table = config_table();
  ASSERT_EQ(table.apply(config_write({row_write("a", "1", {{"by", "first"}})})), 2U);
  const WriteTableCommand same =
      config_write({row_write("a", "1", {{"by", "second"}}), row_write("none", std::nullopt)});
  EXPECT_TRUE(table.without_same(same).writes.empty());
  EXPECT_EQ(table.apply(same), 2U);
  EXPECT_EQ(attribute_of(table.find("a")->attributes, "by"), "first");
  EXPECT_EQ(table.apply(config_write({row_write("a", "1", {{"flags", "7"}})})), 3U);
  WriteTableCommand stale = config_write({row_write("a", "1", {{"flags", "7"}})});
  stale.writes[0].expected_revision = 2;
  EXPECT_EQ(table.apply(stale).error().code, Errc::conflict);
  // The journals of older releases have such entries, and later entries name the revisions that they got.
  TableState cluster{std::string(kClusterTable)};
  const WriteTableCommand old{std::string(kClusterTable), {row_write("a", "1")}};
  EXPECT_EQ(cluster.apply(old), 1U);
  EXPECT_EQ(cluster.apply(old), 2U);
}

TEST(PlatformTable, AttributesHaveAnOrderAndLimits) {
  TableState table = config_table();
  RowAttributes many;
  for (char name = 'a'; many.size() <= kMostAttributes; ++name) many.push_back({std::string(1, name), "x"});
  for (const RowAttributes& wrong :
       {RowAttributes{{"b", ""}, {"a", ""}}, RowAttributes{{"a", std::string(kMostAttributeBytes, 'x')}}, many})
    EXPECT_EQ(table.apply(config_write({row_write("a", "1", wrong)})).error().code, Errc::invalid_argument);
}

TEST(PlatformTable, ItsLimitsHoldAndATableAboveThemStillLoads) {
  TableState table = config_table();
  std::vector<TableWrite> rows;
  for (int nth = 0; nth < 100'000; ++nth) rows.push_back(row_write(std::to_string(nth), ""));
  ASSERT_TRUE(table.apply(config_write(std::move(rows))));
  EXPECT_EQ(table.apply(config_write({row_write("one more", "")})).error().code, Errc::limit_reached);
  TableState large = config_table();
  const std::string value(kMostValueBytes, 'x');
  std::size_t taken = 0;
  while (large.apply(config_write({row_write(std::to_string(taken), value)}))) ++taken;
  EXPECT_EQ(taken, 127U) << "64 MiB";
  auto loaded = TableState::decode(large.encode(1U << 20), {.max_rows = 1, .max_bytes = 1});
  ASSERT_TRUE(loaded) << loaded.error().message;
  EXPECT_TRUE(loaded->apply(config_write({row_write("0", std::nullopt)})));
}

TEST(PlatformTable, ACheckpointHasOriginsAndRemovalsOfItsMoment) {
  TableState table = config_table(2);
  for (const char* key : {"a", "b", "c", "d", "e"})
    ASSERT_TRUE(table.apply(config_write({row_write(key, "1", {{"by", key}})}), 5));
  for (const char* key : {"a", "b", "c"}) ASSERT_TRUE(table.apply(config_write({row_write(key, std::nullopt)})));
  TableSnapshot snapshot(table);
  std::vector<std::string> chunks = {snapshot.next(1)};
  const WriteTableCommand later = config_write({row_write("b", "again"), row_write("e", std::nullopt)});
  snapshot.before(later);
  ASSERT_TRUE(table.apply(later));
  while (!snapshot.done()) chunks.push_back(snapshot.next(1));
  const auto loaded = TableState::decode(chunks);
  ASSERT_TRUE(loaded) << loaded.error().message;
  EXPECT_EQ(loaded->removed().by_key(), (RemovedRows::ByKey{{"b", 8}, {"c", 9}}));
  EXPECT_EQ(loaded->removed().forgotten(), 7U);
  EXPECT_EQ(loaded->find("e")->attributes, (RowAttributes{{"by", "e"}}));
  EXPECT_EQ(loaded->find("e")->created, 6U);
  chunks.pop_back();
  EXPECT_EQ(TableState::decode(chunks).error().code, Errc::malformed);
}

TEST(PlatformTable, ItsFeedIsCutBySizeAlone) {
  EXPECT_EQ(table_feed_settings(kConfigTable).retention_ms, -1);
  EXPECT_EQ(table_feed_settings(kConfigTable).retention_bytes, 256 << 20);
}

/// A table with its view, and a reader that takes pages now and then.
struct FollowedTable {
  TableState table;
  TableView view = {};
  std::set<std::string> unsent = {};

  void write(std::string key, std::optional<std::string> value) {
    unsent.insert(key);
    ASSERT_TRUE(table.apply(config_write({row_write(std::move(key), std::move(value))})));
  }
  void send() { view.take(changes_of(table, std::exchange(unsent, {}))); }
  Values under(std::initializer_list<std::string_view> prefixes) const {
    Values values;
    for (const std::string_view prefix : prefixes)
      view.for_each(prefix, [&](const RowPtr& row) { values[row->key] = row->value; });
    return values;
  }
};

void take_page(const RowPage& page, Values& into) {
  if (page.whole) into.clear();
  for (const RowPtr& row : page.rows) {
    if (row->removed)
      into.erase(row->key);
    else
      into[row->key] = row->value;
  }
}

TEST(RowCursor, ASyncedReaderHasTheRowsOfTheView) {
  int synced = 0, restarts = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SeededRandom random(seed);
    FollowedTable followed{config_table(1 + random.below(12))};
    RowCursor cursor({"c", "a/", "a/1"}, 0);
    Values held;
    std::uint64_t revision = 0;
    for (int step = 0; step < 400; ++step) {
      const std::string key =
          std::string(1, static_cast<char>('a' + random.below(3))) + "/" + std::to_string(random.below(12));
      if (!random.one_in(3)) followed.write(key, random.one_in(2) ? std::nullopt : std::optional(std::to_string(step)));
      if (random.one_in(3)) followed.send();
      if (!random.one_in(1 + seed % 6)) continue;
      const RowPage page = cursor.next(followed.view, 1 + random.below(600));
      take_page(page, held);
      restarts += page.whole && revision != 0 ? 1 : 0;
      if (!page.synced) continue;
      ++synced;
      revision = page.revision;
      ASSERT_EQ(held, followed.under({"a/", "c"})) << "seed " << seed;
      if (random.one_in(5)) cursor = RowCursor({"a/", "c"}, revision);  // the client connects again
    }
    followed.send();
    ASSERT_EQ(followed.view.removed().by_key(), followed.table.removed().by_key()) << "seed " << seed;
    ASSERT_EQ(followed.view.rows().size(), followed.table.rows().size()) << "seed " << seed;
  }
  EXPECT_GT(synced, 1000);
  EXPECT_GT(restarts, 20);
}

TEST(RowCursor, AReaderGetsOnlyTheDifferencesSinceItsRevision) {
  FollowedTable followed{config_table()};
  for (const char* key : {"a", "b", "c"}) followed.write(key, "1");
  followed.write("a", std::nullopt);
  followed.send();
  const RowPage page = RowCursor({""}, 3).next(followed.view, 1000);
  ASSERT_EQ(page.rows.size(), 2U);
  EXPECT_FALSE(page.whole);
  EXPECT_EQ(page.rows[0]->key, "c");
  EXPECT_TRUE(page.rows[1]->removed);
  for (const std::uint64_t foreign : {std::uint64_t{6}, ~std::uint64_t{0}})
    EXPECT_TRUE(RowCursor({""}, foreign).next(followed.view, 1000).whole) << "a revision of another data directory";
}

TEST(RowCursor, AReadByNamesFindsAllSpellingsAndNothingElse) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SeededRandom random(seed);
    const auto any_name = [&] {
      std::string name(1 + random.below(4), ' ');
      for (char& c : name) c = "-./a[]"[random.below(6)];
      return name;
    };
    FollowedTable followed{config_table()};
    for (int nth = 0; nth < 400; ++nth) followed.write((random.one_in(9) ? "m/" : "l/") + any_name(), "1");
    followed.send();
    std::vector<std::string> names(30), wanted, got;
    for (std::string& name : names) name = setting_name(any_name());
    for (const auto& [key, row] : followed.view.rows())
      if (key.starts_with("l/") && std::ranges::count(names, setting_name(key.substr(2))) > 0) wanted.emplace_back(key);
    RowCursor cursor({"l/"}, 0, names);
    for (RowPage page; !page.synced;) {
      page = cursor.next(followed.view, 250);
      for (const RowPtr& row : page.rows) got.push_back(row->key);
    }
    std::ranges::sort(got);
    EXPECT_EQ(got, wanted) << "seed " << seed;
  }
}

TEST(TableView, AForgottenRemovalCountsForEveryKey) {
  FollowedTable followed{config_table(1)};
  EXPECT_EQ(followed.view.last_removal("x", true), 1U);
  for (const char* key : {"a", "bb"}) followed.write(key, "1");
  for (const char* key : {"a", "bb"}) followed.write(key, std::nullopt);
  followed.send();
  EXPECT_EQ(followed.view.last_removal("x", true), 4U);
  EXPECT_EQ(followed.view.last_removal("b", true), 5U);
  EXPECT_EQ(followed.view.last_removal("b", false), 4U);
}

TEST(ConfigLayers, KeysBecomeNamesAndLayers) {
  const ConfigLayers layers("orders", {"prod"});
  EXPECT_EQ(layers.prefixes(), (std::vector<std::string>{"config/application/", "config/application,prod/",
                                                         "config/orders/", "config/orders,prod/"}));
  EXPECT_EQ(layers.name_of("config/orders/db/pool")->name, "db.pool");
  EXPECT_EQ(layers.name_of("config/orders,prod/a")->layer, 3U);
  for (const char* key : {"config/orders/", "config/orders/db/", "config/orders-2/a", "config/orders,dev/a", "a"})
    EXPECT_FALSE(layers.name_of(key)) << key;
  EXPECT_EQ(ConfigLayers("application", {"prod"}).prefixes(), ConfigLayers("", {"prod"}).prefixes());
}

TEST(PrefixIndex, FindsTheWatchersOfEveryPrefix) {
  PrefixIndex<int> index;
  index.add("", 1);
  index.add("a/", 2);
  index.add("a/b", 3);
  index.add("b/", 4);
  const auto of = [&](const std::vector<std::string_view>& keys) { return index.watchers_of(keys, std::identity()); };
  EXPECT_EQ(of({"a/b"}), (std::set{1, 2, 3}));
  index.remove("a/", 2);
  EXPECT_EQ(of({"a/", "b/x"}), (std::set{1, 4}));
  EXPECT_EQ(index.size(), 3U);
}

}  // namespace
}  // namespace sluice::broker
