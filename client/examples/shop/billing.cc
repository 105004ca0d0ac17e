// Bills each order exactly once, and answers requests for prices. The prices are live settings.
//
// One transaction holds the invoice, both entries of the ledger, and the position in `shop.orders`.
// So the program may be killed at any moment, and the ledger still adds up to 0.
#include <sluice/sluice.h>

#include <iostream>
#include <nlohmann/json.hpp>

#include "record_span.h"

namespace {

using nlohmann::json;

sluice::Result<int> price_of(const sluice::Config& config, std::string_view item) {
  return config.get<int>("price." + std::string(item));
}

void answer_price(const sluice::Config& config, const sluice::Invocation& call) {
  const auto cents = price_of(config, call.body());
  if (!cents) return call.fail(404, "this item has no price");
  call.reply(std::to_string(*cents) + "\n");
}

/// `sluice service run --logs` keeps the line, and connects it with the trace.
void log_line(const shop::RecordSpan& span, const char* level, const std::string& message) {
  std::cout << json{{"level", level}, {"msg", message}, {"trace_id", span.trace_id()}} << '\n' << std::flush;
}

void bill(const sluice::Config& config, const shop::RecordSpan& span, const sluice::Record& record,
          sluice::Transaction& out) {
  const auto send = [&](std::string_view topic, std::string_view value) {
    out.send(topic, {.key = record.key, .value = value, .headers = {{sluice::kTraceparent, span.traceparent()}}});
  };
  // An order that can never succeed is set aside. Otherwise it would block its partition.
  const auto refuse = [&](const std::string& reason) {
    send("shop.refused", record.value.value_or(""));
    log_line(span, "warn", "refused an order: " + reason);
  };
  json order = json::parse(record.value.value_or(""), nullptr, false);
  if (!order.is_object() || !order["customer"].is_string() || !order["item"].is_string())
    return refuse("it names no customer or no item");
  const auto item = order["item"].get<std::string>();
  const auto cents = price_of(config, item);
  if (!cents) return refuse("there is no price for " + item);

  order["cents"] = *cents;
  send("shop.invoices", order.dump());
  send("shop.ledger", json{{"order", order["order"]}, {"account", "receivable"}, {"cents", *cents}}.dump());
  send("shop.ledger", json{{"order", order["order"]}, {"account", "sales"}, {"cents", -*cents}}.dump());
  log_line(span, "info", "billed " + std::to_string(*cents) + " cents for " + item);
}

int fail(const sluice::Error& error) {
  std::cerr << error << '\n';
  return 1;
}

}  // namespace

int main() try {
  const auto provider = shop::make_tracer_provider();  // its destructor sends the last spans
  const auto tracer = provider->GetTracer("billing");

  auto client = sluice::Client::connect({.brokers = sluice::Client::default_brokers(), .name = "billing"}).get();
  if (!client) return fail(client.error());
  const auto config = client->config("billing", {.keep_last_good = true}).get();
  if (!config) return fail(config.error());

  const auto on_request = [prices = *config](const sluice::Invocation& call) { answer_price(prices, call); };
  const auto responder = client->serve({.subject = "billing.price"}, on_request).get();
  if (!responder) return fail(responder.error());

  const auto on_order = [prices = *config, tracer](const sluice::Record& order, sluice::Transaction& out) {
    bill(prices, shop::RecordSpan(*tracer, "bill", order), order, out);
  };
  const auto processor = client->process({.topics = {"shop.orders"}, .group = "billing"}, on_order).get();
  if (!processor) return fail(processor.error());

  const auto ended = client->run();  // until SIGTERM
  return ended ? 0 : fail(ended.error());
} catch (const std::exception& error) {  // the libraries for JSON and for tracing can throw
  std::cerr << error.what() << '\n';
  return 1;
}
