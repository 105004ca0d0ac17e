#include "client/cli/base/typed_input.h"

#include <fmt/format.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>

#include "client/cli/base/whole_file.h"

namespace sluice::cli {
namespace {

void note_if_like_file(const Session& session, const std::string& value) {
  const bool has_at = value.starts_with('@');
  const std::string path = value.substr(has_at ? 1 : 0);
  if (path == "-" || (has_at && ::access(path.c_str(), F_OK) == 0))
    session.note(fmt::format("the text '{}' is the value; --file {} reads {}", visible(value), visible(path),
                             path == "-" ? "standard input" : "the file"));
}

}  // namespace

bool refuses_cut_line(int fd, std::string_view piece) {
  constexpr std::size_t kMostTypedBytes = 4095;
  if (piece.ends_with('\n')) piece.remove_suffix(1);
  termios mode{};
  if (piece.size() != kMostTypedBytes || ::tcgetattr(fd, &mode) != 0 || (mode.c_lflag & ICANON) == 0) return false;
  ::tcflush(fd, TCIFLUSH);
  return true;
}

int read_value(const Session& session, const std::optional<std::string>& file, std::optional<std::string>& value) {
  constexpr std::size_t kMostBytes = 64U << 20;
  if (value && file) return session.misused("VALUE and --file exclude each other", "give one of them");
  if (value) note_if_like_file(session, *value);
  if (!file) return kDone;
  auto bytes = read_whole_file(*file, kMostBytes);
  if (!bytes)
    return session.complain(fmt::format("cannot read {}: {}", visible(*file), bytes.error().message),
                            "name a file, or - for standard input");
  value = std::move(*bytes);
  return kDone;
}

std::optional<Header> header_of(const Session& session, std::string_view text) {
  const std::string_view name = text.substr(0, text.find('='));
  const std::size_t colon = name.find(':');
  if (colon != 0 && name.find(' ', colon) != std::string_view::npos)
    return Header{text.substr(0, colon), text.substr(std::min(text.find_first_not_of(' ', colon + 1), text.size()))};
  if (name.empty() || name == text) {
    session.misused(fmt::format("--header takes NAME=VALUE, not '{}'", text), "for example --header source=cron");
    return std::nullopt;
  }
  // The text behind the colon may be a secret, so the note leaves it out.
  if (colon != std::string_view::npos)
    session.note(fmt::format("the name of the header '{}:...' ends at the first =, and not at the colon",
                             visible(name.substr(0, colon))));
  return Header{name, text.substr(name.size() + 1)};
}

}  // namespace sluice::cli
