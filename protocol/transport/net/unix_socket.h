// Unix sockets behind the Stream and Listener seams. Their streams are local(), and behave as those of tcp.h.
// A socket's address holds only 107 bytes, so longer paths are reached through /proc/self/fd.
// Thread safety: the loop's thread. Owner: protocol/transport/net.
#pragma once

#include <memory>
#include <string>

#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

/// With `by_mode`, a listener also takes the users whom a later chmod() admits. They are not owner().
enum class UnixPeers { owners, by_mode };

/// Listens on the file `name` in `directory`, with mode 0600. A socket file of that name is replaced, so the caller
/// must hold the directory's lock. The listener removes the file at its end. It closes connections of anybody but
/// root and the directory's owner; the others are owner(). Their peer() is `unix:` and the process id.
/// Errors: in_use (the name belongs to a file that is no socket), io_error.
Result<std::unique_ptr<Listener>> listen_unix(EventLoop& loop, const std::string& directory, const std::string& name,
                                              UnixPeers peers = UnixPeers::owners);

/// Connects to the socket file at `path`, and otherwise works as connect_tcp().
/// Errors: not_found (there is no such file, or nobody listens), config (no permission), busy, io_error.
UniqueFunction<void()> connect_unix(EventLoop& loop, const std::string& path,
                                    UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done);

}  // namespace sluice::broker
