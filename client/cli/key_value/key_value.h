// `sluice kv`: the parts that its verbs share.
#pragma once

#include <sluice/key_value.h>

#include <functional>

#include "client/cli/verbs.h"

namespace sluice::cli {

/// The exit statuses for a key that does not exist, and for a condition that does not hold.
inline constexpr int kNoSuchKey = 3, kKeyConflict = 4;

struct KeyOptions {
  std::string topic;
  std::string key;  ///< or a prefix
  std::string output = "table";
  bool expects_new_topic = false;
};

/// Makes a verb with the argument TOPIC and the flag --output.
Command key_verb(std::string name, std::string summary, KeyOptions& given);

/// Connects, loads the keys that begin with `given.key`, and returns the status of `use`.
int with_view(Session& session, const KeyOptions& given, bool create, const std::function<int(const KeyValue&)>& use);

/// Prints the keys with the prefix, and then their changes, until Ctrl-C. Returns the exit status.
int print_view_changes(const Session& session, const KeyValue& view, const std::string& prefix,
                       const std::function<std::string(const KeyValueChange&)>& line_of);

Command key_get_verb(Session& session);
Command key_list_verb(Session& session);
Command key_watch_verb(Session& session);
Command key_put_verb(Session& session);
Command key_delete_verb(Session& session);

}  // namespace sluice::cli
