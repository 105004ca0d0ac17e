// The seam for requests to the outside: one request with a whole body, and its whole answer. No redirect is followed.
// The real Fetcher is in curl/, and the simulator has another one.
// Thread safety: the loop's thread. A Fetcher outlives its fetches. Owner: protocol/transport/web.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "protocol/base/clock.h"
#include "protocol/transport/web/ip_address.h"
#include "protocol/transport/web/url.h"

namespace sluice::broker {
class TlsClient;
}

namespace sluice::web {

struct AddressGuard {
  /// Gets each address of the host, and one error refuses the host. The request goes only to an address that has passed,
  /// also through a proxy. Empty: all addresses pass.
  std::function<Result<void>(const IpAddress&)> check = {};
  bool trusts_proxy = false;  ///< a proxy may look the host's name up, and `check` then sees no address
};

struct FetchRequest {
  Url url;
  std::shared_ptr<const broker::TlsClient> tls = {};  ///< https needs its CAs
  std::size_t most_body_bytes = 256U << 10;           ///< of the answer; 0: only the head counts
  Nanos timeout = std::chrono::seconds(10);           ///< for everything
  std::string method = "GET";
  Fields fields = {};          ///< without Host and the framing
  std::string_view body = {};  ///< it must outlive the fetch
  AddressGuard guard = {};
};

struct Fetched {
  int status = 0;
  Fields fields = {};
  std::string body = {};
};

struct FetchFailure {
  enum class Cause : std::uint8_t {
    unknown_name,
    unchecked_name,  ///< a proxy might know the name, but the guard does not trust it
    guarded,         ///< AddressGuard::check has refused an address
    proxy,           ///< the message has no part of the request's URL
    refused,         ///< nothing listens at the port
    certificate,
    handshake,
    timed_out,
    not_http,
    too_large,
    connection,  ///< any other failure
  };
  Cause cause{};
  std::string message;  ///< it may name the host, but has no path, no query, and no part of a proxy's URL
};

using FetchOutcome = tl::expected<Fetched, FetchFailure>;
using FetchDone = UniqueFunction<void(FetchOutcome)>;
/// Its destruction cancels the fetch, and never blocks.
using FetchHandle = std::shared_ptr<void>;

class Fetcher {
 public:
  virtual ~Fetcher() = default;
  virtual Clock& clock() = 0;
  /// `done` is not called inside this call. It may destroy the handle, but not the fetcher.
  [[nodiscard]] virtual FetchHandle fetch(FetchRequest request, FetchDone done) = 0;
};

}  // namespace sluice::web
