#include "broker/service/access/mesh_ca_keeper.h"

#include <fmt/format.h>

#include <utility>

#include "broker/service/cluster/stored_formats.h"
#include "broker/service/tables/platform_service.h"
#include "protocol/base/log.h"
#include "protocol/sasl/crypto.h"
#include "protocol/transport/net/mesh_certificates.h"

namespace sluice::broker {
namespace {

/// The wall clock may jump and the controller may move, so no timer is set for the end of a wait.
constexpr Nanos kLookAtCasEvery = std::chrono::milliseconds(500);
constexpr const char* kCaIsChanging = "another change of the mesh's CA is under way; try again";

std::string sealed_row_of(const MeshCa& ca) { return std::string(auth_key::kSealedKeys) + ca.key_name(); }

}  // namespace

std::optional<std::string> MeshCaKeeper::usable_key(const MeshCa& ca) const {
  const WallTime now = context_.cluster_time();
  const auto sealed = context_.auth.sealed_keys().find(ca.key_name());
  if (sealed == context_.auth.sealed_keys().end() || now < ca.valid_from() ||
      now + context_.options.mesh_certificate_lifetime >= ca.expiry())
    return std::nullopt;
  auto key = sasl::unseal(node_.key(), sealed->second.sealed, sealed_row_of(ca));
  return key ? std::optional(std::move(*key)) : std::nullopt;
}

void MeshCaKeeper::add(bool hurries, const std::string& by, MeshApi::Done done) {
  if (auto allowed = check_formats(context_, kMeshCaFormats, Errc::unsupported, "mesh"); !allowed)
    return done(std::move(allowed));
  if (writes_) return done(fail(Errc::not_ready, kCaIsChanging));
  MeshCas cas = context_.auth.mesh();
  if (const MeshCa* const next = cas.in(MeshCa::Stage::next); next && (next->hurries || !hurries) && usable_key(*next))
    return done({});
  if (cas.all.empty()) {
    cas.domain = mesh_domain_of(context_.options.cluster_id);
    clients_back_at_ = context_.clock.steady();
  }
  Random& random = node_.random_or(context_.random);
  const WallTime now = context_.cluster_time();
  MeshCa made{.id = fmt::format("{:016x}", random.next()), .created_ms = now.count(), .hurries = hurries};
  const auto identity = make_mesh_authority(cas.domain, made.id, {made.valid_from(), made.expiry()});
  if (!identity) return done(fail(identity.error()));
  made.certificate_pem = identity->chain_pem;
  if (auto added = cas.add(made, now, context_.options.mesh_certificate_lifetime); !added)
    return done(std::move(added));
  const std::string row = sealed_row_of(made);
  write(cas, {{row, encode_row(SealedKey{sasl::seal(node_.key(), identity->key_pem, row, random)}), {}}}, by,
        std::move(done));
}

void MeshCaKeeper::write(const MeshCas& next, std::vector<TableWrite> writes, const std::string& by,
                         MeshApi::Done done) {
  for (const MeshCa& before : context_.auth.mesh().all) {
    const auto after = std::ranges::find(next.all, before.id, &MeshCa::id);
    if ((after == next.all.end() || after->stage == MeshCa::Stage::retired) &&
        context_.auth.sealed_keys().contains(before.key_name()))
      writes.push_back({sealed_row_of(before), std::nullopt, {}});
  }
  writes.push_back({std::string(kMeshCaKey), encode_row(next), context_.auth.revision_of(kMeshCaKey)});
  for (TableWrite& one : writes)
    add_attribute(one.attributes, attribute::kBy,
                  by.empty() ? fmt::format("Node:{}", context_.options.node.value) : by);
  std::string stages;
  for (const MeshCa& ca : next.all)
    stages += fmt::format("{}{} is {}", stages.empty() ? "" : ", ", ca.id, stage_name(ca.stage));
  writes_ = true;
  context_.service<PlatformService>().submit(
      {std::string(kAuthTable), std::move(writes)},
      [this, stages, done = std::move(done)](const Result<std::uint64_t>& written) mutable {
        writes_ = false;
        if (!written)
          return done(
              fail(written.error().code == Errc::conflict ? Error{Errc::not_ready, kCaIsChanging} : written.error()));
        log_info("the CAs of the mesh: {}", stages);
        done({});
      });
}

void MeshCaKeeper::rows_changed() {
  if (timer_ != 0 || context_.auth.mesh().all.empty() || context_.draining) return;
  timer_ = context_.clock.call_after(kLookAtCasEvery, [this] {
    timer_ = 0;
    look();
    rows_changed();
  });
}

void MeshCaKeeper::look() {
  const GroupLeadership controller = context_.view.leadership(kControllerGroup);
  if (!controller.ready || controller.leader != context_.options.node || context_.draining)
    return clients_back_at_.reset();
  const Millis wait = context_.options.mesh_certificate_lifetime;
  const SteadyTime clients_back_at =
      clients_back_at_.value_or(context_.clock.steady() + std::min(wait, kClientsReturnWithin));
  clients_back_at_ = clients_back_at;
  const MeshCas& cas = context_.auth.mesh();
  const MeshCa *const signing = cas.in(MeshCa::Stage::signing), *const next = cas.in(MeshCa::Stage::next);
  if (writes_ || signing == nullptr || context_.is_time_disputed()) return;
  const auto report = [this](const Result<void>& written) {
    if (!written && failure_lines_.take(context_.clock.steady()))
      log_warn("the CAs of the mesh could not be changed: {}; the node keeps trying", written.error().message);
  };
  const WallTime now = context_.cluster_time();
  const bool is_lost = !usable_key(*signing);
  if (next != nullptr && (!usable_key(*next) || (is_lost && !next->hurries)))
    return add(is_lost || next->hurries, {}, report);
  if (next == nullptr && (is_lost || (now.count() >= signing->until_ms && cas.all.size() < kMostMeshCas)))
    return add(is_lost, {}, report);
  if (cas.all.size() == 1 || context_.clock.steady() < clients_back_at) return;
  MeshCas advanced = cas;
  advanced.advance(now, wait);
  if (advanced != cas) write(advanced, {}, {}, report);
}

}  // namespace sluice::broker
