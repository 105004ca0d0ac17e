// `sluice object list`, `describe` and `delete`, which move no content.
#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/objects/objects.h"

namespace sluice::cli {
namespace {

constexpr char kRemoveByPrefix[] = "sluice object list scans/2025/ -o name | xargs -rd '\\n' sluice object delete";

struct ObjectNameFlags {
  std::string object, output = "table";
  std::vector<std::string> objects;
  std::optional<std::int64_t> revision;
  bool damaged = false;
};

/// Each object has a line. A tree of all of them would take ten times the memory.
std::string objects_json(const std::string& bucket, const std::vector<ObjectInfo>& objects) {
  std::string text = "[";
  for (const ObjectInfo& object : objects) {
    text.append(text.size() == 1 ? "\n  " : ",\n  ").append(config_json(object_json(bucket, object), -1));
    text.pop_back();
  }
  return text.append(objects.empty() ? "]\n" : "\n]\n");
}

std::string objects_table(const Session& session, const std::vector<ObjectInfo>& objects) {
  std::vector<std::vector<std::string>> rows;
  for (const ObjectInfo& object : objects)
    rows.push_back({visible(object.name), size_text(object.size), std::to_string(object.revision),
                    time_ago_text(object.stored_ms), object.expires_ms == 0 ? "-" : moment_text(object.expires_ms)});
  return table({{"NAME"}, {"SIZE", true}, {"REVISION", true}, {"STORED"}, {"ENDS"}}, std::move(rows),
               session.terminal.colour_out);
}

Result<void> read_whole_object(const Bucket& bucket, const std::string& name) {
  const auto reader = bucket.read(name, {.catch_up = false}).get();
  if (!reader) return reader.error();
  while (true) {
    const auto piece = reader->next().get();
    if (!piece) return piece.error();
    if (piece->last) return {};
  }
}

Result<std::vector<ObjectInfo>> damaged_among(const Bucket& bucket, const std::vector<ObjectInfo>& objects) {
  std::vector<ObjectInfo> damaged;
  for (const ObjectInfo& object : objects) {
    const auto whole = read_whole_object(bucket, object.name);
    if (whole || whole.error().code == ErrorCode::not_found) continue;
    if (whole.error().code != ErrorCode::corrupt && whole.error().code != ErrorCode::io_error) return whole.error();
    damaged.push_back(object);
  }
  return damaged;
}

int list_objects(Session& session, const ObjectNameFlags& given) {
  if (given.object.empty()) return session.misused("the bucket is missing", "`sluice bucket list` shows the buckets");
  const ObjectPath path(given.object);
  if (!names_bucket(session, path.bucket)) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Bucket bucket = client->objects(path.bucket);
  auto objects = bucket.list({.prefix = path.name}).get();
  if (objects && given.damaged) objects = damaged_among(bucket, *objects);
  if (!objects) return complain_of_bucket(session, "cannot list the objects", path.bucket, objects.error());
  if (given.output == "json") return session.print(objects_json(path.bucket, *objects));
  if (objects->empty()) {
    session.note(fmt::format("'{}' has no {}objects{}", path.bucket, given.damaged ? "damaged " : "",
                             path.name.empty() ? "" : " with this prefix"));
    return kDone;
  }
  if (given.output == "table") return session.print(objects_table(session, *objects));
  std::string names;
  for (const ObjectInfo& object : *objects) names += fmt::format("{}/{}\n", path.bucket, visible(object.name));
  return session.print(names);
}

int describe_object(Session& session, const ObjectNameFlags& given) {
  const ObjectPath path(given.object);
  if (!names_object(session, path)) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto object = client->objects(path.bucket).stat(path.name).get();
  if (!object) return complain_of_bucket(session, "cannot describe " + path.text(), path.bucket, object.error());
  if (given.output == "json") return session.print(config_json(object_json(path.bucket, *object)));
  return session.print(
      facts_text({{"object", given.object},
                  {"size", fmt::format("{} ({})", size_text(object->size), count_of(object->size, "byte"))},
                  {"digest", object->digest},
                  {"revision", std::to_string(object->revision)},
                  {"stored", moment_text(object->stored_ms)},
                  {"ends", object->expires_ms == 0 ? "never" : moment_text(object->expires_ms)}}));
}

/// A missing object does not keep the others.
int remove_from_bucket(const Session& session, const Bucket& bucket, const std::vector<ObjectPath>& paths,
                       const ObjectNameFlags& given) {
  int status = kDone;
  for (const ObjectPath& path : paths) {
    const auto gone = bucket.remove(path.name, given.revision).get();
    if (gone && session.terminal.err) session.note(path.text() + " is removed");
    if (gone) continue;
    if (session.options.if_exists && gone.error().code == ErrorCode::not_found) {
      session.skipped(path.bucket + "/" + path.name);
      continue;
    }
    status = complain_of_bucket(session, "cannot remove " + path.text(), path.bucket, gone.error());
    if (status != kNoSuchObject) break;
    if (path.name.find_first_of("*>") != std::string::npos || path.name.ends_with('/'))
      session.note(fmt::format("a name is no pattern; this removes by a prefix: {}", kRemoveByPrefix));
  }
  return status;
}

int remove_objects(Session& session, const ObjectNameFlags& given) {
  if (!is_no_negative(session, "--if-revision", given.revision)) return kUsage;
  if (given.revision && given.objects.size() > 1)
    return session.misused("--if-revision takes only one object", "run the command once for each");
  std::map<std::string, std::vector<ObjectPath>> by_bucket;
  for (const std::string& typed : std::set(given.objects.begin(), given.objects.end())) {
    const ObjectPath path(typed);
    if (!names_object(session, path)) return kUsage;
    if (!may_change_objects(session, path.bucket)) return kFailed;
    by_bucket[path.bucket].push_back(path);
  }
  const auto client = session.connect();
  if (!client) return kFailed;
  bool lacks_one = false;
  for (const auto& [bucket, paths] : by_bucket) {
    const int status = remove_from_bucket(session, client->objects(bucket), paths, given);
    if (status != kDone && status != kNoSuchObject) return status;
    lacks_one = lacks_one || status == kNoSuchObject;
  }
  return lacks_one ? kNoSuchObject : kDone;
}

}  // namespace

Command object_list_verb(Session& session) {
  auto given = std::make_shared<ObjectNameFlags>();
  Flag output = output_flag(given->output);
  output.help = "table, json, or name for a line with BUCKET/NAME each [table]";
  output.choices.emplace_back("name");
  return {.name = "list",
          .summary = "show the objects of a bucket",
          .arguments = {{"BUCKET", "its name, or BUCKET/PREFIX for the names that begin so", &given->object, false,
                         Completes::objects}},
          .flags = {{"--damaged", "", "read each object, and show only those that fail", &given->damaged},
                    std::move(output)},
          .examples = {{"sluice object list scans", "all objects"},
                       {"sluice object list scans/2026/ --output name", "some names, for xargs"}},
          .instead = "a prefix follows the bucket: `sluice object list BUCKET/PREFIX`",
          .aliases = {{"--recursive", ""}},
          .run = [given, &session] { return list_objects(session, *given); }};
}

Command object_describe_verb(Session& session) {
  auto given = std::make_shared<ObjectNameFlags>();
  return {.name = "describe",
          .summary = "show the size, digest and revision of an object",
          .arguments = {object_argument("", &given->object)},
          .flags = {output_flag(given->output)},
          .examples = {{"sluice object describe scans/17.pdf --json", "the revision, for a conditional write"}},
          .instead = "write the object as one word: BUCKET/NAME",
          .also = {"stat"},
          .run = [given, &session] { return describe_object(session, *given); }};
}

Command object_remove_verb(Session& session) {
  auto given = std::make_shared<ObjectNameFlags>();
  return {
      .name = "delete",
      .summary = "remove objects",
      .details = {"The names go at once, and nothing brings them back. The bytes stay for an hour or more, so that "
                  "downloads can end. `sluice object collect BUCKET --now` frees them earlier."},
      .arguments = {object_argument(", one or more", &given->objects)},
      .flags = {object_revision_flag(given->revision)},
      .examples = {{"sluice object delete scans/17.pdf", "it does not ask"}, {kRemoveByPrefix, "all with a prefix"}},
      .foreign = {{"--recursive", kRemoveByPrefix}, {"-r", kRemoveByPrefix}},
      .aliases = {{"--yes", ""}, {"--force", "--if-exists"}, {"-f", "--if-exists"}},
      .run = [given, &session] { return remove_objects(session, *given); }};
}

}  // namespace sluice::cli
