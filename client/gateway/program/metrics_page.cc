#include "client/gateway/program/metrics_page.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>

#include "protocol/base/utf8.h"

namespace sluice::gateway {

std::string metrics_page(const Figures& figures, const alerts::Counts& alerts) {
  using Labels = std::vector<prometheus::ClientMetric::Label>;
  std::vector<prometheus::MetricFamily> families;
  const auto add = [&](const std::string& name, const char* help, auto value, Labels labels = {}) {
    const std::string whole = "sluice_gateway_" + name;
    auto family = std::ranges::find(families, whole, &prometheus::MetricFamily::name);
    if (family == families.end())
      family = families.insert(
          family, {whole,
                   help,
                   name.ends_with("_total") ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge,
                   {}});
    prometheus::ClientMetric& metric = family->metric.emplace_back();
    for (auto& label : labels) label.value = to_utf8(label.value);
    metric.label = std::move(labels);
    metric.counter.value = metric.gauge.value = static_cast<double>(value);
  };
  const auto add_route = [&](const std::string& name, const RouteFigures& route) {
    const Labels label{{"route", name}};
    add("calls_total", "Calls, with the refused ones.", route.calls, label);
    add("failed_calls_total", "Calls that got a 5xx.", route.failed, label);
    add("streams", "Open streams and tunnels.", route.streams, label);
    add("answer_p99_seconds", "The p99 of the time until the answer's head, over one to two minutes.",
        route.p99_ms / 1'000, label);
    for (const auto& [reason, calls] : route.refusals)
      add("refusals_total", "The gateway's own errors.", calls, {label[0], {"reason", reason}});
  };
  add("ready", "1 while the gateway takes calls.", figures.state == "up");
  add("connections", "Open connections of callers.", figures.connections);
  add("shed_connections_total", "Connections that a limit has closed.", figures.shed_connections);
  add("dropped_log_records_total", "Calls that are missing in the access log.", figures.dropped_log_records);
  if (!alerts.receivers.empty()) {
    add("alerts", "Open alerts, whichever gateway has posted them.", alerts.open);
    add("alert_rounds_total", "How often the gateway has looked for problems.", alerts.rounds);
  }
  for (const auto& [name, posts] : alerts.receivers) {
    add("alert_deliveries_total", "Posts of alerts that a receiver has taken.", posts.delivered, {{"receiver", name}});
    add("alert_failures_total", "Posts of alerts that have failed.", posts.failed, {{"receiver", name}});
  }
  add_route("", figures.without_route);
  for (const auto& [name, route] : figures.routes) add_route(name, route);
  for (const auto& [name, webhook] : figures.webhooks) {
    add("webhook_deliveries_total", "Posts that a receiver has taken.", webhook.delivered, {{"webhook", name}});
    add("webhook_failures_total", "Posts that have failed.", webhook.failed, {{"webhook", name}});
  }
  for (const auto& [signal, counts] : figures.otlp) {
    const Labels label{{"signal", signal}};
    add("otlp_requests_total", "Export requests, with the refused ones.", counts.requests, label);
    add("otlp_bytes_total", "The bodies of export requests, as they came.", counts.bytes, label);
    add("otlp_stored_total", "Spans, lines or metrics that are durable.", counts.stored, label);
    add("otlp_rejected_total", "Spans, lines or metrics that a partial success has left out.", counts.rejected, label);
    for (const auto& [reason, requests] : counts.refusals)
      add("otlp_refusals_total", "Export requests that got an error.", requests, {label[0], {"reason", reason}});
  }
  if (!figures.registry_listen.empty()) {
    add_route(kRegistryRoute, figures.registry);
    add("registry_transfers", "Uploads and downloads under way.", figures.transfers.active);
    add("registry_waiting_transfers", "Transfers that wait for their turn.", figures.transfers.waiting);
    add("registry_pushed_bytes_total", "Received bytes of blobs and manifests.", figures.transfers.bytes_in);
    add("registry_pulled_bytes_total", "Sent bytes of blobs and manifests.", figures.transfers.bytes_out);
    add("registry_collections_total", "Finished collections of garbage.", figures.collections);
  }
  if (const NatsFigures& nats = figures.nats; !nats.listen.empty()) {
    add("nats_connections", "Open connections of NATS' clients.", nats.connections);
    add("nats_subscriptions", "Their subscriptions, with those of workers.", nats.subscriptions);
    add("nats_workers", "Subscriptions that work on a queue.", nats.workers);
    add("nats_peers", "The other gateways that this one hears on the bus.", nats.peers);
    add("nats_received_total", "Messages that clients have published.", nats.received);
    add("nats_delivered_total", "Messages for clients, once for each subscription.", nats.delivered);
    add("nats_stored_total", "Messages that have become records.", nats.stored);
    add("nats_refusals_total", "Publishes and subscriptions that got a permissions violation.", nats.refusals);
    for (const auto& [cause, count] : nats.drops) add("nats_drops_total", "Lost messages.", count, {{"cause", cause}});
    for (const auto& [cause, count] : nats.closes)
      add("nats_closes_total", "Connections that the gateway has ended.", count, {{"cause", cause}});
  }
  std::map<std::string, int> problems;
  for (const Problem& problem : figures.problems) ++problems[problem.code];
  for (const auto& [code, count] : problems) add("problems", "Present problems.", count, {{"code", code}});
  std::map<std::pair<std::string, std::string>, bool> is_error_by_subject;
  for (const Problem& problem : figures.problems)
    is_error_by_subject[{problem.code, problem.about.empty() ? problem.subject() : problem.about}] |= problem.is_error;
  for (const auto& [key, is_error] : is_error_by_subject)
    add("problem", "1 for each present problem.", 1,
        {{"code", key.first}, {"subject", key.second}, {"severity", is_error ? "error" : "warning"}});
  return prometheus::TextSerializer().Serialize(families);
}

}  // namespace sluice::gateway
