#include "client/cli/owners/hand_changes.h"

#include <fmt/format.h>

#include "client/cli/base/own_rights.h"
#include "client/cli/owners/owners.h"
#include "protocol/base/words.h"

namespace sluice::cli {

void warn_if_applied(const Session& session, const Admin& admin, const std::vector<std::string>& principals) {
  if (!may_read_everything(admin, session.timeout())) return;
  const auto owners = applying::read_owners(admin);
  if (!owners) return;
  for (const std::string& principal : principals) {
    const std::size_t colon = principal.find(':');
    const std::string owner =
        owners->owner_of(applying::id_of(lower_cased(principal.substr(0, colon)), principal.substr(colon + 1)));
    if (!owner.empty())
      session.note(visible(fmt::format(
          "warning: {} belongs to the owner '{}'; change its file, too, or the next `sluice apply` undoes this",
          principal, owner)));
  }
}

}  // namespace sluice::cli
