#include "broker/app/settings/settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <toml++/toml.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <functional>
#include <limits>
#include <sstream>

#include "broker/app/settings/usual_addresses.h"
#include "broker/core/registry/instance.h"
#include "broker/dns/service_targets.h"
#include "protocol/base/byte_sizes.h"
#include "protocol/base/log_level.h"
#include "protocol/base/words.h"
#include "protocol/platform/label.h"
#include "protocol/platform/setting_units.h"
#include "protocol/transport/net/address.h"
#include "protocol/transport/net/certificates.h"

namespace sluice::broker {
namespace {

Error wrong(std::string_view name, std::string_view value, std::string_view allowed) {
  return {Errc::config, fmt::format("setting {} = '{}' is wrong: {}", name, value, allowed)};
}

std::optional<std::uint64_t> number_of_setting(std::string_view name, std::string_view value) {
  if (const auto ms = parse_duration_ms(value); ms && name.ends_with("_ms")) return static_cast<std::uint64_t>(*ms);
  return parse_size_bytes(value);
}

using Set = std::function<Result<void>(Settings&, std::string_view name, std::string_view value)>;
using Get = std::function<std::string(const Settings&)>;
/// Sets and gets the value of a setting as text.
struct Accessor {
  Set set;
  Get get;
  SettingType type = SettingType::text;
};
struct Setting {
  std::string_view name;
  std::string_view default_value;
  std::string_view help;
  Accessor access;
};

Get text_of(std::string Settings::* field) {
  return [field](const Settings& s) { return s.*field; };
}

Accessor text(std::string Settings::* field) {
  return {[field](Settings& s, std::string_view, std::string_view value) -> Result<void> {
            s.*field = std::string(value);
            return {};
          },
          text_of(field)};
}
Accessor directory(std::string Settings::* field) {
  return {[field](Settings& s, std::string_view name, std::string_view value) -> Result<void> {
            if (value.empty()) return fail(wrong(name, value, "it is the path of a directory"));
            s.*field = std::string(value);
            return {};
          },
          text_of(field)};
}
Accessor one_of(std::string Settings::* field, std::vector<std::string_view> allowed) {
  return {[field, allowed = std::move(allowed)](Settings& s, std::string_view name,
                                                std::string_view value) -> Result<void> {
            const auto found = find_word(allowed, value);
            if (found == allowed.end())
              return fail(wrong(name, value, fmt::format("it is one of {}", fmt::join(allowed, ", "))));
            s.*field = std::string(*found);
            return {};
          },
          text_of(field)};
}
Accessor flag(bool Settings::* field) {
  return {[field](Settings& s, std::string_view name, std::string_view value) -> Result<void> {
            const bool on = same_word(value, "true");
            if (!on && !same_word(value, "false")) return fail(wrong(name, value, "it is true or false"));
            s.*field = on;
            return {};
          },
          [field](const Settings& s) { return std::string(s.*field ? "true" : "false"); }, SettingType::boolean};
}
template <class T>
Accessor number(T Settings::* field, std::uint64_t least, std::uint64_t most) {
  return {[=](Settings& s, std::string_view name, std::string_view value) -> Result<void> {
            const auto parsed = number_of_setting(name, value);
            if (!parsed || *parsed < least || *parsed > most)
              return fail(
                  wrong(name, value,
                        fmt::format("it is a whole number from {} to {}, for sizes with KiB, MiB, GiB or TiB behind it",
                                    least, most)));
            s.*field = static_cast<T>(*parsed);
            return {};
          },
          [field](const Settings& s) { return fmt::format("{}", s.*field); }, SettingType::int64};
}
/// Other servers write `*:9092` for all interfaces.
std::string to_listen(std::string_view value) { return std::string(value.starts_with("*:") ? value.substr(1) : value); }
Accessor address(std::string Settings::* field) {
  return {[field](Settings& s, std::string_view name, std::string_view value) -> Result<void> {
            if (auto parsed = parse_host_port(name, value); !parsed) return fail(parsed.error());
            s.*field = to_listen(value);
            return {};
          },
          text_of(field)};
}
/// HOST[:PORT], or nothing. Clients connect to this address, so it names one machine and a port.
Accessor advertised_address(std::string Settings::* field) {
  return {[field](Settings& s, std::string_view name, std::string_view value) -> Result<void> {
            std::pair<std::string, int> address{value, 1};
            const bool is_list = value.find(',') != std::string_view::npos;
            if (!is_list && value.find_first_of(":[] /") != std::string_view::npos) {
              auto parsed = parse_host_port(name, value);
              if (!parsed) return fail(parsed.error());
              address = *parsed;
            }
            const auto& [host, port] = address;
            if (host == "0.0.0.0" || host == "::" || host == "*" || is_list || port == 0 ||
                (host.empty() && !value.empty()))
              return fail(wrong(name, value, "it is the one HOST[:PORT] at which clients reach this broker"));
            s.*field = std::string(value);
            return {};
          },
          text_of(field)};
}
/// HOST:PORT, or nothing.
Accessor address_or_none(std::string Settings::* field) {
  return {[field](Settings& s, std::string_view name, std::string_view value) -> Result<void> {
            if (!value.empty())
              if (auto parsed = parse_host_port(name, value); !parsed) return fail(parsed.error());
            s.*field = to_listen(value);
            return {};
          },
          text_of(field)};
}
/// HOST:PORT, `auto`, or nothing.
Accessor address_auto_or_none(std::string Settings::* field) {
  Accessor access = address_or_none(field);
  access.set = [field, otherwise = std::move(access.set)](Settings& s, std::string_view name,
                                                          std::string_view value) -> Result<void> {
    if (!same_word(value, kAuto)) return otherwise(s, name, value);
    s.*field = std::string(kAuto);
    return {};
  };
  return access;
}
Result<void> set_cluster_join(Settings& s, std::string_view name, std::string_view value) {
  if (auto list = parse_peer_list(name, value); !list) return fail(list.error());
  s.cluster_join = std::string(value);
  return {};
}
Result<void> set_zone(Settings& s, std::string_view name, std::string_view value) {
  const auto is_legal = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-' || c == '/';
  };
  if (value.size() > 63 || !std::ranges::all_of(value, is_legal))
    return fail(wrong(name, value, "a name such as eu-west-1a, of up to 63 letters, digits, '.', '_', '-' and '/'"));
  s.cluster_zone = std::string(value);
  return {};
}
Result<void> set_archive_url(Settings& s, std::string_view name, std::string_view value) {
  if (value.starts_with("file:///")) value.remove_prefix(7);
  if (value.find("://") != std::string_view::npos && !value.starts_with("s3://"))
    return fail(
        Errc::config,
        fmt::format("setting {} is wrong: it is s3://BUCKET/PREFIX or a folder, and archive.endpoint names the server",
                    name));
  s.archive_url = std::string(value);
  return {};
}
Result<void> set_scrub_days(Settings& s, std::string_view name, std::string_view value) {
  double days = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), days);
  const bool is_in_range = days >= 0 && days <= 3650;
  if (error != std::errc{} || end != value.data() + value.size() || !is_in_range)
    return fail(wrong(name, value, "it is a number of days up to 3650, such as 14 or 0.5, or 0 for never"));
  s.disk_scrub_days = days;
  return {};
}
Result<void> set_key_file(Settings& s, std::string_view, std::string_view value) {
  s.cluster_key_file = std::string(value);
  return {};
}
Result<void> set_issuer(Settings& s, std::string_view name, std::string_view value) {
  const bool is_url = (value.starts_with("https://") || value.starts_with("http://")) && !value.ends_with("//") &&
                      std::ranges::all_of(value, [](char c) { return c > ' ' && c <= '~' && c != '?' && c != '#'; });
  if (!value.empty() && (!is_url || value.size() > 255))
    return fail(
        wrong(name, value, "it is a URL of at most 255 characters without a query, such as https://broker.example"));
  s.auth_issuer = std::string(value);
  return {};
}
/// Every client may read the settings, and the error must not repeat a secret.
Result<void> set_first_admin(Settings& s, std::string_view name, std::string_view value) {
  if (value.find(':') < value.find('/'))
    return fail(wrong(name, "...", "it is the path of a file with NAME:SECRET, not its content"));
  s.auth_first_admin = std::string(value);
  return {};
}
Result<void> set_environment(Settings& s, std::string_view name, std::string_view value) {
  if (auto legal = check_label("an environment", value); !legal) return fail(wrong(name, value, legal.error().message));
  s.environment = std::string(value);
  return {};
}
Result<void> set_datacenter(Settings& s, std::string_view name, std::string_view value) {
  if (auto legal = check_label("a datacenter", value); !legal && !value.empty())
    return fail(wrong(name, value, legal.error().message));
  s.datacenter = std::string(value);
  return {};
}
Result<void> set_node_name(Settings& s, std::string_view name, std::string_view value) {
  if (!value.empty() && (!check_node_name(value) || !is_dns_name(value) || value.find_first_of(":%") < value.size() ||
                         !address_bytes(value).empty()))
    return fail(wrong(name, value, "a host name such as node1, of letters, digits, '.', '_' and '-'"));
  s.node_name = lower_cased(value);
  return {};
}
Result<void> set_check_networks(Settings& s, std::string_view name, std::string_view value) {
  if (!Networks::parse(value))
    return fail(wrong(
        name, value,
        fmt::format("it is a list of up to {} addresses or networks such as 10.0.0.0/8, by commas", Networks::kMost)));
  s.discovery_check_networks = std::string(value);
  return {};
}
Result<void> set_tls_names(Settings& s, std::string_view name, std::string_view value) {
  std::string names(value);
  std::erase(names, ' ');
  std::istringstream all(names);
  for (std::string one; std::getline(all, one, ',');)
    if (one.find_first_of("/*\"[]") != std::string::npos ||
        (one.find(':') != std::string::npos && certificate_name(one).empty()))
      return fail(wrong(name, value, "it is a list of host names and addresses without ports, separated by commas"));
  s.tls_names = std::move(names);
  return {};
}
/// Every client may read the settings, and the error must not repeat a key.
Accessor pem_path(std::string Settings::* field) {
  return {[field](Settings& s, std::string_view name, std::string_view value) -> Result<void> {
            if (value.find("-----") != std::string_view::npos)
              return fail(wrong(name, "...", "it is the path of a PEM file, not its content"));
            s.*field = same_word(value, kNoTls) ? kNoTls : value;
            return {};
          },
          text_of(field)};
}
Result<void> set_log_level(Settings& s, std::string_view name, std::string_view value) {
  const auto level = log_level_named(value);
  if (!level) return fail(wrong(name, value, fmt::format("it is one of {}", fmt::join(kLogLevelNames, ", "))));
  s.log_level = *level;
  return {};
}

constexpr std::uint64_t kDayMs = 24ULL * 3600 * 1000;

const std::vector<Setting>& all_settings() {
  static const std::vector<Setting> kSettings{
      {"data_dir", "data", "directory of everything the node keeps", directory(&Settings::data_dir)},
      {"journal_dir", "", "directory of the journals, if they are to be on another disk", text(&Settings::journal_dir)},
      {"kafka.listen", "127.0.0.1:9092", "address for Kafka clients; port 0 picks a free one",
       address(&Settings::kafka_listen)},
      {"kafka.advertise", "", "HOST[:PORT] that clients are told to connect to",
       advertised_address(&Settings::kafka_advertise)},
      {"kafka.max_request_bytes", "64MiB", "largest request; never more than an eighth of a shard's memory",
       number(&Settings::kafka_max_request_bytes, 1 << 16, 1ULL << 30)},
      {"kafka.max_connections", "10000", "connections of the node; more are refused",
       number(&Settings::kafka_max_connections, 1, 1'000'000)},
      {"kafka.idle_timeout_ms", "600000", "time after which a connection without requests is closed",
       number(&Settings::kafka_idle_timeout_ms, 100, kDayMs)},
      {"kafka.frame_timeout_ms", "60000", "time for a request to come, and 1 s more for each 64 KiB of it",
       number(&Settings::kafka_frame_timeout_ms, 100, kDayMs)},
      {"native.listen", "auto",
       "address for Sluice's own clients; port 0 picks a free one; empty: none are served; auto: the host of "
       "kafka.listen, with port 4150 if that has 9092, else a free one",
       address_auto_or_none(&Settings::native_listen)},
      {"native.advertise", "", "HOST[:PORT] that these are told to connect to; the host of kafka.advertise if left out",
       advertised_address(&Settings::native_advertise)},
      {"peer.listen", "auto",
       "address for the other nodes, only in a cluster; auto: port 4152 of native.listen's host if kafka.listen has "
       "port 9092, else a free one",
       address_auto_or_none(&Settings::peer_listen)},
      {"peer.advertise", "", "HOST[:PORT] that the other nodes connect to; the host of kafka.advertise if left out",
       advertised_address(&Settings::peer_advertise)},
      {"cluster.join",
       "",
       "HOST[:PORT] of the nodes that form a cluster, by commas; the same on each of them",
       {set_cluster_join, text_of(&Settings::cluster_join)}},
      {"cluster.key_file",
       "",
       "file with the secret of cluster.join: 32 characters or more",
       {set_key_file, text_of(&Settings::cluster_key_file)}},
      {"cluster.copy_bytes_per_s", "64MiB", "rate of a copy from a shard while producers write to it; 0: no limit",
       number(&Settings::cluster_copy_bytes_per_s, 0, kTiB)},
      {"cluster.zone",
       "",
       "this node's rack or zone; empty: it is a zone of its own",
       {set_zone, text_of(&Settings::cluster_zone)}},
      {"cluster.replace_after_ms", "900000",
       "other nodes take the replicas of a node that is down for so long; 0: never",
       number(&Settings::cluster_replace_after_ms, 0, 31'536'000'000)},
      {"cluster.calm_ms", "600000", "balancing waits for so long after a restart, and averages loads over this time",
       number(&Settings::cluster_calm_ms, 100, 86'400'000)},
      {"cluster.hand_back_ms", "30000", "a node leads its share again when it has been in sync for so long",
       number(&Settings::cluster_hand_back_ms, 0, 86'400'000)},
      {"cluster.election_timeout_ms", "300",
       "followers replace a leader that is silent for so long; it grows up to 8-fold while nodes stall often",
       number(&Settings::cluster_election_timeout_ms, 300, 10'000)},
      {"cluster.downgrade_ms", "86400000",
       "a cluster can go back to the older release for so long after this node's upgrade",
       number(&Settings::cluster_downgrade_ms, 0, 31'536'000'000)},
      {"metrics.listen", "",
       "address that serves /metrics to Prometheus, and the probes /livez and /readyz; port 0 picks a free one; empty: "
       "none are served",
       address_or_none(&Settings::metrics_listen)},
      {"http.listen", "auto",
       "address of the console, and of configuration and discovery for clients of Consul and Spring; port 0 picks a "
       "free one; empty: none are served; auto: 127.0.0.1:8500, or a free port if that one is taken",
       address_auto_or_none(&Settings::http_listen)},
      {"http.console", "true", "the console's pages and its API are served at http.listen",
       flag(&Settings::http_console)},
      {"http.console_dir", "",
       "directory from which the console's pages are served, for work on them; empty: the program's own",
       text(&Settings::http_console_dir)},
      {"dns.listen", "auto",
       "address that answers DNS queries for SERVICE.service.sluice, by UDP and TCP; port 0 picks a free one; empty: "
       "none are answered; auto: 127.0.0.1:8600, or a free port if that one is taken",
       address_auto_or_none(&Settings::dns_listen)},
      {"tls.cert", "",
       "PEM file with the node's certificate and its chain; empty: the node has its own CA; none: no TLS",
       pem_path(&Settings::tls_cert)},
      {"tls.key", "", "PEM file with the private key of tls.cert", pem_path(&Settings::tls_key)},
      {"tls.names",
       "",
       "more names of the node, for its own certificate and for browsers at http.listen; separated by commas",
       {set_tls_names, text_of(&Settings::tls_names)}},
      {"auth.new_directory", "open",
       "open or guarded: whether the clients of a new data directory must log in; `sluice auth` changes an existing "
       "one",
       one_of(&Settings::auth_new_directory, {"open", "guarded"})},
      {"auth.first_admin",
       "",
       "file with NAME:SECRET of an administrator; it is read only while there is no user",
       {set_first_admin, text_of(&Settings::auth_first_admin)}},
      {"auth.issuer",
       "",
       "URL by which verifiers of tokens reach http.listen; the address of http.listen if left out",
       {set_issuer, text_of(&Settings::auth_issuer)}},
      {"auth.token_lifetime_ms", "900000", "time for which a token is valid",
       number(&Settings::auth_token_lifetime_ms, 1000, kDayMs / 2)},
      {"mesh.certificate_lifetime_ms", "86400000",
       "time for which a certificate of the mesh is valid; clients renew it after a sixth of that",
       number(&Settings::mesh_certificate_lifetime_ms, 2000, 14 * kDayMs)},
      {"environment",
       "default",
       "the profile of the configuration that services get",
       {set_environment, text_of(&Settings::environment)}},
      {"datacenter",
       "",
       "the datacenter in Consul's API and in DNS; calls for others are refused; empty: the environment, and dc1",
       {set_datacenter, text_of(&Settings::datacenter)}},
      {"node_name",
       "",
       "the name of this broker's node in Consul's API and in DNS; empty: the host of kafka.advertise",
       {set_node_name, text_of(&Settings::node_name)}},
      {"discovery.check_networks",
       "",
       "networks such as 10.0.0.0/8 that any HTTP or TCP check may name, by commas; empty: only the host that "
       "registers it",
       {set_check_networks, text_of(&Settings::discovery_check_networks)}},
      {"discovery.unique_ids", "false", "in Consul's API, an id is the same instance from every address",
       flag(&Settings::discovery_unique_ids)},
      {"shards", "0", "threads; 0 is one a core; fixed when the data directory is made",
       number(&Settings::shards, 0, 256)},
      {"io_engine", "auto", "auto, uring or threads", one_of(&Settings::io_engine, {"auto", "uring", "threads"})},
      {"log_level",
       "info",
       "trace, debug, info, warn, error or off",
       {set_log_level, [](const Settings& s) { return std::string(log_level_name(s.log_level)); }}},
      {"telemetry.disk_percent", "20", "percent of the disk for all topics of logs, spans and metrics",
       number(&Settings::telemetry_disk_percent, 1, 90)},
      {"topics.auto_create", "true", "topics are made when a client names them first",
       flag(&Settings::topics_auto_create)},
      {"topics.default_partitions", "1", "partitions of a topic that asks for no number",
       number(&Settings::topics_default_partitions, 1, 10'000)},
      {"topics.max_partitions", "20000", "partitions of all topics; a cluster may have so many for every three nodes",
       number(&Settings::topics_max_partitions, 1, 1'000'000)},
      {"groups.stuck_ms", "60000",
       "a partition counts as stuck if its group has not moved past a record for so long, and a transaction if it is "
       "open for so long",
       number(&Settings::groups_stuck_ms, 1'000, 86'400'000)},
      {"groups.initial_delay_ms", "200", "a new consumer group waits so long for more members after each one",
       number(&Settings::groups_initial_delay_ms, 0, 60'000)},
      {"groups.min_session_timeout_ms", "6000", "shortest session that a member of a consumer group may ask for",
       number(&Settings::groups_min_session_timeout_ms, 100, kDayMs)},
      {"groups.max_session_timeout_ms", "1800000", "longest session that a member of a consumer group may ask for",
       number(&Settings::groups_max_session_timeout_ms, 100, kDayMs)},
      {"groups.session_timeout_ms", "45000", "session of members whose partitions the broker assigns",
       number(&Settings::groups_session_timeout_ms, 100, kDayMs)},
      {"groups.offsets_retention_ms", "604800000", "time after which the positions of an unused consumer group expire",
       number(&Settings::groups_offsets_retention_ms, 1000, 3650 * kDayMs)},
      {"transactions.max_timeout_ms", "3600000", "longest timeout that a producer may choose for its transactions",
       number(&Settings::transactions_max_timeout_ms, 1000, 24 * kDayMs)},
      {"transactions.id_expiry_ms", "604800000", "time after which an idle transactional id is removed",
       number(&Settings::transactions_id_expiry_ms, 1000, 3650 * kDayMs)},
      {"transactions.max_ids", "500000",
       "transactional ids of the cluster; at this limit, an id that was idle for an hour makes room",
       number(&Settings::transactions_max_ids, 50, 10'000'000)},
      {"queues.lease_ms", "30000", "time for which a silent worker keeps a job, unless its queue sets `lease`",
       number(&Settings::queues_lease_ms, 1000, 3'600'000)},
      {"queues.memory_bytes", "128MiB", "memory for the open jobs of queues, beyond the budget",
       number(&Settings::queues_memory_bytes, kMiB, kTiB)},
      {"journal.capacity_bytes", "1GiB", "journal files of the node in all; it is raised to four files a shard",
       number(&Settings::journal_capacity_bytes, 4 * kMiB, kTiB)},
      {"journal.file_bytes", "64MiB", "size of one journal file",
       number(&Settings::journal_file_bytes, kMiB, 1ULL << 30)},
      {"journal.sync", "auto", "how journal writes are made durable: auto, dsync or fdatasync",
       one_of(&Settings::journal_sync, {"auto", "dsync", "fdatasync"})},
      {"journal.direct", "true", "write the journal past the page cache", flag(&Settings::journal_direct)},
      {"memory.budget_bytes", "0",
       "memory of the node for data, at least 16 MiB a shard; 0: 1 GiB, or 128 MiB a shard if that is more, but at "
       "most a quarter of the machine's",
       number(&Settings::memory_budget_bytes, 0, kTiB)},
      {"memory.topic_bytes", "0",
       "what the memory topics of a shard hold, past which their oldest records go; 0: an eighth of its memory",
       number(&Settings::memory_topic_bytes, 0, kTiB)},
      {"memory.spill_bytes", "0",
       "a shard spills the records beyond this from memory to segments; 0: an eighth of its memory",
       number(&Settings::memory_spill_bytes, 0, kTiB)},
      {"memory.max_unspilled_bytes", "0",
       "unspilled data of a Raft group at which applying waits; 0: a quarter of its shard's memory",
       number(&Settings::memory_max_unspilled_bytes, 0, kTiB)},
      {"log.max_open_files", "1024", "open segment files of a shard",
       number(&Settings::log_max_open_files, 8, 1'000'000)},
      {"log.direct_bytes", "32KiB", "a write to a segment of so much or more goes past the page cache",
       number(&Settings::log_direct_bytes, 8 * 1024, kTiB)},
      {"log.run_bytes", "1MiB",
       "a shard that gets so much at once, or in each 20 ms, writes large batches straight to their segments instead "
       "of "
       "through the journal; 0: never",
       number(&Settings::log_run_bytes, 0, kTiB)},
      {"log.retention_check_ms", "60000", "how often retention looks for what is due",
       number(&Settings::retention_check_ms, 1, kDayMs)},
      {"log.checkpoint_idle_ms", "10000", "quiet time after which a group is checkpointed",
       number(&Settings::checkpoint_idle_ms, 1, kDayMs)},
      {"log.producer_expiry_ms", "86400000", "idle time after which a producer is forgotten",
       number(&Settings::producer_expiry_ms, 1000, 365 * kDayMs)},
      {"log.max_producers", "100000", "idempotent producers that the node remembers; more wait",
       number(&Settings::max_producers, 1, 1'000'000)},  // one partition's producers must fit its checkpoint section
      {"disk.min_free_bytes", "64MiB", "producing is refused while less is free",
       number(&Settings::disk_min_free_bytes, 0, kTiB)},
      {"disk.reserve_bytes", "16MiB", "space that a shard sets aside to keep deletes possible on a full disk",
       number(&Settings::disk_reserve_bytes, 0, 1ULL << 30)},
      {"archive.url",
       "",
       "s3://BUCKET/PREFIX, or a folder that all nodes share, for the backup of the cluster",
       {set_archive_url, text_of(&Settings::archive_url)}},
      {"archive.key_file", "", "file with the secret that encrypts the archive: 32 characters or more",
       text(&Settings::archive_key_file)},
      {"archive.every_ms", "300000", "time between two points of the archive",
       number(&Settings::archive_every_ms, 100, 86'400'000)},
      {"archive.keep_days", "14", "the archive keeps so many daily points, beside 24 hourly ones",
       number(&Settings::archive_keep_days, 1, 3'650)},
      {"archive.hour_ms", "3600000",
       "the length of an hour when the archive deletes old points; only tests should shorten it",
       number(&Settings::archive_hour_ms, 1, 3'600'000)},
      {"archive.endpoint", "", "URL of an S3 server other than AWS", text(&Settings::archive_endpoint)},
      {"archive.region", "", "region of the bucket; empty: AWS_REGION, or us-east-1", text(&Settings::archive_region)},
      {"archive.ca_file", "", "CA of the S3 server; empty: those of the system", text(&Settings::archive_ca_file)},
      {"archive.credentials", "", "file of credentials in AWS's format, or `instance`; empty: AWS's variables",
       text(&Settings::archive_credentials)},
      {"disk.scrub_days",
       "14",
       "the node checks all its segments and checkpoints once in this time; 0: never",
       {set_scrub_days, [](const Settings& s) { return fmt::format("{}", s.disk_scrub_days); }}},
      {"loop.spin_us", "50", "how long a loop looks for work before it sleeps",
       number(&Settings::loop_spin_us, 0, 10'000)},
  };
  return kSettings;
}

const Setting* find_setting(std::string_view name) {
  const auto found = std::ranges::find(all_settings(), name, &Setting::name);
  return found == all_settings().end() ? nullptr : &*found;
}
Error unknown(std::string_view name) {
  return {Errc::config, fmt::format("there is no setting {}; `sluiced --help` lists them", name)};
}
Error wrong_type(std::string_view name, const toml::node& node) {
  std::ostringstream type;
  type << node.type();
  return {Errc::config,
          fmt::format("setting {} is wrong: it is a string, a whole number, true or false, not of type {}", name,
                      type.str())};
}

void read_table(Settings& settings, const toml::table& table, const std::string& prefix, const std::string& path,
                SettingPlaces& places, std::vector<SettingProblem>& problems) {
  for (const auto& [key, node] : table) {
    const std::string name = prefix + std::string(key.str());
    if (const auto* inner = node.as_table()) {
      read_table(settings, *inner, name + ".", path, places, problems);
      continue;
    }
    Result<void> set;
    if (const auto* s = node.as_string())
      set = set_setting(settings, name, s->get());
    else if (const auto* i = node.as_integer())
      set = set_setting(settings, name, std::to_string(i->get()));
    else if (const auto* f = node.as_floating_point(); f != nullptr && name == "disk.scrub_days")
      set = set_setting(settings, name, fmt::format("{}", f->get()));
    else if (const auto* b = node.as_boolean())
      set = set_setting(settings, name, b->get() ? "true" : "false");
    else
      set = find_setting(name) == nullptr ? fail(unknown(name)) : fail(wrong_type(name, node));
    places[name] = fmt::format("{}:{}", path, node.source().begin.line);
    if (!set) problems.push_back({name, fmt::format("{}: {}", places[name], set.error().message)});
  }
}

}  // namespace

Result<std::vector<HostPort>> parse_peer_list(std::string_view setting, std::string_view text) {
  constexpr std::size_t kMostListed = 16;
  std::vector<HostPort> list;
  std::istringstream all{std::string(text)};
  for (std::string one; std::getline(all, one, ',');) {
    std::erase(one, ' ');
    if (one.empty()) continue;
    const bool has_port = one.find(':') != std::string::npos && !one.ends_with(']');
    const auto address = parse_host_port(has_port ? one : fmt::format("{}:{}", one, kUsualPeerPort));
    if (!address || address->host.empty() || address->port == 0 || list.size() == kMostListed)
      return fail(wrong(setting, text, "it is a list of up to 16 times HOST or HOST:PORT, by commas"));
    list.push_back(*address);
  }
  return list;
}

Result<void> set_setting(Settings& settings, std::string_view name, std::string_view value) {
  const Setting* const setting = find_setting(name);
  if (setting == nullptr) return fail(unknown(name));
  return setting->access.set(settings, name, value);
}

Result<void> read_settings_file(Settings& settings, const std::string& path) {
  SettingPlaces places;
  const std::vector<SettingProblem> problems = read_whole_settings_file(settings, path, places);
  if (!problems.empty()) return fail(Errc::config, problems.front().message);
  return {};
}

std::vector<SettingProblem> read_whole_settings_file(Settings& settings, const std::string& path,
                                                     SettingPlaces& places) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) return {{"", path + ": it is a directory, not a settings file"}};
  std::vector<SettingProblem> problems;
  try {
    read_table(settings, toml::parse_file(path), "", path, places, problems);
  } catch (const toml::parse_error& error) {
    const auto line = error.source().begin.line;
    problems.push_back({"", line == 0 ? fmt::format("{}: {}", path, error.description())
                                      : fmt::format("{}:{}: {}", path, line, error.description())});
  }
  return problems;
}

std::vector<SettingHelp> describe_settings() {
  std::vector<SettingHelp> help;
  for (const Setting& setting : all_settings())
    help.push_back({std::string(setting.name), std::string(setting.default_value), std::string(setting.help)});
  return help;
}

std::vector<SettingText> list_settings(const Settings& settings) {
  const Settings defaults;
  std::vector<SettingText> texts;
  for (const Setting& setting : all_settings())
    texts.push_back({std::string(setting.name), setting.access.get(settings), setting.access.get(defaults),
                     std::string(setting.help), setting.access.type});
  return texts;
}

Result<std::pair<std::string, int>> parse_host_port(std::string_view setting, std::string_view text) {
  auto parsed = parse_host_port(text);
  if (!parsed)
    return fail(wrong(setting, text, "it is HOST:PORT, with a port from 0 to 65535 and [] around an IPv6 address"));
  return std::pair(std::move(parsed->host), parsed->port);
}

}  // namespace sluice::broker
