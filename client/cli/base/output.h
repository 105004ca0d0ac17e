// Standard output: only data, buffered. If the reader goes away (`| head`), that is not an
// error: closed() is true, and the verb ends quietly. Any other failed write is an error.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "client/agent/process/streams.h"

namespace sluice::cli {

using agent::write_whole;

class Output {
 public:
  ~Output() { flush(); }
  void write(std::string_view bytes) {
    buffer_ += bytes;
    if (buffer_.size() >= kFlushBytes) flush();
  }
  /// The buffer, for callers that build their output in it. Call written() afterwards.
  std::string& buffer() { return buffer_; }
  void written() {
    if (buffer_.size() >= kFlushBytes) flush();
  }
  void flush();
  /// Checks whether the reader has gone, without writing to it.
  void look();
  bool closed() const { return closed_; }
  /// errno of the failed write, or 0.
  int failure() const { return failure_; }
  bool usable() const { return !closed_ && failure_ == 0; }

 private:
  static constexpr std::size_t kFlushBytes = std::size_t{64} << 10;
  std::string buffer_;
  bool closed_ = false;
  int failure_ = 0;
};

/// The part that is cut from a column's cells if the table is too wide.
enum class Cut : std::uint8_t { nothing, end, middle };

/// A column of a table for people. `right` aligns it to the right, for figures.
struct Column {
  std::string heading;
  bool right = false;
  Cut cut = Cut::nothing;
  std::size_t least = 0;  ///< the column keeps at least this width, and that of its heading
};
/// `colour` makes the heading bold. If the table is wider than `most_columns`, columns are cut, the last one first.
std::string table(std::vector<Column> columns, std::vector<std::vector<std::string>> rows, bool colour,
                  std::size_t most_columns = SIZE_MAX);

}  // namespace sluice::cli
