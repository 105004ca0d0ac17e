#include "protocol/transport/web/server/server_connection.h"

#include "protocol/base/words.h"

namespace sluice::web {
namespace {

/// Returns the rule that the request breaks; empty: none.
std::string_view flaw_of(const Head& request) {
  const auto fits_host = [](char c) {
    return (c >= '0' && c <= ':') || (lower_case(c) >= 'a' && lower_case(c) <= 'z') || c == '.' || c == '-' ||
           c == '_' || c == '[' || c == ']';
  };
  const auto fits_target = [](char c) { return c > ' ' && c < 0x7f && c != '#'; };
  const std::size_t hosts = request.fields.count("host");
  if (hosts > 1 || (hosts == 0 && request.version != Version::http10)) return "a request must name one Host";
  if (!std::ranges::all_of(request.fields.get("host").value_or(""), fits_host))
    return "the Host is no name and no address";
  if (!request.target.starts_with('/') || !std::ranges::all_of(request.target, fits_target))
    return "the target is not the path of a resource";
  if (!is_token(request.method) || same_word(request.method, "CONNECT")) return "this method is not served";
  return {};
}

/// Whether the first line has neither a path nor a version. Its sender could not read an answer of HTTP/1, and HTTP/2
/// demands that a wrong preface ends the connection.
bool is_no_http(std::string_view first_bytes) {
  const std::size_t found = first_bytes.find_first_of("/\n", first_bytes.find_first_not_of("\r\n"));
  return found != std::string_view::npos && first_bytes[found] == '\n';
}

/// A handler may check each field and each cookie, and HTTP/2 can repeat thousands of them with a few bytes.
bool has_too_many_parts(const Fields& request) {
  std::size_t parts = request.size();
  for (const auto [name, value] : request)
    if (same_word(name, "cookie")) parts += static_cast<std::size_t>(std::ranges::count(value, ';'));
  return parts > kMostFields;
}

}  // namespace

ServerConnection::ServerConnection(Server& server, Server::Connections::iterator place, Peer peer, StreamPtr stream,
                                   Server::Port& port)
    : server_(server),
      place_(place),
      peer_(std::move(peer)),
      site_(server.sites_[peer_.address.site()]),
      place_in_site_(site_.idle.insert(site_.idle.end(), this)),
      port_(port),
      wire_(server.clock_, std::move(stream), *this, kFullBytes),
      deadline_(server.clock_, [this] { session_ && !is_closed_ ? session_->on_deadline() : close(); }) {
  deadline_.set(kLongestHead);
  wire_.receive();
}

void ServerConnection::on_input() {
  if (session_) return session_->on_input();
  constexpr std::string_view kHandshake = "\x16", kPreface = "PRI ";
  const std::string_view first = wire_.input();
  if (first.starts_with(kHandshake) && port_.begin_tls && !std::exchange(peer_.encrypted, true)) {
    if (!port_.begin_tls(wire_.stream(), as_bytes(std::exchange(wire_.input(), {})))) return close();
    return wire_.receive();
  }
  if (kPreface.starts_with(first)) return wire_.receive_more();
  // Clients of registries try TLS first. Some change to plaintext only after an answer of HTTP.
  if (!first.starts_with(kHandshake) && is_no_http(first)) return close();
  peer_.certificates = wire_.stream()->peer_certificates();
  session_ = first.starts_with(kPreface) ? make_http2_session(*this) : make_http1_session(*this);
  if (winds_down()) session_->wind_down();
  session_->on_input();
}

void ServerConnection::serve(Exchange& exchange) {
  if (const std::string_view flaw = flaw_of(exchange.request()); !flaw.empty() && !is_local_grpc())
    return handler().refuse(exchange, 400, flaw);
  if (has_too_many_parts(exchange.request().fields))
    return handler().refuse(exchange, 431, "a request has at most 1,000 headers and cookies here");
  handler().serve(exchange);
}

void ServerConnection::set_busy(bool busy) {
  if (is_closed_ || std::exchange(is_busy_, busy) == busy) return;
  const auto move = [busy](auto& idle_ones, auto& busy_ones, auto place) {
    auto& to = busy ? busy_ones : idle_ones;
    to.splice(to.end(), busy ? idle_ones : busy_ones, place);
  };
  move(server_.idle_, server_.busy_, place_);
  move(site_.idle, site_.busy, place_in_site_);
}

bool ServerConnection::add_stream() {
  const ServerOptions& limits = server_.options_;
  if (is_closed_ || server_.streams_ >= 2 * limits.most_connections ||
      (!peer_.trusted && site_.streams >= 2 * limits.most_of_a_site))
    return false;
  for (std::size_t* streams : {&streams_, &site_.streams, &server_.streams_}) ++*streams;
  return true;
}

void ServerConnection::remove_streams(std::size_t count) {
  if (is_closed_) return;
  for (std::size_t* streams : {&streams_, &site_.streams, &server_.streams_}) *streams -= count;
}

void ServerConnection::wind_down() { session_ ? session_->wind_down() : deadline_.set(kLastCall); }

void ServerConnection::close() {
  if (is_closed_) return;
  set_busy(false);
  remove_streams(streams_);
  is_closed_ = true;
  peer_.certificates = {};
  wire_.close();
  site_.idle.erase(place_in_site_);
  if (site_.idle.empty() && site_.busy.empty()) server_.sites_.erase(peer_.address.site());
  server_.closed_.splice(server_.closed_.end(), server_.idle_, place_);
  if (!server_.burial_.is_set()) server_.burial_.set({});
}

}  // namespace sluice::web
