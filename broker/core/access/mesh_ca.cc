#include "broker/core/access/mesh_ca.h"

#include <algorithm>

#include "broker/core/access/row_fields.h"
#include "protocol/sasl/base64url.h"

namespace sluice::broker {
namespace {

constexpr std::array<std::string_view, 3> kMeshStageNames = {"next", "signing", "retired"};

std::int64_t end_of_wait_ms(const MeshCa& ca, WallTime now, Millis wait) {
  return (now + (ca.hurries ? std::min(wait, kShortMeshWait) : wait)).count();
}

void begin_signing(MeshCa& ca) {
  ca.stage = MeshCa::Stage::signing;
  ca.until_ms = ca.created_ms + kMeshCaSignsFor.count();
  ca.hurries = false;
}

}  // namespace

std::string_view stage_name(MeshCa::Stage stage) { return kMeshStageNames[static_cast<std::size_t>(stage)]; }

const MeshCa* MeshCas::in(MeshCa::Stage stage) const {
  const auto found = std::ranges::find(all, stage, &MeshCa::stage);
  return found == all.end() ? nullptr : &*found;
}

base::Result<void> MeshCas::add(MeshCa made, WallTime now, Millis wait) {
  using Stage = MeshCa::Stage;
  if (all.size() >= kMostMeshCas && !made.hurries && in(Stage::next) == nullptr)
    return fail(
        Errc::limit_reached,
        fmt::format("the mesh has {} CAs already: wait until a retired one has left, or add --now", kMostMeshCas));
  std::erase_if(all, [](const MeshCa& ca) { return ca.stage == Stage::next; });
  if (all.size() >= kMostMeshCas) all.erase(all.begin());
  made.stage = Stage::next;
  made.until_ms = end_of_wait_ms(made, now, wait);
  for (MeshCa& ca : all) {
    if (ca.stage == Stage::signing) {
      ca.until_ms = made.until_ms;
    } else if (made.hurries) {
      ca.hurries = true;
      ca.until_ms = std::min(ca.until_ms, made.until_ms);
    }
  }
  if (all.empty()) begin_signing(made);
  all.push_back(std::move(made));
  return {};
}

void MeshCas::advance(WallTime now, Millis wait) {
  using Stage = MeshCa::Stage;
  std::erase_if(all, [&](const MeshCa& ca) { return ca.stage == Stage::retired && ca.until_ms <= now.count(); });
  const MeshCa* const next = in(Stage::next);
  const bool takes_over = next != nullptr && next->until_ms <= now.count(), hurries = takes_over && next->hurries;
  for (MeshCa& ca : all) {
    if (takes_over && ca.stage == Stage::next) {
      begin_signing(ca);
    } else if (takes_over && ca.stage == Stage::signing) {
      ca.stage = Stage::retired;
      ca.hurries = hurries;
      ca.until_ms = end_of_wait_ms(ca, now, wait);
    } else if (ca.stage != Stage::signing && ca.until_ms > end_of_wait_ms(ca, now + kShortMeshWait, wait)) {
      ca.until_ms = end_of_wait_ms(ca, now, wait);  // the clock was set back
    }
  }
}

std::string mesh_domain_of(std::string_view cluster_id) {
  std::string domain;
  for (const char byte : sasl::from_base64url(cluster_id).value_or(std::string(cluster_id)))
    domain += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return domain;
}

std::string encode_row(const MeshCas& cas) {
  AuthJson all = AuthJson::array();
  for (const MeshCa& ca : cas.all)
    all.push_back({{"id", ca.id},
                   {"stage", stage_name(ca.stage)},
                   {"created_ms", ca.created_ms},
                   {"until_ms", ca.until_ms},
                   {"hurries", ca.hurries},
                   {"certificate", ca.certificate_pem}});
  return dump_auth({{"domain", cas.domain}, {"authorities", std::move(all)}});
}

base::Result<MeshCas> decode_mesh_cas(std::string_view value) {
  AuthFields fields(value);
  MeshCas cas{fields.text(fields.row, "domain")};
  if (const AuthJson* const all = fields.member(fields.row, "authorities", &AuthJson::is_array))
    for (const AuthJson& one : *all) {
      const auto stage = std::ranges::find(kMeshStageNames, fields.text(one, "stage")) - kMeshStageNames.begin();
      fields.require(stage < std::ssize(kMeshStageNames), "stage");
      const AuthJson* const hurries = fields.member(one, "hurries", &AuthJson::is_boolean);
      cas.all.push_back({fields.text(one, "id"), fields.text(one, "certificate"),
                         fields.number(one, "created_ms").value_or(0), static_cast<MeshCa::Stage>(stage),
                         fields.number(one, "until_ms").value_or(0), hurries != nullptr && hurries->get<bool>()});
    }
  fields.require(std::ranges::count(cas.all, MeshCa::Stage::signing, &MeshCa::stage) == 1, "authorities");
  return fields.result(std::move(cas), "the mesh's CAs");
}

}  // namespace sluice::broker
