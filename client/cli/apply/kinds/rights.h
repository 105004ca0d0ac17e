// The rights of a user or a role in a file. Invariant: reading rights_fields() gives exactly the same rules. Pure.
// Owner: the sections `users` and `roles`.
#pragma once

#include "client/cli/apply/document.h"
#include "client/cli/apply/yaml_text.h"
#include "client/cli/auth/auth_rights.h"

namespace sluice::cli::applying {

/// `other_keys` are for the message about an unknown key.
Rules read_rights(const std::string& principal, const std::vector<Entry>& members, std::string_view other_keys);
/// The rules have one principal.
Fields rights_fields(const Rules& rules);

}  // namespace sluice::cli::applying
