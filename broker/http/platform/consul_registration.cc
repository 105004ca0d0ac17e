#include "broker/http/platform/consul_registration.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/http/platform/body_fields.h"
#include "broker/http/platform/check_urls.h"
#include "broker/http/platform/parameters.h"
#include "protocol/base/base64.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// Parsing takes memory and time on the platform's thread. No registration that fits into a row is as long as this.
constexpr std::size_t kMostRegistrationBytes = 256U << 10;

std::optional<CheckStatus> status_in(const BodyFields& fields) {
  const std::string word = fields.text("Status");
  for (const CheckStatus status : {CheckStatus::passing, CheckStatus::warning, CheckStatus::critical})
    if (word == name_of(status)) return status;
  if (!word.empty()) fields.refuse("Status is passing, warning or critical");
  return std::nullopt;
}

void read_tls_of_check(const BodyFields& fields, std::string_view authority, Probe& probe) {
  probe.tls_name = fields.text("TLSServerName");
  if (probe.tls_name.empty()) probe.tls_name = host_in(authority);
  if (probe.tls_name.empty()) probe.tls_name = "localhost";  // the URL has no host, as in https://:8443/
  probe.tls_skip_verify = fields.flag("TLSSkipVerify");
}

void read_http_check(const BodyFields& fields, std::string_view url, InstanceCheck& check) {
  const std::size_t scheme = url.find("://");
  const bool secure = same_word(url.substr(0, scheme), "https");
  if (scheme == std::string_view::npos || (!secure && !same_word(url.substr(0, scheme), "http")))
    return fields.refuse("HTTP is a URL, such as http://10.0.0.7:8080/health");
  url.remove_prefix(scheme + 3);
  url = url.substr(0, url.find('#'));
  std::string_view authority = url.substr(0, url.find_first_of("/?"));
  const std::string_view rest = url.substr(authority.size());
  Probe& probe = check.probe;
  if (const std::size_t at = authority.rfind('@'); at != std::string_view::npos) {
    probe.headers.emplace_back("Authorization", "Basic " + to_base64(percent_decoded(authority.substr(0, at))));
    authority.remove_prefix(at + 1);
  }
  probe.port = port_in(authority, secure ? 443 : 80);
  check.by = CheckKind::http;
  if (secure) read_tls_of_check(fields, authority, probe);
  probe.address = host_in(authority);
  probe.host = authority;
  probe.follows_redirects = !fields.flag("DisableRedirects");
  probe.path = rest.starts_with('/') ? "" : "/";
  for (const char c : rest) probe.path += c == ' ' ? "%20" : std::string(1, c);
  probe.body = fields.text("Body");
  if (std::string method = fields.text("Method"); !method.empty()) probe.method = std::move(method);
  for (const auto& [name, values] : fields.all("Header", Body::value_t::object).items())
    for (const Body& value : values) {
      if (same_word(name, "Host"))
        probe.host = fields.string_in(value, "Header");
      else
        probe.headers.emplace_back(name, fields.string_in(value, "Header"));
    }
}

/// `target` is HOST:PORT[/SERVICE].
void read_grpc_check(const BodyFields& fields, std::string_view target, InstanceCheck& check) {
  const std::string_view authority = target.substr(0, target.find('/'));
  check.by = CheckKind::grpc;
  check.probe.address = host_in(authority);
  check.probe.port = port_in(authority, 0);
  if (!check.probe.address.empty()) check.probe.host = authority;
  if (authority != target) check.probe.path = target.substr(authority.size());
  if (fields.flag("GRPCUseTLS")) read_tls_of_check(fields, authority, check.probe);
}

InstanceCheck check_in(const BodyFields& fields, std::optional<Millis> usual_period = {}) {
  InstanceCheck check{.id = fields.text("CheckID"), .name = fields.text("Name"), .notes = fields.text("Notes")};
  for (const std::string_view kind : {"Args", "ScriptArgs", "Script", "H2PING", "UDP", "AliasService", "OSService"})
    if (fields.find(kind) != nullptr)
      fields.refuse(fmt::format("Sluice has no checks with {}: use HTTP, TCP, GRPC or TTL", kind), Errc::unsupported);
  const std::string http = fields.text("HTTP"), tcp = fields.text("TCP");
  if (!http.empty()) {
    read_http_check(fields, http, check);
  } else if (!tcp.empty()) {
    check.by = CheckKind::tcp;
    check.probe.address = host_in(tcp);
    check.probe.port = port_in(tcp, 0);
  } else if (const std::string grpc = fields.text("GRPC"); !grpc.empty()) {
    read_grpc_check(fields, grpc, check);
  }
  const auto period = fields.duration(is_probe(check.by) ? "Interval" : "TTL");
  if (!period && !usual_period) fields.refuse("a check needs a TTL, or HTTP, TCP or GRPC with an Interval");
  check.period = period.value_or(usual_period.value_or(Millis(0)));
  check.forget = fields.duration("DeregisterCriticalServiceAfter").value_or(check.forget);
  check.probe.timeout = fields.duration("Timeout").value_or(check.probe.timeout);
  check.failures = std::max(fields.number("FailuresBeforeCritical").value_or(1), 1U);
  check.status = status_in(fields).value_or(CheckStatus::starting);
  return check;
}

/// Some clients send a check without content, if the program has none.
bool says_nothing(const Body& check) {
  return check.is_null() || (check.is_object() && std::ranges::all_of(check, [](const Body& value) {
                               return value.empty() || value == "" || value == false || value == 0;
                             }));
}

Instance instance_in(const BodyFields& fields, std::string_view field_of_name) {
  Instance instance{.service = fields.text(field_of_name), .id = fields.text("ID")};
  const Body* const connect = fields.find("Connect");
  if (!fields.text("Kind").empty() || (connect != nullptr && !says_nothing(*connect)))
    fields.refuse("Sluice has no service mesh: leave out Kind and Connect", Errc::unsupported);
  instance.endpoints = {{"http", fields.text("Address"), static_cast<int>(fields.number("Port").value_or(0))}};
  for (const Body& tag : fields.all("Tags", Body::value_t::array))
    instance.tags.push_back(fields.string_in(tag, "Tags"));
  for (const auto& [name, value] : fields.all("Meta", Body::value_t::object).items())
    instance.meta[name] = value.is_null() ? "" : fields.string_in(value, "Meta");
  if (auto version = instance.meta.extract("version"); version && version.mapped().empty())
    instance.meta.insert(std::move(version));
  else if (version)
    instance.version = std::move(version.mapped());
  const BodyFields weights = fields.nested(fields.all("Weights", Body::value_t::object));
  instance.weight = weights.number("Passing").value_or(1);
  instance.warning_weight = weights.number("Warning").value_or(1);
  if (const Body* const check = fields.find("Check"); check != nullptr && !says_nothing(*check))
    instance.checks.push_back(check_in(fields.nested(*check)));
  for (const Body& check : fields.all("Checks", Body::value_t::array))
    if (!says_nothing(check)) instance.checks.push_back(check_in(fields.nested(check)));
  instance.tag_override = fields.flag("EnableTagOverride");
  for (const auto& [name, value] : fields.all("TaggedAddresses", Body::value_t::object).items()) {
    if (value.is_null()) continue;
    const BodyFields one = fields.nested(value);
    instance.tagged_addresses.push_back({name, one.text("Address"), static_cast<int>(one.number("Port").value_or(0))});
  }
  return instance;
}

SeparateCheck as_separate(const BodyFields& fields, InstanceCheck check) {
  for (const std::string_view name : {"Name", "CheckID", "ID"})
    if (std::string id = fields.text(name); !id.empty()) check.id = std::move(id);
  if (check.id.empty()) fields.refuse("a check needs a Name");
  if (check.id == "serfHealth" || check.id == "_node_maintenance" || check.id.starts_with("_service_maintenance:"))
    fields.refuse("the broker makes the check with this id itself: choose another id");
  check.name = fields.text("Name");
  check.notes = fields.text("Notes");
  check.status = status_in(fields).value_or(check.status);
  check.separate = true;
  return {fields.text("ServiceID"), std::move(check)};
}

/// The broker runs a check of the catalogue if its Definition says how.
SeparateCheck catalog_check_in(const BodyFields& fields) {
  const BodyFields definition = fields.nested(fields.all("Definition", Body::value_t::object));
  for (const std::string_view kind : {"HTTP", "TCP", "GRPC"})
    if (definition.find(kind) != nullptr) return as_separate(fields, check_in(definition, std::chrono::seconds(30)));
  return as_separate(fields, {.by = CheckKind::manual, .status = CheckStatus::critical});
}

CatalogEntry catalog_entry_in(const BodyFields& fields) {
  CatalogEntry entry{
      .node = {.service = std::string(kEveryService), .node = lower_cased(fields.text("Node")), .external = true},
      .keeps_node = fields.flag("SkipNodeUpdate"),
      .datacenter = fields.text("Datacenter"),
      .instance_id = fields.text("ServiceID"),
      .check_id = fields.text("CheckID")};
  if (const auto legal = check_node_name(entry.node.node); !legal) fields.refuse("Node: " + legal.error().message);
  if (std::string address = fields.text("Address"); !address.empty())
    entry.node.endpoints = {{"node", std::move(address)}};
  for (const auto& [name, value] : fields.all("TaggedAddresses", Body::value_t::object).items())
    entry.node.tagged_addresses.push_back({name, fields.string_in(value, "TaggedAddresses")});
  for (const auto& [name, value] : fields.all("NodeMeta", Body::value_t::object).items())
    entry.node.meta[name] = fields.string_in(value, "NodeMeta");
  if (const Body* const service = fields.find("Service"))
    entry.service = instance_in(fields.nested(*service), "Service");
  if (const Body* const check = fields.find("Check")) entry.checks.push_back(catalog_check_in(fields.nested(*check)));
  for (const Body& check : fields.all("Checks", Body::value_t::array))
    entry.checks.push_back(catalog_check_in(fields.nested(check)));
  return entry;
}

template <class Value, class Read>
Result<Value> read_registration(std::string_view body, Read read) {
  if (body.size() > kMostRegistrationBytes)
    return fail(Errc::too_large, fmt::format("a registration has at most {} bytes", kMostRegistrationBytes));
  const Body json = Body::parse(body, nullptr, false);
  std::optional<Error> error;
  Value value = read(BodyFields(json, error));
  if (error) return fail(std::move(*error));
  return value;
}

}  // namespace

Result<Instance> parse_registration(std::string_view body) {
  return read_registration<Instance>(body, [](const BodyFields& fields) { return instance_in(fields, "Name"); });
}

Result<SeparateCheck> parse_check_registration(std::string_view body) {
  return read_registration<SeparateCheck>(
      body, [](const BodyFields& fields) { return as_separate(fields, check_in(fields)); });
}

Result<CatalogEntry> parse_catalog_entry(std::string_view body) {
  return read_registration<CatalogEntry>(body, catalog_entry_in);
}

Result<CheckReport> parse_check_update(std::string_view body) {
  const Body json = Body::parse(body, nullptr, false);
  std::optional<Error> error;
  const BodyFields fields(json, error);
  const auto status = status_in(fields);
  if (!status) fields.refuse("the body needs a Status: passing, warning or critical");
  std::string output = fields.text("Output");
  if (error) return fail(std::move(*error));
  return CheckReport{{}, {}, status.value_or(CheckStatus::critical), std::move(output)};
}

}  // namespace sluice::broker
