// `sluice gateway usage`: sums up the topic NAME.usage.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/errors.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/gateway/gateway.h"
#include "client/gateway/definitions/usage.h"

namespace sluice::cli {
namespace {

/// A plain date is a day in UTC, so a bill does not depend on the machine's time zone.
Result<std::int64_t> usage_moment(std::string_view flag, const std::string& text) {
  const bool is_date = text.size() == 10 && text[4] == '-';
  const auto from = parse_since(is_date ? text + "T00:00:00Z" : text, wall_ms());
  if (!from)
    return invalid_argument(
        fmt::format("{} takes a day such as 2026-11-01 or an age such as 30d, and not '{}'", flag, text));
  return from->value;
}

struct UsageOptions : GatewayOptions {
  std::string since = "30d";
  std::optional<std::string> to, route, caller;
  bool by_day = false;
  std::int64_t since_ms = 0;

  /// Turns `since` and `to` into days, and `caller` into a principal.
  Result<void> complete() {
    const auto first = usage_moment("--since", since), last = usage_moment("--until", to.value_or("now"));
    if (!first || !last) return (first ? last : first).error();
    since_ms = *first;
    since = gateway::day_text(WallTime(*first));
    if (to) to = gateway::day_text(WallTime(*last));
    if (to && *to < since) return invalid_argument(fmt::format("--until {} is before --since {}", *to, since));
    if (route == "" || caller == "") return invalid_argument("--route or --caller is empty");
    if (caller && (caller->starts_with("Role:") || caller->starts_with("Issuer:")))
      return invalid_argument("--caller takes one user, or User:ISSUER:SUBJECT");
    if (caller && !caller->starts_with("User:")) caller->insert(0, "User:");
    return {};
  }
  bool selects(const gateway::UsageKey& key) const {
    return key.day >= since && (!to || key.day <= *to) && (!route || key.route == *route) &&
           (!caller || key.principal == *caller);
  }
};

/// By day, caller and route. The day is empty without --by-day.
using UsageSums = std::map<std::array<std::string, 3>, gateway::Usage>;

Result<UsageSums> sum_usage(const GatewaySet& set, const UsageOptions& given) {
  constexpr std::size_t kMostUsageKeys = 10'000'000;
  // No record is written before its day. The second day allows for wrong clocks.
  constexpr std::int64_t kEarlierMs = 2 * 86'400'000LL;
  std::map<std::string, gateway::Usage> last;
  std::uint64_t malformed = 0;
  const auto keep_last = [&](const Record& record) {
    const auto key = gateway::UsageKey::parse(record.key.value_or(""));
    if (key && !given.selects(*key)) return true;
    if (key && !record.value)
      last.erase(std::string(*record.key));
    else if (const auto usage = key ? gateway::Usage::parse(*record.value) : std::nullopt)
      last[std::string(*record.key)] = *usage;
    else
      ++malformed;
    return last.size() <= kMostUsageKeys;
  };
  const Position from = Position::time(std::max<std::int64_t>(0, given.since_ms - kEarlierMs));
  if (const auto read = set.read_topic(set.names.usage_topic(), from, keep_last); !read) return read.error();
  if (last.size() > kMostUsageKeys)
    return invalid_argument(
        fmt::format("it has more than {}; choose fewer days, or one --route", count_of(kMostUsageKeys, "key")));
  if (malformed != 0)
    set.session.note(fmt::format("warning: the sums lack {} of '{}'", count_of(malformed, "malformed record"),
                                 set.names.usage_topic()));
  UsageSums sums;
  for (const auto& [text, usage] : last) {
    const gateway::UsageKey key = *gateway::UsageKey::parse(text);
    gateway::Usage& sum =
        sums[{std::string(given.by_day ? key.day : ""), std::string(key.principal), std::string(key.route)}];
    sum = {sum.calls + usage.calls, sum.failed + usage.failed, sum.bytes_in + usage.bytes_in,
           sum.bytes_out + usage.bytes_out};
  }
  return sums;
}

std::string usage_as_json(const UsageSums& sums) {
  auto all = nlohmann::ordered_json::array();
  for (const auto& [whose, sum] : sums) {
    const auto& [day, caller, route] = whose;
    all.push_back({{"day", day},
                   {"caller", caller},
                   {"route", route},
                   {"calls", sum.calls},
                   {"failed", sum.failed},
                   {"bytes_in", sum.bytes_in},
                   {"bytes_out", sum.bytes_out}});
    if (day.empty()) all.back().erase("day");
  }
  return config_json(all);
}

std::string usage_as_table(const Session& session, const UsageSums& sums, bool by_day) {
  std::vector<Column> columns = {{"CALLER"}, {"ROUTE"}, {"CALLS", true}, {"FAILED", true}, {"IN", true}, {"OUT", true}};
  if (by_day) columns.insert(columns.begin(), Column{"DAY"});
  std::vector<std::vector<std::string>> rows;
  for (const auto& [whose, sum] : sums) {
    const auto& [day, caller, route] = whose;
    rows.push_back({visible(caller), visible(route), count_text(sum.calls), count_text(sum.failed),
                    size_text(sum.bytes_in), size_text(sum.bytes_out)});
    if (by_day) rows.back().insert(rows.back().begin(), visible(day));
  }
  return table(std::move(columns), std::move(rows), session.terminal.colour_out);
}

int show_gateway_usage(const GatewaySet& set, const UsageOptions& given) {
  const auto sums = sum_usage(set, given);
  if (!sums) return set.session.complain("cannot read the usage", sums.error());
  if (given.wants_json()) return set.session.print(usage_as_json(*sums));
  const int status = set.session.print(usage_as_table(set.session, *sums, given.by_day));
  if (sums->empty())
    set.session.note(
        "no call is counted. Only routes with --meter or --quota count, and gateways write their counts every 10 s");
  return status;
}

}  // namespace

Command gateway_usage_verb(Session& session) {
  auto given = std::make_shared<UsageOptions>();
  Command verb{
      .name = "usage",
      .summary = "sum up the calls and bytes of each caller",
      .details = {"Routes with --meter or --quota count by whole days in UTC, and the broker keeps 400 days. CALLS "
                  "includes FAILED, "
                  "the calls that got a 5xx. Refused calls don't count. The last 10 seconds may be missing."},
      .flags = {{"--since", "DAY", "the first day, as a date or an age [30d]", &given->since},
                {"--until", "DAY", "the last day, which counts too [today]", &given->to},
                {"--route", "ROUTE", "only this route", &given->route, {}, Completes::routes},
                {"--caller", "WHO", "only this user, or User:ISSUER:SUBJECT", &given->caller, {}, Completes::users},
                {"--by-day", "", "give each day its own rows", &given->by_day}},
      .examples = {{"sluice gateway usage --since 7d --caller acme --by-day", "the days of one caller"},
                   {"sluice gateway usage --since 2026-11-01 --until 2026-11-30 --json", "a month for the bills"}}};
  return gateway_verb(
      session, *given, std::move(verb), [given](const GatewaySet& set) { return show_gateway_usage(set, *given); },
      [given] { return given->complete(); });
}

}  // namespace sluice::cli
