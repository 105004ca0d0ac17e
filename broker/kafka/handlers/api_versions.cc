// ApiVersions: the APIs, versions and features that this broker serves.
#include "protocol/kafka/api_versions.h"

#include <algorithm>
#include <string_view>

#include "broker/core/cluster/levels.h"
#include "broker/kafka/handlers.h"

namespace sluice::broker {

namespace {

constexpr std::int16_t kFirstWithSoftware = 3;
constexpr std::int16_t kFirstWithMinimumZero = 4;  ///< older clients fail on a supported feature whose minimum is 0

/// Whether a client may use this text as its name or version:
/// letters, digits, '-' and '.', with a letter or digit at both ends.
bool is_software_name(std::string_view text) {
  const auto at_an_end = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  return !text.empty() && at_an_end(text.front()) && at_an_end(text.back()) &&
         std::ranges::all_of(text, [&](char c) { return at_an_end(c) || c == '-' || c == '.'; });
}

/// `group.version` 1 is Kafka's word for the new protocol of groups. A single node has the level of its program.
void tell_features(const ClusterView& cluster, std::int16_t version, kafka::ApiVersionsResponse& response) {
  const auto level = static_cast<std::int16_t>(cluster.level() == 0 ? kLevel : cluster.level());
  const std::int16_t most = std::max(level, static_cast<std::int16_t>(kLevel));
  response.supported_features = {{"group.version", 1, 1}, {"sluice.level", 1, most}};
  response.finalized_features = {{"group.version", 1, 1}, {"sluice.level", level, level}};
  response.finalized_features_epoch = level;
  const auto tell_from = [&](std::uint32_t first_level, const char* name, std::int16_t value) {
    if (static_cast<std::uint32_t>(level) < first_level) return;
    if (version >= kFirstWithMinimumZero) response.supported_features.push_back({name, 0, value});
    response.finalized_features.push_back({name, value, value});
  };
  tell_from(kLevelOfTransactions, "transaction.version", 2);
  tell_from(kLevelOfQueues, "share.version", 1);
}

}  // namespace

void handle_api_versions(CallPtr call) {
  kafka::ApiVersionsAnswer answer = kafka::answer_api_versions(call->version());
  // The body of an unknown version can't be read, and need not be.
  if (answer.response.error_code == kafka::ErrorCode::none) {
    const auto request = call->decode<kafka::ApiVersionsRequest>();
    if (!request) return;
    tell_features(call->cluster(), call->version(), answer.response);
    if (call->version() >= kFirstWithSoftware &&
        !(is_software_name(request->client_software_name) && is_software_name(request->client_software_version))) {
      answer.response = {};
      answer.response.error_code = kafka::ErrorCode::invalid_request;
    } else if (const auto sink = call->sink()) {
      sink->note_software(request->client_software_name, request->client_software_version);
    }
  }
  call->reply(answer.response, answer.version);
}

}  // namespace sluice::broker
