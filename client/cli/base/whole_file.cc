#include "client/cli/base/whole_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "client/cli/base/errors.h"
#include "client/cli/base/typed_input.h"
#include "protocol/base/size_text.h"

namespace sluice::cli {

Result<std::string> read_whole_file(const std::string& path, std::size_t most_bytes) {
  const int fd = path == "-" ? STDIN_FILENO : ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return invalid_argument(std::strerror(errno));
  std::string text;
  std::array<char, 64U << 10> buffer{};
  ssize_t got = 0;
  bool is_cut = false;
  while (!is_cut && text.size() <= most_bytes && (got = ::read(fd, buffer.data(), buffer.size())) > 0) {
    const std::string_view piece(buffer.data(), static_cast<std::size_t>(got));
    is_cut = refuses_cut_line(fd, piece);
    text += piece;
  }
  const int why = errno;
  if (fd != STDIN_FILENO) ::close(fd);
  if (is_cut) return invalid_argument(std::string(kCutLine));
  if (got != 0) return invalid_argument(got < 0 ? std::strerror(why) : "it is larger than " + size_text(most_bytes));
  return text;
}

}  // namespace sluice::cli
