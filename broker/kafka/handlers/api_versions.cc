// ApiVersions: the APIs and versions that this broker serves.
#include "protocol/kafka/api_versions.h"

#include <algorithm>
#include <string_view>

#include "broker/kafka/handlers.h"

namespace sluice::broker {

namespace {

constexpr std::int16_t kFirstWithSoftware = 3;

/// Whether a client may use this text as its name or version:
/// letters, digits, '-' and '.', with a letter or digit at both ends.
bool is_software_name(std::string_view text) {
  const auto at_an_end = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  return !text.empty() && at_an_end(text.front()) && at_an_end(text.back()) &&
         std::ranges::all_of(text, [&](char c) { return at_an_end(c) || c == '-' || c == '.'; });
}

}  // namespace

void handle_api_versions(CallPtr call) {
  kafka::ApiVersionsAnswer answer = kafka::answer_api_versions(call->version());
  // The body of an unknown version can't be read, and need not be.
  if (answer.response.error_code == kafka::ErrorCode::none) {
    const auto request = call->decode<kafka::ApiVersionsRequest>();
    if (!request) return;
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
