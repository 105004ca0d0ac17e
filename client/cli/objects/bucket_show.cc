// `sluice bucket list` and `describe`.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/objects/bucket_facts.h"
#include "client/cli/objects/objects.h"
#include "protocol/platform/object_row.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct BucketShowFlags {
  std::string name, output = "table";
};

ordered_json bucket_json(const BucketInfo& bucket) {
  ordered_json json{{"name", bucket.name},
                    {"used_bytes", bucket.used_bytes},
                    {"max_bytes", bucket.max_bytes},
                    {"ttl_ms", bucket.ttl.count() == 0 ? ordered_json() : ordered_json(bucket.ttl.count())}};
  if (!bucket.complete) json["complete"] = false;
  return json;
}

std::string bucket_used_text(const BucketInfo& bucket) {
  return (bucket.complete ? "" : "at least ") + size_text(bucket.used_bytes);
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
    session.note("there are no buckets whose data you may describe; `sluice bucket create NAME` makes one");
    return kDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const BucketInfo& bucket : *buckets)
    rows.push_back({bucket.name, bucket_used_text(bucket), size_text(bucket.max_bytes), fill_text(bucket),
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
       {"used", fmt::format("{} of {} ({})", bucket_used_text(bucket), size_text(bucket.max_bytes), fill_text(bucket))},
       {"ttl", bucket_ttl_text(bucket.ttl)},
       {"objects", fmt::format("{}, with {}", count_text(usage.objects), size_text(usage.object_bytes))},
       {"uploads", fmt::format("{} unfinished, with {}", count_text(usage.uploads), size_text(usage.upload_bytes))},
       {"garbage", garbage},
       {"index", fmt::format("{} of {}", size_text(usage.index_bytes), size_text(BucketOptions().max_index_bytes))}});
}

/// The one that has been idle longest comes first.
std::multimap<std::int64_t, ObjectRow> unfinished_uploads(const Bucket& bucket) {
  std::multimap<std::int64_t, ObjectRow> uploads;
  for (const auto& entry : bucket.rows({.prefix = std::string(kUploadRows)}))
    if (const auto row = decode_object_row(entry.value)) uploads.emplace(row->time_ms, *row);
  return uploads;
}

int print_bucket(const Session& session, const Bucket& bucket, const BucketUsage& usage) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [time_ms, row] : unfinished_uploads(bucket))
    rows.push_back({row.upload, size_text(row.size()), time_ago_text(time_ms), visible(row.note)});
  const int status = session.print(bucket_usage_text(usage) +
                                   (rows.empty() ? ""
                                                 : "\n" + table({{"UPLOAD"}, {"SAVED", true}, {"ACTIVE"}, {"NOTE"}},
                                                                rows, session.terminal.colour_out)));
  if (!rows.empty())
    session.note("an upload can hold 32 MiB more than it has saved; `collect --now --idle 15m` ends the idle ones");
  return status;
}

int describe_bucket(Session& session, const BucketShowFlags& given) {
  if (!names_bucket(session, given.name)) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Bucket bucket = client->objects(given.name);
  const auto usage = bucket.usage().get();
  if (!usage && usage.error().code == ErrorCode::unauthorized)
    session.note("`sluice bucket list` shows the size and the limits, and needs only --monitor");
  if (!usage) return complain_of_bucket(session, "cannot describe the bucket", given.name, usage.error());
  if (given.output != "json") return print_bucket(session, bucket, *usage);
  auto unfinished = ordered_json::array();
  for (const auto& [time_ms, row] : unfinished_uploads(bucket))
    unfinished.push_back({{"id", row.upload}, {"size", row.size()}, {"active_ms", time_ms}, {"note", row.note}});
  ordered_json json = bucket_json(usage->bucket);
  json.update({{"objects", usage->objects},
               {"object_bytes", usage->object_bytes},
               {"uploads", usage->uploads},
               {"upload_bytes", usage->upload_bytes},
               {"garbage_bytes", usage->garbage_bytes},
               {"trash_bytes", usage->trash_bytes},
               {"index_bytes", usage->index_bytes},
               {"unfinished", unfinished}});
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
          .run = [given, &session] { return list_buckets(session, *given); }};
}

Command bucket_describe_verb(Session& session) {
  auto given = std::make_shared<BucketShowFlags>();
  return {.name = "describe",
          .summary = "show the space of a bucket's objects, uploads and garbage",
          .arguments = {bucket_argument(&given->name)},
          .flags = {output_flag(given->output)},
          .examples = {{"sluice bucket describe scans", "find out why it is full"}},
          .also = {"status"},
          .run = [given, &session] { return describe_bucket(session, *given); }};
}

}  // namespace sluice::cli
