// The real network for the fetching of issuers' keys. Nothing is set up before the first fetch.
// Thread safety: the loop's thread. Owner: KeyFetcher.
#pragma once

#include "broker/net/event_loop.h"
#include "broker/service/access/key_fetcher.h"

namespace sluice::broker {

FetchDocument fetch_documents_on(EventLoop& loop);

}  // namespace sluice::broker
