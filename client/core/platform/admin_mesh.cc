// Admin: the mesh's CAs, and the callers of services.
#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/base/utf8.h"

namespace sluice {
namespace {

using sluice_mesh::MeshState;

constexpr NoHandle kNoMeshAdmin{"Admin", "Client::admin()"};

Result<MeshState> mesh_state_of(const native::pb::MeshDescription& told) {
  using Stage = sluice_mesh::MeshAuthority::Stage;
  MeshState state{.domain = told.domain(), .certificate_lifetime = Millis(told.certificate_lifetime_ms())};
  for (const auto& ca : told.authorities())
    state.authorities.push_back({ca.id(),
                                 static_cast<Stage>(std::min(ca.stage(), static_cast<std::uint32_t>(Stage::retired))),
                                 ca.certificate_pem(), ca.created_time_ms(), ca.expiry_time_ms(), ca.until_time_ms()});
  for (const auto& callers : told.callers())
    state.callers[callers.service()].assign(callers.users().begin(), callers.users().end());
  return state;
}

}  // namespace

Pending<MeshState> Admin::mesh(std::vector<std::string> services, Timeout timeout) const {
  if (!impl_) return kNoMeshAdmin;
  auto question = std::make_shared<native::pb::DescribeMesh>();
  for (const std::string& service : services) question->add_services(to_utf8(service));
  return impl_->ask<MeshState, native::pb::MeshDescription>(native::FrameKind::describe_mesh, question, true, timeout,
                                                            mesh_state_of, native::kFeatureMesh);
}

Pending<MeshState> Admin::rotate_mesh_ca(bool now, Timeout timeout) const {
  if (!impl_) return kNoMeshAdmin;
  auto question = std::make_shared<native::pb::RotateMeshCa>();
  question->set_now(now);
  return impl_->ask<MeshState, native::pb::MeshDescription>(native::FrameKind::rotate_mesh_ca, question, true, timeout,
                                                            mesh_state_of, native::kFeatureMesh);
}

}  // namespace sluice
