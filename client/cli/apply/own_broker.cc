#include "client/cli/apply/own_broker.h"

#include <fmt/format.h>
#include <sluice/auth.h>

#include <filesystem>

#include "broker/core/access/rows.h"
#include "client/cli/base/sandbox_path.h"

namespace sluice::cli::applying {
namespace {

std::optional<std::string> nearest_admin_socket() {
  constexpr char kSocket[] = "data/admin.sock";
  if (auto path = path_in_sandbox(kSocket)) return path;
  std::error_code error;
  for (auto folder = std::filesystem::current_path(error); folder.has_relative_path(); folder = folder.parent_path())
    if (std::filesystem::is_socket(folder / kSocket, error)) return folder / kSocket;
  return std::nullopt;
}

/// A copy of a data directory has the same cluster id, but another address.
bool reach_one_node(const Client& a, const Client& b) {
  const auto one = a.admin().cluster().get(), other = b.admin().cluster().get();
  return one && other && one->cluster_id == other->cluster_id && one->nodes.size() == 1 && other->nodes.size() == 1 &&
         one->nodes[0].host == other->nodes[0].host && one->nodes[0].port == other->nodes[0].port;
}

}  // namespace

Client as_local_administrator(const Session& session, const Client& client) {
  const auto socket = nearest_admin_socket();
  if (!socket) return client;
  const auto caller = client.admin().auth_status().get();
  if (!caller || caller->requires_login || caller->principal != broker::kAnonymous) return client;
  ClientOptions options;
  options.brokers = {*socket};
  options.timeout = session.timeout();
  options.wait_for_broker = false;
  options.log = [](LogLevel, std::string_view) {};
  const auto local = Client::connect(options).get();
  if (!local || !reach_one_node(client, *local)) return client;
  session.note(fmt::format("users and roles need an administrator, so this run uses {}", visible(*socket)));
  return *local;
}

}  // namespace sluice::cli::applying
