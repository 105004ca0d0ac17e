// The users that the mesh admits to a service, and the logins that get a certificate. Pure.
#pragma once

#include <string>
#include <vector>

#include "broker/core/access/auth_view.h"

namespace sluice::broker {

/// The enabled users that may call `service` and can have a certificate, ascending. The node's posture does not matter,
/// because an anonymous client has no certificate. The cost grows with the number of users.
std::vector<std::string> mesh_callers(const AuthView& view, std::string_view service);

/// Errors: unauthenticated (it is no user), unauthorized. The message says what to do.
base::Result<void> check_mesh_login(const Login& login);

}  // namespace sluice::broker
