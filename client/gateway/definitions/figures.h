// The records of the memory topic NAME.figures, which has one partition. Each gateway writes one every 5 seconds, and soon
// after its problems change. The key is the id of its instance. The value is a JSON object with the members of Figures.
// Pure. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::gateway {

inline constexpr std::int64_t kFiguresEveryMs = 5'000, kUnansweredAfterMs = 5'000;
inline constexpr const char* kRouteFailing = "route_failing";
/// `sluice status` shows this problem of a gateway as a warning, because evidence is lost.
inline constexpr char kOtlpRefused[] = "otlp_refused";

struct Problem {
  std::string code = {};
  std::string text = {}, advice = {};  ///< alerts tell problems apart by the text before its first ": "
  bool is_error = true;                ///< false: a warning
  /// The service, topic or queue whose fault stops a route or a webhook. Problems about the same one share an alert.
  std::string about = {};

  /// It tells the problems of one code apart in alerts and metrics.
  std::string subject() const {
    return code == kRouteFailing ? about : code.starts_with("too_") ? "" : text.substr(0, text.find(": "));
  }
  friend bool operator==(const Problem&, const Problem&) = default;
};

struct RouteFigures {
  // These count since the gateway's start.
  std::uint64_t calls = 0;                             ///< with the refused ones
  std::uint64_t failed = 0;                            ///< calls that got a 5xx
  std::map<std::string, std::uint64_t> refusals = {};  ///< the gateway's own errors, by their reason
  // These cover the last one to two minutes.
  double calls_per_second = 0;
  double p99_ms = 0;                                  ///< until the head of the answer
  std::map<std::string, std::uint64_t> callers = {};  ///< the five busiest principals or addresses, with their calls

  std::uint64_t streams = 0;  ///< open streams and tunnels
};

struct WebhookFigures {
  std::uint64_t delivered = 0, failed = 0;  ///< attempts since the gateway's start
  std::string last_error = {};              ///< empty after a success
};

/// Of one signal of OTLP, since the gateway's start.
struct OtlpFigures {
  std::uint64_t requests = 0, bytes = 0;               ///< with the refused ones
  std::uint64_t stored = 0, rejected = 0;              ///< spans, lines or metrics
  std::map<std::string, std::uint64_t> refusals = {};  ///< whole requests, by their reason
  std::string last_error = {};
  std::int64_t last_error_ms = 0;
};

/// The calls of the registry have this route in the access log and the metrics. No real route can have the name.
inline constexpr const char* kRegistryRoute = ":registry";

/// Of the registry.
struct TransferFigures {
  std::uint64_t active = 0, waiting = 0;
  std::uint64_t bytes_in = 0, bytes_out = 0;  ///< of blobs and manifests, since the gateway's start
};

/// Calls of the same age in seconds, to which an instance has not begun to answer for kUnansweredAfterMs or longer. The
/// access log has them only at their end, which is too late for `sluice rollout`.
struct UnansweredCalls {
  std::string service = {}, version = {};
  std::int64_t waited_ms = 0;  ///< of the oldest
  std::uint64_t calls = 0;
};

/// The connections of NATS' clients with one name, language and user.
struct NatsClients {
  std::string name = {}, lang = {}, principal = {};
  std::uint64_t connections = 0, subscriptions = 0;
};

struct NatsFigures {
  std::vector<std::string> listen = {};  ///< URLs; empty: the gateway has no such port
  std::uint64_t connections = 0, subscriptions = 0, workers = 0;
  std::uint64_t peers = 0;                ///< the other gateways on the bus
  std::vector<NatsClients> clients = {};  ///< the 100 with the most connections
  // These count since the gateway's start.
  std::uint64_t received = 0, delivered = 0, stored = 0;         ///< messages
  std::uint64_t refusals = 0;                                    ///< of PUB and SUB
  std::map<std::string, std::uint64_t> drops = {}, closes = {};  ///< messages and connections, by cause
};

struct Figures {
  std::string gateway = {}, version = {};
  std::string state = {};                ///< starting, up, draining or stopped
  std::vector<std::string> listen = {};  ///< URLs
  std::int64_t time_ms = 0, started_ms = 0;
  std::uint64_t connections = 0, shed_connections = 0, dropped_log_records = 0;
  std::map<std::string, RouteFigures> routes = {};  ///< a record has the 300 busiest that had calls
  RouteFigures without_route = {};
  std::map<std::string, WebhookFigures> webhooks = {};
  std::vector<std::string> otlp_listen = {};      ///< URLs
  std::map<std::string, OtlpFigures> otlp = {};   ///< by signal; `unknown` has the requests with another path
  std::vector<Problem> problems = {};             ///< a record has up to 100, errors first
  std::vector<UnansweredCalls> unanswered = {};   ///< a record has the 300 youngest
  std::vector<std::string> registry_listen = {};  ///< URLs
  RouteFigures registry = {};
  TransferFigures transfers = {};
  std::uint64_t collections = 0;  ///< of the registry's garbage
  NatsFigures nats = {};
};

std::string encode_figures(const Figures& figures);
/// It ignores unknown members.
std::optional<Figures> decode_figures(std::string_view value);

}  // namespace sluice::gateway
