// One request with a whole body, and its whole answer. It follows no redirect.
// Thread safety: the loop's thread. Owner: protocol/transport/web.
#pragma once

#include <memory>
#include <string>

#include "protocol/transport/web/network.h"
#include "protocol/transport/web/url.h"

namespace sluice::web {

class Pool;

struct FetchRequest {
  Url url;
  std::shared_ptr<const broker::TlsClient> tls = {};  ///< https needs it
  std::size_t most_body_bytes = 256U << 10;           ///< of the answer; 0: only the head counts
  Nanos timeout = std::chrono::seconds(10);           ///< for everything
  std::string method = "GET";
  Fields fields = {};          ///< without Host and the framing
  std::string_view body = {};  ///< it must outlive the fetch
};

struct Fetched {
  int status = 0;
  Fields fields = {};
  std::string body = {};
};

/// Errors: timed_out, too_large, and those of a Call.
using FetchDone = UniqueFunction<void(Result<Fetched>)>;
/// Its destruction cancels the fetch.
using FetchHandle = std::shared_ptr<void>;

/// `done` is not called inside this call. It may destroy the handle, but not the pool.
[[nodiscard]] FetchHandle fetch(Pool& pool, FetchRequest request, FetchDone done);
/// The same on a connection of its own.
[[nodiscard]] FetchHandle fetch(Network& network, FetchRequest request, FetchDone done);

}  // namespace sluice::web
