// The broker that a flag, a variable or a context names. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli {

/// The nodes of a cluster, as one of them has named them.
struct ClusterMembers {
  std::string cluster_id = {};
  std::string addresses = {};  ///< HOST:PORT, by commas; empty: it is a single node
  friend bool operator==(const ClusterMembers&, const ClusterMembers&) = default;
};

struct BrokerChoice {
  std::vector<std::string> addresses;  ///< for ClientOptions::brokers
  std::string text;                    ///< for people, without a secret: `127.0.0.1:4150`
  std::string source;                  ///< for people: `from SLUICE_BROKER`; empty with --broker
  bool is_default = false;             ///< nobody has named it
  std::string context = {};            ///< the name of the context that it comes from
  ClusterMembers members = {};         ///< that this context remembers
};

/// `named` is a connection line, `file:PATH`, the path of a socket, or addresses that are separated by commas.
BrokerChoice broker_choice(std::string_view named, std::string source);
/// Whether the text can be addresses, separated by commas: each has a host, and possibly a port.
bool addresses_are_sound(std::string_view addresses);
/// Whether the text is meant as a connection line, and has something in the place of a secret.
bool holds_secret(std::string_view named);
/// The same broker without the login. It is empty if the line is wrong.
std::string without_login(std::string_view named);

}  // namespace sluice::cli
