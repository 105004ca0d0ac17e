// `sluice auth limit`: the rates at which users may produce and fetch, and the amounts that they may hold.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/owners/hand_changes.h"
#include "protocol/base/words.h"
#include "protocol/platform/setting_units.h"

namespace sluice::cli {
namespace {

struct LimitOptions {
  std::optional<std::string> who, produce, fetch;
  std::array<std::optional<std::string>, broker::kAmountLimits.size()> amounts;
  std::string output = "table";
  bool remove = false, dry_run = false;
};

std::string limited_amount_text(const broker::UserLimits& limits, const broker::AmountLimit& amount) {
  const auto most = limits.*amount.value;
  if (!most) return "none";
  return amount.is_bytes ? size_text(static_cast<std::uint64_t>(*most)) : std::to_string(*most);
}

/// Changes the limits that the flags name. Returns the first flag with a wrong value, or nothing.
std::string_view take_limit_flags(const LimitOptions& given, broker::UserLimits& limits) {
  if (given.produce && !parse_rate(*given.produce, limits.produce)) return "produce";
  if (given.fetch && !parse_rate(*given.fetch, limits.fetch)) return "fetch";
  for (std::size_t nth = 0; nth < given.amounts.size(); ++nth)
    if (given.amounts[nth] && !parse_amount(*given.amounts[nth], broker::kAmountLimits[nth], limits))
      return broker::kAmountLimits[nth].word;
  return {};
}

int list_limits(Session& session, const LimitOptions& given, const std::optional<std::string>& only) {
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const auto rows = auth->read({std::string(broker::auth_key::kLimits)});
  if (!rows) return complain_of_auth(session, "cannot list the limits", rows.error());
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  std::vector<std::vector<std::string>> lines;
  for (const auto& [name, limits] : rows->limits) {
    if (only && name != *only && name != broker::kEveryName) continue;
    all.push_back({{"user", name}});
    all.back().update(limits_json(limits));
    lines.push_back({name, rate_text(limits.produce), rate_text(limits.fetch)});
    for (const auto& amount : broker::kAmountLimits) lines.back().push_back(limited_amount_text(limits, amount));
  }
  if (given.output == "json") return session.print(config_json(all));
  if (!lines.empty())
    return session.print(table(
        {{"USER"}, {"PRODUCE", true}, {"FETCH", true}, {"CONNECTIONS", true}, {"PARTITIONS", true}, {"STORAGE", true}},
        std::move(lines), session.terminal.colour_out));
  if (session.terminal.err) session.note("there is no limit; `sluice auth limit NAME --produce 10MiB` sets one");
  return kDone;
}

int limit_user(Session& session, const LimitOptions& given) {
  std::optional<std::string> name;
  if (given.who == broker::kEveryName || given.who == broker::kEveryUser)
    name = broker::kEveryName;
  else if (given.who)
    name = user_named(session, *given.who);
  if (given.who && !name) return kUsage;
  const bool sets = given.produce || given.fetch || given.amounts != decltype(given.amounts)();
  if (!sets && !given.remove) return list_limits(session, given, name);
  if (!name) return session.misused("no user is named", "name one, or '*' for each user without a limit of its own");
  if (sets && given.remove)
    return session.misused("--remove removes all limits", "write --produce none to remove only one");
  broker::UserLimits limits;
  const std::string_view wrong = take_limit_flags(given, limits);
  if (wrong == "produce" || wrong == "fetch")
    return session.misused("a rate is a number of bytes a second from 1 on, or none",
                           "for example 500KiB, 10MiB or 1.5GB");
  if (!wrong.empty())
    return session.misused(fmt::format("--{} takes a whole number from 1 on, or none", wrong),
                           "for example --connections 500 or --storage 20GiB");
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  bool unknown = false;
  const auto plan = [&](const AuthRows& rows) -> Result<AuthWrites> {
    unknown = *name != broker::kEveryName && !rows.users.contains(*name);
    limits = rows.limits.contains(*name) && !given.remove ? rows.limits.at(*name) : broker::UserLimits();
    take_limit_flags(given, limits);
    const bool stays = limits != broker::UserLimits();
    return AuthWrites{
        rows.write(broker::limit_key(*name), stays ? std::optional(broker::encode_row(limits)) : std::nullopt)};
  };
  const auto written = auth->change({broker::limit_key(*name), broker::user_key(*name)}, plan, given.dry_run);
  if (!written) return complain_of_auth(session, "cannot change the limits", written.error());
  if (unknown) session.note(fmt::format("warning: there is no user '{}'", *name));
  warn_if_applied(session, auth->client().admin(), {std::string(broker::kUserPrefix) + *name});
  return report_change(session, given.dry_run,
                       fmt::format("the limits of '{}' are: {}", *name, limits_line(limits, limits)));
}

}  // namespace

bool parse_rate(std::string_view text, std::optional<double>& rate) {
  rate.reset();
  if (same_word(text, "none")) return true;
  if (text.ends_with("/s")) text.remove_suffix(2);
  auto bytes = parse_size_bytes(text);
  if (!bytes && text.find_first_not_of("0123456789. ") == text.npos)
    bytes = parse_size_bytes(std::string(text) + "B");  // Kafka's tools show a quota as 1024.0
  if (!bytes) return false;
  rate = static_cast<double>(*bytes);
  return *rate >= 1 && *rate <= kMostRate;
}

std::string rate_text(std::optional<double> bytes_a_second) {
  return bytes_a_second ? size_text(static_cast<std::uint64_t>(std::clamp(*bytes_a_second, 0.0, kMostRate))) + "/s"
                        : "none";
}

bool parse_amount(std::string_view text, const broker::AmountLimit& amount, broker::UserLimits& limits) {
  std::optional<double> number;
  if (text.ends_with("/s") || !parse_rate(text, number)) return false;
  limits.*amount.value = number ? std::optional(static_cast<std::int64_t>(*number)) : std::nullopt;
  return !number || amount.is_bytes || text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string limits_line(const broker::UserLimits& limits, const broker::UserLimits& own) {
  const auto origin = [&](auto member) { return limits.*member && !(own.*member) ? " (default)" : ""; };
  std::string text =
      fmt::format("produce {}{}, fetch {}{}", rate_text(limits.produce), origin(&broker::UserLimits::produce),
                  rate_text(limits.fetch), origin(&broker::UserLimits::fetch));
  for (const auto& amount : broker::kAmountLimits)
    if (limits.*amount.value)
      text += fmt::format(", {} {}{}", amount.word, limited_amount_text(limits, amount), origin(amount.value));
  return text;
}

nlohmann::ordered_json limits_json(const broker::UserLimits& limits) {
  const auto rate = [](std::optional<double> value) {
    return value ? nlohmann::ordered_json(*value) : nlohmann::ordered_json();
  };
  nlohmann::ordered_json told{{"produce_bytes_a_second", rate(limits.produce)},
                              {"fetch_bytes_a_second", rate(limits.fetch)}};
  for (const auto& amount : broker::kAmountLimits)
    if (const auto most = limits.*amount.value) told[amount.member] = *most;
  return told;
}

Command auth_limit_verb(Session& session) {
  auto given = std::make_shared<LimitOptions>();
  Command verb;
  verb.name = "limit";
  verb.also = {"limits"};
  verb.summary = "limit what a user may take of the broker, or list the limits";
  verb.details = {
      "All connections of a user share its rates. The broker slows down a client that is too fast; the client gets no "
      "error. These are Kafka's quotas producer_byte_rate and consumer_byte_rate.",
      "Beyond another limit, the broker refuses the client. Administrators take only their rates from '*'."};
  verb.arguments = {
      {"NAME", "the user, or '*' for each user without a limit of its own", &given->who, false, Completes::users}};
  verb.flags = {
      {"--produce", "RATE", "bytes a second, such as 10MiB; none removes the limit", &given->produce},
      {"--fetch", "RATE", "the same for reading", &given->fetch},
      {"--connections", "N", "connections to each node", &given->amounts[0]},
      {"--partitions", "N", "partitions of the topics that the user may write to, create or alter", &given->amounts[1]},
      {"--storage", "SIZE", "bytes in one replica of these topics, such as 20GiB", &given->amounts[2]},
      {"--remove", "", "remove all the user's limits", &given->remove},
      auth_dry_run_flag(given->dry_run),
      output_flag(given->output)};
  verb.examples = {{"sluice auth limit shop --produce 10MiB --fetch 50MiB", "a noisy neighbour"},
                   {"sluice auth limit shop --partitions 200 --storage 20GiB", "a tenant"},
                   {"sluice auth limit '*' --produce 5MiB", "the default for all users"},
                   {"sluice auth limit", "list them"}};
  verb.run = [given, &session] { return limit_user(session, *given); };
  return verb;
}

}  // namespace sluice::cli
