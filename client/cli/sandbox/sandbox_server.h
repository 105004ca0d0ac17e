// The broker or the gateway of a sandbox. It runs below a warden, in a session that the terminal's signals do not reach.
//
//   sluice <-- a socket --> warden --- SIGKILL ---> server
//
// Invariant: when `sluice` closes the socket or dies, the warden kills the server and removes its directory.
// If the server ends first, the warden sends its status through the socket.
// Owner: the main thread of `sluice sandbox`.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "client/agent/process/descriptor.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// The sandbox's gateway has a set of its own, so it does not post the webhooks of the applied files.
inline constexpr char kSandboxGatewaySet[] = "sluice-gateway-sandbox";

/// The directory of the running `sluice`. Empty: it is unknown.
std::string own_program_directory();

class SandboxServer {
 public:
  /// Returns when the server and its directory are gone.
  ~SandboxServer();

  /// Waits until the broker is ready, and reports a failure. Call it before there are other threads.
  /// `settings` are NAME=VALUE, and replace those of the sandbox.
  bool start_broker(const Session& session, const std::vector<std::string>& settings);
  /// The same for a gateway with a port for NATS' clients. `line` leads to its broker.
  bool start_gateway(const Session& session, const std::string& line);
  const std::string& directory() const { return directory_; }
  std::string data_directory() const { return directory_ + "/data"; }
  /// HOST:PORT of `kafka`, `native`, `http`, `dns` or `nats`. Empty: it is turned off.
  std::string address(std::string_view listener) const;
  /// How the server has ended, with the end of its log. nullopt: it still runs after `wait`.
  std::optional<std::string> ending(std::chrono::milliseconds wait = {}) const;
  /// The last lines of its log that contain `words`. Each follows a line break.
  std::string end_of_log(std::string_view words = {}) const;

 private:
  /// Makes the directory, and returns the path of the program. `role` is "broker" or "gateway".
  std::optional<std::string> prepare(const Session& session, const std::string& role, const std::string& program);
  bool launch(const Session& session, const std::string& role, const std::vector<std::string>& words);
  bool await_ready_line(std::chrono::milliseconds limit);

  std::string directory_, ready_line_;
  agent::Descriptor lock_, socket_;
  agent::Pipe output_;
  pid_t warden_ = -1;
};

}  // namespace sluice::cli
