// An HTTP request, and the reader that takes requests out of a connection's bytes. web::MessageReader does the framing.
//
// Invariants: the reader keeps at most kMostHeadBytes and kMostBodyBytes. Pure. Owner: HttpSession.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"
#include "protocol/transport/web/message_reader.h"
#include "protocol/transport/web/url.h"

namespace sluice::broker {

/// A handler fills this in while it waits for something that may take minutes.
struct HttpWait {
  std::shared_ptr<void> held;    ///< released when the client goes away
  UniqueFunction<void()> hurry;  ///< asks for the reply now, because the connection is needed for others
};

struct HttpRequest {
  std::string method;
  std::string path;   ///< as the client sent it, without the query
  std::string query;  ///< the part after the '?'; empty: there is none
  int minor_version = 1;
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
  bool keep_alive = false;  ///< the client may send another request
  std::string peer = {};
  bool confidential = true;  ///< the connection has TLS, or is local
  std::shared_ptr<HttpWait> wait = {};

  /// The first field with this name, in any letter case.
  std::optional<std::string_view> header(std::string_view name) const;
  /// The decoded value of the first parameter with this name. It is empty for `?name`.
  std::optional<std::string> parameter(std::string_view name) const;
  /// The values of all parameters with this name.
  std::vector<std::string> parameters(std::string_view name) const;
};

using web::percent_decoded;

class HttpRequestReader {
 public:
  static constexpr std::size_t kMostHeadBytes = 16U << 10, kMostBodyBytes = 1U << 20;
  enum class Got : std::uint8_t {
    part,     ///< all bytes are used, and more are needed
    head,     ///< request() has everything except the body, which follows
    request,  ///< take() has the whole request
  };

  /// Uses bytes from the front of `bytes`, up to the end of a head or of a request. After an error the reader is
  /// useless. Errors: malformed, too_large, unsupported (another version of HTTP; with has_head(), a transfer coding).
  Result<Got> feed(std::string_view& bytes);
  /// Whether the head of the current request was read.
  bool has_head() const { return reader_.has_head(); }
  const HttpRequest& request() const { return request_; }
  /// The size that the body can have at most, once the head is read.
  std::size_t most_body_bytes() const { return reader_.head().length.value_or(kMostBodyBytes); }
  HttpRequest take();

 private:
  Result<Got> feed_head(std::string_view& bytes);

  web::MessageReader reader_{{.most_head_bytes = kMostHeadBytes, .bare_line_feeds = true}};
  HttpRequest request_;
};

}  // namespace sluice::broker
