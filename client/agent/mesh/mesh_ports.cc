#include "client/agent/mesh/mesh_ports.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstring>
#include <fstream>
#include <thread>

#include "client/agent/mesh/local_socket.h"
#include "protocol/base/crc32c.h"

namespace sluice::agent {
namespace {

/// Linux gives none of these ports to outgoing connections.
constexpr int kFirstChosenPort = 61'000, kChosenPorts = 4'000;

/// The processes of an agent that was killed a moment ago may still have the port.
int after_predecessor(const std::function<int()>& attempt) {
  const auto until = Steady::now() + std::chrono::seconds(1);
  while (true) {
    const int reason = attempt();
    if (reason != EADDRINUSE || Steady::now() >= until) return reason;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

}  // namespace

std::string listen_host(const MeshPlan& plan) {
  return is_own_address(plan.host) ? plan.host : is_own_address("::1") ? "::" : "0.0.0.0";
}

std::string exposed_address(const MeshPlan& plan) {
  std::vector<std::string> addresses = outer_addresses();
  if (plan.host != kProgramHost && plan.host != "::1") addresses.insert(addresses.begin(), plan.host);
  for (const std::string& address : addresses)
    if (bind_error(address, plan.port) == EADDRINUSE) return address;
  return {};
}

Result<void> MeshPorts::claim(MeshPlan& plan, const std::string& memory) {
  const std::string outer = listen_host(plan);
  for (const auto& named : plan.named_ports) {
    const int port = named.first;
    const bool is_programs = port == plan.port;
    if (is_programs && plan.is_sidecar) continue;
    const std::string host = port == plan.mesh_port || port == plan.metrics_port ? outer : kProgramHost;
    const int reason = after_predecessor(
        [&] { return port == plan.mesh_port && !is_programs ? reserve(host, port) : bind_error(host, port); });
    // Only the program or Envoy may have the capability for a low port.
    if (reason == EADDRINUSE)
      return Error{ErrorCode::invalid_argument, fmt::format("the port {} of {} is in use", port, named.second)};
  }
  if (plan.port == 0 || plan.mesh_port != 0) return {};
  const auto chosen = choose(plan, memory);
  if (!chosen) return chosen.error();
  plan.mesh_port = *chosen;
  return {};
}

int MeshPorts::reserve(const std::string& host, int port) {
  sockaddr_un name{AF_UNIX, {}};
  fmt::format("sluice-mesh {} {}", port, host).copy(name.sun_path + 1, sizeof name.sun_path - 1);
  const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return errno;
  reservation_.reset(fd);
  return bind(fd, reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0 ? bind_error(host, port) : errno;
}

Result<int> MeshPorts::choose(const MeshPlan& plan, const std::string& memory) {
  const std::string host = listen_host(plan);
  const int derived = kFirstChosenPort + static_cast<int>((crc32c(as_bytes(plan.service)) + plan.port) % kChosenPorts);
  int first = 0;
  if (!(std::ifstream(memory) >> first) || first < kFirstChosenPort || first >= kFirstChosenPort + kChosenPorts)
    first = derived;
  if (!plan.named_ports.contains(first) && after_predecessor([&] { return reserve(host, first); }) == 0) return first;
  // The next ports belong to the service's further instances. This stride passes them, and still reaches every port.
  constexpr int kStride = 997;
  for (int nth = 1; nth < kChosenPorts; ++nth) {
    const int port = kFirstChosenPort + (first - kFirstChosenPort + nth * kStride) % kChosenPorts;
    if (plan.named_ports.contains(port) || reserve(host, port) != 0) continue;
    std::ofstream(memory) << port << '\n';
    return port;
  }
  return Error{ErrorCode::invalid_argument, fmt::format("no port from {} is free for --mesh-port", kFirstChosenPort)};
}

}  // namespace sluice::agent
