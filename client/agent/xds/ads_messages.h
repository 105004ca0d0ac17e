// The requests and responses of the Aggregated Discovery Service (ADS), in gRPC's frames.
// Pure. Owner: client/agent/xds.
#pragma once

#include <sluice/error.h>

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/agent/xds/proto.h"

namespace sluice::agent::xds {

/// The types of resources, in the order in which changes go out.
enum class Kind : std::uint8_t { clusters, endpoints, listeners, routes };
inline constexpr std::array kKinds = {Kind::clusters, Kind::endpoints, Kind::listeners, Kind::routes};
std::string_view kind_name(Kind kind);

/// The peers whose bugs the resources avoid. gRPC's core serves Python, C++, Ruby and PHP.
enum class Library : std::uint8_t { other, grpc_core, grpc_java };

using Names = std::set<std::string>;
using Resources = std::map<std::string, Proto>;

inline constexpr std::size_t kMostRequestBytes = 1U << 20, kMostNames = 2'048, kMostNameBytes = 512;

struct AdsRequest {
  std::optional<Kind> kind = {};  ///< nothing = a type that the agent does not serve
  Names names = {};
  std::string nonce = {};                     ///< of the last response that the peer has read
  std::optional<std::string> rejection = {};  ///< why it refuses that response
  Library library = Library::other;           ///< only the first request of a stream must tell it
};

struct AdsResponse {
  Kind kind = Kind::clusters;
  std::string version;  ///< also the nonce
  Resources resources;
};

/// Cuts the bytes of a stream into requests. It is of no use after an error.
class AdsReader {
 public:
  /// Returns the requests that are complete now. Errors: invalid_argument.
  Result<std::vector<AdsRequest>> add(std::string_view bytes);

 private:
  std::string unread_;
};

std::string framed(const AdsResponse& response);

}  // namespace sluice::agent::xds
