// The simulator's Fetcher. libcurl needs real sockets, so this one sends with the client that forwards calls.
// Thread safety: one thread. Owner: Site, or a GatewayMachine.
#pragma once

#include "protocol/transport/web/client.h"
#include "protocol/transport/web/fetch.h"

namespace sluice::web {

class PoolFetcher final : public Fetcher {
 public:
  explicit PoolFetcher(Pool& pool) : pool_(pool) {}
  Clock& clock() override { return pool_.clock(); }
  FetchHandle fetch(FetchRequest request, FetchDone done) override;

 private:
  Pool& pool_;
};

}  // namespace sluice::web
