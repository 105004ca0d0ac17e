#include "client/agent/xds/ads_endpoint.h"

namespace sluice::agent::xds {
namespace {

constexpr std::string_view kAdsMethod =
    "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources";
constexpr std::string_view kGrpcOk = "0", kGrpcInvalidArgument = "3", kGrpcUnimplemented = "12";
constexpr web::Field kGrpcContent{"content-type", "application/grpc"};

}  // namespace

class AdsEndpoint::Call final : public web::Task {
 public:
  Call(AdsEndpoint& endpoint, web::Exchange& exchange) : endpoint_(endpoint), exchange_(exchange) {
    endpoint_.calls_.insert(this);
    exchange_.answer(200, {kGrpcContent}, std::nullopt);
    read();
  }
  ~Call() override { leave(); }

  void respond() {
    if (exchange_.is_full()) return exchange_.when_drained([this] { endpoint_.events_.stirred(); });
    for (const AdsResponse& response : stream.respond(endpoint_.source_)) exchange_.write(framed(response), false);
  }

  AdsStream stream;

 private:
  void read() {
    exchange_.pull([this](const base::Result<web::Piece>& piece) { piece ? take(*piece) : exchange_.abort(); });
  }

  void take(web::Piece piece) {
    auto requests = reader_.add(piece.bytes);
    if (!requests) {
      endpoint_.events_.broken(requests.error().message);
      return end({{"grpc-status", kGrpcInvalidArgument}, {"grpc-message", requests.error().message}});
    }
    for (AdsRequest& request : *requests)
      if (const auto rejection = stream.take(std::move(request))) endpoint_.events_.rejected(*rejection);
    endpoint_.events_.stirred();
    if (!piece.last) return read();
    respond();
    end({{"grpc-status", kGrpcOk}});
  }

  void end(const web::Fields& trailers) {
    exchange_.write_last({}, trailers);
    leave();
  }

  void leave() {
    if (endpoint_.calls_.erase(this) > 0) endpoint_.events_.stirred();
  }

  AdsEndpoint& endpoint_;
  web::Exchange& exchange_;
  AdsReader reader_;
};

void AdsEndpoint::outdate() {
  for (Call* call : calls_) call->stream.outdate();
}

void AdsEndpoint::respond() {
  for (Call* call : calls_) call->respond();
}

std::vector<const AdsStream*> AdsEndpoint::streams() const {
  std::vector<const AdsStream*> all;
  for (const Call* call : calls_) all.push_back(&call->stream);
  return all;
}

void AdsEndpoint::serve(web::Exchange& exchange) {
  constexpr std::string_view kOnlyMethod = "this socket serves only StreamAggregatedResources of xDS v3, over gRPC";
  if (exchange.request().version != web::Version::http2) return refuse(exchange, 505, kOnlyMethod);
  if (exchange.request().path() != kAdsMethod)
    return exchange.reply(200, {kGrpcContent, {"grpc-status", kGrpcUnimplemented}, {"grpc-message", kOnlyMethod}}, {});
  exchange.keep(std::make_unique<Call>(*this, exchange));
}

void AdsEndpoint::refuse(web::Exchange& exchange, int status, std::string_view why) {
  exchange.reply(status, {{"content-type", "text/plain"}}, std::string(why) + "\n");
}

}  // namespace sluice::agent::xds
