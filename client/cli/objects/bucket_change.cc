// `sluice bucket create`, `set` and `delete`.
#include <fmt/format.h>

#include "client/cli/objects/bucket_facts.h"
#include "client/cli/objects/objects.h"
#include "client/cli/owners/hand_changes.h"

namespace sluice::cli {
namespace {

struct BucketFlags {
  std::string name;
  std::optional<std::string> max_size, ttl;
  bool dry_run = false, yes = false;
};

std::optional<BucketLimits> typed_limits(const Session& session, const BucketFlags& given) {
  if (!names_bucket(session, given.name)) return std::nullopt;
  const auto refuse = [&](std::string_view flag, const Error& error) {
    session.misused(fmt::format("{}: {}", flag, error.message),
                    given.name == kImageBucket ? "for example --max-size 200GiB"
                                               : "for example --max-size 50GiB, --ttl 7d or --ttl none");
    return std::nullopt;
  };
  BucketLimits limits;
  if (given.max_size) {
    const auto bytes = parse_bucket_size(*given.max_size);
    if (!bytes) return refuse("--max-size", bytes.error());
    limits.max_bytes = *bytes;
  }
  if (given.ttl) {
    const auto ttl = parse_bucket_ttl(given.name, *given.ttl);
    if (!ttl) return refuse("--ttl", ttl.error());
    limits.ttl = *ttl;
  }
  return limits;
}

int create_bucket(Session& session, const BucketFlags& given) {
  const auto limits = typed_limits(session, given);
  if (!limits) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto made =
      client->buckets().create({.name = given.name, .limits = *limits, .validate_only = given.dry_run}).get();
  if (!made && made.error().code == ErrorCode::topic_exists && session.options.if_missing)
    return session.skipped(given.name);
  if (!made) return complain_of_bucket(session, "cannot create the bucket", given.name, made.error());
  if (session.terminal.err)
    session.note(fmt::format("'{}' {} made, for up to {}", given.name, given.dry_run ? "could be" : "is",
                             size_text(made->max_bytes)));
  return kDone;
}

int set_bucket(Session& session, const BucketFlags& given) {
  const auto limits = typed_limits(session, given);
  if (!limits) return kUsage;
  if (!limits->max_bytes && !limits->ttl)
    return session.misused("there is nothing to change", "give --max-size or --ttl");
  const auto client = session.connect();
  if (!client) return kFailed;
  if (const auto changed = client->buckets().set(given.name, *limits, given.dry_run).get(); !changed)
    return complain_of_bucket(session, "cannot change the bucket", given.name, changed.error());
  if (session.terminal.err) session.note(fmt::format("'{}' {} changed", given.name, given.dry_run ? "could be" : "is"));
  warn_if_applied(session, client->admin(), {"Bucket:" + given.name});
  if (limits->ttl) session.note("the ttl applies to new objects; stored objects keep their ends");
  if (!limits->max_bytes) return kDone;
  for (const BucketInfo& bucket : client->buckets().list().get().value_or(std::vector<BucketInfo>()))
    if (bucket.name == given.name && bucket.used_bytes >= *limits->max_bytes)
      session.note(fmt::format("warning: '{}' uses {} already, so it takes no new objects at this size", given.name,
                               size_text(bucket.used_bytes)));
  return kDone;
}

/// A damaged or half-made bucket has no figures, and must still go.
std::string bucket_content_text(const Client& client, const std::string& name) {
  const auto usage = client.objects(name).usage().get();
  const std::string size = usage ? fmt::format(" ({})", size_text(usage->object_bytes)) : "";
  if (name == kImageBucket) return "all images of the registry" + size;
  return usage ? count_of(usage->objects, "object") + size : "all its objects";
}

int delete_bucket(Session& session, const BucketFlags& given) {
  if (!names_bucket(session, given.name)) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto is_missing = [&](const std::string& topic) {
    const auto found = client->admin().list_topics({topic}).get();
    return !found && found.error().code == ErrorCode::unknown_topic;
  };
  if (is_missing(bucket_data_topic(given.name)) && is_missing(bucket_index_topic(given.name)))
    return session.options.if_exists
               ? session.skipped(given.name)
               : session.complain(ErrorCode::unknown_topic, fmt::format("there is no bucket '{}'", given.name),
                                  "`sluice bucket list` shows the buckets");
  if (!given.yes && !session.may_destroy(false, fmt::format("Delete the bucket '{}' with {}?", given.name,
                                                            bucket_content_text(*client, given.name))))
    return kFailed;
  if (const auto gone = client->buckets().remove(given.name).get(); !gone)
    return complain_of_bucket(session, "cannot delete the bucket", given.name, gone.error());
  if (session.terminal.err) session.note(fmt::format("'{}' is deleted", given.name));
  return kDone;
}

std::vector<Flag> bucket_limit_flags(BucketFlags& given) {
  return {known_as("--max-bucket-size,--max-bytes,--quota",
                   {"--max-size", "SIZE", "the most that its objects and their garbage may take", &given.max_size}),
          known_as("--max-age", {"--ttl", "TIME", "new objects end after this time; or none", &given.ttl}),
          {"--dry-run", "", "only say whether it could be done", &given.dry_run}};
}

Command bucket_create_verb(Session& session) {
  auto given = std::make_shared<BucketFlags>();
  return {.name = "create",
          .summary = "make a bucket",
          .details = {"By default a bucket takes 10 GiB, and keeps its objects for ever."},
          .arguments = {{"BUCKET", "its name: letters, digits, '_', '-'", &given->name}},
          .flags = bucket_limit_flags(*given),
          .examples = {{"sluice bucket create scans --max-size 50GiB --ttl 7d", "files that end after a week"}},
          .foreign = {{"--replicas", "the number of nodes decides the replicas, as for topics"}},
          .run = [given, &session] { return create_bucket(session, *given); }};
}

Command bucket_set_verb(Session& session) {
  auto given = std::make_shared<BucketFlags>();
  return {.name = "set",
          .summary = "change a bucket's size, or the lifetime of new objects",
          .details = {"No change removes a stored object."},
          .arguments = {bucket_argument(&given->name)},
          .flags = bucket_limit_flags(*given),
          .examples = {{"sluice bucket set oci --max-size 200GiB", "more room for images"},
                       {"sluice bucket set scans --ttl none", "new objects stay for ever"}},
          .run = [given, &session] { return set_bucket(session, *given); }};
}

Command bucket_delete_verb(Session& session) {
  auto given = std::make_shared<BucketFlags>();
  return {.name = "delete",
          .summary = "delete a bucket with all its objects",
          .arguments = {bucket_argument(&given->name)},
          .flags = {known_as("-y", {"--yes", "", "do not ask", &given->yes})},
          .examples = {{"sluice bucket delete scans", "asks first"}},
          .run = [given, &session] { return delete_bucket(session, *given); }};
}

}  // namespace

Command bucket_verbs(Session& session) {
  return {.name = "bucket",
          .summary = "create, list, describe, change and delete buckets of files",
          .details = {"A bucket is the two topics objects.BUCKET.index and objects.BUCKET.data, and has their rights. "
                      "`sluice object` works with its files."},
          .commands = {bucket_create_verb(session), bucket_list_verb(session), bucket_describe_verb(session),
                       bucket_set_verb(session), bucket_delete_verb(session)},
          .aliases = {{"put", "object put"}, {"get", "object get"}, {"collect", "object collect"}},
          .also = {"buckets"}};
}

}  // namespace sluice::cli
