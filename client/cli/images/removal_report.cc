#include "client/cli/images/removal_report.h"

#include <nlohmann/json.hpp>

#include "client/cli/base/figures.h"
#include "client/cli/base/output.h"

namespace sluice::cli {

std::string removal_table(const Session& session, const images::Repository& repository, const images::Removal& plan) {
  std::vector<std::vector<std::string>> rows;
  const auto add = [&](const std::string& digest, const std::vector<std::string>& tags, std::string_view action) {
    const images::ManifestRow& row = repository.manifests.at(digest).row;
    std::string names;
    for (const std::string& tag : tags) names += (names.empty() ? "" : ",") + tag;
    rows.push_back({text_or_dash(names), short_digest(digest), size_text(row.image_bytes),
                    time_ago_text(row.pushed.at_ms), visible(action)});
  };
  for (const std::string& digest : plan.manifests) {
    const images::Repository::Entry& manifest = repository.manifests.at(digest);
    add(digest, manifest.tags,
        !manifest.parents.empty() ? "remove (part of an index)"
        : manifest.is_referrer    ? "remove (referrer)"
                                  : "remove");
  }
  const bool only_untags = plan.manifests.empty() && !plan.tags.empty();
  for (const auto& [digest, reason, is_running] : plan.spared)
    add(digest, only_untags ? plan.tags : repository.manifests.at(digest).tags,
        (only_untags ? "remove only the tag: " : "keep: ") + reason);
  if (rows.empty()) return "";
  return table({{"TAG"}, {"DIGEST"}, {"SIZE", true}, {"PUSHED"}, {"PLAN"}}, std::move(rows),
               session.terminal.colour_out);
}

nlohmann::ordered_json removal_json(const images::Removal& plan, bool is_carried_out) {
  auto spared = nlohmann::ordered_json::array();
  for (const auto& [digest, reason, is_running] : plan.spared)
    spared.push_back({{"digest", digest}, {"reason", reason}});
  return {{"repository", plan.repository},
          {"removed", is_carried_out && !plan.writes.empty()},
          {"tags", plan.tags},
          {"manifests", plan.manifests},
          {"spared", spared}};
}

std::string removal_sum(const std::vector<images::Removal>& plans) {
  std::size_t tags = 0, manifests = 0;
  for (const images::Removal& plan : plans) {
    tags += plan.tags.size();
    manifests += plan.manifests.size();
  }
  return count_of(tags, "tag") + " and " + count_of(manifests, "manifest");
}

}  // namespace sluice::cli
