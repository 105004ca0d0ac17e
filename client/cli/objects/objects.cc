#include "client/cli/objects/objects.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/objects/bucket_facts.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {
namespace {

/// Empty: the usual advice fits.
std::string bucket_advice(ErrorCode code, std::string_view bucket) {
  switch (code) {
    case ErrorCode::unknown_topic:
      return fmt::format("`sluice bucket list` shows the buckets; `sluice bucket create {}` makes this one", bucket);
    case ErrorCode::topic_exists: return fmt::format("`sluice bucket set {}` changes its limits", bucket);
    case ErrorCode::name_taken:
      return fmt::format("choose another name; `sluice topic list 'objects.{}.>'` shows those topics", bucket);
    case ErrorCode::not_found: return fmt::format("`sluice object list {}` shows its objects", bucket);
    case ErrorCode::conflict:
    case ErrorCode::outcome_unknown:
    case ErrorCode::offset_out_of_range:
      return fmt::format("`sluice object describe {}/NAME` shows the size, the digest and the revision", bucket);
    case ErrorCode::no_space:
    case ErrorCode::limit_reached:
      return fmt::format("`sluice bucket describe {}` shows what fills the bucket, and `sluice status` the disk",
                         bucket);
    case ErrorCode::too_large: return "split the file into objects of up to 64 GiB";
    case ErrorCode::corrupt: return "store the object again, or restore the bucket from a backup";
    case ErrorCode::timed_out:
      return "`sluice status` shows a missing node or a damaged partition; otherwise try a longer --timeout";
    default: return "";
  }
}

}  // namespace

ObjectPath::ObjectPath(std::string_view typed)
    : bucket(typed.substr(0, typed.find('/'))), name(typed.substr(std::min(typed.size(), bucket.size() + 1))) {}

std::string ObjectPath::text() const { return visible(bucket + "/" + name); }

bool names_bucket(const Session& session, std::string_view bucket) {
  if (is_bucket_name(bucket)) return true;
  session.misused(fmt::format("'{}' can't be a bucket: {}", visible(bucket), kBucketNameRule),
                  "write a bucket as `scans`, and an object as `scans/17.pdf`. A local file comes last");
  return false;
}

bool names_object(const Session& session, const ObjectPath& path) {
  if (!names_bucket(session, path.bucket)) return false;
  if (path.name.empty())
    session.misused("the object's name is missing", fmt::format("write it as one word: {}/NAME", path.bucket));
  else if (path.name.size() > kMaxObjectNameBytes || !is_printable(path.name))
    session.misused(fmt::format("'{}' is too long for an object, or no plain text", path.text()),
                    "a name has up to 512 bytes of UTF-8, without control characters");
  else
    return true;
  return false;
}

bool may_change_objects(const Session& session, std::string_view bucket) {
  if (bucket != kImageBucket) return true;
  session.complain("the bucket 'oci' holds the registry's images, so `sluice object` does not change it",
                   "push to the registry, or use `sluice image delete`, `prune` and `collect`");
  return false;
}

bool is_no_negative(const Session& session, std::string_view flag, std::optional<std::int64_t> value) {
  if (value.value_or(0) >= 0) return true;
  session.misused(fmt::format("{} is negative", flag), "give 0 or more");
  return false;
}

bool read_duration(const Session& session, std::string_view flag, const std::optional<std::string>& typed,
                   std::chrono::milliseconds& into) {
  if (!typed) return true;
  const auto time = parse_lifetime(*typed);
  if (time)
    into = *time;
  else
    session.misused(fmt::format("{}: {}", flag, time.error().message), fmt::format("for example {} 2d", flag));
  return time.ok();
}

int complain_of_bucket(const Session& session, std::string_view attempt, std::string_view bucket, const Error& error) {
  const Error shown = error.with_message(visible(error.message));
  const std::string advice = bucket_advice(error.code, bucket);
  if (advice.empty()) return session.complain(attempt, shown);
  session.complain(error.code, fmt::format("{}: {}", attempt, shown.message), advice);
  if (error.code == ErrorCode::not_found) return kNoSuchObject;
  return error.code == ErrorCode::conflict ? kObjectConflict : kFailed;
}

Argument bucket_argument(Target into) { return {"BUCKET", "its name", into, true, Completes::buckets, {}, "--bucket"}; }

Argument object_argument(std::string help, Target into) {
  return {"OBJECT", "BUCKET/NAME" + std::move(help), into, true, Completes::objects};
}

Flag object_revision_flag(std::optional<std::int64_t>& into) {
  return known_as("--revision", {"--if-revision", "N", "only if the object has this revision", &into});
}

Flag quiet_transfer_flag(bool& into) {
  return known_as("-q,--no-progress", {"--quiet", "", "show no progress", &into});
}

nlohmann::ordered_json object_json(const std::string& bucket, const ObjectInfo& object) {
  using nlohmann::ordered_json;
  return {{"bucket", bucket},
          {"name", object.name},
          {"size", object.size},
          {"digest", object.digest},
          {"revision", object.revision},
          {"stored_ms", object.stored_ms},
          {"expires_ms", object.expires_ms == 0 ? ordered_json() : ordered_json(object.expires_ms)}};
}

std::string time_ago_text(std::int64_t time_ms) {
  const std::string age = age_text(wall_ms() - std::max<std::int64_t>(time_ms, 0));
  return age == "now" ? age : age + " ago";
}

std::string facts_text(const std::vector<std::pair<std::string_view, std::string>>& facts) {
  std::string text;
  for (const auto& [name, value] : facts)
    if (!value.empty()) text += fmt::format("{:<10} {}\n", name, visible(value));
  return text;
}

Command object_verbs(Session& session) {
  return {
      .name = "object",
      .summary = "store, fetch, list and remove files in buckets",
      .details = {"An object is a file of up to 64 GiB, and is written BUCKET/NAME. Readers see the old file or the "
                  "new one, never a part. The exit status is 3 if the object does not exist, and 4 if a condition "
                  "does not hold."},
      .examples = {{"sluice object put scans/17.pdf scan.pdf --create", "store a file, and make the bucket"},
                   {"sluice object get scans/17.pdf copy.pdf", "fetch it"}},
      .commands = {object_put_verb(session), object_get_verb(session), object_list_verb(session),
                   object_describe_verb(session), object_watch_verb(session), object_remove_verb(session),
                   object_collect_verb(session)},
      .foreign = {{"cp", "`sluice object put BUCKET/NAME FILE` stores a file, and `get` fetches one"}},
      .aliases = {{"add", "bucket create"}, {"mb", "bucket create"}, {"rb", "bucket delete"}},
      .also = {"objects", "obj"}};
}

}  // namespace sluice::cli
