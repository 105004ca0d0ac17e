#include "client/gateway/otlp/protocol.h"

#include <fmt/format.h>

#include "client/gateway/base/json_text.h"
#include "client/gateway/exports/wire.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/transport/web/grpc_frame.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway::otlp {
namespace {

constexpr std::string_view kProtobufType = "application/x-protobuf", kJsonType = "application/json",
                           kGrpcType = "application/grpc";

constexpr Refusal kFromPage{403, "wrong_origin",
                            "A web page may not send telemetry here. Other programs send no Origin."},
    kNoSignal{404, "no_route", "This port serves /v1/traces, /v1/logs and /v1/metrics, and the same three over gRPC."},
    kNoPost{405, "wrong_method", "Send an export request with POST."},
    kWrongType{415, "wrong_type",
               "The paths below /v1 take application/x-protobuf and application/json. gRPC has its own paths, and "
               "needs HTTP/2."},
    kMetricsInJson{415, "wrong_type",
                   "Metrics must come in Protobuf. Set OTEL_EXPORTER_OTLP_METRICS_PROTOCOL=http/protobuf."},
    kWrongPacking{415, "wrong_type", "Pack the body with gzip, deflate or zstd, or not at all."};

std::optional<Encoding> encoding_of(const web::Head& request) {
  std::string_view field = request.fields.get("content-type").value_or("");
  const std::string type = lower_cased(web::take_item(field, ';'));
  if (type == kProtobufType) return Encoding::protobuf;
  if (type == kJsonType) return Encoding::json;
  if ((type == kGrpcType || type == "application/grpc+proto") && request.version == web::Version::http2)
    return Encoding::grpc;
  return std::nullopt;
}

std::optional<Packing> packing_named(std::string_view name) {
  if (name.empty() || same_word(name, "identity")) return Packing::none;
  if (same_word(name, "gzip")) return Packing::gzip;
  if (same_word(name, "deflate")) return Packing::deflate;
  if (same_word(name, "zstd")) return Packing::zstd;
  return std::nullopt;
}

/// Exporters try again after DEADLINE_EXCEEDED and UNAVAILABLE.
int grpc_code_of(int status) {
  constexpr int kInvalidArgument = 3, kDeadlineExceeded = 4, kPermissionDenied = 7, kResourceExhausted = 8,
                kUnimplemented = 12, kUnavailable = 14, kUnauthenticated = 16;
  switch (status) {
    case 401: return kUnauthenticated;
    case 403: return kPermissionDenied;
    case 404:
    case 405:
    case 415: return kUnimplemented;
    case 408: return kDeadlineExceeded;
    case 413:
    case 431: return kResourceExhausted;
    case 503: return kUnavailable;
    default: return kInvalidArgument;
  }
}

web::Fields fields_for(Encoding encoding) {
  if (encoding == Encoding::grpc)
    return {{"Content-Type", kGrpcType}, {"grpc-accept-encoding", "identity,gzip,deflate,zstd"}};
  return {{"Content-Type", encoding == Encoding::json ? kJsonType : kProtobufType},
          {"X-Content-Type-Options", "nosniff"}};
}

std::string json_of(std::string_view text) {
  std::string json;
  append_json_text(json, text);
  return json;
}

/// A partial success and a google.rpc.Status both have these two fields.
std::string number_and_text(std::uint64_t number, std::string_view text) {
  std::string message;
  protozero::pbf_writer(message).add_uint64(1, number);
  return message + field_of(2, to_utf8(text));
}

}  // namespace

std::optional<Signal> signal_of(const web::Head& request) {
  const std::string_view path = request.path();
  for (const SignalNames& names : kSignals)
    if (path == names.method || (path.starts_with("/v1/") && path.substr(4) == names.word)) return names.signal;
  return std::nullopt;
}

tl::expected<Form, Refusal> form_of(const web::Head& request) {
  if (request.fields.get("origin")) return tl::unexpected(kFromPage);
  const std::optional<Signal> signal = signal_of(request);
  if (!signal) return tl::unexpected(kNoSignal);
  if (request.method != "POST") return tl::unexpected(kNoPost);
  const std::optional<Encoding> encoding = encoding_of(request);
  const bool is_grpc = encoding == Encoding::grpc;
  if (!encoding || is_grpc != (request.path() == names_of(*signal).method)) return tl::unexpected(kWrongType);
  if (signal == Signal::metrics && encoding == Encoding::json) return tl::unexpected(kMetricsInJson);
  const auto packing = packing_named(request.fields.get(is_grpc ? "grpc-encoding" : "content-encoding").value_or(""));
  if (!packing) return tl::unexpected(kWrongPacking);
  return Form{*signal, *encoding, *packing};
}

void answer_success(web::Exchange& exchange, Form form, const Rejections& rejections) {
  const web::Fields fields = fields_for(form.encoding);
  const bool is_whole = rejections.reasons.empty();
  if (form.encoding == Encoding::json)
    return exchange.reply(
        200, fields,
        is_whole ? "{}"
                 : fmt::format(R"({{"partialSuccess":{{"{}":"{}","errorMessage":{}}}}})",
                               names_of(form.signal).rejected, rejections.items, json_of(rejections.reasons)));
  const std::string message = is_whole ? "" : field_of(1, number_and_text(rejections.items, rejections.reasons));
  if (form.encoding == Encoding::protobuf) return exchange.reply(200, fields, message);
  exchange.answer(200, fields, std::nullopt);
  exchange.write(web::grpc_prefix(message), false);
  exchange.write_last(message, {{"grpc-status", "0"}});
}

void answer_refusal(web::Exchange& exchange, const Refusal& refusal) {
  const Encoding encoding = encoding_of(exchange.request()).value_or(Encoding::json);
  const int code = grpc_code_of(refusal.status);
  web::Fields fields = fields_for(encoding);
  if (encoding == Encoding::grpc) {
    fields.add("grpc-status", std::to_string(code));
    fields.add("grpc-message",
               web::percent_encoded(refusal.detail, [](unsigned char c) { return c < ' ' || c > '~' || c == '%'; }));
    return exchange.reply(200, fields, {});
  }
  if (refusal.status == 401) fields.add("WWW-Authenticate", "Bearer realm=\"sluice\"");
  if (refusal.status == 405) fields.add("Allow", "POST");
  if (refusal.status == 503) fields.add("Retry-After", "1");
  exchange.reply(refusal.status, fields,
                 encoding == Encoding::json
                     ? fmt::format("{{\"code\":{},\"message\":{}}}\n", code, json_of(refusal.detail))
                     : number_and_text(static_cast<std::uint64_t>(code), refusal.detail));
}

}  // namespace sluice::gateway::otlp
