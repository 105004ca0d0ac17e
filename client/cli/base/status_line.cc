#include "client/cli/base/status_line.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>

#include "client/cli/base/terminal.h"

namespace sluice::cli {

bool terminal_is_dumb() {
  const char* term = std::getenv("TERM");
  return term && std::string_view(term) == "dumb";
}

void overwrite_line(std::string_view text) {
  // A character in the last column may scroll.
  if (winsize size{}; ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 1)
    text = text.substr(0, size.ws_col - std::size_t{1});
  say(std::string("\r\x1b[K").append(text));
}

}  // namespace sluice::cli
