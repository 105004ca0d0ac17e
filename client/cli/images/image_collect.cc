// `sluice image collect`.
#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <thread>

#include "client/cli/base/moment.h"
#include "client/cli/base/values.h"
#include "client/cli/images/images.h"
#include "client/cli/objects/collection.h"
#include "client/images/collector.h"

namespace sluice::cli {
namespace {

using images::CollectedImages;

struct ImageCollectFlags : CollectFlags {
  std::optional<std::string> watch;
};

Result<CollectedImages> run_collector(const Session& session, const images::Collector& collector) {
  bool explains_pause = session.terminal.err;
  while (true) {
    auto sum = outcome_of<CollectedImages>([&](auto done) { collector.step(wall_ms(), std::move(done)); });
    if (!sum || sum->finished) return sum;
    if (sum->pause.count() > 0 && std::exchange(explains_pause, false)) session.note("watching for pushes under way");
    std::this_thread::sleep_for(sum->pause);
  }
}

std::string collected_images_json(const CollectedImages& sum) {
  auto spared = nlohmann::ordered_json::array();
  for (const auto& one : sum.spared)
    spared.push_back({{"repository", one.repository}, {"links", one.links}, {"open_uploads", one.open_uploads}});
  auto json = collection_json(sum.bucket);
  json.update({{"marked_links", sum.marked_links},
               {"removed_links", sum.removed_links},
               {"waiting_links", sum.waiting_links},
               {"trashed_objects", sum.trashed_objects},
               {"spared", spared}});
  return config_json(json);
}

std::string collected_images_text(const CollectedImages& sum) {
  std::string text = facts_text({{"unused", fmt::format("blobs of repositories: {} marked, {} removed, {} waiting",
                                                        count_text(sum.marked_links), count_text(sum.removed_links),
                                                        count_text(sum.waiting_links))}}) +
                     collection_text(sum.bucket);
  for (const auto& one : sum.spared)
    text +=
        facts_text({{"spared", fmt::format("{} of {}, which has {}", count_of(one.links, "blob"), one.repository,
                                           one.open_uploads == 0 ? "a push under way"
                                                                 : count_of(one.open_uploads, "unfinished upload"))}});
  return text;
}

int collect_images(Session& session, const ImageCollectFlags& given) {
  const auto of_bucket = given.options(session);
  if (!of_bucket) return kUsage;
  images::CollectorOptions options{.now = given.now, .bucket = *of_bucket};
  if (!read_duration(session, "--watch", given.watch, options.watch)) return kUsage;
  if (given.watch && !given.now) return session.misused("--watch needs --now", "give both, or none of them");
  const auto client = session.connect();
  if (!client) return kFailed;
  const Bucket bucket = image_bucket(*client);
  auto sum = run_collector(session, images::Collector(bucket, options));
  if (!sum && sum.error().code == ErrorCode::unknown_topic) sum.emplace();  // nobody has pushed yet
  if (!sum) return complain_of_images(session, "cannot collect the garbage", sum.error());
  if (given.now) await_freed_space(session, bucket, sum->bucket.freed_bytes);
  return session.print(given.output == "json" ? collected_images_json(*sum) : collected_images_text(*sum));
}

}  // namespace

Command image_collect_verb(Session& session) {
  auto given = std::make_shared<ImageCollectFlags>();
  std::vector<Flag> flags = given->flags();
  flags.insert(flags.begin() + 1,
               {"--watch", "TIME", "with --now: watch twice so long for pushes under way [3s]", &given->watch});
  return {
      .name = "collect",
      .summary = "free the space of blobs that no image needs",
      .details = {"The gateways do this each hour. It never removes an image or a tag, and is safe while others push. "
                  "--now spares the repositories with a push under way, and waits for the free space, up to "
                  "--timeout. A push that stands still meanwhile can fail, and must be repeated."},
      .flags = std::move(flags),
      .examples = {{"sluice image collect --now", "after `sluice image prune`, if the bucket is full"}},
      .also = {"gc", "garbage-collect"},
      .run = [given, &session] { return collect_images(session, *given); }};
}

}  // namespace sluice::cli
