// The users that the mesh admits to a service, and the logins that get a certificate. Pure.
// Thread safety: the thread of the view.
#pragma once

#include <string>
#include <vector>

#include "broker/core/access/auth_view.h"

namespace sluice::broker {

inline constexpr Right kToServeInMesh{Resource::service, Operation::serve};

/// Finds the callers of many services. It reads all rules once after each change of the view. A service then costs only
/// as much as its callers, and the followers of one service share a list.
class MeshCallers {
 public:
  using Names = std::shared_ptr<const std::vector<std::string>>;

  explicit MeshCallers(const AuthView& view) : view_(view) {}
  /// The enabled users that may call `service` and can have a certificate, ascending. The node's posture does not
  /// matter, because an anonymous client has no certificate.
  Names of(std::string_view service);

 private:
  using Index = std::multimap<std::string_view, std::string_view>;
  void index_view();
  std::set<std::string_view> candidates(std::string_view service) const;

  const AuthView& view_;
  std::uint64_t indexed_changes_ = 0;
  Index by_name_, by_prefix_;  ///< the principals that a rule allows to call
  Index by_role_;              ///< users
  std::map<std::string, std::weak_ptr<const std::vector<std::string>>> known_;
};

/// The same for one service.
inline std::vector<std::string> mesh_callers(const AuthView& view, std::string_view service) {
  return *MeshCallers(view).of(service);
}

/// Errors: unauthenticated (it is no user), unauthorized. The message says what to do.
base::Result<void> check_mesh_login(const Login& login);

}  // namespace sluice::broker
