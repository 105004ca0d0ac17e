#include "client/agent/xds/ads_messages.h"

#include <protozero/pbf_reader.hpp>

#include "protocol/transport/web/grpc_frame.h"

namespace sluice::agent::xds {
namespace {

constexpr auto kDelimited = protozero::pbf_wire_type::length_delimited;

const char* type_of(Kind kind) {
  constexpr std::array kTypes = {cluster::kMessage, load_assignment::kMessage, listener::kMessage,
                                 route_configuration::kMessage};
  return kTypes.at(static_cast<std::size_t>(kind));
}

std::string type_url_of(Kind kind) { return std::string(kTypeUrlPrefix) + type_of(kind); }

std::optional<Kind> kind_of(const std::string& type_url) {
  for (const Kind kind : kKinds)
    if (type_url == type_url_of(kind)) return kind;
  return std::nullopt;
}

std::string reason_in(protozero::pbf_reader status) {
  constexpr Field kText = 2;  // of google.rpc.Status
  constexpr std::size_t kMostBytes = 2'000;
  std::string text = status.next(kText, kDelimited) ? status.get_string().substr(0, kMostBytes) : "";
  text.erase(text.find_last_not_of("\n ") + 1);
  return text.empty() ? "it gives no reason" : text;
}

Library library_of(protozero::pbf_reader peer) {
  const std::string name = peer.next(node::kUserAgentName, kDelimited) ? peer.get_string() : "";
  if (name.starts_with("gRPC C-core")) return Library::grpc_core;
  return name.starts_with("gRPC Java") ? Library::grpc_java : Library::other;
}

Result<AdsRequest> request_of(std::string_view message) try {
  AdsRequest request;
  for (protozero::pbf_reader fields(message.data(), message.size()); fields.next();) {
    switch (fields.wire_type() == kDelimited ? fields.tag() : 0) {
      case discovery_request::kNode: request.library = library_of(fields.get_message()); break;
      case discovery_request::kTypeUrl: request.kind = kind_of(fields.get_string()); break;
      case discovery_request::kResponseNonce: request.nonce = fields.get_string(); break;
      case discovery_request::kErrorDetail: request.rejection = reason_in(fields.get_message()); break;
      case discovery_request::kResourceNames:
        // One wrong target must not end the stream of the others.
        if (std::string name = fields.get_string(); name.size() <= kMostNameBytes)
          request.names.insert(std::move(name));
        break;
      default: fields.skip();
    }
    if (request.names.size() > kMostNames)
      return Error{ErrorCode::invalid_argument, "a request names at most 2,048 resources"};
  }
  return request;
} catch (const protozero::exception&) {
  return Error{ErrorCode::invalid_argument, "the message is no DiscoveryRequest"};
}

}  // namespace

std::string_view kind_name(Kind kind) {
  constexpr std::array kWords = {"clusters", "endpoints", "listeners", "routes"};
  return kWords.at(static_cast<std::size_t>(kind));
}

Result<std::vector<AdsRequest>> AdsReader::add(std::string_view bytes) {
  std::vector<AdsRequest> requests;
  std::string_view rest = unread_.append(bytes);
  while (rest.size() >= web::kGrpcPrefixBytes) {
    const std::size_t size = web::grpc_message_bytes(rest);
    if (rest.front() != 0) return Error{ErrorCode::invalid_argument, "a request must not be compressed"};
    if (size > kMostRequestBytes) return Error{ErrorCode::invalid_argument, "a request has at most 1 MiB"};
    if (rest.size() < web::kGrpcPrefixBytes + size) break;
    Result<AdsRequest> request = request_of(rest.substr(web::kGrpcPrefixBytes, size));
    if (!request) return request.error();
    requests.push_back(std::move(*request));
    rest.remove_prefix(web::kGrpcPrefixBytes + size);
  }
  if (!requests.empty()) std::string(rest).swap(unread_);
  return requests;
}

std::string framed(const AdsResponse& response) {
  Proto message = Proto()
                      .text(discovery_response::kVersionInfo, response.version)
                      .text(discovery_response::kTypeUrl, type_url_of(response.kind))
                      .text(discovery_response::kNonce, response.version);
  for (const auto& [name, resource] : response.resources)
    message.any(discovery_response::kResources, type_of(response.kind), resource);
  return web::grpc_prefix(message.bytes()) + message.bytes();
}

}  // namespace sluice::agent::xds
