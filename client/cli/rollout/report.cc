#include "client/cli/rollout/report.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/values.h"
#include "client/cli/rollout/call_counter.h"
#include "client/cli/rollout/split_row.h"
#include "client/cli/services/shares.h"

namespace sluice::cli::rollout {
namespace {

std::string event_text(const Event& event) {
  std::string text;
  if (!event.heading.empty())
    text = fmt::format("{:>2} %  {}: {}\n", event.percent, event.heading, visible(event.reason));
  if (!event.result.empty())
    text += fmt::format("      {}{}{}\n", event.result, event.next.empty() ? "" : "  next: ", event.next);
  return text;
}

std::string event_json(const Report& report, const Event& event) {
  using nlohmann::ordered_json;
  const auto or_null = [](const std::string& text) { return text.empty() ? ordered_json() : ordered_json(text); };
  ordered_json evidence = ordered_json::array();
  for (const auto& [source, seen] : event.findings)
    evidence.push_back({{"source", source == kRequestSource ? "requests" : source},
                        {"calls", seen.fresh.calls},
                        {"failed", seen.fresh.failed},
                        {"unanswered", seen.fresh.unanswered},
                        {"old_calls", seen.old.calls},
                        {"old_failed", seen.old.failed},
                        {"refused", seen.fresh.refused},
                        {"old_refused", seen.old.refused}});
  return config_json({{"event", event.name},
                      {"service", report.service},
                      {"version", report.version},
                      {"percent", event.percent},
                      {"reason", or_null(event.reason)},
                      {"evidence", evidence},
                      {"next", or_null(event.next)}},
                     -1);
}

}  // namespace

std::string result_of_passing(const std::string& version, std::uint32_t percent, const SplitRow& row) {
  if (percent != 100) return fmt::format("{} keeps {} % of the calls.", version, percent);
  const std::string idle = visible(idle_versions(row.split(), row.instances()));
  return fmt::format(
      "{} gets all calls. Stop the instances of {}. Then clear the split, or a later version gets no calls.", version,
      idle.empty() ? "other versions" : idle);
}

std::string result_of_going_back(const std::string& version, const SplitRow& row) {
  if (count_old({.version = version, .before = row.split()}, row.instances()) != 0)
    return version + " gets no calls any more.";
  return version + " has the weight 0. No instance with a weight is up, so it gets calls unless another version is up.";
}

void Report::print(const Event& event) const { session.print(is_json ? event_json(*this, event) : event_text(event)); }

}  // namespace sluice::cli::rollout
