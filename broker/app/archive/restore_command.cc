#include "broker/app/archive/restore_command.h"

#include <fmt/format.h>
#include <unistd.h>

#include <list>
#include <mutex>

#include "broker/app/archive/archive_threads.h"
#include "broker/app/archive/restore.h"
#include "broker/app/directory/cluster_files.h"
#include "broker/app/node.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/size_text.h"
#include "protocol/base/start_thread.h"
#include "protocol/platform/reused_offsets.h"
#include "protocol/transport/net/tls.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kRestoreThreads = 4;

WallTime time_of_restore() {
  return std::chrono::duration_cast<Millis>(std::chrono::system_clock::now().time_since_epoch());
}

/// The threads of a restore, and its lines of progress.
class RestoreThreads {
 public:
  explicit RestoreThreads(const ArchiveAccess& access) {
    while (sites_.size() < kRestoreThreads) sites_.emplace_back(access);
  }

  archive::Site& site() { return sites_.front().site; }

  Result<void> for_each(std::size_t count, const RestoreSeams::Step& step) {
    Result<void> outcome;
    std::size_t next = 0;
    const auto work = [&](archive::Site& own) {
      for (std::unique_lock lock(mutex_); outcome && next < count;) {
        const std::size_t nth = next++;
        lock.unlock();
        Result<void> done = step(own, nth);
        lock.lock();
        if (outcome) outcome = std::move(done);
      }
    };
    std::vector<std::thread> threads;
    for (auto other = std::next(sites_.begin()); other != sites_.end() && threads.size() + 1 < count; ++other)
      if (auto thread = start_thread([&work, other] { work(other->site); })) threads.push_back(*std::move(thread));
    work(site());
    for (std::thread& thread : threads) thread.join();
    return outcome;
  }

  /// A long restore speaks less often.
  void tell(std::uint64_t done_bytes, std::uint64_t total_bytes) {
    const std::lock_guard lock(mutex_);
    const auto now = std::chrono::steady_clock::now();
    if (now < told_ + std::clamp<Nanos>((now - began_) / 10, Millis(1'000), Millis(30'000)) && done_bytes < total_bytes)
      return;
    told_ = now;
    fmt::print(stderr, "sluiced: {} of {} are read\n", size_text(done_bytes), size_text(total_bytes));
  }

 private:
  std::list<ThreadSite> sites_;
  std::mutex mutex_;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now(), told_ = began_;
};

void print_sentences(const std::vector<std::string>& sentences) {
  for (const std::string& sentence : sentences) fmt::print("{}\n", sentence);
  std::fflush(stdout);
}

Result<void> lock_new_directory(const Settings& settings, std::vector<DirectoryLock>& locks) {
  const auto keep = [&](DirectoryLock lock) { locks.push_back(std::move(lock)); };
  // Other users than root can't make files that the directory's owner has not allowed.
  Result<void> done = ::geteuid() == 0 ? check_owner(settings.data_dir, settings.data_dir) : Result<void>();
  if (done) done = DirectoryLock::take(settings.data_dir).map(keep);
  if (done && !settings.journal_dir.empty()) done = DirectoryLock::take_journals(settings.journal_dir, true).map(keep);
  return done;
}

/// The newest point, and that of an hour ago, may be others by now. Empty: there is none, or `at` still means the same.
std::string point_to_continue(const NodeIdentity& identity, std::string_view at) {
  constexpr std::string_view kFlag = "--at ";
  if (!identity.restoring.starts_with(kFlag) || !(at.empty() || at.starts_with('-'))) return {};
  return identity.restoring.substr(kFlag.size(), identity.restoring.find(' ', kFlag.size()) - kFlag.size());
}

void print_steps_after_restore(const Settings& settings, const RecoverFlags& flags) {
  if (flags.drill)
    return fmt::print(
        "The drill is ready. Start it without the cluster's settings, so that it has its own ports:\n"
        "  sluiced --data-dir {}{} --kafka-listen 127.0.0.1:0\n",
        shell_word(settings.data_dir),
        settings.journal_dir.empty() ? "" : " --journal-dir " + shell_word(settings.journal_dir));
  fmt::print("{}\n{}", flags.nodes > 1 ? "The first node is restored." : "The directory is restored.",
             kReusedOffsetsWarning);
  if (flags.nodes > 1)
    fmt::print(
        "Restore no other node. Start this one, and {} {} more with empty data directories. They fetch the records "
        "from the archive.\n"
        "`sluice cluster status --wait` shows the progress.\n",
        settings.cluster_join.empty() ? "invite" : "start", flags.nodes - 1);
  else if (settings.cluster_join.empty())
    fmt::print("Start the broker.\n");
  else
    fmt::print(
        "Start all nodes of cluster.join. The data directories of the others must be empty.\n"
        "This node waits for them. Remove that setting to serve alone.\n");
}

}  // namespace

Result<void> recover_from_archive(Settings settings, const RecoverFlags& flags) {
  const auto access = open_archive(settings);
  if (!access) return fail(access.error());
  RestoreThreads threads(*access);
  archive::Site& site = threads.site();
  const auto all = list_points(site);
  if (!all) return fail(all.error());
  if (flags.list) return points_text(site, *all).map([](const std::string& text) { fmt::print("{}", text); });
  // A scheduled check on a node means that node's own series.
  const auto node = read_identity(site.disk, settings.data_dir).value_or(std::nullopt);
  const ListedSeries* const own =
      flags.verify && flags.at.empty() && node ? series_of_cluster(*all, node->identity.cluster_id) : nullptr;
  const std::string begun = node && !flags.verify ? point_to_continue(node->identity, flags.at) : "";
  auto point = choose_point(site, *all,
                            !begun.empty()   ? begun
                            : own != nullptr ? own->name
                                             : flags.at,
                            time_of_restore());
  if (!point) return fail(point.error());
  if (!begun.empty()) point->note = "The directory has an unfinished restore of this point, which goes on.";

  const auto cluster_key = flags.nodes == 1 || settings.cluster_join.empty()
                               ? sasl::random_bytes(site.random, TlsKey::kBytes)
                               : key_of_setting(settings);
  if (!cluster_key) return fail(cluster_key.error());
  const auto write_all_keys = [&](const pb::ArchiveManifest& manifest) {
    Result<void> written = write_keys(settings.data_dir, manifest);
    if (written && flags.nodes > 1)
      written = store_cluster_key(settings.data_dir, *cluster_key).map([](const ClusterKey&) {});
    return written;
  };
  RestoreOrder order{
      *std::move(point), flags.verify, flags.drill, {flags.topics.begin(), flags.topics.end()}, flags.nodes};
  for (const std::uint32_t group : flags.lost) order.lost.emplace(group);
  settings.shards = wanted_shards(settings);
  Restore restore(settings, std::move(order),
                  {site, std::bind_front(&RestoreThreads::for_each, &threads),
                   std::bind_front(&RestoreThreads::tell, &threads), write_all_keys});

  std::vector<DirectoryLock> locks;
  Result<void> done = flags.verify ? Result<void>() : lock_new_directory(settings, locks);
  if (done) done = restore.prepare();
  if (done) print_sentences(restore.plan(time_of_restore()));
  if (done && !flags.confirmed && !flags.verify)
    done = ask_operator(fmt::format("Restore it into {}?", settings.data_dir));
  if (done) done = restore.run().map(print_sentences);
  if (flags.verify) return done.map([] { fmt::print("All its objects are sound.\n"); });
  if (done) done = run_recovery(settings, restore.identity(), restore.sources(), {});
  return done.map([&] { print_steps_after_restore(settings, flags); });
}

}  // namespace sluice::broker
