#include "client/gateway/alerts/formats.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "client/gateway/base/json_text.h"
#include "client/gateway/definitions/usage.h"
#include "protocol/base/utf8.h"

namespace sluice::gateway::alerts {
namespace {

/// With one more alert, a message stays below Slack's 40,000 characters.
constexpr std::size_t kEnoughForSlackBytes = 12'000, kMostSlackTextBytes = 2'000;

/// Returns the members of a JSON object, without the braces.
std::string text_members(std::initializer_list<std::pair<std::string_view, std::string_view>> members) {
  std::string json;
  for (const auto& [name, value] : members) {
    json += fmt::format("{}\"{}\":", json.empty() ? "" : ",", name);
    append_json_text(json, value);
  }
  return json;
}

std::string rfc3339_text(WallTime time) {
  const std::chrono::hh_mm_ss parts(time % std::chrono::days(1));
  return fmt::format("{}T{:02}:{:02}:{:02}.{:03}Z", day_text(time), parts.hours().count(), parts.minutes().count(),
                     parts.seconds().count(), parts.subseconds().count());
}

/// Whether the character is a control, separates lines, or changes the direction of text.
bool steers_text(std::string_view c) {
  return c < " " || (c >= "\x7f" && c <= "\xc2\x9f") ||
         (c.starts_with("\xe2\x80") && c.substr(2) >= "\xa8" && c.substr(2) <= "\xae") ||
         (c.starts_with("\xe2\x81") && c.substr(2) >= "\xa6" && c.substr(2) <= "\xa9");
}

std::string for_slack(std::string_view bytes) {
  const std::string text = to_utf8(bytes.substr(0, kMostSlackTextBytes));
  std::string safe;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view c = rest.substr(0, std::max<std::size_t>(utf8_sequence(rest), 1));
    safe += c == "&" ? "&amp;" : c == "<" ? "&lt;" : c == ">" ? "&gt;" : steers_text(c) ? " " : c;
    rest.remove_prefix(c.size());
  }
  return safe;
}

std::string slack_body(const std::vector<const Alert*>& alerts, std::string_view machine) {
  constexpr const char* kHeads[] = {"NOTICE", "WARNING", "ERROR"};
  std::string text;
  std::size_t more_alerts = 0, more_ends = 0;
  for (const Alert* const alert : alerts) {
    if (text.size() >= kEnoughForSlackBytes)
      ++(alert->ended ? more_ends : more_alerts);
    else if (alert->ended)
      text += fmt::format("RESOLVED {}. It was: {}\n", for_slack(alert->code), for_slack(alert->text));
    else
      text += fmt::format("{} {}: {}\n    next: {}\n", kHeads[static_cast<std::size_t>(alert->severity)],
                          for_slack(alert->code), for_slack(alert->text), for_slack(alert->advice));
  }
  if (more_alerts + more_ends > 0)
    text += fmt::format("Further alerts: {} open, {} resolved. `sluice status --output json` lists all problems.\n",
                        more_alerts, more_ends);
  if (alerts.empty()) text += "Posts of alerts have failed for a while, and arrive again.\n";
  text += "From Sluice's gateway on " + for_slack(machine);
  return fmt::format(R"({{{},"mrkdwn":false,"parse":"none","unfurl_links":false,"unfurl_media":false}})",
                     text_members({{"text", text}}));
}

std::string present_text(const Alert& alert) { return (alert.ended ? "this has ended. It was: " : "") + alert.text; }

/// The labels identify an alert, so all gateways must make the same ones.
std::string alertmanager_item(const Alert& alert, std::string_view machine, WallTime now) {
  // Alertmanager refuses an end before the start, and the clock may have been set back.
  const WallTime ends = alert.ended.value_or(now + kValidFor), starts = std::min({alert.started, now, ends});
  return fmt::format(
      R"({{"labels":{{{}}},"annotations":{{{}}},{}}})",
      text_members({{"alertname", "SluiceProblem"},
                    {"code", alert.code},
                    {"subject", alert.subject},
                    {"severity", name_of(alert.severity)},
                    {"cluster_id", alert.cluster_id}}),
      text_members({{"summary", present_text(alert)}, {"description", alert.advice}, {"gateway", machine}}),
      text_members({{"startsAt", rfc3339_text(starts)}, {"endsAt", rfc3339_text(ends)}}));
}

std::string json_item(const Alert& alert) {
  return fmt::format(R"({{{},"started_ms":{},"ended_ms":{}}})",
                     text_members({{"status", alert.ended ? "resolved" : "firing"},
                                   {"code", alert.code},
                                   {"subject", alert.subject},
                                   {"severity", name_of(alert.severity)},
                                   {"text", present_text(alert)},
                                   {"advice", alert.advice},
                                   {"cluster_id", alert.cluster_id}}),
                     alert.started.count(), alert.ended ? std::to_string(alert.ended->count()) : "null");
}

}  // namespace

std::string body_of(Format format, const std::vector<Alert>& alerts, std::string_view machine, WallTime now) {
  std::vector<const Alert*> sorted;
  for (const Alert& alert : alerts) sorted.push_back(&alert);
  std::ranges::sort(sorted, [](const Alert* a, const Alert* b) {
    return std::tie(a->ended, b->severity, a->code, a->subject) < std::tie(b->ended, a->severity, b->code, b->subject);
  });
  if (format == Format::slack) return slack_body(sorted, machine);
  std::string items;
  for (const Alert* const alert : sorted) {
    if (!items.empty()) items += ',';
    items += format == Format::json ? json_item(*alert) : alertmanager_item(*alert, machine, now);
  }
  if (format == Format::alertmanager) return "[" + items + "]";
  return fmt::format(R"({{{},"alerts":[{}]}})", text_members({{"gateway", machine}}), items);
}

}  // namespace sluice::gateway::alerts
