// `sluice config`: the parts that its verbs share.
#pragma once

#include <sluice/config.h>

#include <nlohmann/json_fwd.hpp>

#include "client/cli/verbs.h"

namespace sluice::cli {

/// The flags that select a layer to write, or a service to read for.
struct ConfigScope {
  std::optional<std::string> service, profile;

  std::vector<Flag> flags();
  /// The beginning of the layer's keys. If the flags are wrong, it reports the reason and returns nothing.
  std::optional<std::string> layer(const Session& session) const;
};
Flag comment_flag(std::string& into);

/// Reports an error of a call for configuration. Returns kFailed.
int complain_of_config(const Session& session, std::string_view attempt, const Error& error);

/// A value on one line, for people. A long one is cut.
std::string value_text(std::string_view value);
/// A terminal gets no control characters except line feeds and tabs.
std::string for_output(const Session& session, std::string_view bytes);
/// Sets the member `name`, or `name_base64` if the bytes are not UTF-8. No value is null.
void put_bytes(nlohmann::ordered_json& into, const std::string& name, const std::optional<std::string>& bytes);
std::string config_json(const nlohmann::ordered_json& json, int indent = 2);

Command config_get_verb(Session& session);
Command config_explain_verb(Session& session);
Command config_watch_verb(Session& session);
Command config_set_verb(Session& session);
Command config_unset_verb(Session& session);
Command config_import_verb(Session& session);
Command config_export_verb(Session& session);
Command config_history_verb(Session& session);
Command config_rollback_verb(Session& session);

}  // namespace sluice::cli
