// `sluice config`: the parts that its verbs share.
#pragma once

#include <sluice/config.h>

#include "client/cli/verbs.h"

namespace sluice::cli {

/// The flags that select a layer to write, or a service to read for.
struct ConfigScope {
  std::optional<std::string> service, profile;

  std::vector<Flag> flags();
  /// The beginning of the layer's keys. If the flags are wrong, it reports the reason and returns nothing.
  std::optional<std::string> layer(const Session& session) const;
};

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
