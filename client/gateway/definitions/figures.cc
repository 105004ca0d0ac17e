#include "client/gateway/definitions/figures.h"

#include <nlohmann/json.hpp>

namespace sluice::gateway {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Problem, code, text, advice, is_error, about)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RouteFigures, calls, failed, refusals, calls_per_second, p99_ms,
                                                callers, streams)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(WebhookFigures, delivered, failed, last_error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(OtlpFigures, requests, bytes, stored, rejected, refusals, last_error,
                                                last_error_ms)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(UnansweredCalls, service, version, waited_ms, calls)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(TransferFigures, active, waiting, bytes_in, bytes_out)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(NatsClients, name, lang, principal, connections, subscriptions)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(NatsFigures, listen, connections, subscriptions, workers, peers,
                                                clients, received, delivered, stored, refusals, drops, closes)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Figures, gateway, version, state, listen, time_ms, started_ms,
                                                connections, dropped_log_records, routes, shed_connections,
                                                without_route, webhooks, otlp_listen, otlp, problems, unanswered,
                                                registry_listen, registry, transfers, collections, nats)

std::string encode_figures(const Figures& figures) {
  return nlohmann::json(figures).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::optional<Figures> decode_figures(std::string_view value) try {
  return nlohmann::json::parse(value).get<Figures>();
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

}  // namespace sluice::gateway
