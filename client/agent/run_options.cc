#include "client/agent/run_options.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::agent {

void RunOptions::warn_if_outside_mesh(const Notes& notes, const Client& client) const {
  const auto is_mesh = [](const Endpoint& endpoint) { return endpoint.name == kMeshEndpoint; };
  if (mesh || instance.port == 0 || std::ranges::any_of(instance.endpoints, is_mesh) ||
      client.statistics().connections == 0)
    return;
  // The first question is small, and needs no right. So a cluster without a mesh sends no catalog, and counts no denial.
  client.admin().mesh().then(
      [&notes, admin = client.admin(), service = lower_cased(name)](const Result<sluice_mesh::MeshState>& state) {
        if (!state || state->authorities.empty()) return;
        admin.catalog(service).then([&notes, service](const Result<Catalog>& catalog) {
          if (catalog && catalog->policies.contains(service) && catalog->policies.at(service).mesh == MeshPolicy::on)
            notes.note(
                fmt::format("warning: the policy of {} is --mesh on, so agents and gateways don't call this program; "
                            "start it with --mesh",
                            service));
        });
      });
}

std::string RunOptions::start_problem(const Error& why) const {
  return fmt::format("cannot start '{}': {}", visible(command.front()), why.message);
}

int RunOptions::complain_of_start(const Notes& notes, const Error& why) const {
  notes.complain(start_problem(why),
                 "name the program behind --, with its path; a very large setting can be the cause, too");
  return why.service_code;
}

}  // namespace sluice::agent
