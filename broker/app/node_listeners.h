// The ports at which a node serves clients and operators. They are opened early, so that a taken port ends the start at
// once. Each listener waits on its thread until serve(). Owner: Node. Thread safety: the thread of its owner.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "broker/app/node_threads.h"
#include "broker/app/settings/settings.h"
#include "protocol/transport/net/stream.h"
#include "protocol/transport/process/await_addresses.h"

namespace sluice::broker {

class OperatorServer;
struct NodeInfo;

class NodeListeners {
 public:
  /// The address at which every shard serves the clients of one protocol.
  struct Endpoint {
    std::string host;
    int port = 0;         ///< 0 = not served
    std::string address;  ///< host and port
  };

  NodeListeners(const Settings& settings, const Pause& pause, NodeThreads& threads)
      : settings_(settings), pause_(pause), threads_(threads) {}

  /// Opens the listeners for Kafka's and native clients.
  Result<void> open_clients();
  /// Opens the listeners for HTTP and DNS.
  Result<void> open_platform();
  /// Opens the server for operators' tools. It answers probes from then on.
  Result<void> open_metrics();
  /// Serves DATA/admin.sock, or logs why that is impossible.
  void open_admin_socket(NodeThread& thread);
  /// Closes the connections of clients until serve().
  void refuse_clients();
  /// Hands the listeners to their servers.
  Result<void> serve(bool with_admin_socket);

  /// Fills in the clients' addresses in this node's row.
  Result<void> describe(NodeInfo& self) const;
  /// Fails if other machines can't reach the advertised address.
  Result<void> check_reachable() const;
  /// The host and port that clients are told to connect to.
  static Result<std::pair<std::string, int>> advertised(std::string_view setting, const std::string& advertise,
                                                        const Endpoint& endpoint);
  /// The settings, with the ports that were picked.
  Settings next_settings() const;

  // An address is empty if it is not served.
  const std::string& kafka_address() const { return kafka_.address; }
  const std::string& native_address() const { return native_.address; }
  const std::string& metrics_address() const { return metrics_address_; }
  const std::string& http_address() const { return http_address_; }
  const std::string& dns_address() const { return dns_address_; }

 private:
  /// Opens the listener `at` of every shard. Errors name `setting` and `flag`.
  Result<Endpoint> open_endpoint(std::string_view setting, std::string_view flag, const std::string& listen,
                                 std::unique_ptr<Listener> NodeThread::* at);
  /// Opens the listener of a thread that is no shard's, and returns its address. Errors name `setting` and `flag`.
  Result<std::string> open_single(NodeThread& thread, std::string_view setting, std::string_view flag,
                                  const std::string& listen, int backlog);
  Result<std::string> open_dns(const std::string& listen);
  /// Calls `open` with the address of a setting, and returns its result. If the setting is `auto`, and its usual address
  /// is taken, it tries a free port.
  static Result<std::string> open_usual(const std::string& setting, const std::string& address,
                                        const std::function<Result<std::string>(const std::string&)>& open);
  std::unique_ptr<OperatorServer> make_operator_server(NodeThread& here);

  const Settings& settings_;
  const Pause& pause_;
  NodeThreads& threads_;
  Endpoint kafka_, native_;
  std::string metrics_address_, http_address_, dns_address_;
};

}  // namespace sluice::broker
