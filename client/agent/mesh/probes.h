// The questions that the agent asks its program and its Envoy. Each blocks, and works on any thread.
#pragma once

#include <sluice/mesh.h>

#include "client/agent/mesh/local_socket.h"
#include "client/agent/mesh/probe_record.h"
#include "protocol/platform/check_text.h"

namespace sluice::agent {

/// Whether anybody listens at this port of 127.0.0.1.
Finding probe_port(int port, Patience patience);
/// Runs `--check` by the broker's rules, but follows redirects only within the program.
Finding probe_check(const CheckText& check, Patience patience);
/// Whether the first of `hosts` that listens has a certificate for the service, and asks for its caller's.
Finding probe_tls(const std::vector<std::string>& hosts, int port, const std::string& service,
                  const MeshCredentials& credentials, Patience patience);

Finding probe_envoy(const std::string& admin_socket, Patience patience);
enum class Calls : std::uint8_t { inbound, all };
/// It is good if Envoy has no such call under way, and no unsent byte of an answer.
Finding probe_idle_envoy(const std::string& admin_socket, Calls calls, Patience patience);

}  // namespace sluice::agent
