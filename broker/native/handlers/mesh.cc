// The questions about the mesh. mesh_follows.h has FOLLOW_MESH.
#include "broker/native/handlers.h"
#include "broker/native/mesh_follows.h"
#include "protocol/native/mesh.pb.h"
#include "protocol/platform/mesh_names.h"

namespace sluice::broker {
namespace {

void describe_mesh(NativeCall& call, const native::pb::DescribeMesh& asked) {
  const auto connection = call.connection();
  if (!connection) return;
  native::pb::MeshDescription reply;
  fill_mesh(call.broker(), reply);
  const bool sees_all = call.allows({Resource::cluster, Operation::describe}, kClusterName);
  std::size_t size_bytes = 0;
  for (const std::string& service : asked.services()) {
    if (!check_service_labels(service) || (!sees_all && !call.allows(kToServeInMesh, lower_cased(service)))) continue;
    native::pb::MeshDescription::Callers& told = *reply.add_callers();
    told.set_service(service);
    const MeshCallers::Names callers = call.broker().access().mesh().callers(service);
    for (const std::string& user : *callers) told.add_users(user);
    size_bytes += told.ByteSizeLong();
    if (size_bytes > connection->max_frame_bytes()) break;  // reply() refuses it
  }
  call.reply(native::FrameKind::mesh_description, reply);
}

}  // namespace

void handle_certify(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::Certify>();
  if (!asked) return;
  MeshApi& mesh = call->broker().access().mesh();
  const CallerPtr caller = call->caller();
  mesh.certify(caller, {asked->public_key(), {asked->services().begin(), asked->services().end()}},
               [call = std::move(call)](const Result<MeshCertificate>& made) {
                 if (!made) return call->fail(made.error());
                 native::pb::Certified reply;
                 reply.set_certificate_pem(made->pem);
                 reply.set_authority_id(made->authority_id);
                 reply.set_user(call->caller()->login.user);
                 reply.set_lifetime_ms(static_cast<std::uint64_t>(made->lifetime.count()));
                 reply.set_expiry_time_ms(made->expiry.count());
                 call->reply(native::FrameKind::certified, reply);
               });
}

void handle_describe_mesh(NativeCallPtr call) {
  auto asked = call->parse_short<native::pb::DescribeMesh>();
  if (!asked) return;
  AccessApi& access = call->broker().access();
  if (call->offloaded(static_cast<std::size_t>(asked->services_size()) * (access.view().users().size() + 1))) return;
  access.mesh().catch_up([call = std::move(call), asked = std::move(*asked)](const Result<void>& newest) {
    newest ? describe_mesh(*call, asked) : call->fail(newest.error());
  });
}

void handle_rotate_mesh_ca(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::RotateMeshCa>();
  if (!asked) return;
  MeshApi& mesh = call->broker().access().mesh();
  const CallerPtr caller = call->caller();
  mesh.rotate(caller, asked->now(), [call = std::move(call)](const Result<void>& begun) {
    begun ? describe_mesh(*call, {}) : call->fail(begun.error());
  });
}

}  // namespace sluice::broker
