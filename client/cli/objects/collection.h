// The flags and the report that `sluice object collect` and `sluice image collect` share.
// Owner: the verb.
#pragma once

#include "client/cli/objects/objects.h"

namespace sluice::cli {

struct CollectFlags {
  std::optional<std::string> idle;
  std::string output = "table";
  bool now = false;

  std::vector<Flag> flags();
  /// If the flags are wrong, it reports the reason and returns nothing.
  std::optional<CollectOptions> options(const Session& session) const;
};

nlohmann::ordered_json collection_json(const CollectReport& report);
std::string collection_text(const CollectReport& report);
/// Waits until the broker has compacted the freed bytes away, so that the next put finds the room. --timeout ends the wait.
void await_freed_space(const Session& session, const Bucket& bucket, std::uint64_t freed_bytes);

}  // namespace sluice::cli
