#include "broker/app/directory/data_directory.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "broker/app/directory/journal_directory.h"
#include "broker/core/cluster/levels.h"

namespace sluice::broker {
namespace {
constexpr int kFormat = 1, kFormatWithNeeds = 2;
constexpr std::size_t kMaxNodeFileBytes = 64U << 10;

std::string node_file(const std::string& directory) { return directory + "/node.json"; }
std::string unfinished_file(const std::string& directory) { return node_file(directory) + ".unfinished"; }

std::optional<std::vector<PeerAddress>> read_peers(const nlohmann::json& json) {
  if (!json.is_array()) return std::nullopt;
  std::vector<PeerAddress> peers;
  try {
    for (const auto& one : json)
      peers.push_back({NodeId(one.at("node_id").get<std::int32_t>()), one.at("shards").get<std::uint32_t>(),
                       one.at("host").get<std::string>(), one.at("port").get<int>(), one.at("removed").get<bool>(),
                       one.at("revision").get<std::uint64_t>()});
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
  return std::ranges::all_of(peers, &PeerAddress::is_sound) ? std::optional(std::move(peers)) : std::nullopt;
}

/// Reads "replicas" and "removed". Returns whether they are sound.
bool read_lists(const nlohmann::json& json, NodeIdentity& into) {
  constexpr std::int64_t kMostNodeIds = 1'000'000;
  try {
    std::int64_t next = 1;
    for (const auto& range : json.value("removed", nlohmann::json::array())) {
      const auto first = range.at(0).get<std::int64_t>(), last = range.at(1).get<std::int64_t>();
      if (first < next || last < first || last > kMostNodeIds) return false;
      for (next = first; next <= last; ++next)
        into.peers.push_back({.id = NodeId(static_cast<std::int32_t>(next)), .removed = true, .revision = UINT64_MAX});
    }
    std::ranges::sort(into.peers, {}, &PeerAddress::id);
    if (!json.contains("replicas")) return true;
    std::vector<RaftGroupId>& replicas = into.replicas.emplace();
    for (const auto& one : json.at("replicas")) {
      const auto group = one.get<std::uint64_t>();
      if (group >= kMostGroups || (replicas.empty() ? group != 0 : group <= replicas.back().value)) return false;
      replicas.emplace_back(static_cast<std::uint32_t>(group));
    }
    return !replicas.empty();
  } catch (const nlohmann::json::exception&) {
    return false;
  }
}

void write_peers(const NodeIdentity& identity, nlohmann::ordered_json& json) {
  json["peers"] = nlohmann::ordered_json::array();
  std::vector<std::array<std::int32_t, 2>> removed;
  for (const PeerAddress& peer : identity.peers) {
    if (!peer.removed || peer.id == identity.node || identity.level < kLevelOfGroupRows)
      json["peers"].push_back({{"node_id", peer.id.value},
                               {"shards", peer.shards},
                               {"host", peer.host},
                               {"port", peer.port},
                               {"removed", peer.removed},
                               {"revision", peer.revision}});
    else if (!removed.empty() && removed.back()[1] + 1 == peer.id.value)
      ++removed.back()[1];
    else
      removed.push_back({peer.id.value, peer.id.value});
  }
  if (!removed.empty()) json["removed"] = removed;
}

/// Reads one of the two files; nullopt: it does not exist.
Result<std::optional<NodeIdentity>> read_file_of(storage::Disk& disk, const std::string& path) {
  auto there = disk.exists(path);
  if (!there) return fail(there.error());
  if (!*there) return std::optional<NodeIdentity>();
  auto bytes = storage::read_file(disk, path, kMaxNodeFileBytes);
  if (!bytes) return fail(bytes.error());
  const auto json = nlohmann::json::parse(as_text(*bytes), nullptr, false);
  const auto bad = [&](std::string_view why) { return fail(Errc::corrupt, fmt::format("{}: {}", path, why)); };
  if (!json.is_object()) return bad("it is not a JSON object");
  const auto number = [&](const char* name) -> std::int64_t {
    return json.contains(name) && json[name].is_number_integer() ? json[name].get<std::int64_t>() : -1;
  };
  if (number("format") > kFormatWithNeeds)
    return fail(Errc::unsupported, fmt::format("{}: format {} is newer than this sluiced knows ({}); upgrade it", path,
                                               number("format"), kFormatWithNeeds));
  std::vector<std::string> needs;
  if (json.contains("needs") && json["needs"].is_array())
    for (const auto& need : json["needs"]) {
      const std::string name = need.is_string() ? need.get<std::string>() : need.dump();
      if (std::ranges::find(kNeeds, name) == kNeeds.end())
        return fail(
            Errc::unsupported,
            fmt::format("{}: the directory holds '{}', which this sluiced does not know; upgrade it", path, name));
      needs.push_back(name);
    }
  if (number("format") < kFormat || number("node_id") < 1 || number("node_id") > INT32_MAX || number("shards") < 1 ||
      number("shards") > kMostShards || !json.contains("cluster_id") || !json["cluster_id"].is_string())
    return bad("format, cluster_id, node_id or shards is missing or out of range");
  const bool has_auth = std::ranges::find(needs, kNeedsAuth) != needs.end();
  const nlohmann::json posture = json.value("posture", nlohmann::json(has_auth ? "" : "open"));
  if (posture != "open" && posture != "guarded") return bad("its posture is neither \"open\" nor \"guarded\"");
  NodeIdentity identity{json["cluster_id"].get<std::string>(), NodeId(static_cast<std::int32_t>(number("node_id"))),
                        static_cast<std::uint32_t>(number("shards")), std::move(needs), posture == "guarded"};
  if (!identity.in_cluster() && !identity.has_need(kNeedsRecovered)) return std::optional(std::move(identity));
  auto peers = read_peers(json.value("peers", identity.in_cluster() ? nlohmann::json() : nlohmann::json::array()));
  if (!peers || number("groups") < 2 || number("groups") > kMostGroups)
    return bad("its groups or peers are missing or out of range");
  identity.groups = static_cast<std::uint32_t>(number("groups"));
  if (const auto flags = json.find("restoring"); flags != json.end() && flags->is_string())
    identity.restoring = flags->get<std::string>();
  identity.peers = std::move(*peers);
  if (!read_lists(json, identity)) return bad("its replicas or removed nodes are out of order or out of range");
  identity.level = static_cast<std::uint32_t>(std::clamp<std::int64_t>(number("level"), 0, INT32_MAX));
  return std::optional(std::move(identity));
}

std::string text_of(const NodeIdentity& identity) {
  nlohmann::ordered_json json{{"format", identity.needs.empty() ? kFormat : kFormatWithNeeds},
                              {"cluster_id", identity.cluster_id},
                              {"node_id", identity.node.value},
                              {"shards", identity.shards}};
  if (!identity.needs.empty()) json["needs"] = identity.needs;
  if (identity.guarded || std::ranges::find(identity.needs, kNeedsAuth) != identity.needs.end())
    json["posture"] = identity.guarded ? "guarded" : "open";
  if (!identity.restoring.empty()) json["restoring"] = identity.restoring;
  if (identity.in_cluster() || identity.has_need(kNeedsRecovered)) json["groups"] = all_groups(identity).size();
  if (identity.in_cluster()) {
    json["level"] = identity.level;
    write_peers(identity, json);
  }
  if (identity.replicas)
    for (const RaftGroupId group : *identity.replicas) json["replicas"].push_back(group.value);
  return json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

/// Makes a directory and its missing parents durably. A directory's name is stored in its parent, so the
/// parent of each new directory is synced. Returns the system's reason for a failure; empty: success.
std::string make_durable(const std::string& directory) {
  std::error_code error;
  std::vector<std::filesystem::path> parents;
  std::filesystem::path at = std::filesystem::absolute(directory, error);
  for (; !error && at.has_relative_path() && !std::filesystem::exists(at, error); at = at.parent_path())
    parents.push_back(at.parent_path());
  if (!error) std::filesystem::create_directories(directory, error);
  if (error) return error.message();
  for (const auto& parent : parents) {
    const int fd = ::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool synced = fd >= 0 && ::fsync(fd) == 0;
    const int why = errno;
    if (fd >= 0) ::close(fd);
    if (!synced) return fmt::format("{} can't be synced: {}", parent.string(), std::strerror(why));
  }
  return {};
}

/// Replaces node.json durably, without blocking.
void rewrite_identity(storage::Disk& disk, const std::string& directory, const NodeIdentity& identity,
                      UniqueFunction<void(Result<void>)> done) {
  struct Writing {
    std::unique_ptr<storage::File> file;
    std::string text;
    UniqueFunction<void(Result<void>)> done;
  };
  const auto writing = std::make_shared<Writing>(nullptr, text_of(identity), std::move(done));
  const std::string temporary = node_file(directory) + ".new";
  const auto failed = [&disk, directory, writing](const Error& why) {
    // The answer comes with the next completion, and never inside this call.
    disk.sync_dir(directory, [writing, why](const Result<void>&) { writing->done(fail(why)); });
  };
  auto file = disk.open(temporary, {.create = true, .exclusive = false, .writable = true, .direct = false});
  if (!file) return failed(file.error());
  writing->file = std::move(*file);
  if (auto cut = writing->file->truncate(0); !cut) return failed(cut.error());
  writing->file->write(0, as_bytes(writing->text), storage::WriteSync::none,
                       [&disk, directory, temporary, writing](const Result<void>& written) {
                         if (!written) return writing->done(written);
                         writing->file->sync([&disk, directory, temporary, writing](const Result<void>& synced) {
                           if (!synced) return writing->done(synced);
                           if (auto renamed = disk.rename(temporary, node_file(directory)); !renamed)
                             return writing->done(renamed);
                           disk.sync_dir(directory, [writing](const Result<void>& durable) { writing->done(durable); });
                         });
                       });
}

}  // namespace

Error unfinished_recovery(const NodeIdentity& identity, const std::string& directory) {
  return {Errc::config, fmt::format("`sluiced recover{}` has not finished in {}; run it again",
                                    identity.restoring.empty() ? "" : " --archive " + identity.restoring, directory)};
}

Error with_repair_advice(Error error, const NodeIdentity& identity) {
  if (error.code != Errc::corrupt && error.code != Errc::malformed && error.code != Errc::not_found) return error;
  const bool has_others = std::ranges::count(identity.peers, false, &PeerAddress::removed) > 1;
  error.message += has_others ? ". If the files are lost, empty the data directory while the other nodes serve, and "
                                "let this node join again"
                              : ". If the files are lost, restore the data directory and its journals from one backup, "
                                "and run `sluiced recover`";
  return error;
}

Result<DirectoryLock> DirectoryLock::take(const std::string& directory) {
  if (const std::string why = make_durable(directory); !why.empty())
    return fail(Errc::io_error, fmt::format("data directory {} can't be made: {}", directory, why));
  return lock(directory + "/lock", O_RDWR | O_CREAT, "data directory " + directory, "--data-dir");
}

Result<DirectoryLock> DirectoryLock::take_journals(const std::string& directory, bool make) {
  std::error_code ignored;
  if (!make && !std::filesystem::exists(directory, ignored)) return fail(Errc::not_found, missing_journals(directory));
  if (const std::string why = make_durable(directory); !why.empty())
    return fail(Errc::io_error, fmt::format("journal directory {} can't be made: {}", directory, why));
  return lock(directory, O_RDONLY | O_DIRECTORY, "journal directory " + directory, "--journal-dir");
}

Result<DirectoryLock> DirectoryLock::lock(const std::string& path, int flags, const std::string& what,
                                          const char* flag) {
  const int fd = ::open(path.c_str(), flags | O_CLOEXEC, 0644);
  if (fd < 0) return fail(Errc::io_error, fmt::format("{} can't be opened: {}", path, std::strerror(errno)));
  if (::flock(fd, LOCK_EX | LOCK_NB) != 0) {
    const int why = errno;
    ::close(fd);
    if (why == EWOULDBLOCK)
      return fail(Errc::in_use,
                  fmt::format("{} is in use by another sluiced; stop that one, or choose another with {}", what, flag));
    return fail(Errc::io_error, fmt::format("{} can't be locked: {}", path, std::strerror(why)));
  }
  return DirectoryLock(fd);
}

DirectoryLock::~DirectoryLock() {
  if (fd_ >= 0) ::close(fd_);
}

Result<std::optional<FoundIdentity>> read_identity(storage::Disk& disk, const std::string& directory) {
  for (const bool finished : {true, false}) {
    auto identity = read_file_of(disk, finished ? node_file(directory) : unfinished_file(directory));
    if (!identity) return fail(identity.error());
    if (*identity) return std::optional(FoundIdentity{std::move(**identity), finished});
  }
  return std::optional<FoundIdentity>();
}

Result<void> write_unfinished_identity(storage::Disk& disk, const std::string& directory,
                                       const NodeIdentity& identity) {
  return storage::replace_file(disk, unfinished_file(directory), as_bytes(text_of(identity)));
}

Result<void> write_identity(storage::Disk& disk, const std::string& directory, const NodeIdentity& identity) {
  return storage::replace_file(disk, node_file(directory), as_bytes(text_of(identity)));
}

void IdentityFile::change(const std::function<void(NodeIdentity&)>& edit, UniqueFunction<void(Result<void>)> done) {
  edit(identity_);
  waiting_.push_back(std::move(done));
  if (waiting_.size() == 1) write_first();
}

void IdentityFile::write_first() {
  if (make_room_) make_room_();
  rewrite_identity(disk_, directory_, identity_, [this](Result<void> written) {
    auto done = std::move(waiting_.front());
    waiting_.pop_front();
    if (!waiting_.empty()) write_first();
    done(std::move(written));
  });
}

Result<void> finish_identity(storage::Disk& disk, const std::string& directory) {
  if (auto named = disk.rename(unfinished_file(directory), node_file(directory)); !named) return named;
  return storage::sync_dir_blocking(disk, directory);
}

NodeIdentity new_identity(Random& random, std::uint32_t shards) {
  // The format is Kafka's: 16 random bytes in base64 for URLs, which are 22 characters.
  static constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  NodeIdentity identity;
  identity.shards = shards;
  for (int i = 0; i < 22; ++i) identity.cluster_id += kDigits[random.below(i < 21 ? 64 : 4) * (i < 21 ? 1 : 16)];
  return identity;
}

std::vector<RaftGroupId> all_groups(const NodeIdentity& identity) {
  const std::uint32_t count = identity.groups != 0 ? identity.groups : kGroupsAShard * identity.shards + 1;
  std::vector<RaftGroupId> groups;
  for (std::uint32_t group = 0; group < count; ++group) groups.emplace_back(group);
  return groups;
}

std::vector<RaftGroupId> groups_of(ShardId shard, const NodeIdentity& identity) {
  std::vector<RaftGroupId> groups = all_groups(identity);
  std::erase_if(groups, [&](RaftGroupId group) { return group.value % identity.shards != shard.value; });
  return groups;
}

std::vector<RaftGroupId> replicas_of(ShardId shard, const NodeIdentity& identity) {
  std::vector<RaftGroupId> groups = identity.replicas.value_or(all_groups(identity));
  std::erase_if(groups, [&](RaftGroupId group) { return group.value % identity.shards != shard.value; });
  return groups;
}

void list_replica(NodeIdentity& identity, RaftGroupId group, bool listed) {
  std::vector<RaftGroupId> groups = identity.replicas.value_or(all_groups(identity));
  std::erase(groups, group);
  if (listed) groups.insert(std::ranges::lower_bound(groups, group), group);
  identity.replicas = std::move(groups);
}

}  // namespace sluice::broker
