// The counters of the platform's HTTP server. Owner: PlatformServer.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "protocol/base/histogram.h"

namespace sluice::broker {

struct HttpApiStats {
  std::map<int, std::uint64_t> requests;  ///< by status
  Histogram answer_ns;                    ///< without the requests that name an index
};
struct HttpStats {
  std::map<std::string_view, HttpApiStats> apis;  ///< the names are constants
  std::uint64_t connections = 0;
  std::uint64_t evictions = 0;
};

}  // namespace sluice::broker
