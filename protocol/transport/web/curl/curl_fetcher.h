// The real Fetcher. It sends with libcurl, and through the proxies that the environment names (proxies.h).
// Invariants: it never blocks on the network. Two seconds after its last fetch it holds no descriptor and no timer.
// Thread safety: the loop's thread. It never outlives its loop. Owner: a program.
#pragma once

#include "protocol/transport/web/fetch.h"

namespace sluice::broker {
class EventLoop;
}

namespace sluice::web {

/// Each one has its own threads for look-ups. They run only during a look-up.
std::unique_ptr<Fetcher> make_curl_fetcher(broker::EventLoop& loop);

}  // namespace sluice::web
