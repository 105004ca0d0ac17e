#include "broker/app/directory/cluster_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "broker/app/directory/auth_files.h"
#include "broker/app/directory/certificate_files.h"
#include "broker/app/directory/journal_directory.h"
#include "broker/service/access/node_access.h"
#include "protocol/base/log.h"
#include "protocol/sasl/crypto.h"

namespace sluice::broker {

namespace {

constexpr std::string_view kInvitationStart = "sluice-invite:";
constexpr std::size_t kInstanceBytes = 16, kLeastKeyCharacters = 32, kMostJoiningBytes = 1U << 20;

std::string to_hex(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

/// Returns nothing unless the text has exactly so many bytes.
std::optional<std::string> from_hex(std::string_view text, std::size_t size) {
  if (text.size() != 2 * size || text.find_first_not_of("0123456789abcdef") != std::string_view::npos)
    return std::nullopt;
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); at += 2) {
    unsigned char byte = 0;
    std::from_chars(text.data() + at, text.data() + at + 2, byte, 16);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

Result<void> remove_tree(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (!error) return {};
  return fail(Errc::io_error, fmt::format("{} can't be removed: {}", path.string(), error.message()));
}

/// Removes only what a single node with so many shards makes. The operator may keep other files there.
Result<void> remove_single_node(const Settings& settings, const NodeIdentity& single) {
  const std::filesystem::path data(settings.data_dir);
  std::vector<std::filesystem::path> paths{data / "tls/ca.key", data / "tls/ca.pem", data / "tls/node.pem",
                                           data / "node.json"};
  // A recovered node has more groups than its shards say, and a member opens all that it finds.
  for (std::uint32_t group = 0; group < kMostGroups; ++group) paths.push_back(data / fmt::format("group-{}", group));
  for (std::uint32_t shard = 0; shard < single.shards; ++shard) {
    paths.emplace_back(journal_directory(settings, ShardId(shard)));
    paths.push_back(data / fmt::format("shard-{}", shard));
  }
  for (const auto& path : paths)
    if (auto removed = remove_tree(path); !removed) return removed;
  return {};
}

}  // namespace

Result<ClusterKey> read_cluster_key(const std::string& data_directory) {
  const auto file = read_secret_file(data_directory + "/cluster.key");
  if (!file) return fail(file.error());
  const std::size_t end = std::min(file->find('\n'), file->size());
  const auto key = from_hex(std::string_view(*file).substr(0, end), TlsKey::kBytes);
  std::string instance = file->substr(std::min(end + 1, file->size()), 2 * kInstanceBytes);
  if (key && from_hex(instance, kInstanceBytes)) return ClusterKey{*key, std::move(instance)};
  return fail(Errc::corrupt, fmt::format("{}/cluster.key is damaged: empty the directory, and let the node join again",
                                         data_directory));
}

Result<ClusterKey> store_cluster_key(const std::string& data_directory, std::string key) {
  sasl::SecureRandom random;
  const auto known = read_cluster_key(data_directory);
  ClusterKey stored{std::move(key), known ? known->instance : to_hex(sasl::random_bytes(random, kInstanceBytes))};
  if (auto kept = write_key_file(data_directory, "cluster.key",
                                 fmt::format("{}\n{}\n", to_hex(stored.key), stored.instance), 0600);
      !kept)
    return fail(kept.error());
  return stored;
}

Result<std::string> key_of_setting(const Settings& settings) {
  if (settings.cluster_key_file.empty())
    return fail(Errc::config,
                "cluster.join needs cluster.key_file: a file with the same secret on each node; `openssl rand -hex 32` "
                "makes one");
  // People paste the secret itself into such a setting.
  const auto file = read_secret_file(settings.cluster_key_file);
  if (!file) return fail(Errc::config, "cluster.key_file names no file that the broker's user can read");
  std::string_view text = *file;
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
  if (text.find(kInvitationStart) != std::string_view::npos)
    return parse_invitation(text).map([](const Invitation& invitation) { return invitation.key; });
  if (text.size() < kLeastKeyCharacters)
    return fail(Errc::config,
                fmt::format("cluster.key_file: {} needs at least {} characters; `openssl rand -hex 32` makes them",
                            settings.cluster_key_file, kLeastKeyCharacters));
  return sasl::digest(sasl::Hash::sha256, text);
}

std::string invitation_text(const Invitation& invitation) {
  std::string text = fmt::format("{}{}:{}", kInvitationStart, invitation.cluster_id, to_hex(invitation.key));
  for (const HostPort& node : invitation.nodes)
    text += (&node == invitation.nodes.data() ? "@" : ",") + host_port_text(node.host, node.port);
  return text;
}

Result<Invitation> parse_invitation(std::string_view text) {
  const auto wrong_line =
      fail(Errc::invalid_argument,
           "this is no whole invitation; `sluice cluster invite` prints one on a node of the cluster");
  const std::size_t start = text.find(kInvitationStart);
  if (start == std::string_view::npos) return wrong_line;
  text.remove_prefix(start + kInvitationStart.size());
  text = text.substr(0, text.find_first_of(" \t\r\n'\""));
  const std::size_t colon = text.find(':'), sign = text.find('@');
  if (colon == 0 || sign == std::string_view::npos || colon > sign) return wrong_line;
  const auto key = from_hex(text.substr(colon + 1, sign - colon - 1), TlsKey::kBytes);
  const auto nodes = parse_peer_list("", text.substr(sign + 1));
  if (!key || !nodes || nodes->empty()) return wrong_line;
  return Invitation{std::string(text.substr(0, colon)), *key, *nodes};
}

Result<NodeIdentity> identity_of(const pb::Joined& joined, std::uint32_t shards) {
  NodeIdentity identity{joined.cluster_id(), NodeId(joined.node()), shards};
  identity.add_need(kNeedsCluster);
  if (joined.guarded()) guard(identity);
  identity.groups = joined.groups();
  if (joined.only_controller()) {
    identity.replicas = std::vector{kControllerGroup};
    identity.level = kLevelOfGroupRows;
  }
  for (const auto& peer : joined.peers())
    identity.peers.push_back({NodeId(peer.node()), peer.shards(), peer.host(), static_cast<int>(peer.port()),
                              peer.removed(), peer.revision()});
  if (joined.node() < 2 || joined.cluster_id().empty() || joined.groups() < 2 || joined.groups() > kMostGroups ||
      shards < 1 || shards > kMostShards || joined.auth_key().size() != NodeAccess::kKeyBytes ||
      !std::ranges::all_of(identity.peers, &PeerAddress::is_sound))
    return fail(Errc::malformed, "the cluster's answer to this node's request to join can't be used");
  return identity;
}

Result<void> write_joining(const std::string& data_directory, const pb::Joined& joined) {
  if (auto sound = identity_of(joined, joined.own_shards()); !sound) return fail(sound.error());
  return write_key_file(data_directory, "joining", joined.SerializeAsString(), 0600);
}

Result<void> finish_joining(storage::Disk& disk, const Settings& settings) {
  const std::string& data = settings.data_dir;
  const auto file = storage::read_file(disk, data + "/joining", kMostJoiningBytes);
  if (!file) return file.error().code == Errc::not_found ? Result<void>() : fail(file.error());
  pb::Joined joined;
  const auto identity =
      joined.ParseFromString(as_text(*file)) ? identity_of(joined, joined.own_shards()) : fail(Errc::corrupt, "");
  if (!identity)
    return fail(Errc::corrupt,
                fmt::format("{}/joining is damaged: empty the directory, and let the node join again", data));

  auto made = remove_single_node(settings, {.cluster_id = {}, .shards = identity->shards});
  if (made && !settings.journal_dir.empty() && disk.exists(settings.journal_dir).value_or(false)) {
    made = remove_tree(settings.journal_dir + "/journal.owner");
    if (made) made = storage::sync_dir_blocking(disk, settings.journal_dir);
  }
  if (made) made = write_key_file(data, "auth.key", joined.auth_key(), 0600);
  if (made && !joined.authority().empty()) made = disk.make_dirs(data + "/tls");
  if (made && !joined.authority().empty()) made = write_key_file(data + "/tls", "ca.key", joined.authority(), 0600);
  if (made) made = write_unfinished_identity(disk, data, *identity);
  // A start that found the file later would erase a replica that has voted.
  if (made) made = remove_tree(data + "/joining");
  if (made) made = storage::sync_dir_blocking(disk, data);
  if (made) log_info("this node has joined cluster {} as node {}", identity->cluster_id, identity->node.value);
  return made;
}

std::string read_authority_file(const std::string& data_directory) {
  return read_secret_file(data_directory + "/tls/ca.key").value_or("");
}

}  // namespace sluice::broker
