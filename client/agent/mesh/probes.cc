#include "client/agent/mesh/probes.h"

#include <fmt/format.h>

#include <cerrno>
#include <chrono>
#include <cstring>

#include "client/agent/mesh/mesh_plan.h"
#include "protocol/platform/check_trace.h"
#include "protocol/transport/net/tls_inspection.h"
#include "protocol/transport/web/grpc_health.h"
#include "protocol/transport/web/message_reader.h"

namespace sluice::agent {
namespace {

constexpr int kMostCheckRedirects = 10;

Finding wrong(std::string problem) { return {Finding::Kind::wrong, std::move(problem)}; }

/// The finding for a connection that has not brought the `expected` answer.
Finding no_answer(const LocalSocket& socket, const std::string& where, std::string_view expected) {
  switch (socket.error()) {
    case ENOENT:
    case ECONNREFUSED: return {Finding::Kind::absent, "nothing listens at " + where};
    case ETIMEDOUT: return {Finding::Kind::silent, fmt::format("{} does not answer with {} in time", where, expected)};
    case 0:
    case EPIPE:
    case ECONNRESET: return wrong(fmt::format("{} does not answer with {}", where, expected));
    default: return wrong(fmt::format("cannot reach {}: {}", where, std::strerror(socket.error())));
  }
}

std::string traceparent_of_probe() {
  return check_traceparent(static_cast<std::uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count()));
}

/// Returns the final head of the answer, or nothing. It waits for the body only if there is a place for it.
std::optional<web::Head> http_get(LocalSocket& socket, const std::string& authority, std::string_view path,
                                  std::string* body = nullptr) {
  // The broker's checks have the same name, by which programs keep them out of their logs.
  socket.send(fmt::format(
      "GET {} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\nUser-Agent: Consul Health Check\r\nAccept: */*\r\n"
      "traceparent: {}\r\n\r\n",
      path, authority, traceparent_of_probe()));
  web::MessageReader reader({.answers = true, .bare_line_feeds = true});
  std::string piece;
  for (std::string_view rest; body != nullptr ? !reader.is_complete() : !reader.has_head();) {
    if (rest.empty()) rest = piece = socket.receive();
    if (rest.empty())
      return socket.error() == 0 && reader.has_head() && reader.read_end() ? std::optional(reader.head())
                                                                           : std::nullopt;
    if (!reader.has_head() && !reader.read_head(rest)) return std::nullopt;
    if (reader.has_head() && reader.head().status < 200) reader.restart();
    if (!reader.has_head() || body == nullptr) continue;
    const auto data = reader.read_body(rest);
    if (!data) return std::nullopt;
    *body += *data;
  }
  socket.hang_up();
  return reader.head();
}

Finding check_http(int port, std::string path, Patience patience) {
  const std::string where = address_text(kProgramHost, port), origin = "http://" + where;
  for (int redirects = 0;; ++redirects) {
    LocalSocket socket(kProgramHost, port, patience);
    const auto head = http_get(socket, where, path);
    if (!head) return no_answer(socket, where, "HTTP");
    if (head->status < 300 || head->status == 429) return {};
    std::string_view location = head->fields.get("Location").value_or("");
    if (location.starts_with(origin + "/")) location.remove_prefix(origin.size());
    if (head->status >= 400 || location.empty() ||
        location.substr(0, location.find('?')).find("//") != std::string_view::npos || redirects == kMostCheckRedirects)
      return wrong(fmt::format("HTTP {}", head->status));
    path.resize(location.starts_with('/') ? 0 : path.rfind('/', path.find('?')) + 1);
    path += location;
  }
}

Finding check_grpc(LocalSocket& socket, const std::string& where, std::string_view service) {
  web::GrpcHealthCall call(where, service, false, traceparent_of_probe());
  while (true) {
    socket.send(call.take_output());
    if (const auto health = call.result()) return health->serving ? Finding{} : wrong(visible(health->text));
    const std::string piece = socket.receive();
    if (piece.empty()) return no_answer(socket, where, "gRPC");
    call.take_input(as_bytes(piece));
  }
}

Finding inspect_tls(LocalSocket& socket, const std::string& where, const broker::TlsInspection::Options& options) {
  broker::TlsInspection handshake(options);
  const broker::TlsInspection::Facts& facts = handshake.facts();
  for (socket.send(handshake.take_output()); !facts.ended; socket.send(handshake.take_output())) {
    const std::string piece = socket.receive();
    if (piece.empty()) break;
    handshake.take_input(piece);
  }
  // A server may refuse our certificate, because its own user is none of its callers.
  if (!facts.has_certificate || (!facts.ended && !facts.asks_for_certificate)) return no_answer(socket, where, "TLS");
  socket.hang_up();
  if (!facts.distrust.empty())
    return wrong(fmt::format("{} presents no valid certificate of the mesh for {} ({})", where, options.server_name,
                             facts.distrust));
  if (!facts.asks_for_certificate) return wrong(where + " asks for no client certificate, so it would admit everybody");
  return {.old_certificate = facts.is_ours ? std::nullopt : std::optional(facts.valid_for)};
}

}  // namespace

Finding probe_port(int port, Patience patience) {
  const LocalSocket socket(kProgramHost, port, patience);
  return socket.error() == 0 ? Finding{} : no_answer(socket, address_text(kProgramHost, port), "TCP");
}

Finding probe_check(const CheckText& check, Patience patience) {
  if (check.kind.empty()) return check_http(check.port, check.path, patience);
  if (check.kind == "tcp") return probe_port(check.port, patience);
  LocalSocket socket(kProgramHost, check.port, patience);
  return check_grpc(socket, address_text(kProgramHost, check.port), check.path.substr(1));
}

Finding probe_tls(const std::vector<std::string>& hosts, int port, const std::string& service,
                  const MeshCredentials& credentials, Patience patience) {
  Finding first = wrong("");
  for (const std::string& host : hosts) {
    LocalSocket socket(host, port, patience);
    if (socket.error() == 0)
      return inspect_tls(
          socket, address_text(host, port),
          {mesh_server_name(service), credentials.bundle_pem, credentials.certificate_pem, credentials.key_pem});
    if (first.problem.empty()) first = no_answer(socket, address_text(host, port), "TLS");
  }
  return first;
}

Finding probe_envoy(const std::string& admin_socket, Patience patience) {
  LocalSocket socket(admin_socket, 0, patience);
  const auto head = http_get(socket, "localhost", "/ready");
  if (!head)
    return {socket.error() == ETIMEDOUT ? Finding::Kind::silent : Finding::Kind::absent, "Envoy does not answer"};
  return head->status == 200 ? Finding{} : Finding{Finding::Kind::absent, "Envoy is not ready"};
}

Finding probe_idle_envoy(const std::string& admin_socket, Calls calls, Patience patience) {
  LocalSocket socket(admin_socket, 0, patience);
  std::string body;
  if (!http_get(socket, "localhost", "/stats?usedonly&filter=downstream_rq_active%7Cdownstream_cx_tx_bytes_buffered",
                &body))
    return socket.error() == ETIMEDOUT ? wrong("Envoy does not answer") : Finding{};
  for (std::string_view lines = body; !lines.empty();) {
    const std::string_view line = web::take_item(lines, '\n');
    const bool counts = line.starts_with("http.inbound") || (calls == Calls::all && line.starts_with("http.outbound"));
    if (counts && !line.ends_with(": 0")) return wrong("calls are under way");
  }
  return {};
}

}  // namespace sluice::agent
