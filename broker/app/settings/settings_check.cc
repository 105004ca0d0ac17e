#include "broker/app/settings/settings_check.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <utility>

#include "broker/app/archive/archive_access.h"
#include "broker/app/directory/auth_files.h"
#include "broker/app/directory/certificate_files.h"
#include "broker/app/directory/cluster_files.h"
#include "broker/app/directory/data_directory.h"
#include "broker/app/directory/journal_directory.h"
#include "broker/app/directory/running_broker.h"
#include "protocol/transport/net/resolve.h"
#include "storage/io/disk.h"

namespace sluice::broker {
namespace {

bool is_every(const std::string& host) { return host.empty() || host == "0.0.0.0" || host == "::"; }

struct Checker {
  struct Port {
    int number;
    std::string host, setting;
  };
  const Settings& settings;
  const std::vector<SettingProblem>& known;
  SettingsCheck found = {};
  std::vector<Port> ports = {};

  bool is_wrong(std::string_view setting) const {
    return std::ranges::any_of(known, [&](const SettingProblem& one) { return one.setting == setting; });
  }

  void add(std::string_view setting, std::string message) {
    found.problems.push_back({std::string(setting), std::move(message)});
  }

  /// `optional`: the broker takes another port if this one is in use.
  void address(std::string_view setting, const std::string& listen, bool optional = false) {
    if (listen.empty() || is_wrong(setting)) return;
    const auto parsed = parse_host_port(setting, listen);
    if (!parsed) return add(setting, parsed.error().message);
    const auto& [host, port] = *parsed;
    const auto addresses = resolve_to_listen(host);
    if (!addresses)
      return add(setting, fmt::format("{}: {}; correct the name, or make it known to the name service", setting,
                                      addresses.error().message));
    const auto same = std::ranges::find_if(ports, [&](const Port& other) {
      return port != 0 && other.number == port && (other.host == host || is_every(other.host) || is_every(host));
    });
    if (same != ports.end() && !optional)
      return add(setting, fmt::format("{}: {} has port {} already; choose another one", setting, same->setting, port));
    ports.push_back({port, host, std::string(setting)});
    if (optional || (port != 0 && found.running && may_listen_on(*found.running, port))) return;
    for (const std::string& one : *addresses)
      if (auto free = check_address(one, port); !free)
        return add(setting,
                   fmt::format("{}: {}; choose another address, or stop who has it", setting, free.error().message));
  }

  /// Checks that this user can write to the directory, or to its nearest parent that exists.
  bool is_writable(std::string_view setting, const std::string& directory) {
    std::error_code error;
    std::filesystem::path at = std::filesystem::absolute(directory, error);
    while (!error && at.has_relative_path() && !std::filesystem::exists(at, error) && !error) at = at.parent_path();
    std::string why = error ? error.message() : "";
    if (why.empty() && !std::filesystem::is_directory(at, error)) why = "it is no directory";
    if (why.empty() && ::access(at.c_str(), R_OK | W_OK | X_OK) != 0) why = std::strerror(errno);
    if (why.empty()) return true;
    add(setting, fmt::format("{} = {}: {} can't be written to: {}; check it as the user that the broker runs as, and "
                             "give that user the directory",
                             setting, directory, at.string(), why));
    return false;
  }

  void directories() {
    if (is_wrong("data_dir") || is_wrong("journal_dir")) return;
    const bool data = is_writable("data_dir", settings.data_dir);
    const bool journals = settings.journal_dir.empty() || is_writable("journal_dir", settings.journal_dir);
    if (!data || !journals) return;
    const std::unique_ptr<storage::Disk> disk = storage::make_thread_disk({});
    const auto identity = read_identity(*disk, settings.data_dir);
    if (!identity) return add("data_dir", identity.error().message);
    const bool finished = *identity && (*identity)->finished;
    if (*identity)
      if (auto same = check_shards(settings, (*identity)->identity); !same) add("shards", same.error().message);
    const auto whose =
        finished ? check_journal_owner(*disk, settings, (*identity)->identity) : check_no_journals(*disk, settings);
    if (!whose) add(settings.journal_dir.empty() ? "data_dir" : "journal_dir", whose.error().message);
  }

  void cluster() {
    if (settings.cluster_join.empty()) return;
    if (const auto key = key_of_setting(settings); !key) add("cluster.key_file", key.error().message);
  }

  void archive() {
    if (settings.archive_url.empty()) return;
    if (const auto access = open_archive(settings); !access)
      add("archive.url", access.error().message);
    else if (const auto folders = access->store->folders(); !folders)
      found.warnings.push_back(folders.error().message);  // the broker serves without its archive
  }

  void tls() {
    if (is_wrong("tls.cert") || is_wrong("tls.key")) return;
    const auto files = read_operator_files(settings);
    if (!files) return add(files.error().subject() == "tls.key" ? "tls.key" : "tls.cert", files.error().message);
    if (files->identity) {
      if (const std::string why = why_untimely(settings, *files, certificate_time()); !why.empty())
        add("tls.cert", "tls.cert: " + why);
      if (std::string warning = why_unfit(settings, *files); !warning.empty())
        found.warnings.push_back(std::move(warning));
    }
    const bool has_directory = !is_wrong("data_dir") && ::access((settings.data_dir + "/tls").c_str(), F_OK) == 0;
    if (!settings.tls_cert.empty() || !has_directory) return;
    if (const auto own = OwnCertificates(settings.data_dir, {}).check(); !own) add("data_dir", own.error().message);
  }

  /// A node with users does not read the file, so an operator may have removed it.
  void first_admin() {
    const std::string& path = settings.auth_first_admin;
    if (path.empty() ||
        (::access(path.c_str(), F_OK) != 0 && ::access((settings.data_dir + "/node.json").c_str(), F_OK) == 0))
      return;
    if (const auto rows = first_admin_rows(path); !rows) add("auth.first_admin", rows.error().message);
  }

  void engine() {
    if (settings.io_engine != "uring") return;
    if (auto disk = storage::make_uring_disk({}); !disk)
      add("io_engine", fmt::format("io_engine = uring: {}; allow it, or choose auto", disk.error().message));
  }
};

}  // namespace

SettingsCheck check_settings(const Settings& settings, const std::vector<SettingProblem>& known) {
  Checker checker{settings, known};
  if (checker.is_wrong("")) return {};  // the file can't be read, so the rest would check the defaults
  checker.found.running = find_running_broker(settings.data_dir);
  checker.address("kafka.listen", settings.kafka_listen);
  const std::string native = native_listen_address(settings);
  checker.address("native.listen", native, native != settings.native_listen);
  checker.address("metrics.listen", settings.metrics_listen);
  const std::string http = http_listen_address(settings);
  checker.address("http.listen", http, http != settings.http_listen);
  const std::string dns = dns_listen_address(settings);
  checker.address("dns.listen", dns, dns != settings.dns_listen);
  checker.directories();
  checker.tls();
  checker.cluster();
  checker.archive();
  checker.first_admin();
  checker.engine();
  return std::move(checker.found);
}

}  // namespace sluice::broker
