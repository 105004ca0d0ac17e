// The numbers of the fields of OTLP's messages that the command line reads or writes (OpenTelemetry Protocol 1.5).
// Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace sluice::otlp {

using Field = std::uint32_t;

/// Logs and spans have the same frame: a request has resources, a resource has scopes, and a scope has items.
inline constexpr Field kResources = 1, kResource = 1, kResourceAttributes = 1, kScopes = 2, kScope = 1, kScopeName = 1,
                       kItems = 2;
/// An attribute, and the two kinds of lists.
inline constexpr Field kKey = 1, kValue = 2, kElements = 1;

/// This attribute of a line is `stdout` or `stderr`.
inline constexpr std::string_view kStreamAttribute = "log.iostream";

namespace value {
inline constexpr Field kString = 1, kBool = 2, kInt = 3, kDouble = 4, kArray = 5, kMap = 6, kBytes = 7;
}
namespace line {
inline constexpr Field kTime = 1, kSeverity = 2, kSeverityText = 3, kBody = 5, kAttributes = 6, kTrace = 9, kSpan = 10,
                       kObservedTime = 11, kEvent = 12;
}
namespace span {
inline constexpr std::uint64_t kServerKind = 2, kErrorStatus = 2;  ///< values of kKind and kStatusCode
inline constexpr Field kTrace = 1, kId = 2, kParent = 4, kName = 5, kKind = 6, kStart = 7, kEnd = 8, kAttributes = 9,
                       kEvents = 11, kLinks = 13, kStatus = 15;
inline constexpr Field kEventTime = 1, kEventName = 2, kEventAttributes = 3, kStatusMessage = 2, kStatusCode = 3;
}  // namespace span

}  // namespace sluice::otlp
