// The options of `sluice produce`. produce_verb.cc has their flags and help.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/cli/base/session.h"

namespace sluice::cli {

struct ProduceOptions {
  std::string topic, file = "-", acks = "all", compression = "none", format = "lines";
  std::optional<std::string> delimiter, key_delimiter, key, value, transaction, delay, at;
  std::vector<std::string> headers;
  std::optional<std::int64_t> partition;
  bool create = false, crlf = false, whole = false, tombstones = false;
};

/// Returns the exit status.
int produce_records(Session& session, const ProduceOptions& given);

}  // namespace sluice::cli
