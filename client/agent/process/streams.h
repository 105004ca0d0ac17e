// Writes to the standard streams and to pipes. Any thread may call these.
#pragma once

#include <string_view>

namespace sluice::agent {

/// Writes all bytes, and waits if the descriptor is non-blocking. Returns 0, or errno.
int write_whole(int fd, std::string_view bytes);
/// Writes to stderr, without the secrets in the text. A failure is ignored: there is nowhere to report it.
void say(std::string_view text);

}  // namespace sluice::agent
