// `sluice bucket`, `object` and `image`: the parts that their verbs share.
// Owner: the verb.
#pragma once

#include <sluice/objects.h>

#include <nlohmann/json_fwd.hpp>

#include "client/cli/verbs.h"

namespace sluice::cli {

/// The exit statuses for a missing object or image, and for a condition that does not hold. `sluice kv` has the same.
inline constexpr int kNoSuchObject = 3, kObjectConflict = 4;

/// BUCKET/NAME
struct ObjectPath {
  std::string bucket, name;

  explicit ObjectPath(std::string_view typed);
  /// For messages.
  std::string text() const;
};

// These checks report a mistake, and return false then.
bool names_bucket(const Session& session, std::string_view bucket);
bool names_object(const Session& session, const ObjectPath& path);
bool may_change_objects(const Session& session, std::string_view bucket);
bool is_no_negative(const Session& session, std::string_view flag, std::optional<std::int64_t> value);
/// Leaves `into` as it is if the flag was not given.
bool read_duration(const Session& session, std::string_view flag, const std::optional<std::string>& typed,
                   std::chrono::milliseconds& into);

/// Reports an error of a call to a bucket, and returns the exit status.
int complain_of_bucket(const Session& session, std::string_view attempt, std::string_view bucket, const Error& error);

Argument bucket_argument(Target into);
Argument object_argument(std::string help, Target into);
Flag object_revision_flag(std::optional<std::int64_t>& into);
Flag quiet_transfer_flag(bool& into);

nlohmann::ordered_json object_json(const std::string& bucket, const ObjectInfo& object);
/// `5m ago`
std::string time_ago_text(std::int64_t time_ms);
/// A line for each fact that has a value.
std::string facts_text(const std::vector<std::pair<std::string_view, std::string>>& facts);

Command object_put_verb(Session& session);
Command object_get_verb(Session& session);
Command object_list_verb(Session& session);
Command object_describe_verb(Session& session);
Command object_watch_verb(Session& session);
Command object_remove_verb(Session& session);
Command object_collect_verb(Session& session);
Command bucket_list_verb(Session& session);
Command bucket_describe_verb(Session& session);

}  // namespace sluice::cli
