#include "broker/core/access/mesh_callers.h"

#include <fmt/format.h>

#include "protocol/platform/mesh_names.h"

namespace sluice::broker {

void MeshCallers::index_view() {
  indexed_changes_ = view_.changes();
  for (Index* const index : {&by_name_, &by_prefix_, &by_role_}) index->clear();
  known_.clear();
  for (const auto& [key, rule] : view_.rules())
    if (rule.resource == Resource::service && !rule.deny &&
        (rule.operation == Operation::call || rule.operation == Operation::all))
      (rule.prefixed ? by_prefix_ : by_name_).emplace(rule.name, rule.principal);
  for (const auto& [name, user] : view_.users())
    for (const std::string& role : view_.roles_of(name)) by_role_.emplace(role, name);
}

std::set<std::string_view> MeshCallers::candidates(std::string_view service) const {
  const auto collect = [](const Index& index, std::string_view key, std::set<std::string_view>& into) {
    for (auto [at, end] = index.equal_range(key); at != end; ++at) into.insert(at->second);
  };
  std::set<std::string_view> principals, users;
  for (const std::string_view name : {service, kEveryName}) collect(by_name_, name, principals);
  for (std::size_t size = 1; size <= service.size(); ++size) collect(by_prefix_, service.substr(0, size), principals);
  collect(by_role_, kAdminRole, users);
  for (const std::string_view principal : principals) {
    if (principal == kEveryUser) {
      for (const auto& [name, user] : view_.users()) users.insert(users.end(), name);
    } else if (principal.starts_with(kRolePrefix)) {
      collect(by_role_, principal.substr(kRolePrefix.size()), users);
    } else if (const std::string_view name = principal.substr(kUserPrefix.size()); view_.user(name) != nullptr) {
      users.insert(name);
    }
  }
  return users;
}

MeshCallers::Names MeshCallers::of(std::string_view service) {
  constexpr std::size_t kMostKnownServices = 4'096;
  if (indexed_changes_ != view_.changes()) index_view();
  if (known_.size() >= kMostKnownServices) known_.clear();
  const std::string name = lower_cased(service);
  auto& known = known_[name];
  if (Names shared = known.lock()) return shared;
  auto names = std::make_shared<std::vector<std::string>>();
  for (const std::string_view user : candidates(name))
    if (fits_spiffe(user) && view_.access_of(user).allows({Resource::service, Operation::call}, name))
      names->emplace_back(user);
  known = names;
  return names;
}

base::Result<void> check_mesh_login(const Login& login) {
  if (!login.is_user())
    return fail(Errc::unauthenticated,
                "only a user gets a certificate of the mesh: connect with the line that `sluice auth user add NAME "
                "--serve SERVICE` prints");
  if (login.is_subject())
    return fail(Errc::unauthorized,
                "only a local user gets a certificate of the mesh: `sluice auth user link NAME ISSUER SUBJECT` makes a "
                "subject log in as one");
  if (login.token_expires_ms != 0 && !login.outside)
    return fail(Errc::unauthorized,
                "a login by one of Sluice's tokens gets no certificate of the mesh: log in with the user's secret");
  if (!fits_spiffe(login.user))
    return fail(Errc::unauthorized, fmt::format("the user '{}' gets no certificate of the mesh, because SPIFFE forbids "
                                                "'@' and the names '.' and '..': add a user with another name",
                                                login.user));
  return {};
}

}  // namespace sluice::broker
