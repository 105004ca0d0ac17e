// Takes messages of HTTP/1 out of a connection's bytes. llhttp parses them. The reader evens out the versions of llhttp,
// which differ on folded lines and on the ends of lines.
//
// Invariants: the reader keeps no more than a head. It ignores `Upgrade`, and drops trailers. After an error it is useless.
// Pure. Owner: protocol/transport/web.
#pragma once

#include <memory>
#include <string_view>

#include "protocol/transport/web/head.h"

namespace sluice::web {

class MessageReader {
 public:
  struct Options {
    bool answers = false;  ///< false: it reads requests
    std::size_t most_head_bytes = 32U << 10;
    /// The lines of a head may end with a bare LF. A proxy must refuse that in requests, because another one may not see a line there.
    bool bare_line_feeds = false;
    bool any_method = false;  ///< false: only those that llhttp knows
  };

  explicit MessageReader(Options options);
  ~MessageReader();

  /// Uses bytes from the front of `bytes`, up to the end of the head. An absolute URL becomes a path and the field Host.
  /// Errors: malformed, too_large, unsupported (another version of HTTP; with has_head(), a transfer coding).
  Result<void> read_head(std::string_view& bytes);
  /// Uses bytes up to the end of the message, and returns the body's data in them. The result is valid for as long as
  /// the bytes, and until the next call. Errors: malformed.
  Result<std::string_view> read_body(std::string_view& bytes);
  /// The connection has ended. Returns whether that completes the message.
  bool read_end();
  /// Begins the next message. `bodiless` marks the answer to a HEAD.
  void restart(bool bodiless = false);

  /// Whether the message has its first byte. Empty lines before it do not count.
  bool has_begun() const;
  bool has_head() const;
  bool is_complete() const;
  const Head& head() const;

 private:
  struct Parser;
  const std::unique_ptr<Parser> parser_;
};

}  // namespace sluice::web
