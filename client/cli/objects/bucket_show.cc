// `sluice bucket list` and `describe`.
#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/output.h"
#include "client/cli/config/config.h"
#include "client/cli/objects/bucket_facts.h"
#include "client/cli/objects/objects.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct BucketShowFlags {
  std::string name, output = "table";
};

ordered_json bucket_json(const BucketInfo& bucket) {
  return {{"name", bucket.name},
          {"used_bytes", bucket.used_bytes},
          {"max_bytes", bucket.max_bytes},
          {"ttl_ms", bucket.ttl.count() == 0 ? ordered_json() : ordered_json(bucket.ttl.count())}};
}

std::string fill_text(const BucketInfo& bucket) {
  return fmt::format("{} %", bucket.used_bytes * 100 / std::max<std::uint64_t>(bucket.max_bytes, 1));
}

int list_buckets(Session& session, const BucketShowFlags& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto buckets = client->buckets().list().get();
  if (!buckets) return session.complain("cannot list the buckets", buckets.error());
  if (given.output == "json") {
    auto all = ordered_json::array();
    for (const BucketInfo& bucket : *buckets) all.push_back(bucket_json(bucket));
    return session.print(config_json(all));
  }
  if (buckets->empty()) {
    session.note("there are no buckets that you may see; `sluice bucket create NAME` makes one");
    return kDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const BucketInfo& bucket : *buckets)
    rows.push_back({bucket.name, size_text(bucket.used_bytes), size_text(bucket.max_bytes), fill_text(bucket),
                    bucket_ttl_text(bucket.ttl)});
  return session.print(table({{"BUCKET"}, {"USED", true}, {"MAX SIZE", true}, {"FULL", true}, {"TTL"}}, std::move(rows),
                             session.terminal.colour_out));
}

std::string bucket_usage_text(const BucketUsage& usage) {
  const BucketInfo& bucket = usage.bucket;
  std::string garbage = size_text(usage.garbage_bytes);
  if (usage.trash_bytes != 0)
    garbage += fmt::format("; `sluice {} --now` frees the {} in the trash",
                           bucket.name == kImageBucket ? "image collect" : "object collect " + bucket.name,
                           size_text(usage.trash_bytes));
  return facts_text(
      {{"bucket", bucket.name},
       {"used",
        fmt::format("{} of {} ({})", size_text(bucket.used_bytes), size_text(bucket.max_bytes), fill_text(bucket))},
       {"ttl", bucket_ttl_text(bucket.ttl)},
       {"objects", fmt::format("{}, with {}", count_text(usage.objects), size_text(usage.object_bytes))},
       {"uploads", fmt::format("{} unfinished, with {}", count_text(usage.uploads), size_text(usage.upload_bytes))},
       {"garbage", garbage},
       {"index", fmt::format("{} of {}", size_text(usage.index_bytes), size_text(BucketOptions().max_index_bytes))}});
}

int describe_bucket(Session& session, const BucketShowFlags& given) {
  if (!names_bucket(session, given.name)) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto usage = client->objects(given.name).usage().get();
  if (!usage) return complain_of_bucket(session, "cannot describe the bucket", given.name, usage.error());
  if (given.output != "json") return session.print(bucket_usage_text(*usage));
  ordered_json json = bucket_json(usage->bucket);
  json.update({{"objects", usage->objects},
               {"object_bytes", usage->object_bytes},
               {"uploads", usage->uploads},
               {"upload_bytes", usage->upload_bytes},
               {"garbage_bytes", usage->garbage_bytes},
               {"trash_bytes", usage->trash_bytes},
               {"index_bytes", usage->index_bytes}});
  return session.print(config_json(json));
}

}  // namespace

Command bucket_list_verb(Session& session) {
  auto given = std::make_shared<BucketShowFlags>();
  return {.name = "list",
          .summary = "show the buckets with their sizes and limits",
          .flags = {output_flag(given->output)},
          .examples = {{"sluice bucket list", "USED includes the garbage"}},
          .instead = "`sluice object list BUCKET` shows the objects of one bucket",
          .also = {"ls"},
          .run = [given, &session] { return list_buckets(session, *given); }};
}

Command bucket_describe_verb(Session& session) {
  auto given = std::make_shared<BucketShowFlags>();
  return {.name = "describe",
          .summary = "show the space of a bucket's objects, uploads and garbage",
          .arguments = {bucket_argument(&given->name)},
          .flags = {output_flag(given->output)},
          .examples = {{"sluice bucket describe scans", "find out why it is full"}},
          .also = {"show", "info", "status"},
          .run = [given, &session] { return describe_bucket(session, *given); }};
}

}  // namespace sluice::cli
