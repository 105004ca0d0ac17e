// `sluice changes`: the changes of topics, nodes, settings, rights and services, from the feeds of the cluster's tables.
#include "client/cli/cluster/changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/cli/base/feed.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct ChangesOptions {
  std::string from = "@-1d", output = "table";
  std::optional<std::string> to;
};

Result<std::int64_t> limit_in_time(std::string_view text) {
  if (auto moment = parse_moment(text, wall_ms())) return moment;  // 0 is a time here, and no age
  return parse_since(text, wall_ms()).transform([](From place) { return place.value; });
}

std::string changes_json(const std::vector<broker::Change>& changes) {
  using nlohmann::ordered_json;
  const auto value = [](const std::optional<std::string>& text) { return text ? ordered_json(*text) : ordered_json(); };
  ordered_json all = ordered_json::array();
  for (const broker::Change& one : changes)
    all.push_back({{"time_ms", one.time_ms},
                   {"kind", one.kind},
                   {"subject", one.subject},
                   {"text", one.text()},
                   {"summary", broker::summary_of(one)},
                   {"before", value(one.before)},
                   {"after", value(one.after)},
                   {"knows_before", one.knows_before},
                   {"by", one.by},
                   {"from", one.from},
                   {"comment", one.comment},
                   {"table", one.table},
                   {"revision", one.revision}});
  return all.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

int list_changes(Session& session, const ChangesOptions& given) {
  const auto from = limit_in_time(given.from), to = given.to ? limit_in_time(*given.to) : INT64_MAX;
  if (!from || !to)
    return session.misused((from ? to : from).error().message,
                           "for example --since 2h, --since 2026-12-22T12:00Z or --since start");
  const auto client = session.connect();
  if (!client) return kFailed;
  std::vector<broker::Change> changes;
  std::size_t denied = 0;
  for (const std::string_view table : broker::kChangeFeeds) {
    const auto read = read_changes(session, *client, table, [&](broker::Change change) {
      if (change.time_ms >= *from && change.time_ms <= *to) changes.push_back(std::move(change));
    });
    if (!read && read.error().code != ErrorCode::unauthorized)
      return session.complain("cannot read the changes", read.error());
    denied += read ? 0 : 1;
  }
  if (denied == broker::kChangeFeeds.size())
    return session.complain(
        ErrorCode::unauthorized, "you may read none of the topics that have the changes",
        "ask an administrator. Read on `_cluster` shows topics and nodes; `_config` has the settings of all services");
  if (denied > 0) session.note("some kinds of changes are left out, because you may not read their topics");
  std::ranges::sort(changes, {},
                    [](const broker::Change& one) { return std::tie(one.time_ms, one.table, one.offset); });
  if (given.output == "json") return session.print(changes_json(changes));
  if (changes.empty()) session.note("there is no change in that time; --since start shows all");
  std::string text;
  for (const broker::Change& one : changes)
    text += fmt::format("{}  {}  {}{}\n", moment_text(one.time_ms),
                        visible(!one.by.empty()     ? one.by
                                : !one.from.empty() ? one.from
                                                    : "-"),
                        visible(one.text()), one.comment.empty() ? "" : "  # " + visible(one.comment));
  return session.print(text);
}

}  // namespace

Result<void> read_changes(const Session& session, const Client& client, std::string_view table,
                          const std::function<void(broker::Change)>& take) {
  broker::ChangeReader reader(table);
  return read_feed(session, client, std::string(table), [&](const Record& record, bool) {
    broker::FeedRecord row{record.offset, record.timestamp_ms, record.key.value_or(""), record.value, {}};
    for (const Header& header : record.headers())
      row.headers.push_back({std::string(header.key), std::string(header.value.value_or(""))});
    if (auto change = reader.take(row)) take(std::move(*change));
    return true;
  });
}

Command changes_verb(Session& session) {
  auto given = std::make_shared<ChangesOptions>();
  Command verb;
  verb.name = "changes";
  verb.summary = "list who changed topics, settings, rights and services, the oldest first";
  verb.details = {"Values are cut to 512 bytes; `sluice config history` has whole ones. A secret is never shown."};
  verb.flags = {{"--since", "TIME", "5m, 2h or 1d ago, a time, or start [1d]", &given->from},
                {"--until", "TIME", "the last time to show [now]", &given->to},
                output_flag(given->output)};
  verb.examples = {{"sluice changes --since 2h", "what changed before it broke"}};
  verb.run = [given, &session] { return list_changes(session, *given); };
  return verb;
}

}  // namespace sluice::cli
