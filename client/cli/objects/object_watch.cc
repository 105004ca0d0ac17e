// `sluice object watch`.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/values.h"
#include "client/cli/key_value/key_value.h"
#include "client/cli/objects/objects.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/object_row.h"

namespace sluice::cli {
namespace {

struct ObjectWatchFlags {
  std::string prefix, output = "table";
};

std::string object_change_line(const std::string& bucket, const KeyValueChange& change, bool as_json) {
  const std::string name = change.key.substr(kObjectRows.size());
  if (!change.after)
    return as_json ? config_json({{"bucket", bucket}, {"name", name}, {"removed", true}}, -1)
                   : fmt::format("removed {}/{}\n", bucket, visible(name));
  const auto row = decode_object_row(change.after->value);
  if (!row || row->is_expired(wall_ms())) return "";
  if (!as_json) return fmt::format("stored  {}/{}\n", bucket, visible(name));
  auto json =
      object_json(bucket, {name, row->size(), row->digest, change.after->revision, row->time_ms, row->expires_ms});
  json["removed"] = false;
  return config_json(json, -1);
}

int watch_objects(Session& session, const ObjectWatchFlags& given) {
  const ObjectPath path(given.prefix);
  if (!names_bucket(session, path.bucket)) return kUsage;
  session.warns = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Bucket bucket = client->objects(path.bucket);
  const auto index = bucket.index().get();
  if (!index) return complain_of_bucket(session, "cannot watch the objects", path.bucket, index.error());
  return print_view_changes(session, *index, object_key(path.name),
                            [name = path.bucket, as_json = given.output == "json"](const KeyValueChange& change) {
                              return object_change_line(name, change, as_json);
                            });
}

}  // namespace

Command object_watch_verb(Session& session) {
  auto given = std::make_shared<ObjectWatchFlags>();
  return {
      .name = "watch",
      .summary = "print the objects of a bucket, and then each change",
      .details = {"It goes on over restarts of the broker, until Ctrl-C. json is one object a line. An expired object "
                  "shows as removed when it is collected."},
      .arguments = {{"BUCKET", "its name, or BUCKET/PREFIX", &given->prefix, true, Completes::objects}},
      .flags = {output_flag(given->output)},
      .examples = {{"sluice object watch scans", "see files arrive"}},
      .run = [given, &session] { return watch_objects(session, *given); }};
}

}  // namespace sluice::cli
