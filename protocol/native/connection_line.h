// A connection line tells a client where a node is, how to recognise it, and who the client is. Pure.
//
//   sluice://[USER:SECRET@]HOST[:PORT][,...][?ca=sha256:HEX | ?ca=file:PATH | ?tls=on]
//
// The further options token-file=PATH, cert=PATH and key=PATH log in without a secret. An & separates options.
// USER, SECRET and PATH may have %XX for any byte. A token may stand for the secret; USER may then be empty.
// Invariant: no error quotes a part of a line. Owner: protocol/native.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::native {

/// A line of a larger cluster names only some nodes. Any of them tells the others.
inline constexpr std::size_t kMostLineAddresses = 16;

inline constexpr std::string_view kLineScheme = "sluice://", kLineFile = "file:";
/// A token has at most 16 KiB.
inline constexpr std::size_t kMostLineBytes = 20U << 10;

struct ConnectionLine {
  enum class Tls : std::uint8_t {
    off,
    system,  ///< the CAs in the system's store
    pin,     ///< `ca` is `sha256:` and the hash of the CA's certificate
    file,    ///< `ca` is the path of a file with certificates of CAs
  };
  std::string user = {}, secret = {};  ///< both may be empty
  std::string address = {};            ///< HOST[:PORT]; several by commas
  Tls tls = Tls::off;
  std::string ca = {};
  std::string token_file = {};
  std::string cert_file = {}, key_file = {};  ///< without `key_file`, the key is in `cert_file`

  /// The members that name a file.
  std::vector<std::string*> paths();
  friend bool operator==(const ConnectionLine&, const ConnectionLine&) = default;
};

/// The forms in which people name a broker.
enum class BrokerForm : std::uint8_t {
  address,  ///< HOST[:PORT]
  line,     ///< a connection line, or a text that is meant as one
  file,     ///< `file:` and the path of a file that contains a line
  socket,   ///< the path of an admin socket, or of a data directory
};
BrokerForm form_of_broker(std::string_view text);

/// Ignores white space around the line, and a byte order mark. Errors: invalid_argument.
base::Result<ConnectionLine> parse_connection_line(std::string_view text);
/// Reads the first line of a file's content that is neither empty nor a comment (#). Errors: invalid_argument.
base::Result<ConnectionLine> first_connection_line(std::string_view content);
std::string line_text(const ConnectionLine& line);

/// Returns any text with `***` in place of the secrets of connection lines, and of secrets that Sluice has made.
std::string without_secrets(std::string_view text);

}  // namespace sluice::native
