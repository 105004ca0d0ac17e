// The answer of an HTTP handler: a short text, or a body that comes in pieces, so that
// a long body is never whole in memory. Owner of a reply: the session that sends it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/http/request.h"
#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// A body that is made while it is sent. The session asks for each piece when the client has taken the one before.
class HttpBody {
 public:
  struct Piece {
    std::vector<SharedBytes> bytes;  ///< empty: this piece has no bytes, but more follow
    bool last = false;
  };
  virtual ~HttpBody() = default;
  /// Calls `done` once. It may do so inside this call only if the piece has bytes or is the last. An error ends
  /// the connection, and the client sees that the body is cut. next() is not called again before `done`, nor
  /// after the last piece. The body is destroyed when nobody wants it any more; `done` may then be called or not.
  virtual void next(UniqueFunction<void(Result<Piece>)> done) = 0;
};

struct HttpReply {
  int status = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::string text;                 ///< with no `body`
  std::unique_ptr<HttpBody> body;   ///< in place of `text`
  std::vector<SharedBytes> pieces;  ///< in place of `text`; other replies may share them
  std::string headers;              ///< more fields, each with its CRLF
};

using HttpDone = UniqueFunction<void(HttpReply)>;
/// Answers a request; the session leaves out the body for a HEAD. `done` is called at most once, inside the call or
/// later. The request is valid only inside the call.
using HttpHandler = UniqueFunction<void(const HttpRequest&, HttpDone done)>;

/// A reply with this status. Its text is the reason of the status and a sentence.
HttpReply http_error(int status, std::string_view sentence);
/// The reply for an error of the broker.
HttpReply http_error(const Error& error);

}  // namespace sluice::broker
