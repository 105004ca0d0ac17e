#include "client/cli/cluster/archive_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "protocol/base/plain_text.h"
#include "protocol/base/size_text.h"

namespace sluice::cli {
namespace {

std::string age_of_point(const ArchivePoint& point) { return point.age_ms < 1'000 ? "0s" : age_text(point.age_ms); }

std::string archived_text(const ArchivePoint& point) {
  return fmt::format("{} of {}, {} ago", visible(point.id), moment_text(point.time_ms), age_of_point(point));
}

std::string upload_text(const ArchiveReport& archive) {
  return fmt::format("{} of {}", size_text(archive.uploaded_bytes), size_text(archive.upload_bytes));
}

nlohmann::ordered_json archived_json(const std::optional<ArchivePoint>& point) {
  if (!point) return nullptr;
  return {{"id", point->id}, {"time_ms", point->time_ms}, {"age_ms", point->age_ms}, {"size_bytes", point->size_bytes}};
}

}  // namespace

std::string archive_line(const ArchiveReport& archive) {
  return (archive.exact ? fmt::format("the newest point is {} old", age_of_point(*archive.exact))
                        : "no exact point yet") +
         (archive.uploading ? fmt::format("; {} are uploaded", upload_text(archive)) : "");
}

std::string archive_table(const ArchiveReport& archive) {
  std::string text;
  const auto line = [&](std::string_view name, const std::string& value) {
    if (!value.empty()) text += fmt::format("{:<14}{}\n", name, value);
  };
  line("archive", visible(archive.url));
  line("series", visible(archive.series));
  line("exact point", archive.exact ? archived_text(*archive.exact) : "none yet");
  if (archive.mixed) line("mixed point", archived_text(*archive.mixed));
  if (const auto& newest = archive.mixed ? archive.mixed : archive.exact)
    line("restore needs", size_text(newest->size_bytes) + " for one copy");
  line("upload",
       archive.uploading ? upload_text(archive) : "none; a round begins every " + duration_text(archive.every_ms));
  line("obstacle", visible(archive.obstacle));
  line("broken points", visible(fmt::format("{}", fmt::join(archive.broken_points, ", "))));
  if (archive.other_series.empty()) return text;
  line("other series", visible(fmt::format("{}", fmt::join(archive.other_series, ", "))));
  return text + (archive.exact
                     ? "\nAnother series may be the only copy of a lost cluster: `sluiced recover --archive --list` "
                       "shows its points.\n"
                       "You may delete its folder if this cluster has all your data, and no cluster writes there.\n"
                     : "\nKeep the other series until this one has an exact point.\n");
}

nlohmann::ordered_json archive_json(const ArchiveReport& archive) {
  nlohmann::ordered_json json = {{"url", archive.url},
                                 {"series", archive.series},
                                 {"every_ms", archive.every_ms},
                                 {"exact", archived_json(archive.exact)},
                                 {"mixed", archived_json(archive.mixed)},
                                 {"upload", nullptr},
                                 {"behind", archive.behind},
                                 {"obstacle", archive.obstacle},
                                 {"broken_points", archive.broken_points},
                                 {"other_series", archive.other_series}};
  if (archive.uploading)
    json["upload"] = {{"done_bytes", archive.uploaded_bytes}, {"total_bytes", archive.upload_bytes}};
  return json;
}

}  // namespace sluice::cli
