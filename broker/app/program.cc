#include "broker/app/program.h"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <optional>

#include "broker/app/archive/restore_command.h"
#include "broker/app/node.h"
#include "broker/app/recover/recover_command.h"
#include "broker/app/settings/manual_page.h"
#include "broker/app/settings/settings.h"
#include "broker/app/settings/settings_check.h"
#include "broker/raft/library_check.h"
#include "protocol/base/last_words.h"
#include "protocol/base/version.h"
#include "protocol/transport/process/log_writer.h"
#include "protocol/transport/process/open_files.h"
#include "protocol/transport/process/process_signals.h"
#include "protocol/transport/process/service_manager.h"
#include "storage/s3/s3_store.h"

namespace {

using sluice::Errc;
using sluice::base::Error;
using sluice::broker::Node;
using sluice::broker::SettingProblem;
using sluice::broker::Settings;

int exit_code(const Error& error) {
  if (error.code == Errc::shutting_down) return 0;
  if (error.code == Errc::config) return 2;
  if (error.code == Errc::in_use) return 3;
  return 1;
}

int complain(const Error& error) {
  sluice::broker::finish_log();
  sluice::say_last_words(fmt::format("sluiced: {}\n", error.message));
  return exit_code(error);
}

std::string settings_help() {
  std::string help = "\nSettings (a TOML file with --config, or --set NAME=VALUE):\n";
  for (const auto& setting : sluice::broker::describe_settings())
    help += fmt::format("  {:<27} {} [{}]\n", setting.name, setting.help, setting.default_value);
  return help;
}

/// Called by the build, which installs the page.
int write_manual(const CLI::App& app, const char* path) {
  std::vector<sluice::broker::FlagHelp> flags;
  for (const CLI::Option* flag : app.get_options())
    flags.push_back({flag->get_name(), flag->get_items_expected_max() != 0, flag->get_description()});
  std::ofstream file(path, std::ios::binary);
  file << sluice::broker::manual_page(flags);
  return file.flush() ? 0 : complain({Errc::io_error, fmt::format("cannot write {}", path)});
}

void add_archive_flags(CLI::App& recover, sluice::broker::RecoverFlags& flags) {
  auto* const archive =
      recover.add_flag("--archive", flags.archive, "restore a point of the archive into an empty data directory")
          ->excludes("--from");
  auto* const list = recover.add_flag("--list", flags.list, "only list the points")->needs(archive);
  auto* const verify = recover.add_flag("--verify", flags.verify, "only read and check a whole point")
                           ->needs(archive)
                           ->excludes(list)
                           ->excludes("--accept-lost");
  recover.add_option("--at", flags.at, "this point, or the newest exact one of a series or up to a time, such as -1h")
      ->type_name("POINT|SERIES|TIME")
      ->needs(archive)
      ->excludes(list);
  auto* const drill = recover.add_flag("--drill", flags.drill, "make a node for reading beside the living cluster")
                          ->needs(archive)
                          ->excludes(list, verify);
  recover.add_option("--topics", flags.topics, "the drill gets only the records of these topics")
      ->type_name("TOPIC,...")
      ->delimiter(',')
      ->take_all()
      ->needs(drill);
  recover.add_option("--nodes", flags.nodes, "spread the data over this node and the next ones that join")
      ->type_name("N")
      ->check(CLI::Range(1, 64))
      ->needs(archive)
      ->excludes(list, verify, drill);
}

int run_recover(const Settings& settings, const sluice::broker::RecoverFlags& flags) {
  const auto recovered = sluice::broker::start_log(sluice::base::LogLevel::warn).and_then([&] {
    return flags.archive ? sluice::broker::recover_from_archive(settings, flags)
                         : sluice::broker::recover_directory(settings, flags);
  });
  sluice::broker::finish_log();
  return recovered ? 0 : complain(recovered.error());
}

/// Prints one line per problem, with file and line if a file has the setting.
int report_check(const Settings& settings, const sluice::broker::SettingPlaces& places,
                 std::vector<SettingProblem> problems) {
  const sluice::broker::SettingsCheck check = sluice::broker::check_settings(settings, problems);
  for (const auto& [setting, message] : check.problems) {
    const auto place = places.find(setting);
    problems.push_back({setting, place == places.end() ? message : place->second + ": " + message});
  }
  std::string text;
  for (const SettingProblem& problem : problems) text += fmt::format("sluiced: {}\n", problem.message);
  for (const std::string& warning : check.warnings) text += fmt::format("sluiced: warning: {}\n", warning);
  sluice::say_last_words(text);
  if (!problems.empty()) return 2;
  fmt::print(
      "sluiced: these settings are good{}\n",
      check.running ? fmt::format("; restart the broker that runs (process {}) to apply them", *check.running) : "");
  return 0;
}

}  // namespace

int sluice::broker::run_program(int argc, char** argv, std::uint32_t level) {
  sluice::broker::open_standard_streams();
  CLI::App app{"sluiced: a log-structured message broker that Kafka clients talk to"};
  std::string config;
  std::vector<std::pair<std::string, std::string>> given;
  std::vector<std::string> sets;
  bool only_check = false;
  app.add_option("--config", config, "settings file (TOML)");
  const auto shorthand = [&](const char* flag, const char* name, const char* help) {
    app.add_option_function<std::string>(
        flag, [&given, name](const std::string& value) { given.emplace_back(name, value); }, help);
  };
  shorthand("--data-dir", "data_dir", "directory of everything the node keeps [data]");
  shorthand("--journal-dir", "journal_dir", "directory of the journals, if they are to be on another disk");
  shorthand("--kafka-listen", "kafka.listen", "HOST:PORT for Kafka clients; port 0 picks one [127.0.0.1:9092]");
  shorthand("--native-listen", "native.listen",
            "HOST:PORT for Sluice's own clients; port 0 picks one; '' for none [auto: port 4150 of the host that Kafka "
            "clients have if their port is 9092, else a free one]");
  shorthand("--metrics-listen", "metrics.listen",
            "HOST:PORT that serves /metrics, /livez and /readyz by HTTP; port 0 picks one [none]");
  shorthand("--http-listen", "http.listen",
            "HOST:PORT for the console, and for clients of Consul and Spring; port 0 picks one; '' for none [auto: "
            "127.0.0.1:8500]");
  shorthand("--dns-listen", "dns.listen",
            "HOST:PORT for DNS queries about services; port 0 picks one; '' for none [auto: 127.0.0.1:8600]");
  shorthand("--environment", "environment", "the profile of the configuration that services get [default]");
  shorthand("--datacenter", "datacenter", "the datacenter in Consul's API and in DNS [the environment, and dc1]");
  shorthand("--node-name", "node_name", "the name of this node in Consul's API and in DNS [the advertised host]");
  shorthand("--shards", "shards", "threads, when the data directory is made; 0 is one a core");
  shorthand("--io-engine", "io_engine", "auto, uring or threads");
  shorthand("--journal-sync", "journal.sync", "auto, dsync or fdatasync");
  shorthand("--log-level", "log_level", "trace, debug, info, warn, error or off");
  app.add_option("--set", sets, "NAME=VALUE, any setting; given last, it wins")->take_all();
  app.add_flag("--check-config", only_check,
               "say what is wrong with the settings, without a start: the status is 0 if nothing is, else 2");
  CLI::App& recover = *app.add_subcommand("recover", sluice::broker::kRecoverHelp)->fallthrough();
  sluice::broker::RecoverFlags recovery;
  recover.add_flag("--yes", recovery.confirmed, "do not ask");
  recover
      .add_option("--from", recovery.from,
                  "the data of another stopped member, for the Raft groups that this one lacks; repeat it")
      ->type_name("DIR[,JOURNAL_DIR]")
      ->take_all();
  recover
      .add_option("--accept-lost", recovery.lost, "give up the records of these Raft groups that have no sound copy")
      ->type_name("GROUP,...")
      ->delimiter(',')
      ->take_all();
  add_archive_flags(recover, recovery);
  recover.footer("Give it the --config or the flags of the broker, and run it as the broker's user.");
  app.set_version_flag("--version", fmt::format("sluiced {}", sluice::kVersion));
  app.footer(settings_help());
  if (argc == 3 && std::string_view(argv[1]) == "__manual") return write_manual(app, argv[2]);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    return complain({Errc::config, fmt::format("{}; `sluiced --help` shows the flags", error.what())});
  }

  Settings settings;
  settings.pages = sluice::broker::page_files();
  settings.level = level;
  settings.open_bucket = [](const Settings& of) {
    return sluice::storage::open_s3_store(
        {of.archive_url, of.archive_endpoint, of.archive_region, of.archive_ca_file, of.archive_credentials});
  };
  sluice::broker::SettingPlaces places;
  std::vector<SettingProblem> problems;
  if (!config.empty()) problems = sluice::broker::read_whole_settings_file(settings, config, places);
  for (const std::string& set : sets) {
    const std::size_t equals = set.find('=');
    if (equals == std::string::npos)
      problems.push_back({set, fmt::format("--set takes NAME=VALUE, not '{}'", set)});
    else
      given.emplace_back(set.substr(0, equals), set.substr(equals + 1));
  }
  for (const auto& [name, value] : given) {
    places.erase(name);
    if (auto done = sluice::broker::set_setting(settings, name, value); !done)
      problems.push_back({name, done.error().message});
  }
  if (only_check) return report_check(settings, places, std::move(problems));
  if (!problems.empty()) return complain({Errc::config, problems.front().message});
  if (auto fits = sluice::broker::check_raft_library(); !fits) return complain(fits.error());
  if (recover.parsed()) return run_recover(settings, recovery);
  sluice::broker::ProcessSignals signals;
  if (auto started = sluice::broker::start_log(settings.log_level); !started) return complain(started.error());

  std::optional<Node> node;
  const auto start = [&](Settings with) {
    node.emplace(
        std::move(with), [&signals](sluice::Millis time) { return signals.wait(time) != 0; },
        [&signals] { signals.wake(); });
    return node->start();
  };
  if (auto started = start(settings); !started) return complain(started.error());
  sluice::log_info("sluiced {} serves as process {}", sluice::kVersion, getpid());
  sluice::broker::finish_log();  // the log of the start comes before the ready line
  // Programs that read the ready line of older releases expect nothing else in it.
  const bool http_given = !settings.http_listen.empty() && settings.http_listen == http_listen_address(settings);
  const bool dns_given = !settings.dns_listen.empty() && settings.dns_listen == dns_listen_address(settings);
  fmt::print("sluiced ready kafka={} data={} shards={} io={}{}{}{}{}{}{}\n", node->kafka_address(), settings.data_dir,
             node->shards(), node->io_engine(),
             node->native_address().empty() ? "" : " native=", node->native_address(),
             node->metrics_address().empty() ? "" : " metrics=", node->metrics_address(),
             http_given ? " http=" + node->http_address() : "", dns_given ? " dns=" + node->dns_address() : "");
  std::fflush(stdout);
  sluice::broker::tell_service_manager("READY=1");
  int signal = 0;
  while ((signal = signals.wait([&node] { node->check_certificate(); }, [&node] { return node->do_chores(); })) == 0)
    if (auto started = start(node->next_settings()); !started) return complain(started.error());
  sluice::log_info("{}: sluiced answers what it took, makes a checkpoint and ends", strsignal(signal));
  sluice::broker::tell_service_manager("STOPPING=1");
  node->stop();
  sluice::log_info("sluiced has ended");
  sluice::broker::finish_log();
  return 0;
}
