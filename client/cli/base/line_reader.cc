#include "client/cli/base/line_reader.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "client/cli/base/typed_input.h"

namespace sluice::cli {

namespace {
constexpr std::size_t kRead = std::size_t{64} << 10;
constexpr int kIdleMs = 200;
}  // namespace

LineReader::Got LineReader::next() {
  while (true) {
    const std::size_t feed =
        delimiter_.size() == 1 ? buffer_.find(delimiter_.front(), scanned_) : buffer_.find(delimiter_, scanned_);
    if (feed != std::string::npos) {
      line_ = std::string_view(buffer_).substr(at_, feed - at_);
      at_ = scanned_ = feed + delimiter_.size();
      ++number_;
      return line_.size() > most_ ? Got::too_long : Got::line;
    }
    // The rest of a delimiter may still come.
    scanned_ = buffer_.size() - (ended_ ? 0 : std::min(buffer_.size() - at_, delimiter_.size() - 1));
    if (scanned_ - at_ > most_) {
      ++number_;
      return Got::too_long;
    }
    if (ended_) {
      line_ = std::string_view(buffer_).substr(at_);
      // An editor adds a line feed after the last delimiter.
      if (line_.empty() || line_ == "\n" || line_ == "\r\n") return Got::end;
      at_ = buffer_.size();
      ++number_;
      return Got::line;
    }
    if (const Got got = fill(); got != Got::line) return got;
  }
}

LineReader::Got LineReader::fill() {
  buffer_.erase(0, at_);
  scanned_ -= at_;
  at_ = 0;
  while (true) {
    pollfd waited[] = {{fd_, POLLIN, 0}, {interrupt_fd_, POLLIN, 0}};
    if (poll(waited, 2, goes_on_ ? kIdleMs : -1) < 0 && errno != EINTR) {
      failure_ = errno;
      return Got::failed;
    }
    if (waited[1].revents != 0) return Got::interrupted;
    if (waited[0].revents == 0) {
      if (goes_on_ && !goes_on_()) return Got::stopped;
      continue;
    }
    // For long lines, read larger and larger pieces.
    const std::size_t before = buffer_.size();
    buffer_.resize(before + std::clamp(before, kRead, std::size_t{1} << 20));
    const ssize_t got = read(fd_, buffer_.data() + before, buffer_.size() - before);
    buffer_.resize(before + static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    if (got > 0) return refuses_cut_line(fd_, std::string_view(buffer_).substr(before)) ? Got::cut : Got::line;
    if (got == 0) {
      ended_ = true;
      return Got::line;
    }
    if (errno == EINTR || errno == EAGAIN) continue;
    failure_ = errno;
    return Got::failed;
  }
}

}  // namespace sluice::cli
