// Serves the gRPC method StreamAggregatedResources on protocol/transport/web. Each call has its own AdsStream.
//
// Invariants: a peer that does not read gets only the newest state, when it reads again.
// Thread safety: the loop's thread. Owner: the XdsServer. The endpoint outlives the web::Server.
#pragma once

#include <functional>

#include "client/agent/xds/ads_stream.h"
#include "protocol/transport/web/server/exchange.h"

namespace sluice::agent::xds {

class AdsEndpoint final : public web::Handler {
 public:
  struct Events {
    std::function<void(const std::string&)> rejected;  ///< as AdsStream::take()
    std::function<void(const std::string&)> broken;    ///< why the endpoint has ended a call
    std::function<void()> stirred;                     ///< the owner must call respond() soon, but not inside this call
  };

  AdsEndpoint(const ResourceSource& source, Events events) : source_(source), events_(std::move(events)) {}

  /// As in AdsStream, for all calls.
  void outdate();
  void respond();
  std::vector<const AdsStream*> streams() const;

  void serve(web::Exchange& exchange) override;
  void refuse(web::Exchange& exchange, int status, std::string_view why) override;

 private:
  class Call;

  const ResourceSource& source_;
  const Events events_;
  std::set<Call*> calls_;
};

}  // namespace sluice::agent::xds
