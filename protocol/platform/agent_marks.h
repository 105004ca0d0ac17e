// `sluice service run` reports on its program in the metadata of the instance, which nodes of all releases store.
// Each value is a text for people, and its key is absent while there is nothing to report.
#pragma once

namespace sluice {

/// Why the program is not ready for calls, such as `nothing listens at the port 8080`.
inline constexpr char kWaitsMeta[] = "sluice-waits";
/// How the last run of a crash loop has ended, such as `exit status 1`.
inline constexpr char kCrashesMeta[] = "sluice-crashes";
/// Why the program restarts in order. It stays until the new run has come up, or has crashed.
inline constexpr char kRestartsMeta[] = "sluice-restarts";
/// Why the broker refuses the lines of `--logs`.
inline constexpr char kLogsRefusedMeta[] = "sluice-logs-refused";
/// Why the service's callers, which use plaintext, can't reach the program behind Envoy.
inline constexpr char kUnreachableMeta[] = "sluice-unreachable";

/// Each of these is a problem of `sluice status`.
inline constexpr const char* kProblemMarks[] = {kCrashesMeta, kLogsRefusedMeta, kUnreachableMeta};

/// The agent gives its program this variable, with SERVICE/VERSION. The library then serves requests as that version.
inline constexpr char kRunsAsVariable[] = "SLUICE_RUNS_AS";

}  // namespace sluice
