#include "client/gateway/program/flags.h"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <fstream>

#include "client/gateway/base/duration.h"
#include "client/images/names.h"
#include "protocol/base/log_level.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/version.h"
#include "protocol/platform/setting_units.h"
#include "protocol/transport/net/tls.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {
namespace {

using Take = std::function<base::Result<void>(const std::string&)>;

struct FlagRow {
  const char *name, *value, *help;  ///< a switch has no value
  Take take;
};

Take into_text(std::string& text) {
  return [&text](const std::string& value) { return text = value, base::Result<void>(); };
}
Take into_list(std::vector<std::string>& list) {
  return [&list](const std::string& value) { return list.push_back(value), base::Result<void>(); };
}
Take into_switch(bool& flag, bool state) {
  return [&flag, state](const std::string&) { return flag = state, base::Result<void>(); };
}
Take into_addresses(std::vector<broker::HostPort>& list) {
  return [&list](const std::string& value) {
    return broker::parse_host_port(value).map([&](const broker::HostPort& one) { list.push_back(one); });
  };
}
/// A host without a port gets each of `ports`.
Take into_hosts(std::vector<broker::HostPort>& list, const std::vector<int>& ports) {
  return [add = into_addresses(list), ports](const std::string& value) -> base::Result<void> {
    if (value.find_first_not_of("0123456789") == std::string::npos || value.find('/') != std::string::npos)
      return fail(Errc::config, fmt::format("{} is no host. Write one such as 127.0.0.1, or 127.0.0.1:{} for one port",
                                            quote(value), ports.front()));
    if (value.find(':') != std::string::npos && !value.ends_with(']')) return add(value);
    for (const int port : ports)
      if (auto added = add(fmt::format("{}:{}", value, port)); !added) return added;
    return {};
  };
}
Take into_size(std::size_t& size_bytes, const char* least, const char* most) {
  return [=, &size_bytes](const std::string& value) -> base::Result<void> {
    size_bytes = parse_size_bytes(value).value_or(0);
    if (size_bytes >= parse_size_bytes(least) && size_bytes <= parse_size_bytes(most)) return {};
    return fail(Errc::config, fmt::format("{} is no size from {} to {}", quote(value), least, most));
  };
}
/// The first use replaces the default.
Take into_tag_patterns(std::vector<std::string>& list) {
  return [&list, is_first = true](std::string_view value) mutable -> base::Result<void> {
    if (std::exchange(is_first, false)) list.clear();
    while (!value.empty()) {
      std::string tag = list.emplace_back(web::take_item(value));
      std::ranges::replace(tag, '*', 'x');
      if (!images::check_tag(tag))
        return fail(Errc::config, quote(list.back()) + " is no pattern of tags. Write a list such as 'latest,dev-*'");
    }
    return {};
  };
}
Take into_ranges(std::vector<web::IpRange>& list) {
  return [&list](std::string_view value) -> base::Result<void> {
    do {
      const std::string_view item = web::take_item(value);
      const auto range = web::IpRange::parse(item);
      if (!range)
        return fail(Errc::config,
                    quote(item) + " is no range of addresses. Write one such as 10.0.0.0/8, fd00::/8 or 127.0.0.1");
      list.push_back(*range);
    } while (!value.empty());
    return {};
  };
}

Take into_webhook_allow(Options& options) {
  return [&options](std::string_view value) -> base::Result<void> {
    do {
      const std::string_view item = web::take_item(value);
      if (item == "proxy")
        options.webhook_trust_proxy = true;
      else if (auto taken = into_ranges(options.webhook_allow)(std::string(item)); !taken)
        return taken;
    } while (!value.empty());
    return {};
  };
}
Take into_duration(Millis& duration) {
  return [&duration](const std::string& value) -> base::Result<void> {
    if (!parse_duration(value))
      return fail(Errc::config, quote(value) + " is no duration. Write one such as 30s, 5m or 1h");
    duration = *parse_duration(value);
    return {};
  };
}
Take into_count(std::size_t& count) {
  return [&count](std::string_view value) -> base::Result<void> {
    count = 0;
    if (std::from_chars(value.begin(), value.end(), count).ptr == value.end() && count > 0 && count <= 1'000'000)
      return {};
    return fail(Errc::config, quote(value) + " is no number from 1 to 1000000");
  };
}
Take into_ratio(double& ratio) {
  return [&ratio](std::string_view value) -> base::Result<void> {
    ratio = -1;
    if (std::from_chars(value.begin(), value.end(), ratio).ptr == value.end() && ratio >= 0 && ratio <= 1) return {};
    return fail(Errc::config, quote(value) + " is no ratio from 0 to 1. Write one such as 0.01, for 1 %");
  };
}
Take into_level(base::LogLevel& level) {
  return [&level](const std::string& value) -> base::Result<void> {
    if (!log_level_named(value))
      return fail(Errc::config, quote(value) + " is none of debug, info, warn, error and off");
    level = *log_level_named(value);
    return {};
  };
}

std::vector<FlagRow> rows_of(Flags& flags, std::string& broker) {
  Options& options = flags.options;
  return {
      {"--broker", "BROKER",
       "HOST:PORT, a connection line, or file:PATH with such a line [SLUICE_BROKER, or 127.0.0.1:4150]",
       into_text(broker)},
      {"--name", "NAME", "the set of gateways, whose routes it serves: sluice-gateway-WORD [sluice-gateway]",
       into_text(options.names.set)},
      {"--listen", "HOST:PORT", "an address for callers; port 0 picks one; may be repeated [127.0.0.1:8000]",
       into_addresses(flags.listen)},
      {"--client-cert-listen", "HOST:PORT", "an address that also asks for client certificates; may be repeated",
       into_addresses(flags.client_cert_listen)},
      {"--admin-listen", "HOST:PORT", "an address that serves /metrics, /livez and /readyz [none]",
       into_addresses(flags.admin_listen)},
      {"--otlp", "HOST[:PORT]",
       "takes OpenTelemetry's logs, spans and metrics at the ports 4318 and 4317, or at PORT; may be repeated [none]",
       into_hosts(flags.otlp, {4318, 4317})},
      {"--otlp-max-request", "SIZE",
       "the largest export request, unpacked; all together take up to 10 times that of memory [64MiB]",
       into_size(options.bounds.otlp_request_bytes, "1MiB", "200MiB")},
      {"--nats", "HOST[:PORT]", "serves the clients of core NATS at the port 4222, or at PORT; may be repeated [none]",
       into_hosts(flags.nats, {4222})},
      {"--nats-max-payload", "SIZE", "the largest message of NATS' clients, up to 8MiB [1MiB]",
       into_size(options.nats.max_payload_bytes, "1KiB", "8MiB")},
      {"--registry", "HOST:PORT", "serves a registry of images, for docker, podman and helm; may be repeated [none]",
       into_addresses(flags.registry)},
      {"--movable-tags", "PATTERNS", "the only tags that a push may move; '' for none [latest,sha256-*,*cache]",
       into_tag_patterns(options.registry.movable_tags)},
      {"--collect-every", "DURATION", "how often the registry collects garbage, at least 100ms [1h]",
       into_duration(options.registry.collect_every)},
      {"--reuse-port", nullptr, "share the callers' ports with other gateways on this machine, to use more cores",
       into_switch(flags.reuse_port, true)},
      {"--tls-cert", "FILE",
       "a certificate and its chain (PEM); may be repeated for more names; it is read again every 30 s",
       into_list(flags.tls_certs)},
      {"--tls-key", "FILE", "the private key (PEM) of each --tls-cert, in the same order", into_list(flags.tls_keys)},
      {"--trust-proxy", "CIDR", "proxies whose X-Forwarded-For and X-Forwarded-Proto count; may be repeated",
       into_ranges(options.trusted_proxies)},
      {"--trust-stale", "DURATION", "how long logins go on while the broker is away [1h]",
       into_duration(options.trust_stale)},
      {"--webhook-allow", "CIDR",
       "private addresses that webhooks may reach, also by plain http; `proxy` leaves host names to the proxy of "
       "HTTPS_PROXY; may be repeated",
       into_webhook_allow(options)},
      {"--webhook-ca-file", "FILE",
       "the CAs (PEM) that sign the certificates of webhooks' receivers [those of the system]",
       into_text(options.webhook_ca_file)},
      {"--alert", "FORMAT=URL",
       "posts problems as slack, alertmanager or json; FORMAT=file:PATH hides the URL; may be repeated [none]",
       [&flags](const std::string& value) { return flags.alerts.add_receiver(value); }},
      {"--alert-except", "CODE", "a kind of problem that makes no alert; may be repeated",
       [&flags](const std::string& value) { return flags.alerts.mute(value); }},
      {"--alert-every", "DURATION", "how often it looks for problems, from 100ms to 30s [15s]",
       into_duration(flags.alerts.round)},
      {"--alert-test", nullptr, "post one alert to each --alert, and end", into_switch(flags.alerts.only_tests, true)},
      {"--cache-dir", "DIR",
       "keeps routes, users and instances for a start without the broker; '' for none [~/.cache/sluice/gateway]",
       into_text(flags.cache_dir)},
      {"--max-connections", "N", "the most connections of callers [50000]", into_count(flags.max_connections)},
      {"--max-address-connections", "N", "the most connections of one address that is no trusted proxy [1000]",
       into_count(flags.max_address_connections)},
      {"--no-access-log", nullptr, "write no record for each call", into_switch(options.access_log, false)},
      {"--trace-ratio", "RATIO",
       "the share of new traces that services sample, from 0 to 1; a caller's own traceparent passes [1]",
       into_ratio(options.trace_ratio)},
      {"--stop-delay", "DURATION", "how long it still accepts connections after SIGTERM [5s]",
       into_duration(flags.stop_delay)},
      {"--stop-timeout", "DURATION", "how long calls may take after that [20s]", into_duration(flags.stop_timeout)},
      {"--log-level", "LEVEL", "debug, info, warn, error or off [info]", into_level(flags.log_level)}};
}

constexpr const char* kSummary =
    "routes callers of HTTP and NATS to the services, topics and requests of a Sluice broker";
constexpr const char* kMore =
    "The gateway keeps no state of its own. `sluice gateway` changes its routes and webhooks, and shows its status. "
    "The exit status is 2 for a wrong flag or login, 3 for an address in use, and 1 for another failure.";

/// The build calls this, and installs the page.
base::Result<void> write_manual(const std::vector<FlagRow>& rows, const std::string& path) {
  std::string page = fmt::format(
      ".TH SLUICE-GATEWAY 8 \"\" \"Sluice {}\"\n.SH NAME\nsluice-gateway - {}\n.SH SYNOPSIS\n.B "
      "sluice-gateway\n[FLAGS]\n.SH DESCRIPTION\n{}\n.SH OPTIONS\n",
      kVersion, kSummary, kMore);
  for (const FlagRow& row : rows)
    page += fmt::format(".TP\n.B {} {}\n{}\n", row.name, row.value != nullptr ? row.value : "", row.help);
  page += ".SH SEE ALSO\n.BR sluice-gateway (1),\n.BR sluiced (8)\n";
  std::ofstream file(path, std::ios::binary);
  for (const char c : page) file << (c == '-' ? "\\" : "") << c;
  if (!file.flush()) return fail(Errc::io_error, "cannot write " + path);
  return {};
}

std::string from_environment(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

std::string usual_cache_dir() {
  for (const auto& [variable, below] : {std::pair{"SLUICE_SANDBOX", "/cache/gateway"},
                                        {"CACHE_DIRECTORY", ""},
                                        {"XDG_CACHE_HOME", "/sluice/gateway"},
                                        {"HOME", "/.cache/sluice/gateway"}})
    if (const std::string place = from_environment(variable); place.starts_with('/')) return place + below;
  return {};
}

base::Result<std::optional<Flags>> completed(Flags flags, std::string_view broker) {
  if (std::error_code error;
      broker.find_first_of("./") != std::string_view::npos && std::filesystem::is_regular_file(broker, error))
    return fail(Errc::config, fmt::format("--broker: {0} is a file. Write file:{0}", broker));
  if (broker.starts_with("file:") || broker.find('/') != std::string_view::npos)
    flags.brokers.emplace_back(std::exchange(broker, {}));
  while (!broker.empty()) flags.brokers.emplace_back(web::take_item(broker));
  if (flags.brokers.empty()) flags.brokers = ClientOptions().brokers;
  if (flags.listen.empty() && flags.client_cert_listen.empty()) {
    flags.listen = {{"127.0.0.1", 8000}};
    flags.needs_listen = flags.registry.empty() && flags.nats.empty();
  }
  if (flags.options.registry.collect_every < Millis(100))
    return fail(Errc::config, "--collect-every must be at least 100ms");
  if (const auto named = check_set_name(flags.options.names.set); !named)
    return fail(Errc::config, "--name: " + named.error().message);
  if (!flags.cache_dir.empty()) flags.cache_dir += "/" + flags.options.names.set;
  if (const auto checked = flags.alerts.check(); !checked) return fail(checked.error());
  if (flags.tls_certs.size() != flags.tls_keys.size())
    return fail(Errc::config, "each --tls-cert needs one --tls-key, in the same order");
  if (flags.tls_certs.empty() && !flags.client_cert_listen.empty())
    return fail(Errc::config, "--client-cert-listen needs --tls-cert and --tls-key");
  if (const std::string& file = flags.options.webhook_ca_file; !file.empty())
    if (const auto read = broker::TlsClient::make({broker::TlsTrust::Kind::file, file}); !read)
      return fail("--webhook-ca-file", read.error());
  if (char name[256] = {}; ::gethostname(name, sizeof name - 1) == 0 && check_item_name("", name))
    flags.options.machine = std::string(name, std::strcspn(name, ".")).substr(0, 48);
  return flags;
}

}  // namespace

base::Result<std::optional<Flags>> parse_flags(int argc, char** argv) {
  Flags flags;
  flags.cache_dir = usual_cache_dir();
  std::string broker = from_environment("SLUICE_BROKER");
  const std::vector<FlagRow> rows = rows_of(flags, broker);
  if (argc == 3 && std::string_view(argv[1]) == "__manual")
    return write_manual(rows, argv[2]).map([] { return std::optional<Flags>(); });
  try {
    CLI::App app{fmt::format("sluice-gateway: {}", kSummary), "sluice-gateway"};
    for (const FlagRow& row : rows)
      (row.value != nullptr ? app.add_option(row.name)->type_name(row.value)->take_all()
                            : app.add_flag(row.name)->disable_flag_override())
          ->description(row.help);
    app.set_version_flag("--version", fmt::format("sluice-gateway {}", kVersion));
    app.footer(kMore);
    try {
      app.parse(argc, argv);
    } catch (const CLI::Success& shown) {
      app.exit(shown);
      return std::nullopt;
    }
    for (const FlagRow& row : rows)
      for (const std::string& value : app.get_option(row.name)->results())
        if (const auto taken = row.take(value); !taken) return fail(row.name, taken.error());
  } catch (const CLI::Error& error) {
    const std::string_view what = error.what();
    return fail(Errc::config, fmt::format("{}; `sluice-gateway --help` shows the flags",
                                          what.substr(0, what.find("://"))));  // a line has a secret
  }
  return completed(std::move(flags), trim_saved_text(broker));
}

}  // namespace sluice::gateway
