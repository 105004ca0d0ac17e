// The head of a request or of an answer, in any version of HTTP. Plain values. Owner: protocol/transport/web.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/error.h"
#include "protocol/transport/web/fields.h"

namespace sluice::web {

using base::Error, base::Result;

enum class Version : std::uint8_t { http10, http11, http2 };

inline constexpr std::size_t kMostFields = 1'000;

/// The size of a body; nullopt: only its end tells.
using Length = std::optional<std::uint64_t>;

struct Head {
  Version version = Version::http11;
  std::string method = {};  ///< of a request
  std::string target = {};  ///< of a request: the path and the query. Bytes beyond ASCII are percent-encoded
  int status = 0;           ///< of an answer
  Fields fields = {};
  Length length = 0;
  bool keep_alive = false;  ///< another message may follow on the connection

  std::string_view path() const { return std::string_view(target).substr(0, target.find('?')); }
  std::string_view query() const { return std::string_view(target).substr(std::min(path().size() + 1, target.size())); }
};

/// Whether an answer with this status can have a body.
constexpr bool allows_body(int status) { return status >= 200 && status != 204 && status != 304; }
/// The usual words for a status, such as `Not Found`. They are empty for a rare one.
std::string_view status_phrase(int status);

}  // namespace sluice::web
