#include "broker/app/recover/recover_command.h"

#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <ctime>
#include <filesystem>

#include "broker/app/directory/journal_directory.h"
#include "broker/app/recover/recovery.h"
#include "broker/core/levels.h"
#include "broker/net/event_loop.h"
#include "protocol/base/random.h"

namespace sluice::broker {
namespace {

/// The broker could not read the files that another user makes.
Result<void> check_directory_owner(const std::string& directory) {
  struct stat file{};
  if (::stat((directory + "/node.json").c_str(), &file) != 0)
    return fail(
        Errc::config,
        fmt::format("{} is no data directory that this user can read; give the --config or --data-dir of the broker",
                    directory));
  if (file.st_uid == ::geteuid()) return {};
  return fail(Errc::config,
              fmt::format("{} belongs to another user; run the command with `sudo -u '#{}'`", directory, file.st_uid));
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
  std::fflush(stdout);
}

Result<void> ask_to_recover() {
  if (::isatty(STDIN_FILENO) == 0)
    return fail(Errc::invalid_argument,
                "nothing was done, because there is no terminal to answer at; say --yes if it is meant");
  fmt::print(stderr, "Recover it? [y/N] ");
  const int answer = std::getchar();
  return answer == 'y' || answer == 'Y' ? Result<void>() : fail(Errc::invalid_argument, "nothing was done");
}

void print_next_steps(const Settings& settings, const NodeIdentity& found) {
  fmt::print(
      "The directory is recovered.\n"
      "Consumers that know no leader epochs would skip new records, as librdkafka before 2.1 does.\n"
      "Restart those, and then start the broker.\n");
  if (!found.in_cluster()) return;
  fmt::print(
      "Keep the other nodes off until their data directories are empty. Two of them would serve as the old cluster.\n");
  if (!settings.cluster_join.empty())
    fmt::print("With cluster.join, this node waits until all listed nodes run. Remove that setting to serve alone.\n");
}

Result<void> recover_locked(const Settings& settings, storage::Disk& disk, const NodeIdentity& found, bool confirmed) {
  EventLoop loop({.spin = Nanos(0)});
  SeededRandom random(os_seed());
  const auto wait = [&] {
    bool due = false;
    if (disk.in_flight() > 0) disk.wait();
    loop.call_after(std::chrono::microseconds(100), [&] { due = true; });
    loop.run_while([&] { return !due; });
    return Result<void>();
  };
  Recovery recovery(settings, found, {disk, loop, random, wait});
  const auto newest = recovery.read();
  if (!newest) return fail(newest.error());
  print_recovery_plan(settings, found, *newest);
  if (auto agreed = confirmed ? Result<void>() : ask_to_recover(); !agreed) return agreed;
  const auto mended = recovery.run();
  if (!mended) return fail("the recovery has not finished, and has to run again", mended.error());
  std::error_code ignored;  // the next invitation replaces the key anyway
  std::filesystem::remove(settings.data_dir + "/cluster.key", ignored);
  for (const std::string& sentence : *mended) fmt::print("{}\n", sentence);
  print_next_steps(settings, found);
  return {};
}

}  // namespace

Result<void> recover_directory(const Settings& settings, bool confirmed) {
  if (auto own = check_directory_owner(settings.data_dir); !own) return own;
  const auto lock = DirectoryLock::take(settings.data_dir);
  if (!lock) return fail(lock.error());
  const auto journal_lock = settings.journal_dir.empty()
                                ? std::nullopt
                                : std::optional(DirectoryLock::take_journals(settings.journal_dir, false));
  if (journal_lock && !*journal_lock) return fail(journal_lock->error());
  const auto disk = storage::make_thread_disk({});
  const auto read = read_identity(*disk, settings.data_dir);
  if (!read) return fail(read.error());
  const NodeIdentity found = read->value_or(FoundIdentity()).identity;
  return check_level(found.level, settings.level).and_then([&] {
    return recover_locked(settings, *disk, found, confirmed);
  });
}

}  // namespace sluice::broker
