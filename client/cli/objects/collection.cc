#include "client/cli/objects/collection.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <thread>

#include "client/cli/base/values.h"

namespace sluice::cli {
namespace {

int collect_objects(Session& session, const std::string& name, const CollectFlags& given) {
  const auto options = given.options(session);
  if (!options || !names_bucket(session, name)) return kUsage;
  if (!may_change_objects(session, name)) return kFailed;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Bucket bucket = client->objects(name);
  const auto report = bucket.collect(*options).get();
  if (!report) return complain_of_bucket(session, "cannot collect the garbage", name, report.error());
  if (given.now) await_freed_space(session, bucket, report->freed_bytes);
  return session.print(given.output == "json" ? config_json(collection_json(*report)) : collection_text(*report));
}

}  // namespace

std::vector<Flag> CollectFlags::flags() {
  return {{"--now", "", "skip the waits of the garbage; downloads of removed files then fail", &now},
          {"--idle", "TIME", "end the unfinished uploads without progress for this time [1d]", &idle},
          output_flag(output)};
}

std::optional<CollectOptions> CollectFlags::options(const Session& session) const {
  CollectOptions chosen;
  if (now) chosen.trash_wait = {};
  return read_duration(session, "--idle", idle, chosen.upload_idle) ? std::optional(chosen) : std::nullopt;
}

nlohmann::ordered_json collection_json(const CollectReport& report) {
  return {{"freed_bytes", report.freed_bytes},
          {"removed", report.removed},
          {"stray_chunks", report.stray_chunks},
          {"expired_objects", report.expired_objects},
          {"abandoned_uploads", report.abandoned_uploads},
          {"waiting", report.waiting},
          {"waiting_bytes", report.waiting_bytes},
          {"open_uploads", report.open_uploads},
          {"unreadable_rows", report.unreadable_rows}};
}

std::string collection_text(const CollectReport& report) {
  const auto some = [](std::uint64_t count, std::string_view thing, const std::string& rest = "") {
    return count == 0 ? std::string() : count_of(count, thing) + rest;
  };
  return facts_text(
      {{"expired", some(report.expired_objects, "object")},
       {"abandoned", some(report.abandoned_uploads, "upload")},
       {"stray", some(report.stray_chunks, "chunk", " without an object")},
       {"freed", fmt::format("{} of {}", size_text(report.freed_bytes), count_of(report.removed, "file"))},
       {"waiting", some(report.waiting_bytes == 0 ? 0 : report.waiting, "file",
                        fmt::format(" with {} in the trash; --now skips its hour", size_text(report.waiting_bytes)))},
       {"spared", some(report.open_uploads, "unfinished upload", "; --idle 15m ends those that stand still")},
       {"damaged", some(report.unreadable_rows, "row", " of the index, which this release can't read")}});
}

void await_freed_space(const Session& session, const Bucket& bucket, std::uint64_t freed_bytes) {
  constexpr std::uint64_t kTrifleBytes = 256U << 10;
  constexpr std::chrono::milliseconds kLookEvery{200};
  const std::uint64_t slack = std::max(kTrifleBytes, freed_bytes / 100);
  std::uint64_t most = 0;
  for (const auto end = std::chrono::steady_clock::now() + session.timeout(); std::chrono::steady_clock::now() < end;) {
    const auto usage = bucket.usage().get();
    if (!usage) return;
    const std::uint64_t left = usage->garbage_bytes - std::min(usage->garbage_bytes, usage->trash_bytes);
    // Tombstones and the latest chunks of uploads count as garbage, too. So that figure may never reach 0.
    const bool rest_may_stay = usage->uploads != 0 || left <= usage->bucket.max_bytes / 100;
    if (left <= slack || (rest_may_stay && std::max(most, left) - left + slack >= freed_bytes)) return;
    if (most == 0) session.note(fmt::format("waiting for the broker to free {}", size_text(left)));
    most = std::max(most, left);
    std::this_thread::sleep_for(kLookEvery);
  }
  session.note("the broker has not freed all space yet; `sluice bucket list` shows when it has");
}

Command object_collect_verb(Session& session) {
  auto name = std::make_shared<std::string>();
  auto given = std::make_shared<CollectFlags>();
  return {
      .name = "collect",
      .summary = "free the space of removed objects and abandoned uploads",
      .details = {"Each put and remove does a part of this work, so only a quiet or a full bucket needs the verb. It "
                  "is safe while others write. With --now it waits for the free space, up to --timeout."},
      .arguments = {bucket_argument(name.get())},
      .flags = given->flags(),
      .examples = {{"sluice object collect scans", "everything that is due"},
                   {"sluice object collect scans --now --idle 15m", "make room in a full bucket"}},
      .also = {"gc"},
      .run = [name, given, &session] { return collect_objects(session, *name, *given); }};
}

}  // namespace sluice::cli
