#include "broker/core/cluster/log_level_row.h"

#include "broker/core/cluster/cluster.pb.h"
#include "protocol/base/log_level.h"

namespace sluice::broker {

std::string log_level_key(NodeId node) { return std::string(kLogLevelKeys) + std::to_string(node.value); }

std::string encode_log_level_row(const LogLevelRow& row) {
  pb::LogLevelRow stored;
  stored.set_level(std::string(log_level_name(row.level)));
  stored.set_until_ms(row.until_ms);
  return stored.SerializeAsString();
}

Result<LogLevelRow> decode_log_level_row(std::string_view value) {
  pb::LogLevelRow stored;
  const auto level = stored.ParseFromString(value) ? log_level_named(stored.level()) : std::nullopt;
  if (!level || stored.until_ms() < 0) return fail(Errc::malformed, "the row of a log level can't be read");
  return LogLevelRow{*level, stored.until_ms()};
}

}  // namespace sluice::broker
