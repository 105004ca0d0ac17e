// `sluice rollout`: its words and flags. driver.h does the work.
#include <fmt/format.h>

#include <charconv>

#include "client/cli/base/errors.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/shared_flags.h"
#include "client/cli/rollout/driver.h"
#include "client/cli/services/service.h"
#include "protocol/platform/label.h"
#include "protocol/platform/route_choice.h"

namespace sluice::cli {
namespace {

struct RolloutOptions {
  rollout::Task task;
  std::optional<std::string> steps, each, patience, tolerance, check;
  std::optional<std::int64_t> min_calls;
  std::string output = "table";
};

/// Reads `5` or `5%`.
template <class Number>
std::optional<Number> percentage_in(std::string_view text) {
  while (text.ends_with('%') || text.ends_with(' ')) text.remove_suffix(1);
  while (text.starts_with(' ')) text.remove_prefix(1);
  Number number{};
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_sound = read.ec == std::errc() && read.ptr == text.data() + text.size() && number >= 0 && number <= 100;
  return is_sound ? std::optional(number) : std::nullopt;
}

Result<void> read_rollout_steps(std::string_view text, std::vector<std::uint32_t>& steps) {
  steps.clear();
  for (std::size_t from = 0; from <= text.size();) {
    const std::size_t end = std::min(text.find(',', from), text.size());
    const auto step = static_cast<std::uint32_t>(percentage_in<int>(text.substr(from, end - from)).value_or(0));
    if (step <= (steps.empty() ? 0 : steps.back()))
      return invalid_argument(fmt::format("--steps has rising whole percentages from 1 to 100, not '{}'", text));
    steps.push_back(step);
    from = end + 1;
  }
  return {};
}

Result<void> read_rollout_time(std::string_view flag, const std::optional<std::string>& text, Millis& into) {
  if (!text) return {};
  const auto ms = parse_duration(*text);
  if (!ms || Millis(*ms) > std::chrono::days(7))
    return invalid_argument(fmt::format("{} is a time of up to 7 days, such as 30s or 5m, not '{}'", flag, *text));
  into = Millis(*ms);
  return {};
}

Result<rollout::Rules> rollout_rules(const RolloutOptions& given) {
  rollout::Rules rules{.has_check = given.check.has_value()};
  if (given.steps)
    if (const auto read = read_rollout_steps(*given.steps, rules.steps); !read) return read.error();
  if (const auto read = read_rollout_time("--each", given.each, rules.each); !read) return read.error();
  rules.patience = std::max(rules.patience, 2 * rules.each);
  if (const auto read = read_rollout_time("--patience", given.patience, rules.patience); !read) return read.error();
  if (rules.patience <= rules.each)
    return invalid_argument("--patience must be longer than --each, or no step can pass");
  if (given.min_calls.value_or(0) < 0) return invalid_argument("--min-calls is 0 or more");
  if (given.min_calls) rules.min_calls = static_cast<std::uint64_t>(*given.min_calls);
  if (given.tolerance) {
    const auto percent = percentage_in<double>(*given.tolerance);
    if (!percent)
      return invalid_argument(fmt::format("--tolerance is a percentage from 0 to 100, not '{}'", *given.tolerance));
    rules.tolerance = *percent / 100;
  }
  return rules;
}

int roll_out(Session& session, const RolloutOptions& given) {
  constexpr std::size_t kMostRolloutCommentBytes = 1'024;  // the reason for going back must fit beside it
  rollout::Task task = given.task;
  if (const auto legal = check_service_labels(task.service); !legal)
    return session.misused(visible(legal.error().message), "`sluice service list` shows the names");
  if (const auto legal = check_one_version(task.version); !legal && !(task.aborts && task.version.empty()))
    return session.misused(
        task.version.empty() ? "VERSION is missing" : legal.error().message,
        "name the version that the new instances register with, as in `sluice rollout orders 1.5.0`");
  if (given.check == "") return session.misused("--check is empty", "name a command, or leave the flag out");
  if (task.comment.size() > kMostRolloutCommentBytes)
    return session.misused("--comment has more than 1,024 bytes", "shorten it");
  auto rules = rollout_rules(given);
  if (!rules)
    return session.misused(
        visible(rules.error().message),
        "the defaults are --steps 5,25,50,100 --each 2m --patience 15m --min-calls 100 --tolerance 1%");
  task.rules = std::move(*rules);
  task.check = given.check.value_or("");
  task.is_json = given.output == "json";
  const auto client = session.connect();
  return client ? rollout::drive(session, *client, std::move(task)) : kFailed;
}

}  // namespace

Command rollout_verb(Session& session) {
  auto given = std::make_shared<RolloutOptions>();
  Command verb;
  verb.name = "rollout";
  verb.also = {"canary"};
  verb.summary = "move calls to a new version in steps, and go back if they fail";
  verb.details = {
      "It gives VERSION the weight 0, runs COMMAND, and then raises the weight. The old instances must stay. It "
      "compares the "
      "versions' failures in the gateway's access log, in server spans and in requests. Going back stops no instance.",
      "The exit status is 0 after the last step, 3 if it went back, and 4 if it went back undecided. Ctrl-C goes back, "
      "too, with 130. The same command continues a rollout that was killed.",
      R"(json is one {"event", "service", "version", "percent", "reason", "evidence", "next"} a line.)"};
  verb.arguments = {
      service_argument(&given->task.service),
      {"VERSION", "the new version; only --abort goes without it", &given->task.version, false},
      {"COMMAND", "the command that starts the new instances and then ends, behind --", &given->task.deploy, false}};
  verb.flags = {
      {"--steps", "LIST", "the version's percentages of the calls [5,25,50,100]", &given->steps},
      {"--each", "TIME", "the least time of a step [2m]", &given->each},
      {"--min-calls", "N", "the version's least calls in a step; 0 lets health suffice [100]", &given->min_calls},
      {"--tolerance", "PERCENT", "its rate of failures may be so much above the old one [1%]", &given->tolerance},
      {"--patience", "TIME", "go back if a step or a wait takes so long [15m, or twice --each]", &given->patience},
      {"--check", "COMMAND", "go back if this shell command fails; it runs every 5 seconds", &given->check},
      {"--abort", "", "end the rollout that is under way, and go back", &given->task.aborts},
      comment_flag(given->task.comment),
      output_flag(given->output)};
  verb.examples = {
      {"sluice rollout orders 1.5.0 -- kubectl apply -f orders-1.5.0.yaml", "in a job of CI"},
      {"sluice rollout orders 1.5.0 --steps 10,100 --check ./smoke-test", "two steps, with a test of your own"},
      {"sluice rollout orders --abort", "after the job was killed"}};
  verb.run = [given, &session] { return roll_out(session, *given); };
  return verb;
}

}  // namespace sluice::cli
