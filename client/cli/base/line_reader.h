// Reads the lines of a file or a pipe as bytes. A line may contain any byte except its delimiter, NUL
// included. The last line needs no delimiter. It needs memory for the longest line, which has a limit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace sluice::cli {

class LineReader {
 public:
  /// `cut`: a terminal has dropped the end of the line.
  enum class Got : std::uint8_t { line, end, interrupted, stopped, too_long, cut, failed };

  /// Reads `fd`, and does not close it. `interrupt_fd` (-1: none) ends the reading as soon as it is readable. While
  /// there is no input, `goes_on` is called a few times a second. If it returns false, the result is `stopped`.
  LineReader(int fd, int interrupt_fd, std::size_t most_bytes, std::function<bool()> goes_on = {},
             std::string delimiter = "\n")
      : fd_(fd),
        interrupt_fd_(interrupt_fd),
        most_(most_bytes),
        goes_on_(std::move(goes_on)),
        delimiter_(std::move(delimiter)) {}

  Got next();
  /// The line of the last next(). It is valid until the following next().
  std::string_view line() const { return line_; }
  std::uint64_t number() const { return number_; }  ///< of that line, from 1
  bool has_unfinished_line() const { return at_ != buffer_.size(); }
  /// errno after `failed`.
  int failure() const { return failure_; }

 private:
  Got fill();

  const int fd_, interrupt_fd_;
  const std::size_t most_;
  const std::function<bool()> goes_on_;
  const std::string delimiter_;
  std::string buffer_;
  std::size_t at_ = 0;       ///< start of the next line
  std::size_t scanned_ = 0;  ///< no delimiter begins before this position
  bool ended_ = false;
  std::string_view line_;
  std::uint64_t number_ = 0;
  int failure_ = 0;
};

}  // namespace sluice::cli
