#include "broker/app/recover/recover_command.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <ctime>
#include <filesystem>

#include "broker/app/archive/archived_groups.h"
#include "broker/app/directory/journal_directory.h"
#include "broker/app/recover/recovery.h"
#include "broker/core/cluster/levels.h"
#include "protocol/base/random.h"
#include "protocol/platform/reused_offsets.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {
namespace {

Result<void> check_directory_owner(const std::string& directory) {
  if (::access((directory + "/node.json").c_str(), F_OK) != 0)
    return fail(
        Errc::config,
        fmt::format("{} is no data directory that this user can read; give the --config or --data-dir of the broker",
                    directory));
  return check_owner(directory + "/node.json", directory);
}

void print_recovery_plan(const Settings& settings, const NodeIdentity& found, WallTime newest) {
  const std::time_t seconds = newest / std::chrono::seconds(1);
  std::tm parts{};
  std::array<char, 32> time{};
  std::strftime(time.data(), time.size(), "%F %T UTC", ::gmtime_r(&seconds, &parts));
  fmt::print("{} has the data of node {} of cluster {}.\nIts newest entry is of {}. All later writes are lost.\n",
             settings.data_dir, found.node.value, found.cluster_id, time.data());
  if (found.in_cluster())
    fmt::print(
        "If this node was not in sync, earlier writes may be lost, too.\n"
        "It becomes a single node with a new cluster id, and can't return to the old cluster.\n");
}

void print_next_steps(const Settings& settings, const NodeIdentity& found) {
  fmt::print("The directory is recovered.\n{}Then start the broker.\n", kReusedOffsetsWarning);
  if (!found.in_cluster()) return;
  fmt::print("Keep the other nodes off until their data directories are empty. They could serve as the old cluster.\n");
  if (!settings.cluster_join.empty())
    fmt::print("With cluster.join, this node waits until all listed nodes run. Remove that setting to serve alone.\n");
}

/// Adds the locks of a directory and its journals to `locks`.
Result<NodeIdentity> lock_and_identify(const Settings& settings, storage::Disk& disk,
                                       std::vector<DirectoryLock>& locks) {
  const auto keep = [&](DirectoryLock lock) { locks.push_back(std::move(lock)); };
  Result<void> locked = DirectoryLock::take(settings.data_dir).map(keep);
  if (locked && !settings.journal_dir.empty())
    locked = DirectoryLock::take_journals(settings.journal_dir, false).map(keep);
  const auto read = locked.and_then([&] { return read_identity(disk, settings.data_dir); });
  if (!read) return fail(read.error());
  NodeIdentity found = read->value_or(FoundIdentity()).identity;
  return check_level(found.level, settings.level).map([&] { return found; });
}

Result<StoppedNode> other_member(const std::string& flag, const StoppedNode& own, storage::Disk& disk,
                                 std::vector<DirectoryLock>& locks) {
  Settings settings = own.settings;
  const std::size_t comma = flag.find(',');
  settings.data_dir = flag.substr(0, comma);
  settings.journal_dir = comma == std::string::npos ? "" : flag.substr(comma + 1);
  if (!check_directory_owner(settings.data_dir))
    return fail(Errc::config,
                "it is no data directory of this user; name the directory with the node.json, and give it to the "
                "broker's user");
  auto identity = lock_and_identify(settings, disk, locks);
  if (!identity && identity.error().code == Errc::in_use)
    return fail(Errc::in_use, "the directory is in use; stop its node, and name each other member once");
  if (!identity) return fail(identity.error());
  if (!identity->in_cluster() || identity->cluster_id != own.identity.cluster_id)
    return fail(Errc::config, fmt::format("it is no member of cluster {}; leave it out", own.identity.cluster_id));
  if (identity->has_need(kNeedsRecovering))
    return fail(Errc::config,
                "a recovery has begun in it; finish that one, and name this node's directory with --from");
  if (!disk.exists(journal_directory(settings, ShardId(0))).value_or(false))
    return fail(Errc::config, "its journals are elsewhere; name both as --from DIR,JOURNAL_DIR");
  return StoppedNode{std::move(settings), *std::move(identity)};
}

}  // namespace

Result<void> check_owner(const std::string& path, const std::string& directory) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0 || file.st_uid == ::geteuid()) return {};
  return fail(Errc::config,
              fmt::format("{} belongs to another user; run the command with `sudo -u '#{}'`", directory, file.st_uid));
}

Result<void> ask_operator(std::string_view question) {
  if (::isatty(STDIN_FILENO) == 0)
    return fail(Errc::invalid_argument,
                "nothing was done, because there is no terminal to answer at; say --yes if it is meant");
  fmt::print(stderr, "{} [y/N] ", question);
  const int answer = std::getchar();
  return answer == 'y' || answer == 'Y' ? Result<void>() : fail(Errc::invalid_argument, "nothing was done");
}

Result<void> run_recovery(const Settings& settings, const NodeIdentity& found, RecoverySources sources,
                          const std::function<Result<void>(const Recovery&, WallTime newest)>& agree) {
  const auto disk = storage::make_thread_disk({});
  EventLoop loop({.spin = Nanos(0)});
  SeededRandom random(os_seed());
  const auto wait = [&] {
    bool due = false;
    if (disk->in_flight() > 0) disk->wait();
    loop.call_after(std::chrono::microseconds(100), [&] { due = true; });
    loop.run_while([&] { return !due; });
    return Result<void>();
  };
  Recovery recovery(settings, found, {*disk, loop, random, wait}, std::move(sources));
  const auto newest = recovery.read();
  if (!newest) return fail(newest.error());
  if (auto agreed = agree ? agree(recovery, *newest) : Result<void>(); !agreed) return agreed;
  const auto mended = recovery.run();
  if (!mended) return fail("the recovery has not finished, and has to run again", mended.error());
  for (const std::string& sentence : *mended) fmt::print("{}\n", sentence);
  return {};
}

Result<void> recover_directory(const Settings& settings, const RecoverFlags& flags) {
  if (auto own = check_directory_owner(settings.data_dir); !own) return own;
  std::vector<DirectoryLock> locks;
  const auto disk = storage::make_thread_disk({});
  const auto found = lock_and_identify(settings, *disk, locks);
  if (!found) return fail(found.error());
  if (!found->restoring.empty()) return fail(unfinished_recovery(*found, settings.data_dir));
  if (!found->in_cluster() && (!flags.from.empty() || !flags.lost.empty()))
    return fail(Errc::config,
                fmt::format("{} is of a single node, which has all its groups; leave out --from and --accept-lost",
                            settings.data_dir));
  RecoverySources sources;
  if (!settings.archive_url.empty())
    sources.find_archived = std::bind_front(find_archived_groups, settings, found->cluster_id);
  for (const std::uint32_t group : flags.lost) sources.lost.emplace(group);
  for (const std::string& flag : flags.from) {
    auto other = other_member(flag, {settings, *found}, *disk, locks);
    if (!other) return fail("--from " + flag, other.error());
    sources.others.push_back(*std::move(other));
  }
  const auto agree = [&](const Recovery& recovery, WallTime newest) {
    print_recovery_plan(settings, *found, newest);
    for (const std::string& sentence : recovery.notes()) fmt::print("{}\n", sentence);
    std::fflush(stdout);
    return flags.confirmed ? Result<void>() : ask_operator("Recover it?");
  };
  return run_recovery(settings, *found, std::move(sources), agree).map([&] {
    std::error_code ignored;  // the next invitation replaces the key anyway
    std::filesystem::remove(settings.data_dir + "/cluster.key", ignored);
    print_next_steps(settings, *found);
  });
}

}  // namespace sluice::broker
