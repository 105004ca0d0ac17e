#include "client/cli/base/reports.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/values.h"

namespace sluice::cli {

std::string complaint_lines(const Complaint& complaint, bool json) {
  if (!json)
    return fmt::format("sluice: {}{}{}\n  next:   {}\n", complaint.problem,
                       complaint.broker.empty() ? "" : "\n  broker: ", complaint.broker, complaint.advice);
  nlohmann::ordered_json error = {{"code", complaint.code}, {"message", complaint.problem}, {"next", complaint.advice}};
  if (!complaint.broker.empty()) error["broker"] = complaint.broker;
  return config_json({{"error", error}}, -1);
}

std::string note_line(std::string_view text, bool json) {
  return json ? config_json({{"note", text}}, -1) : fmt::format("sluice: {}\n", text);
}

std::string outcome_line(const VerbOutcome& outcome) {
  nlohmann::ordered_json json = {{"ok", true}};
  if (!outcome.text.empty()) json["text"] = outcome.text.substr(0, outcome.text.find_last_not_of('\n') + 1);
  if (!outcome.skipped.empty()) json["skipped"] = outcome.skipped;
  return config_json(json, -1);
}

}  // namespace sluice::cli
