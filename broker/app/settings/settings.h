// The settings of an operator. They come from the defaults, the TOML file and the command line, and the last one
// wins. One table of names drives all three, so that every setting has one name, one check and one sentence of help.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/cluster/levels.h"
#include "broker/core/registry/discovery_options.h"
#include "broker/core/topics/topic_settings.h"
#include "broker/http/api/embedded_files.h"
#include "protocol/base/error.h"
#include "protocol/base/log.h"
#include "protocol/transport/net/address.h"
#include "storage/objects/object_store.h"

namespace sluice::broker {

struct ServiceOptions;
struct ShardOptions;

/// The value of `tls.cert` that switches TLS off.
inline constexpr std::string_view kNoTls = "none";

struct Settings {
  std::string data_dir = "data";
  std::string journal_dir;  ///< empty: in the data directory
  std::string kafka_listen = "127.0.0.1:9092";
  std::string native_listen = "auto";  ///< see native_listen_address(); empty: no native clients are served
  std::string native_advertise;        ///< like kafka_advertise; empty: the host of kafka_advertise
  std::string metrics_listen;          ///< empty: no metrics are served
  std::string http_listen = "auto";    ///< see http_listen_address(); empty: Consul's API is not served
  bool http_console = true;
  std::string http_console_dir;
  EmbeddedFiles pages = {};          ///< no setting: the program has them
  std::string dns_listen = "auto";   ///< see dns_listen_address(); empty: DNS is not served
  std::string peer_listen = "auto";  ///< see peer_listen_address()
  std::string peer_advertise;        ///< like native_advertise
  std::string cluster_join;          ///< HOST[:PORT], by commas
  std::string cluster_key_file;
  std::uint64_t cluster_copy_bytes_per_s = 64U << 20;
  std::string cluster_zone;
  std::int64_t cluster_replace_after_ms = 900'000;
  std::int64_t cluster_calm_ms = 600'000;
  std::int64_t cluster_hand_back_ms = 30'000;
  std::int64_t cluster_election_timeout_ms = 300;
  std::int64_t cluster_downgrade_ms = 86'400'000;
  std::uint32_t level = kLevel;  ///< no setting: tests raise it to get a newer release
  std::string environment = "default";
  std::string node_name;   ///< empty: the advertised host
  std::string datacenter;  ///< empty: the environment
  std::string discovery_check_networks;
  bool discovery_unique_ids = false;
  std::string tls_cert, tls_key;   ///< paths; empty: the node has its own CA
  std::string tls_names;           ///< by commas
  std::string kafka_advertise;     ///< HOST[:PORT] that clients are told; empty: the listening address
  std::uint32_t shards = 0;        ///< 0: one per core, or the number of the data directory
  std::string io_engine = "auto";  ///< auto, uring, threads
  LogLevel log_level = LogLevel::info;

  std::string auth_new_directory = "open";
  std::string auth_first_admin;  ///< a path
  std::string auth_issuer;       ///< empty: see token_issuer()
  std::int64_t auth_token_lifetime_ms = 900'000;
  std::int64_t mesh_certificate_lifetime_ms = 86'400'000;

  bool topics_auto_create = true;
  std::int64_t topics_default_partitions = 1;
  std::int64_t topics_max_partitions = 20'000;
  std::int64_t telemetry_disk_percent = 20;

  std::int64_t groups_initial_delay_ms = 200;
  std::int64_t groups_stuck_ms = 60'000;
  std::int64_t groups_min_session_timeout_ms = 6'000;
  std::int64_t groups_max_session_timeout_ms = 1'800'000;
  std::int64_t groups_session_timeout_ms = 45'000;
  std::int64_t groups_offsets_retention_ms = 7LL * 24 * 3600 * 1000;

  std::int64_t transactions_max_timeout_ms = 3'600'000;
  std::int64_t transactions_id_expiry_ms = 7LL * 24 * 3600 * 1000;
  std::uint64_t transactions_max_ids = 500'000;

  std::int64_t queues_lease_ms = 30'000;
  std::uint64_t queues_memory_bytes = 128ULL << 20;

  std::uint64_t kafka_max_request_bytes = 64ULL << 20;
  std::uint64_t kafka_max_connections = 10'000;  ///< of the node
  std::int64_t kafka_idle_timeout_ms = 600'000;
  std::int64_t kafka_frame_timeout_ms = 60'000;

  std::uint64_t journal_capacity_bytes = 1ULL << 30;  ///< of the node
  std::uint64_t journal_file_bytes = 64ULL << 20;
  std::string journal_sync = "auto";  ///< auto, dsync, fdatasync
  bool journal_direct = true;

  std::uint64_t memory_budget_bytes = 0;  ///< of the node; 0: default_memory_budget()
  std::uint64_t memory_topic_bytes = 0;   ///< per shard; in these three, 0 means the value of plan_memory()
  std::uint64_t memory_spill_bytes = 0;   ///< per shard
  std::uint64_t memory_max_unspilled_bytes = 0;
  std::uint64_t log_max_open_files = 1024;  ///< per shard
  std::uint64_t log_direct_bytes = 32ULL << 10;
  std::uint64_t log_run_bytes = 1ULL << 20;
  std::size_t log_run_batch_bytes = 4096;  ///< operators can't set these four; simulators lower them
  std::size_t log_run_most_bytes = (2U << 20) - 8192;
  std::uint64_t log_run_backlog_bytes = 8ULL << 20;
  std::size_t log_run_stretch_bytes = 32U << 10;
  /// A smaller reply is probably a look at a few records, so nothing is read ahead. Only simulators lower it.
  std::size_t read_ahead_from_bytes = 256U << 10;
  std::uint64_t disk_min_free_bytes = 64ULL << 20;
  std::uint64_t disk_reserve_bytes = 16ULL << 20;  ///< per shard
  std::string archive_url, archive_key_file, archive_endpoint, archive_region, archive_ca_file, archive_credentials;
  std::int64_t archive_every_ms = 300'000, archive_hour_ms = 3'600'000;
  std::uint32_t archive_keep_days = 14;
  /// No setting: only the program links the client for S3.
  Result<std::unique_ptr<storage::ObjectStore>> (*open_bucket)(const Settings&) = nullptr;
  double disk_scrub_days = 14;
  std::int64_t retention_check_ms = 60'000;
  std::int64_t checkpoint_idle_ms = 10'000;
  std::size_t checkpoint_logs_at_once = 64;  ///< operators can't set it; simulators lower it
  std::int64_t producer_expiry_ms = 24LL * 3600 * 1000;
  std::uint64_t max_producers = 100'000;  ///< of the node
  std::int64_t loop_spin_us = 50;

  /// These are no settings. Simulators lower limits and times with them.
  std::function<void(ShardOptions&)> tune_shard = {};
  std::function<void(ServiceOptions&)> tune_services = {};
};

/// Sets the setting `name` (`topics.auto_create`, `shards`). Sizes take KiB, MiB, GiB and TiB.
/// Errors: config, with one sentence that names the setting, the value and the allowed values.
Result<void> set_setting(Settings& settings, std::string_view name, std::string_view value);
/// Reads a TOML file. Errors: config, with file and line; only the first error is returned.
Result<void> read_settings_file(Settings& settings, const std::string& path);
/// The place in a file where each setting was set, by name: `sluiced.toml:3`.
using SettingPlaces = std::map<std::string, std::string, std::less<>>;
struct SettingProblem {
  std::string setting;  ///< the setting to change; empty: the whole file can't be read
  std::string message;  ///< what is wrong, with what, and what to do
};
/// Reads as much of a TOML file as it can, and returns every problem with file and line.
std::vector<SettingProblem> read_whole_settings_file(Settings& settings, const std::string& path,
                                                     SettingPlaces& places);

struct SettingHelp {
  std::string name, default_value, help;
};
/// Every setting, for --help and the documentation.
std::vector<SettingHelp> describe_settings();

/// Every setting with its value. Numbers are written as whole numbers, and sizes in bytes.
struct SettingText {
  std::string name, value, default_value, help;
  SettingType type = SettingType::text;
};
std::vector<SettingText> list_settings(const Settings& settings);

/// The address for native clients. With `auto` it is the host of Kafka's clients, with the usual
/// port 4150 if Kafka's port is the usual one, else with port 0. So a second broker on a machine
/// that has other ports does not take the first one's port. Empty: native clients are not served.
std::string native_listen_address(const Settings& settings);

inline constexpr int kUsualPeerPort = 4152;
/// The address for other nodes. `auto` is the host of native clients, with port 4152 if Kafka's port is the usual one.
/// Otherwise it has `last_port`, which may be 0.
std::string peer_listen_address(const Settings& settings, int last_port);
/// Parses `HOST[:PORT],...`. Errors: config.
Result<std::vector<HostPort>> parse_peer_list(std::string_view setting, std::string_view text);

/// The address of Consul's API. `auto` is 127.0.0.1:8500. Empty: it is not served.
std::string http_listen_address(const Settings& settings);
/// The same for DNS: `auto` is 127.0.0.1:8600.
std::string dns_listen_address(const Settings& settings);
/// The claim `iss` of tokens: `auth.issuer`, or else the URL of `http_address`, at which the node listens. Empty: there
/// is neither.
std::string token_issuer(const Settings& settings, const std::string& http_address, const std::string& advertised_host);
/// The host names of this node: those of `tls.names`, and the advertised ones.
std::vector<std::string> host_names(const Settings& settings);
DiscoveryOptions discovery_options(const Settings& settings);

/// Parses `HOST:PORT` or `[V6]:PORT`, with a port from 0 to 65535. Errors: config.
Result<std::pair<std::string, int>> parse_host_port(std::string_view setting, std::string_view text);

}  // namespace sluice::broker
