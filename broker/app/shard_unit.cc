#include "broker/app/shard_unit.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "broker/app/archive/archive_access.h"
#include "broker/app/directory/journal_directory.h"
#include "broker/app/node_certificates.h"
#include "broker/app/settings/memory_plan.h"
#include "broker/app/settings/node_settings.h"
#include "broker/service/archive/archive_service.h"
#include "protocol/base/log.h"
#include "protocol/base/version.h"

namespace sluice::broker {
namespace {

constexpr std::uint64_t kLeastEntryBytes = 1U << 20;
constexpr Nanos kDrainLimit = std::chrono::seconds(5);

MemoryPlan memory_of(const Settings& settings, const NodeIdentity& identity) {
  return plan_memory(
      settings.memory_budget_bytes != 0 ? settings.memory_budget_bytes : default_memory_budget(identity.shards),
      identity.shards, settings.kafka_max_request_bytes);
}

}  // namespace

ShardOptions shard_options(const Settings& settings, const NodeIdentity& identity, ShardId id) {
  ShardOptions options;
  options.id = id;
  options.shards = identity.shards;
  options.node = identity.node;
  options.cluster_id = identity.cluster_id;
  options.data_directory = settings.data_dir;
  options.groups = replicas_of(id, identity);
  options.finds_groups = identity.in_cluster();
  options.is_drill = identity.has_need(kNeedsDrill);
  options.invited = identity.node != NodeId(1) && identity.in_cluster();
  options.journal.directory = journal_directory(settings, id);
  options.journal.file_bytes = settings.journal_file_bytes;
  options.journal.capacity_bytes =
      std::max(settings.journal_capacity_bytes / identity.shards, 4 * settings.journal_file_bytes);
  options.journal.direct = settings.journal_direct;
  options.journal.start_files = 4;
  // An entry has room for the largest batch, and in any case for a command with a table's largest rows.
  options.journal.max_entry_bytes =
      static_cast<std::uint32_t>(std::max(settings.kafka_max_request_bytes, kLeastEntryBytes) + (1 << 16));
  options.journal.sync = settings.journal_sync == "dsync"       ? storage::JournalSync::dsync
                         : settings.journal_sync == "fdatasync" ? storage::JournalSync::fdatasync
                                                                : storage::JournalSync::automatic;
  options.max_open_files = settings.log_max_open_files;
  options.log.direct_run_bytes = settings.log_direct_bytes;
  options.log.run_backlog_bytes = settings.log_run_backlog_bytes;
  options.direct_writes = {
      .least_bytes = settings.log_run_bytes,
      .most_bytes = settings.log_run_most_bytes,
      .least_batch_bytes = settings.log_run_batch_bytes,
      .least_stretch_bytes = std::min<std::size_t>(settings.log_run_stretch_bytes, settings.log_run_bytes),
      .sure_stretch_bytes = settings.log_run_bytes / 8,
      .shards = identity.shards};
  const MemoryPlan memory = memory_of(settings, identity);
  options.journal.buffer_bytes = memory.flush_buffer_bytes;
  options.max_tail_bytes = memory.tail_bytes;
  options.max_memory_topic_bytes =
      settings.memory_topic_bytes != 0 ? settings.memory_topic_bytes : memory.memory_topic_bytes;
  options.copy_bytes_per_s = settings.cluster_copy_bytes_per_s;
  options.raft.election_timeout_ms = static_cast<std::uint32_t>(settings.cluster_election_timeout_ms);
  options.spill_bytes = settings.memory_spill_bytes != 0 ? settings.memory_spill_bytes : memory.spill_bytes;
  options.max_unspilled_bytes =
      settings.memory_max_unspilled_bytes != 0 ? settings.memory_max_unspilled_bytes : memory.max_unspilled_bytes;
  options.checkpoint_logs_at_once = settings.checkpoint_logs_at_once;
  options.idle_checkpoint = Millis(settings.checkpoint_idle_ms);
  options.retention_check = Millis(settings.retention_check_ms);
  options.producer_expiry_ms = settings.producer_expiry_ms;
  options.min_free_bytes = settings.disk_min_free_bytes;
  options.reserve_bytes = settings.disk_reserve_bytes;
  options.scrub_period = std::chrono::ceil<Millis>(std::chrono::days(1) * settings.disk_scrub_days);
  if (settings.tune_shard) settings.tune_shard(options);
  return options;
}

ServiceOptions service_options(const Settings& settings, const NodeIdentity& identity,
                               std::shared_ptr<CertificateSource> certificates, std::shared_ptr<NodeAccess> access) {
  ServiceOptions options;
  options.certificates = std::move(certificates);
  options.access = std::move(access);
  options.initial_policy = {.login = identity.guarded, .tls = identity.guarded};
  options.max_producers = settings.max_producers;
  options.read_ahead_from_bytes = settings.read_ahead_from_bytes;
  options.node = identity.node;
  options.cluster_id = identity.cluster_id;
  options.auto_create_topics = settings.topics_auto_create;
  options.default_partitions = static_cast<std::int32_t>(settings.topics_default_partitions);
  // The rest of this memory is for requests that do not wait for other clients.
  options.max_request_bytes_under_way = memory_of(settings, identity).request_bytes / 4;
  options.max_subscribed_partitions = most_subscribed_partitions(identity.shards);
  options.telemetry_percent = static_cast<std::uint64_t>(settings.telemetry_disk_percent);
  options.max_partitions = static_cast<std::int32_t>(settings.topics_max_partitions);
  options.groups = all_groups(identity);
  options.hand_back_after = Millis(settings.cluster_hand_back_ms);
  options.election_timeout = Millis(settings.cluster_election_timeout_ms);
  options.balance.replace_after = Millis(settings.cluster_replace_after_ms);
  options.balance.calm = Millis(settings.cluster_calm_ms);
  options.level = settings.level;
  options.archive = {settings.archive_url, Millis(settings.archive_every_ms), settings.archive_keep_days,
                     Millis(settings.archive_hour_ms)};
  options.is_drill = identity.has_need(kNeedsDrill);
  options.downgrade_within = Millis(settings.cluster_downgrade_ms);
  options.data_directory = settings.data_dir;
  std::error_code none;
  if (const auto absolute = std::filesystem::absolute(settings.data_dir, none); !none)
    options.data_directory = absolute.lexically_normal().string();
  options.environment = settings.environment;
  options.token_lifetime = Millis(settings.auth_token_lifetime_ms);
  options.mesh_certificate_lifetime = Millis(settings.mesh_certificate_lifetime_ms);
  options.node_settings = describe_node_settings(settings, identity);
  options.consumer_groups.limits.initial_delay = Millis(settings.groups_initial_delay_ms);
  options.consumer_groups.limits.least_session = Millis(settings.groups_min_session_timeout_ms);
  options.consumer_groups.limits.most_session = Millis(settings.groups_max_session_timeout_ms);
  options.consumer_groups.limits.consumer_session = Millis(settings.groups_session_timeout_ms);
  options.consumer_groups.stuck_after = Millis(settings.groups_stuck_ms);
  options.consumer_groups.offsets_retention_ms = settings.groups_offsets_retention_ms;
  options.transactions.most_timeout = Millis(settings.transactions_max_timeout_ms);
  options.transactions.id_expiry = Millis(settings.transactions_id_expiry_ms);
  options.transactions.most_ids = settings.transactions_max_ids;
  options.queues.lease = Millis(settings.queues_lease_ms);
  options.queues.memory_bytes = settings.queues_memory_bytes;
  options.queues.spool.most_runs = std::max(
      SpoolOptions().most_runs, SpoolOptions().most_runs * options.queues.memory_bytes / QueueOptions().memory_bytes);
  return options;
}

KafkaSettings kafka_settings(const Settings& settings, const NodeIdentity& identity) {
  KafkaSettings kafka;
  const MemoryPlan memory = memory_of(settings, identity);
  kafka.max_request_bytes = memory.max_request_bytes;
  kafka.max_requests_memory = memory.request_bytes;
  kafka.max_replies_memory = memory.reply_bytes;
  kafka.max_output_bytes = std::min<std::size_t>(kafka.max_output_bytes, memory.reply_bytes / 8);
  kafka.max_connections = settings.kafka_max_connections;
  kafka.limits.idle_timeout = Millis(settings.kafka_idle_timeout_ms);
  kafka.limits.frame_timeout = Millis(settings.kafka_frame_timeout_ms);
  kafka.sweep_interval =
      std::min({kafka.sweep_interval, kafka.limits.idle_timeout / 4, kafka.limits.frame_timeout / 4});
  return kafka;
}

NativeSettings native_settings(const Settings& settings, const NodeIdentity& identity) {
  NativeSettings native;
  const KafkaSettings kafka = kafka_settings(settings, identity);
  native.software = fmt::format("sluiced/{}", kVersion);
  native.max_frame_bytes = kafka.max_request_bytes;
  native.sweep_interval = kafka.sweep_interval;
  native.publish_memory = kafka.max_requests_memory / 2;
  native.drain_grace = std::chrono::duration_cast<Millis>(kDrainLimit);
  return native;
}

namespace {

/// Older programs can't read some kinds of data. They are told so before the first of a kind is stored.
ServiceOptions options_with_needs(const Settings& settings, const NodeIdentity& identity, const UnitSeams& seams,
                                  const std::shared_ptr<IdentityFile>& file) {
  ServiceOptions options = service_options(settings, identity, seams.certificates, seams.access);
  options.before_storing = [file](StoredKind kind, UniqueFunction<void(Result<void>)> done) {
    file->change([kind](NodeIdentity& stored) { stored.add_need(kNeeds[static_cast<std::size_t>(kind)]); },
                 std::move(done));
  };
  if (settings.tune_services) settings.tune_services(options);
  return options;
}

}  // namespace

ShardUnit::ShardUnit(const Settings& settings, const NodeIdentity& identity, ShardId id, UnitSeams seams)
    : settings_(settings),
      identity_(identity),
      clock_(seams.clock),
      producers_(seams.producers),
      certificates_(seams.certificates),
      connections_(seams.connections),
      loop_stats_(std::move(seams.loop_stats)),
      identity_file_(std::make_shared<IdentityFile>(seams.disk, settings.data_dir, identity)),
      change_process_(std::move(seams.change_process)),
      services_(options_with_needs(settings, identity, seams, identity_file_), id, identity.shards, seams.clock,
                seams.random),
      shard_(shard_options(settings, identity, id), shard_seams(seams)),
      kafka_(services_.gate(), seams.clock, seams.random, kafka_settings(settings, identity), seams.connections),
      native_(services_.gate(), seams.clock, kafka_.shared_memory(), native_settings(settings, identity),
              seams.connections) {
  if (id == ShardId(0)) policy_watch_ = services_.access().watch([this] { store_posture(); });
  identity_file_->set_make_room([this] { shard_.make_room(); });
  native_.set_certificates(certificates_);
  native_.set_inspection(inspection_);
  native_.set_node_status([this](const Access& rights, ProblemScope scope, UniqueFunction<void(NodeStatus)> done) {
    status(rights, scope, std::move(done));
  });
  native_.set_change_cluster([this](ClusterChange change, UniqueFunction<void(Result<ClusterChanged>)> done) {
    change_cluster(std::move(change), std::move(done));
  });
}

void ShardUnit::store_posture() {
  const bool guarded = services_.access().view().policy().login;
  if (guarded == identity_file_->identity().guarded) return;
  identity_file_->change(
      [guarded](NodeIdentity& stored) {
        stored.guarded = false;
        if (guarded) guard(stored);
      },
      [](const Result<void>& written) {
        if (!written) log_warn("the posture is not stored: {}; the next start tries again", written.error().message);
      });
}

ShardSeams ShardUnit::shard_seams(UnitSeams& seams) {
  return {seams.disk,
          seams.clock,
          seams.random,
          services_,
          std::move(seams.producers),
          std::move(seams.wake),
          std::move(seams.fatal),
          std::move(seams.freed),
          [this] { tell_starved(); },
          std::move(seams.unspilled),
          {},
          {},
          std::move(seams.written)};
}

/// Replies to the clients of any shard may hold this shard's flush buffers.
void ShardUnit::tell_starved() {
  for (ShardUnit* unit : units_)
    services_.post(unit->shard_.id(), [unit](ServiceContext&) {
      unit->kafka_.own_output();
      unit->native_.own_output();
    });
}

void ShardUnit::connect(const std::vector<ShardUnit*>& all, std::vector<Mailbox*> mailboxes,
                        LongRequestUnit* long_requests, PlatformUnit* platform) {
  units_ = all;
  platform_ = platform;
  std::vector<ShardServices*> peers;
  for (ShardUnit* unit : all) peers.push_back(&unit->services_);
  if (long_requests != nullptr) {
    peers.push_back(&long_requests->services());
    to_long_requests_ = std::make_unique<ToLongRequests>(services_, shard_.id(), *long_requests);
    kafka_.set_long_requests(*to_long_requests_);
    native_.set_long_questions(*to_long_requests_);
  }
  if (platform != nullptr) peers.push_back(&platform->services());
  told_ = static_cast<std::uint32_t>(peers.size());
  services_.connect(&shard_, peers, std::move(mailboxes), platform != nullptr ? platform->id() : ShardId(0));
}

void ShardUnit::connect_archive(ArchiveSeams seams) {
  seams.workers->run(
      archive::Workers::Lane::control,
      [settings = settings_](archive::Site&) { return is_archive_beside_data(settings); },
      [this, alive = std::weak_ptr(alive_)](bool is_beside) {
        if (!alive.expired()) archive_is_beside_data_ = is_beside;
      });
  services_.context().service<ArchiveService>().connect(std::move(seams));
}

Result<void> ShardUnit::recover() {
  if (auto recovered = shard_.recover(); !recovered) return recovered;
  services_.start();
  return {};
}

void ShardUnit::when_all_were_told(UniqueFunction<void()> done) {
  struct Waiting {
    std::uint32_t answers;
    UniqueFunction<void()> done;
  };
  services_.flush_tables();
  // Mailboxes keep the order, so a shard that answers has taken everything that was sent before.
  auto waiting = std::make_shared<Waiting>(told_, std::move(done));
  for (std::uint32_t shard = 0; shard < told_; ++shard)
    services_.post(ShardId(shard), [waiting, self = shard_.id()](ServiceContext& there) {
      there.post(self, [waiting](ServiceContext&) {
        if (--waiting->answers == 0) waiting->done();
      });
    });
}

void ShardUnit::drain_storage(UniqueFunction<void()> done) {
  if (links_) links_->close();  // a follower would never come to rest
  shard_.drain(std::move(done));
}

void ShardUnit::forget_runs() {
  if (!identity_file_->identity().has_need(kNeedsRuns)) return;
  identity_file_->change([](NodeIdentity& stored) { std::erase(stored.needs, kNeedsRuns); },
                         [](const Result<void>& written) {
                           if (!written)
                             log_warn("older releases will refuse the directory: {}", written.error().message);
                         });
}

void ShardUnit::drain_requests(UniqueFunction<void()> done) {
  services_.drain();
  auto both = std::make_shared<UniqueFunction<void()>>([waiting = 2, done = std::move(done)]() mutable {
    if (--waiting == 0) done();
  });
  kafka_.drain(kDrainLimit, [both] { (*both)(); });
  native_.drain(kDrainLimit, [both] { (*both)(); });
}

}  // namespace sluice::broker
