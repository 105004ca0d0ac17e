#include "broker/app/node.h"

#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <filesystem>
#include <future>
#include <mutex>
#include <thread>

#include "broker/app/archive/archive_threads.h"
#include "broker/app/directory/journal_directory.h"
#include "broker/app/node_certificates.h"
#include "broker/app/node_thread.h"
#include "broker/app/settings/memory_plan.h"
#include "broker/group/direct_writes.h"
#include "broker/service/archive/archive_seams.h"
#include "protocol/base/byte_sizes.h"
#include "protocol/base/log.h"
#include "protocol/transport/net/resolve.h"
#include "protocol/transport/net/tcp.h"
#include "protocol/transport/process/control_group.h"
#include "protocol/transport/process/log_writer.h"
#include "protocol/transport/process/open_files.h"

// A function of mimalloc; null if the process is not linked with mimalloc.
extern "C" void mi_collect(bool force) __attribute__((weak));

namespace sluice::broker {
namespace {

constexpr std::uint64_t kLeastHttpConnections = 24;
constexpr std::size_t kLeastProbes = 8;
constexpr Nanos kHttpDrainLimit = std::chrono::seconds(5);
constexpr Nanos kFreePagesEvery = std::chrono::seconds(30);

/// The number of cores that this process can keep busy. It may
/// be pinned to a few, and its container may limit CPU time.
std::uint32_t usable_cores() {
  cpu_set_t set;
  const std::uint32_t there = ::sched_getaffinity(0, sizeof set, &set) == 0
                                  ? static_cast<std::uint32_t>(CPU_COUNT(&set))
                                  : std::thread::hardware_concurrency();
  return control_group_limits().fit_cores(there);
}

/// Opens a disk with the engine of the settings. `auto` means io_uring if it is allowed, else a thread pool.
Result<std::unique_ptr<storage::Disk>> open_disk(const std::string& engine, const storage::DiskOptions& options) {
  static std::once_flag warned;
  if (engine == "threads") return storage::make_thread_disk(options);
  auto uring = storage::make_uring_disk(options);
  if (uring || engine == "uring") return uring;
  std::call_once(warned, [&] {
    log_warn("io_uring can't be used ({}); a thread pool takes over, which costs more CPU", uring.error().message);
  });
  return storage::make_thread_disk(options);
}

[[noreturn]] void exit_at_once(const Error& error) {
  log_error("stopping at once: {}", error.message);
  finish_log();
  ::_exit(1);
}

/// An allocator returns freed memory to the system while it allocates. An idle process does not allocate.
void give_back_memory() {
  if (mi_collect != nullptr) mi_collect(true);
}

/// For each size of block that a thread has ever needed, the allocator keeps an empty page of up to 512 KiB.
/// These would pile up on a shard that is never idle.
void keep_freeing_empty_pages(Clock& loop) {
  if (mi_collect == nullptr) return;
  loop.call_after(kFreePagesEvery, [&loop] {
    mi_collect(false);
    keep_freeing_empty_pages(loop);
  });
}

}  // namespace

Node::Node(Settings settings, Pause pause, std::function<void()> wake)
    : settings_(std::move(settings)),
      pause_(std::move(pause)),
      membership_(settings_, identity_, certificates_, threads_, listeners_, pause_, std::move(wake)) {}
Node::~Node() { stop(); }

bool Node::sleep_through(Millis time) {
  std::this_thread::sleep_for(time);
  return false;
}

std::uint32_t wanted_shards(const Settings& settings) {
  return settings.shards == 0 ? usable_cores() : settings.shards;
}

Result<void> Node::prepare_directory() {
  auto lock = DirectoryLock::take(settings_.data_dir);
  if (!lock) return fail(lock.error());
  lock_.emplace(std::move(*lock));
  const std::unique_ptr<storage::Disk> disk = storage::make_thread_disk({});
  const auto read = [&] {
    return finish_joining(*disk, settings_).and_then([&] { return read_identity(*disk, settings_.data_dir); });
  };
  auto found = read();
  if (found && *found && (*found)->identity.has_need(kNeedsDrill)) {
    log_info(
        "this node is a drill: it expires nothing, runs no health checks or webhooks, and has no archive or cluster");
    settings_.cluster_join.clear();
    settings_.archive_url.clear();
  }
  if (!settings_.archive_url.empty())
    if (auto opened = open_archive(settings_).and_then([this](ArchiveAccess access) {
          archive_ = std::make_unique<ArchiveThreads>(std::move(access));
          return archive_->start();
        });
        !opened)
      return opened;
  if (found && !settings_.cluster_join.empty())
    found = membership_.find_cluster(*disk, *found, wanted_shards(settings_)).and_then(read);
  if (!found) return fail(found.error());
  const bool finished = *found && (*found)->finished;
  new_ = !finished;
  if (*found) identity_ = (*found)->identity;
  if (identity_.has_need(kNeedsRecovering)) return fail(unfinished_recovery(identity_, settings_.data_dir));
  if (auto known = check_level(identity_.level, settings_.level); !known) return known;
  if (auto taken = take_journals(*disk, finished); !taken)
    return finished ? fail(with_repair_advice(taken.error(), identity_)) : taken;
  if (!*found) {
    SeededRandom random(os_seed());
    identity_ = new_identity(random, wanted_shards(settings_));
    if (membership_.founds()) identity_.add_need(kNeedsCluster);
    if (settings_.auth_new_directory == "guarded") guard(identity_);
    if (auto written = write_unfinished_identity(*disk, settings_.data_dir, identity_); !written) return written;
  } else if (auto same = check_shards(settings_, identity_); !same) {
    return same;
  } else if (!finished && !identity_.guarded && identity_.node == NodeId(1) &&
             settings_.auth_new_directory == "guarded") {
    guard(identity_);
    if (auto written = write_unfinished_identity(*disk, settings_.data_dir, identity_); !written) return written;
  }
  if (auto opened = open_access(); !opened) return opened;
  if (auto opened = open_threads(!finished); !opened) return opened;
  if (finished) return {};
  if (auto written = write_journal_owner(*disk, settings_, identity_); !written) return written;
  return finish_identity(*disk, settings_.data_dir);
}

Result<void> Node::take_journals(storage::Disk& disk, bool finished) {
  if (!settings_.journal_dir.empty()) {
    auto lock = DirectoryLock::take_journals(settings_.journal_dir, !finished);
    if (!lock) return fail(lock.error());
    journal_lock_.emplace(std::move(*lock));
  }
  return finished ? check_journal_owner(disk, settings_, identity_) : check_no_journals(disk, settings_);
}

/// Lowers the settings that the machine can't meet. It logs each one once, and clients are told the lowered values.
void Node::fit_settings() {
  const std::uint32_t shards = identity_.shards;
  const OpenFiles wanted{settings_.kafka_max_connections, settings_.log_max_open_files};
  const std::uint64_t for_http = HealthChecks::kMostRunning + DnsServer::kMostConnections +
                                 (settings_.http_listen.empty() ? 0 : HttpServer::most_open(platform_http_settings()));
  const std::uint64_t to_serve = wanted.needed(shards) + for_http;
  storage::ShrinkOptions shrinking;
  const std::uint64_t limit = raise_open_files(to_serve + shrinking.most_files);
  widen_descriptor_table(std::min(limit, to_serve));
  constexpr std::uint64_t kLeastShrinking = 24;  // among the other files of OpenFiles::needed()
  const std::uint64_t surplus = std::min<std::uint64_t>(limit - std::min(limit, to_serve), shrinking.most_files);
  shrinking.most_files = std::max(surplus, kLeastShrinking);
  shrinking.least_free_bytes += settings_.disk_min_free_bytes;
  shrinker_.emplace(shrinking);
  http_descriptors_ = std::max(limit - std::min(limit, wanted.needed(shards) + surplus), kLeastHttpConnections);
  if (limit < wanted.needed(shards)) {
    const OpenFiles fitted = fit_open_files(wanted, shards, limit);
    log_warn(
        "{} open files are allowed and {} are needed: kafka.max_connections is {} instead of {}, log.max_open_files {} "
        "instead of {}; raise the limit (ulimit -n, LimitNOFILE= of systemd)",
        limit, wanted.needed(shards), fitted.connections, wanted.connections, fitted.segment_files,
        wanted.segment_files);
    settings_.kafka_max_connections = fitted.connections;
    settings_.log_max_open_files = fitted.segment_files;
  }
  const std::uint64_t budget =
      settings_.memory_budget_bytes != 0 ? settings_.memory_budget_bytes : default_memory_budget(shards);
  const MemoryPlan plan = plan_memory(budget, shards, settings_.kafka_max_request_bytes);
  const std::uint64_t for_runs = DirectWrites::kLeastBuffers * settings_.log_run_most_bytes;
  if (settings_.log_run_bytes != 0 && plan.flush_buffer_bytes < for_runs)
    log_warn(
        "direct writes are off, so large batches are written twice: raise memory.budget_bytes from {} MiB to {} MiB",
        budget / kMiB, (2 * for_runs + kMiB - 1) / kMiB * shards);  // flush buffers are half of a share
  const std::uint64_t largest = plan.max_request_bytes;
  if (largest < settings_.kafka_max_request_bytes) {
    log_info(
        "requests of up to {} KiB are taken: that is an eighth of a shard's memory of {} MiB; memory.budget_bytes "
        "gives more",
        largest >> 10, largest >> 17);
    settings_.kafka_max_request_bytes = largest;
  }
}

Result<void> Node::open_threads(bool new_directory) {
  fit_settings();
  const std::uint32_t cores = usable_cores();
  EventLoopOptions loop_options;
  loop_options.spin = identity_.shards > cores ? Nanos(0) : Nanos(std::chrono::microseconds(settings_.loop_spin_us));
  if (auto started = threads_.start(identity_.shards, loop_options, certificates_); !started) return started;
  // Metrics come first, so that probes are answered while the broker starts, however long that takes.
  if (auto opened = listeners_.open_metrics(); !opened) return opened;

  auto producers = make_producer_budget(settings_.max_producers);
  auto connections = std::make_shared<ConnectionLimit>(settings_.kafka_max_connections, certificates_);
  auto unspilled = std::make_shared<UnspilledTotal>();
  auto written = std::make_shared<WrittenTotal>();
  auto made = threads_.on_every_shard([&](NodeThread& thread) -> Result<void> {
    auto disk = open_disk(settings_.io_engine, {.warmer = &warmer_, .shrinker = &*shrinker_});
    if (!disk) return fail(disk.error());
    thread.disk = std::move(*disk);
    if (thread.disk->wake_fd() >= 0)
      thread.loop.watch_fd(thread.disk->wake_fd(), [&loop = thread.loop] { loop.wake(); });
    thread.unit = std::make_unique<ShardUnit>(
        settings_, identity_, thread.id,
        UnitSeams{*thread.disk, thread.loop, thread.random, producers, [&loop = thread.loop] { loop.wake(); },
                  exit_at_once, give_back_memory, [&loop = thread.loop] { return loop.stats(); }, connections,
                  unspilled, certificates_, access_, membership_.chores_for(thread), written});
    keep_freeing_empty_pages(thread.loop);
    if (archive_)
      thread.unit->connect_archive(
          {archive_->workers_for(thread.loop), std::bind_front(read_keys, settings_.data_dir)});
    if (new_directory) return thread.unit->format();
    return {};
  });
  if (!made) return made;
  io_engine_ = threads_.shards.front()->disk->name() == "io_uring" ? "uring"
                                                                   : std::string(threads_.shards.front()->disk->name());
  std::vector<ShardUnit*> units;
  std::vector<ShardServices*> peers;
  for (auto& thread : threads_.shards) {
    units.push_back(thread->unit.get());
    peers.push_back(&thread->unit->services());
  }
  on_thread(*threads_.long_requests, [&](NodeThread& thread) {
    thread.long_requests = std::make_unique<LongRequestUnit>(
        service_options(settings_, identity_, certificates_, access_), identity_.shards,
        kafka_settings(settings_, identity_), native_settings(settings_, identity_), thread.loop, thread.random);
    peers.push_back(&thread.long_requests->services());
  });
  on_thread(*threads_.platform, [&](NodeThread& thread) {
    // HTTP has the descriptors that the other clients leave. Beyond them it shares their limit, and takes at most half.
    HttpSettings http =
        platform_http_settings(std::min(kMostHttpConnections, http_descriptors_ + connections->max() / 2));
    const std::size_t probes = std::clamp(http_descriptors_ / 8, kLeastProbes, HealthChecks::kMostRunning);
    http.own_connections = http_descriptors_ - probes;
    http.lender = connections;
    thread.platform = std::make_unique<PlatformUnit>(service_options(settings_, identity_, certificates_, access_),
                                                     thread.id, identity_.shards, thread.loop, thread.random,
                                                     host_names(settings_), http, dial_on(thread.loop), probes,
                                                     discovery_options(settings_), make_host_resolver(thread.loop));
    if (settings_.http_console && !settings_.http_listen.empty())
      thread.platform->add_console(threads_.long_requests->id, host_names(settings_),
                                   Pages(settings_.pages, settings_.http_console_dir));
    peers.push_back(&thread.platform->services());
    thread.platform->connect(peers, thread.mail.mailboxes());
    thread.loop.set_turn_hook([&thread] { return thread.turn(); });
  });
  on_thread(*threads_.long_requests, [&](NodeThread& thread) {
    thread.long_requests->connect(peers, thread.mail.mailboxes(), threads_.platform->id);
    thread.loop.set_turn_hook([&thread] { return thread.turn(); });
  });
  return threads_.on_every_shard([&](NodeThread& thread) -> Result<void> {
    thread.unit->connect(units, thread.mail.mailboxes(), threads_.long_requests->long_requests.get(),
                         threads_.platform->platform.get());
    return {};
  });
}

Result<void> Node::start() {
  const auto kafka = parse_host_port(settings_.kafka_listen);
  if (!settings_.cluster_join.empty() && settings_.kafka_advertise.empty() && kafka &&
      (kafka->host.empty() || kafka->host == "0.0.0.0" || kafka->host == "::"))
    settings_.kafka_advertise = full_host_name();
  certificates_ = std::make_shared<NodeCertificates>(settings_, usable_memory());
  if (auto read = certificates_->start(); !read) return read;
  if (auto prepared = prepare_directory(); !prepared) return prepared;
  if (auto opened = listeners_.open_clients(); !opened) return opened;
  if (auto opened = listeners_.open_platform(); !opened) return opened;
  auto recovered = threads_.on_every_shard([](NodeThread& thread) -> Result<void> {
    auto result = thread.unit->recover();
    if (!result) return result;
    give_back_memory();  // of the checkpoints that were read
    thread.loop.set_turn_hook([&thread] { return thread.turn(); });
    return {};
  });
  if (!recovered) return fail(with_repair_advice(recovered.error(), identity_));
  // Directories of older versions name no owner. The recovery has just proved that the journals are the right ones.
  if (auto written = write_journal_owner(*storage::make_thread_disk({}), settings_, identity_); !written)
    log_warn("{}; the next start tries again", written.error().message);
  if (auto announced = membership_.enter(); !announced) return announced;
  if (auto served = serve(); !served) return served;
  serving_ = true;
  on_thread(*threads_.long_requests, [](NodeThread& thread) {
    if (thread.operators) thread.operators->health().serving();
  });
  std::error_code ignored;
  if (new_ && identity_.node == NodeId(1))
    log_info(
        "data directory {} is new: it was created by this start, and there are no topics. If there should be some, "
        "mount its disk and start again",
        std::filesystem::absolute(settings_.data_dir, ignored).string());
  return {};
}

Result<void> Node::serve() {
  // Clients of every shard must see the node's new address and the
  // current leaders, so all shards learn them before any shard listens.
  threads_.wait_for_every_shard(
      [](NodeThread& thread, std::function<void()> told) { thread.unit->when_all_were_told(std::move(told)); });
  std::string host;
  on_thread(*threads_.shards.front(), [&](NodeThread& thread) {
    host = thread.unit->services().cluster().node_rows().at(identity_.node).kafka_host;
  });
  access_->set_token_issuer(token_issuer(settings_, http_address(), host));
  if (auto settled = settle_posture(); !settled) return settled;
  // The platform's thread was told, too. Clients would believe a view that is not complete.
  return listeners_.serve(!identity_.in_cluster());
}

void Node::check_certificate() { certificates_->check_soon(); }

void Node::stop() {
  end_threads();
  if (certificates_) certificates_->stop();
  membership_.store_admission();
  journal_lock_.reset();
  lock_.reset();
}

void Node::forget_runs() {
  const Result<void> checkpointed = threads_.on_every_shard([](NodeThread& thread) -> Result<void> {
    if (thread.unit->shard().replays_runs()) return fail(Errc::not_ready, "the journal has direct writes");
    return {};
  });
  if (checkpointed) on_thread(*threads_.shards.front(), [](NodeThread& thread) { thread.unit->forget_runs(); });
}

void Node::end_threads() {
  if (threads_.shards.empty()) return;
  on_thread(*threads_.long_requests, [](NodeThread& thread) {
    if (thread.operators) thread.operators->health().ending();
  });
  const bool is_member = serving_ && membership_.has_peer_port();
  if (is_member)
    threads_.wait_for_every_shard([](NodeThread& thread, std::function<void()> done) {
      thread.unit->services().members().hand_over(std::move(done));
    });
  const Result<void> served = threads_.on_every_shard([is_member](NodeThread& thread) -> Result<void> {
    if (!is_member && (!thread.unit || !thread.unit->ready()))
      return fail(Errc::not_ready, "not all of the shard's groups lead");
    return {};
  });
  if (served) {
    std::promise<void> answered;
    on_thread(*threads_.platform, [&answered](NodeThread& thread) {
      thread.platform->services().registry().stop();
      thread.platform->services().locks().timers().set_reachable(false);
      thread.platform->http().server().drain(kHttpDrainLimit, [&answered] { answered.set_value(); });
    });
    answered.get_future().get();
    on_thread(*threads_.long_requests, [](NodeThread& thread) { thread.long_requests->services().drain(); });
    threads_.wait_for_every_shard(
        [](NodeThread& thread, std::function<void()> done) { thread.unit->drain_requests(std::move(done)); });
    threads_.wait_for_every_shard(
        [](NodeThread& thread, std::function<void()> done) { thread.unit->drain_storage(std::move(done)); });
    forget_runs();
  }
  archive_.reset();
  membership_.review_admission();
  // Units send each other messages until all of them are idle. Then each unit is destroyed on its own thread.
  on_thread(*threads_.long_requests, [](NodeThread& thread) {
    thread.operators.reset();  // before the shards' metrics, which it uses
    thread.loop.set_turn_hook({});
  });
  on_thread(*threads_.platform, [](NodeThread& thread) {
    thread.loop.set_turn_hook({});
    thread.listener.reset();
    thread.dns_listener.reset();
    thread.dns_sockets.clear();
  });
  (void)threads_.on_every_shard([](NodeThread& thread) -> Result<void> {
    thread.loop.set_turn_hook({});
    thread.metrics.reset();
    thread.listener.reset();
    thread.native_listener.reset();
    thread.peer_port.reset();
    thread.shared_ca.reset();
    return {};
  });
  (void)threads_.on_every_shard([](NodeThread& thread) -> Result<void> {
    // If the start failed on another shard, this shard may still be writing.
    while (thread.disk && thread.disk->in_flight() > 0) thread.disk->wait();
    thread.unit.reset();
    if (thread.disk && thread.disk->wake_fd() >= 0) thread.loop.unwatch_fd(thread.disk->wake_fd());
    thread.disk.reset();
    return {};
  });
  on_thread(*threads_.long_requests, [](NodeThread& thread) { thread.long_requests.reset(); });
  on_thread(*threads_.platform, [](NodeThread& thread) { thread.platform.reset(); });
  threads_.join();
}

}  // namespace sluice::broker
