#include "client/agent/process/streams.h"

#include <poll.h>
#include <unistd.h>

#include <cerrno>

#include "protocol/native/connection_line.h"

namespace sluice::agent {

int write_whole(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t more = write(fd, bytes.data(), bytes.size());
    if (more >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(more));
    } else if (errno == EAGAIN) {
      pollfd waited{fd, POLLOUT, 0};
      (void)poll(&waited, 1, -1);
    } else if (errno != EINTR) {
      return errno;
    }
  }
  return 0;
}

void say(std::string_view text) { (void)write_whole(STDERR_FILENO, native::without_secrets(text)); }

}  // namespace sluice::agent
