#include "client/cli/mesh/mesh_ca.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <thread>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"

namespace sluice::cli {
namespace {

struct MeshCaOptions {
  std::string output = "table";
  bool pem = false, now = false;
};

constexpr const char* kNoMeshCaYet = "the mesh has no CA yet";
constexpr const char* kFirstAgentMakesCa = "the first `sluice service run --mesh` makes it";

std::string ca_stage_text(const MeshAuthority& ca) {
  using Stage = MeshAuthority::Stage;
  return ca.stage == Stage::next ? "next" : ca.stage == Stage::signing ? "signing" : "retired";
}

int print_mesh_cas(const Session& session, const MeshCaOptions& given, const MeshState& mesh) {
  return session.print(given.output == "json" ? config_json(mesh_ca_json(mesh)) : mesh_ca_text(session, mesh));
}

int show_mesh_cas(Session& session, const MeshCaOptions& given) {
  if (given.pem && given.output == "json")
    return session.misused("--pem and --json exclude each other", "the JSON has the certificates, too");
  session.administers = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto mesh = client->admin().mesh({}, session.timeout()).get();
  if (!mesh) return session.complain("cannot read the mesh's CAs", mesh.error());
  if (!given.pem) return print_mesh_cas(session, given, *mesh);
  std::string bundle;
  for (const MeshAuthority& ca : mesh->authorities) bundle += ca.certificate_pem;
  return bundle.empty() ? session.complain(kNoMeshCaYet, kFirstAgentMakesCa) : session.print(bundle);
}

/// Waits until the bundle has lost all CAs before the newest one of `begun`. Another rotation may begin meanwhile.
int await_old_cas(const Session& session, const Admin& admin, const MeshCaOptions& given, const MeshState& begun) {
  constexpr std::chrono::seconds kBothWaits{20};
  const auto is_old = [&](const MeshAuthority& ca) {
    return ca.id != begun.authorities.back().id && std::ranges::count(begun.authorities, ca.id, &MeshAuthority::id) > 0;
  };
  const auto deadline = std::chrono::steady_clock::now() + kBothWaits + session.timeout();
  while (std::chrono::steady_clock::now() < deadline) {
    const auto mesh = admin.mesh({}, session.timeout()).get();
    if (!mesh) return session.complain("the rotation goes on, but its state can't be read", mesh.error());
    if (std::ranges::none_of(mesh->authorities, is_old)) return print_mesh_cas(session, given, *mesh);
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
  return session.complain("the old CA is still in the bundle",
                          "the rotation goes on; `sluice mesh ca describe` has its state");
}

int rotate_mesh_ca(Session& session, const MeshCaOptions& given) {
  session.administers = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto begun = client->admin().rotate_mesh_ca(given.now, session.timeout()).get();
  if (!begun) return session.complain("cannot rotate the mesh's CA", begun.error());
  if (begun->authorities.size() < 2) {
    session.note("the mesh had no CA, so the new one signs at once");
  } else if (given.now) {
    session.note("waiting about 10 seconds, while all programs take the new CA");
    return await_old_cas(session, client->admin(), given, *begun);
  } else {
    session.note(fmt::format("the CA {} signs from {}; --now shortens the waits", begun->authorities.back().id,
                             moment_text(begun->authorities.back().until_time_ms)));
  }
  return print_mesh_cas(session, given, *begun);
}

}  // namespace

nlohmann::ordered_json mesh_ca_json(const MeshState& mesh) {
  auto all = nlohmann::ordered_json::array();
  for (const MeshAuthority& ca : mesh.authorities)
    all.push_back({{"id", ca.id},
                   {"stage", ca_stage_text(ca)},
                   {"until_ms", ca.until_time_ms},
                   {"created_ms", ca.created_time_ms},
                   {"expires_ms", ca.expiry_time_ms},
                   {"certificate", ca.certificate_pem}});
  return {
      {"domain", mesh.domain}, {"certificate_lifetime_ms", mesh.certificate_lifetime.count()}, {"authorities", all}};
}

std::string mesh_ca_text(const Session& session, const MeshState& mesh) {
  if (mesh.authorities.empty()) return fmt::format("{}; {}\n", kNoMeshCaYet, kFirstAgentMakesCa);
  std::vector<std::vector<std::string>> rows;
  rows.reserve(mesh.authorities.size());
  for (const MeshAuthority& ca : mesh.authorities)
    rows.push_back(
        {ca.id, ca_stage_text(ca), moment_text(ca.until_time_ms), moment_text(ca.expiry_time_ms).substr(0, 10)});
  return fmt::format("{}trust domain: {}\n",
                     table({{"CA"}, {"STAGE"}, {"UNTIL"}, {"EXPIRES"}}, std::move(rows), session.terminal.colour_out),
                     mesh.domain);
}

Command mesh_ca_verbs(Session& session) {
  const auto given = std::make_shared<MeshCaOptions>();
  Command show{
      .name = "describe",
      .summary = "show the trust domain, and each CA with its stage",
      .details = {"A CA is first `next`, then `signing`, and then `retired`. Programs trust it in all three stages."},
      .flags = {{"--pem", "", "print the certificates of all CAs instead", &given->pem}, output_flag(given->output)},
      .examples = {{"sluice mesh ca describe", "whether a rotation is under way"},
                   {"sluice mesh ca describe --pem", "the bundle"}},
      .run = [&session, given] { return show_mesh_cas(session, *given); }};
  Command rotate{
      .name = "rotate",
      .summary = "replace the CA, without a failed call",
      .details =
          {"Programs trust the new CA for a day before it signs, and the old one for a day after that. A new CA that "
           "still waits to sign is kept. Without this command, the CA replaces itself after nine years.",
           "With --now, a program that can't reach the broker fails new connections until it is back."},
      .flags = {{"--now", "", "wait 5 seconds instead of each day, and return when the old CA is gone", &given->now},
                output_flag(given->output)},
      .examples = {{"sluice mesh ca rotate", "a planned change"},
                   {"sluice mesh ca rotate --now", "after a key was stolen"}},
      .run = [&session, given] { return rotate_mesh_ca(session, *given); }};
  return {.name = "ca",
          .summary = "show or replace the CA that signs the mesh's certificates",
          .examples = {{"sluice mesh ca describe", "the CAs that programs trust"}},
          .commands = {std::move(show), std::move(rotate)}};
}

}  // namespace sluice::cli
