#include "client/cli/apply/report.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/apply/kinds.h"
#include "client/cli/base/values.h"
#include "client/cli/cluster/changes.h"
#include "protocol/base/shell_word.h"
#include "protocol/native/connection_line.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::cli::applying {
namespace {

struct ActionText {
  const char *sign, *word;
};
/// In the order of Change::Action.
constexpr ActionText kActionTexts[] = {{" ", "none"},   {"+", "add"},   {"~", "change"},
                                       {"-", "remove"}, {"=", "adopt"}, {"!", "keep"}};
const ActionText& text_of(Change::Action action) { return kActionTexts[static_cast<std::size_t>(action)]; }

std::string mistake_text(const Mistake& mistake) {
  return visible(mistake.place.file.empty() ? mistake.text : mistake.place.text() + ": " + mistake.text);
}

std::string change_text(const Plan& plan, const Change& change) {
  std::string text = fmt::format("{} {}\n", text_of(change.action).sign, visible(change.id()));
  const auto line = [&](const std::string& words) {
    text += fmt::format("    {}\n", visible(native::without_secrets(words)));
  };
  if (change.action == Change::Action::keep)
    line(fmt::format("it has left the file, and is kept; --delete {} deletes it", shell_word(change.id())));
  for (const std::string& detail : change.details) line(detail);
  if (!change.by.empty())
    line(fmt::format("last changed by {}{}{}", change.by, change.comment.empty() ? "" : ": ", change.comment));
  for (const std::string& risk : change.risks) line("at stake: " + risk);
  if (!plan.allows(change)) line("it needs --allow " + shell_word(change.name));
  if (!change.next.empty()) line(fmt::format("next: `{}` prints its secret", change.next));
  return text;
}

}  // namespace

std::string plan_text(const Plan& plan) {
  std::string text, sums = plan.changes_broker() ? "" : "no changes";
  std::map<Change::Action, std::size_t> counts;
  for (const Change& change : plan.changes) {
    text += change_text(plan, change);
    ++counts[change.action == Change::Action::keep && change.changes_broker() ? Change::Action::change : change.action];
  }
  for (const auto& [action, count] : counts)
    sums += fmt::format("{}{} to {}", sums.empty() ? "" : ", ", count_text(count), text_of(action).word);
  return fmt::format("{}{}: {}\n", text, plan.files.owner, sums);
}

std::string plan_json(const Plan& plan, bool applied) {
  using nlohmann::ordered_json;
  const auto text = [](const std::string& words) {
    return words.empty() ? ordered_json() : ordered_json(native::without_secrets(words));
  };
  ordered_json changes = ordered_json::array(), adopted = changes, kept = changes;
  for (const Change& change : plan.changes) {
    if (change.action == Change::Action::adopt) adopted.push_back(change.id());
    if (change.action == Change::Action::keep) kept.push_back(change.id());
    if (!change.changes_broker()) continue;
    ordered_json details = ordered_json::array();
    for (const std::string& detail : change.details) details.push_back(text(detail));
    changes.push_back({{"action", change.action == Change::Action::keep ? "change" : text_of(change.action).word},
                       {"kind", change.kind},
                       {"name", change.name},
                       {"details", details},
                       {"risks", change.risks},
                       {"allowed", plan.allows(change)},
                       {"by", text(change.by)},
                       {"comment", text(change.comment)},
                       {"next", text(change.next)}});
  }
  return config_json(
      {{"owner", plan.files.owner}, {"applied", applied}, {"changes", changes}, {"adopted", adopted}, {"kept", kept}});
}

void credit_from_history(const Session& session, const Client& client, Plan& plan) {
  std::map<std::string, Change*> changed;
  for (Change& change : plan.changes) {
    if (change.action != Change::Action::change) continue;
    if (change.kind == "topic" || change.kind == "queue") changed[change.id()] = &change;
    if (change.kind == "bucket") changed[id_of("topic", bucket_data_topic(change.name))] = &change;
  }
  if (changed.empty() || !plan.caller.complete) return;
  const auto read = read_changes(session, client, "_cluster", [&](const broker::Change& past) {
    if (const auto* const change = find_in(changed, id_of(past.kind, past.subject)))
      (*change)->credit({.by = past.by, .comment = past.comment});
  });
  if (!read)
    for (const auto& [id, change] : changed) change->credit({});
}

void report_warnings(const Session& session, const Findings& findings) {
  for (const Mistake& warning : findings.warnings) session.note("warning: " + mistake_text(warning));
}

int report_mistakes(const Session& session, const Findings& findings, bool lacks_right) {
  for (const Mistake& mistake : findings.mistakes)
    say(session.options.json ? note_line(mistake_text(mistake), true) : mistake_text(mistake) + "\n");
  if (lacks_right) return session.complain("nothing was changed", Error{ErrorCode::unauthorized, "a right is missing"});
  const bool has_more = findings.mistake_count > findings.mistakes.size();
  return session.complain(fmt::format("nothing was changed, because of {}{}", has_more ? "more than " : "",
                                      count_of(findings.mistakes.size(), "problem")),
                          "follow the lines above, and run the command again");
}

}  // namespace sluice::cli::applying
