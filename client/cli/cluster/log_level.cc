// `sluice node log-level`: shows and changes how much the nodes log.
#include <fmt/format.h>
#include <sluice/cluster.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

namespace {

struct LogLevelOptions {
  std::optional<std::int64_t> node;
  std::optional<std::string> level, lasts;
  std::string output = "table";
  bool end = false;
};

int show_log_levels(const Session& session, const Admin& admin, const LogLevelOptions& given) {
  using nlohmann::ordered_json;
  const auto levels = admin.log_levels(session.timeout()).get();
  if (!levels) return session.complain("cannot read the log levels", levels.error());
  auto json = ordered_json::array();
  std::vector<std::vector<std::string>> rows;
  for (const NodeLogLevel& one : *levels) {
    if (given.node && *given.node != one.node) continue;
    json.push_back({{"node", one.node},
                    {"level", one.level.empty() ? ordered_json() : ordered_json(one.level)},
                    {"until_ms", one.until_ms}});
    rows.push_back({std::to_string(one.node), one.level.empty() ? "its setting" : visible(one.level),
                    one.until_ms == 0 ? "-" : moment_text(one.until_ms)});
  }
  if (given.node && rows.empty())
    return session.complain(ErrorCode::not_found, fmt::format("there is no node {}", *given.node),
                            "`sluice cluster status` lists the nodes");
  return session.print(given.output == "json" ? json.dump(2) + "\n"
                                              : table({{"NODE", true}, {"LEVEL"}, {"UNTIL"}}, std::move(rows),
                                                      session.terminal.colour_out));
}

int run_log_level(Session& session, const LogLevelOptions& given) {
  constexpr std::string_view kExample = "for example `sluice node log-level 1 debug --for 1m`";
  const std::int64_t node = given.node.value_or(0);
  if ((given.node || given.end) && (node < 1 || node > INT32_MAX))
    return session.misused("NODE is no node's id", "`sluice cluster status` lists the nodes");
  if (given.level && given.end) return session.misused("--end takes no LEVEL", "give one of them");
  if (given.level == "" || (given.lasts && !given.level)) return session.misused("LEVEL is missing", kExample);
  const auto lasts = given.lasts ? parse_duration(*given.lasts) : Result<std::int64_t>(0);
  if (!lasts) return session.misused(lasts.error().message, kExample);
  if (given.lasts && *lasts <= 0) return session.misused("--for takes a time above 0", kExample);
  session.administers = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  if (!given.level && !given.end) return show_log_levels(session, admin, given);
  const auto set = admin
                       .set_log_level(static_cast<std::int32_t>(node), given.level.value_or(""),
                                      std::chrono::milliseconds(*lasts), session.timeout())
                       .get();
  if (!set) return session.complain(fmt::format("cannot change the log level of node {}", node), set.error());
  session.note(given.level ? fmt::format("node {} has the log level {} {}", node, *given.level,
                                         given.lasts ? "for " + *given.lasts : "until --end")
                           : fmt::format("node {} logs by its setting", node));
  return session.done();
}

}  // namespace

Command node_log_level_verb(Session& session) {
  auto given = std::make_shared<LogLevelOptions>();
  Command verb;
  verb.name = "log-level";
  verb.summary = "show or change how much a node logs, without a restart";
  verb.details = {
      "The level replaces the node's setting log_level, also after a restart. Without LEVEL, the levels are shown."};
  verb.arguments = {{"NODE", "the id that `sluice cluster status` shows", &given->node, false},
                    {"LEVEL",
                     "trace, debug, info, warn, error or off",
                     &given->level,
                     false,
                     Completes::nothing,
                     {"trace", "debug", "info", "warn", "error", "off"}}};
  verb.flags = {{"--for", "TIME", "how long it lasts, such as 1m [until --end]", &given->lasts},
                {"--end", "", "let the node's setting apply again", &given->end},
                output_flag(given->output)};
  verb.examples = {{"sluice node log-level 1 debug --for 1m", "more lines for a minute"},
                   {"sluice node log-level", "the levels of all nodes"}};
  verb.run = [given, &session] { return run_log_level(session, *given); };
  return verb;
}

}  // namespace sluice::cli
