// The real network for the fetching of issuers' keys. Nothing is set up before the first fetch.
// Thread safety: the loop's thread. Owner: KeyFetcher.
#pragma once

#include "broker/service/access/key_fetcher.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

FetchDocument fetch_documents_on(EventLoop& loop);

}  // namespace sluice::broker
