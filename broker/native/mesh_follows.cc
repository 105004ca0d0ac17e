#include "broker/native/mesh_follows.h"

#include <fmt/format.h>

#include <utility>

#include "broker/native/session.h"
#include "protocol/native/mesh.pb.h"
#include "protocol/platform/mesh_names.h"

namespace sluice::broker {

void fill_mesh(BrokerApi& broker, native::pb::MeshDescription& into) {
  const MeshCas& cas = broker.access().view().mesh();
  into.set_domain(cas.all.empty() ? mesh_domain_of(broker.cluster_id()) : cas.domain);
  into.set_certificate_lifetime_ms(static_cast<std::uint64_t>(broker.access().mesh().certificate_lifetime().count()));
  for (const MeshCa& ca : cas.all) {
    native::pb::MeshDescription::Authority& told = *into.add_authorities();
    told.set_id(ca.id);
    told.set_stage(static_cast<std::uint32_t>(ca.stage));
    told.set_certificate_pem(ca.certificate_pem);
    told.set_created_time_ms(ca.created_ms);
    told.set_expiry_time_ms(ca.expiry().count());
    told.set_until_time_ms(ca.until_ms);
  }
}

void NativeMeshFollows::follow(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::FollowMesh>();
  if (!asked) return;
  const std::uint32_t id = call->frame().id;
  if (follows_.contains(id)) {
    call->finish();
    return session_.give_up(id, native::ErrorCode::protocol_violation, fmt::format("{} is the id of another read", id));
  }
  for (const Result<void>& sound : {check_mesh_login(call->caller()->login), check_mesh_services(asked->services())})
    if (!sound) return call->fail(sound.error());
  if (const std::size_t most = call->context().settings.max_reads; follows_.size() >= most)
    return call->fail(Errc::limit_reached,
                      fmt::format("a connection has at most {} identities, a fixed limit: keep and share them", most));
  Follow& added = follows_[id] = {++last_number_};
  for (const std::string& service : asked->services()) added.services.push_back({lower_cased(service)});
  AccessApi& access = call->broker().access();
  if (!watch_) watch_ = access.watch([this] { tell_all(); });
  access.mesh().catch_up([this, id, number = last_number_, call = std::move(call)](const Result<void>& newest) {
    const auto alive = call->connection();
    if (!alive) return;
    const auto found = follows_.find(id);
    if (found == follows_.end() || found->second.number != number) return call->finish();
    found->second.has_caught_up = true;
    if (!newest || !tell(id, found->second)) unfollow(id);
    newest ? call->finish() : call->fail(newest.error());
  });
}

void NativeMeshFollows::unfollow(std::uint32_t id) {
  follows_.erase(id);
  if (follows_.empty()) watch_.reset();
}

bool NativeMeshFollows::update(Follow& follow) {
  AccessApi& access = session_.context().broker.access();
  const std::uint64_t cas = access.view().revision_of(kMeshCaKey);
  bool changed = std::exchange(follow.told_cas, cas) != cas;
  for (Followed& one : follow.services) {
    if (access.allows(*session_.caller(), kToServeInMesh, one.service)) {
      const MeshCallers::Names before = std::exchange(one.callers, access.mesh().callers(one.service));
      changed = changed || !before || (before != one.callers && *before != *one.callers);
      one.refusal.clear();
    } else if (one.refusal.empty()) {
      one.callers.reset();
      one.refusal = access.deny(*session_.caller(), kToServeInMesh, one.service).message;
      changed = true;
    }
  }
  return changed;
}

bool NativeMeshFollows::tell(std::uint32_t id, Follow& follow) {
  if (!follow.has_caught_up || session_.loses_login()) return true;
  lacked_room_ = lacked_room_ || session_.delivery_room() == 0;
  if (lacked_room_ || !update(follow)) return true;
  native::pb::MeshNews news;
  fill_mesh(session_.context().broker, *news.mutable_mesh());
  for (const Followed& one : follow.services) {
    native::pb::MeshDescription::Callers& told = *news.mutable_mesh()->add_callers();
    told.set_service(one.service);
    told.set_refusal(one.refusal);
    if (one.callers)
      for (const std::string& user : *one.callers) told.add_users(user);
  }
  if (native::kCountedPrefixBytes + news.ByteSizeLong() <= session_.max_frame_bytes()) {
    session_.send(native::FrameKind::mesh_news, id, news);
    return true;
  }
  native::pb::Error error;
  native::fill_error(error, {Errc::too_large, "the callers do not fit into a frame: give an identity fewer services"});
  session_.send(native::FrameKind::error, id, error);
  return false;
}

void NativeMeshFollows::tell_all() {
  const auto alive = session_.shared_from_this();
  lacked_room_ = false;
  for (auto at = follows_.begin(); at != follows_.end();)
    at = tell(at->first, at->second) ? std::next(at) : follows_.erase(at);
  session_.output_changed();
}

}  // namespace sluice::broker
