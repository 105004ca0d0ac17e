#include "client/agent/xds/bootstrap.h"

#include <nlohmann/json.hpp>

#include "client/agent/xds/names.h"
#include "client/agent/xds/proto.h"
#include "protocol/transport/web/url.h"

namespace sluice::agent::xds {
namespace {

using nlohmann::json;

std::string file_text(const json& document) {
  return document.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

json typed(std::string_view type) { return {{"@type", std::string(kTypeUrlPrefix).append(type)}}; }

json node_of(const Options& options) {
  return {{"id", options.instance.empty() ? options.service : options.instance}, {"cluster", options.service}};
}

json socket_cluster(const char* name, const std::string& path) {
  json made{{"name", name}};
  made["load_assignment"]["cluster_name"] = name;
  made["load_assignment"]["endpoints"][0]["lb_endpoints"][0]["endpoint"]["address"]["pipe"]["path"] = path;
  return made;
}

std::string secret_file(const char* name, const char* kind, json files) {
  json file;
  json& secret = file["resources"][0] = typed("envoy.extensions.transport_sockets.tls.v3.Secret");
  secret["name"] = name;
  secret[kind] = std::move(files);
  return file_text(file);
}

}  // namespace

std::string envoy_bootstrap(const Options& options) {
  json file{{"node", node_of(options)}, {"stats_flush_on_admin", true}};
  file["admin"]["address"]["pipe"] = {{"path", options.paths.admin_socket}, {"mode", 0600}};

  json& dynamic = file["dynamic_resources"];
  dynamic["ads_config"] = {
      {"api_type", "GRPC"}, {"transport_api_version", "V3"}, {"set_node_on_first_message_only", true}};
  dynamic["ads_config"]["grpc_services"][0]["envoy_grpc"]["cluster_name"] = kAgentCluster;
  for (const char* source : {"cds_config", "lds_config"})
    dynamic[source] = {{"ads", json::object()}, {"resource_api_version", "V3"}, {"initial_fetch_timeout", "0s"}};

  json& clusters = file["static_resources"]["clusters"];
  clusters[0] = socket_cluster(kAgentCluster, options.paths.socket);
  json& protocol = clusters[0]["typed_extension_protocol_options"][upstream_http::kMessage] =
      typed(upstream_http::kMessage);
  protocol["explicit_http_config"]["http2_protocol_options"] = json::object();
  if (options.metrics_port != 0) clusters[1] = socket_cluster(kAdminCluster, options.paths.admin_socket);

  json& monitor = file["overload_manager"]["resource_monitors"][0];
  monitor["name"] = "envoy.resource_monitors.global_downstream_max_connections";
  monitor["typed_config"] =
      typed("envoy.extensions.resource_monitors.downstream_connections.v3.DownstreamConnectionsConfig");
  monitor["typed_config"]["max_active_downstream_connections"] = 100'000;
  return file_text(file);
}

std::string grpc_bootstrap(const Options& options) {
  const auto breaks_uri = [](unsigned char c) {
    return c <= ' ' || c > '~' ||
           std::string_view("\"#%,<>?[\\]^`{|}").find(static_cast<char>(c)) != std::string_view::npos;
  };
  json file{{"node", node_of(options)},
            {"server_listener_resource_name_template", std::string(kGrpcServerPrefix) + "%s"}};
  json& server = file["xds_servers"][0];
  server["server_uri"] = "unix://" + web::percent_encoded(options.paths.socket, breaks_uri);
  server["channel_creds"][0]["type"] = "insecure";
  server["server_features"][0] = "xds_v3";
  json& provider = file["certificate_providers"][kCertificateProvider];
  provider["plugin_name"] = "file_watcher";
  provider["config"] = {{"certificate_file", options.paths.certificate},
                        {"private_key_file", options.paths.key},
                        {"ca_certificate_file", options.paths.bundle},
                        {"refresh_interval", "1s"}};
  return file_text(file);
}

std::string certificate_sds(const Paths& paths) {
  return secret_file(
      kCertificateSecret, "tls_certificate",
      {{"certificate_chain", {{"filename", paths.certificate}}}, {"private_key", {{"filename", paths.key}}}});
}

std::string bundle_sds(const Paths& paths) {
  return secret_file(kBundleSecret, "validation_context", {{"trusted_ca", {{"filename", paths.bundle}}}});
}

}  // namespace sluice::agent::xds
