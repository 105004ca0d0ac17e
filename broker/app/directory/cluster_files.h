// The files with which a node becomes a member of a cluster, and the invitation. All functions that use files block.
//
//   DATA/cluster.key   the cluster's key and this directory's instance, as a line of hexadecimal digits each (0600)
//   DATA/joining       the answer that has admitted the node (0600). A start that finds it makes the directory anew
#pragma once

#include <string>
#include <vector>

#include "broker/app/directory/data_directory.h"
#include "broker/app/settings/settings.h"
#include "broker/service/questions.pb.h"

namespace sluice::broker {

struct ClusterKey {
  std::string key;       ///< TlsKey::kBytes
  std::string instance;  ///< hexadecimal digits
};

/// Errors: not_found, corrupt, io_error.
Result<ClusterKey> read_cluster_key(const std::string& data_directory);
/// Stores a key. The directory keeps its instance, or gets one. Errors: io_error.
Result<ClusterKey> store_cluster_key(const std::string& data_directory, std::string key);
/// The key that follows from `cluster.key_file`. Errors: config; no message has the secret.
Result<std::string> key_of_setting(const Settings& settings);

/// As a line: `sluice-invite:CLUSTER:KEY@HOST:PORT,...`
struct Invitation {
  std::string cluster_id, key;
  std::vector<HostPort> nodes;
};
std::string invitation_text(const Invitation& invitation);
/// Takes the first invitation in `text`. Errors: invalid_argument; no message has a part of the text.
Result<Invitation> parse_invitation(std::string_view text);

/// The identity of a node that was admitted. Errors: malformed.
Result<NodeIdentity> identity_of(const pb::Joined& joined, std::uint32_t shards);
/// From this call on, the directory's old content is given up.
Result<void> write_joining(const std::string& data_directory, const pb::Joined& joined);
/// If the node was admitted, this removes its old data, and writes the unfinished identity and the cluster's secrets.
Result<void> finish_joining(storage::Disk& disk, const Settings& settings);
/// The node's own CA, for newcomers. Empty: it has none.
std::string read_authority_file(const std::string& data_directory);

}  // namespace sluice::broker
