#include "client/agent/capture/entry_cutter.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "client/agent/capture/text_marks.h"

namespace sluice::agent {
namespace {

bool is_indented(std::string_view line) { return line.starts_with(' ') || line.starts_with('\t'); }

bool names_goroutine(std::string_view line) { return line.starts_with("goroutine ") && line.ends_with("]:"); }

/// Go's runtime indents only the place of each call.
bool continues_panic(std::string_view line) {
  const bool is_call = line.ends_with(')') && line.find('(') < line.find(' ');
  return is_call || line.empty() || line.starts_with("[signal ") || line.starts_with("created by ") ||
         line == "runtime stack:" || line.ends_with(" frames elided...");
}

}  // namespace

void EntryCutter::add(std::string_view bytes, Time now, std::int64_t wall_ns) {
  now_ = now;
  wall_ns_ = wall_ns;
  while (!bytes.empty()) {
    const std::size_t size = std::min(bytes.find('\n'), bytes.size());
    const std::size_t kept = std::min(size, kMostBytes + 1 - line_.size());  // one more, for a CR
    line_ += bytes.substr(0, kept);
    // A progress bar overwrites one line for ever. Its older states become an entry, so that its end is not cut.
    if (const std::size_t last = cut_bytes_ == 0 && kept < size ? line_.rfind('\r') : std::string::npos;
        last != std::string::npos) {
      std::string newest = line_.substr(last + 1);
      line_.resize(last);
      end_line();
      line_ = std::move(newest);
      bytes.remove_prefix(kept);
      continue;
    }
    cut_bytes_ += size - kept;
    if (size == bytes.size()) return;
    bytes.remove_prefix(size + 1);
    end_line();
  }
}

void EntryCutter::end_line() {
  if (cut_bytes_ == 0 && line_.ends_with('\r')) line_.pop_back();
  if (line_.size() > kMostBytes) {
    std::size_t size = kMostBytes;
    while (size > kMostBytes - 3 && (static_cast<unsigned char>(line_[size]) & 0xC0U) == 0x80) --size;
    line_.replace(size, std::string::npos,
                  fmt::format(" [cut: {} more bytes]", std::exchange(cut_bytes_, 0) + line_.size() - size));
  }
  const bool joins = continues_entry();
  in_traceback_ = line_ == kTraceback || (joins && in_traceback_ && is_indented(line_));
  in_panic_ = (joins && in_panic_) || line_.starts_with("panic: ") || line_.starts_with("fatal error: ") ||
              names_goroutine(line_);
  if (joins) {
    held_.text.append("\n").append(line_);
  } else {
    release();
    held_.text.swap(line_);
    held_.time_ns = wall_ns_;
    began_ = now_;
  }
  due_ = std::min(now_ + kJoinWithin, began_ + kLongestJoin);
  line_.clear();
}

bool EntryCutter::continues_entry() const {
  if (!due_ || held_.text.size() + line_.size() >= kMostBytes) return false;
  if (held_.text.starts_with('{') && held_.text.ends_with('}')) return false;  // it would be JSON no longer
  if (names_goroutine(line_) || (in_panic_ && continues_panic(line_))) return true;
  return (is_indented(line_) && !has_padded_level(line_)) || in_traceback_ || line_.starts_with("Caused by: ");
}

void EntryCutter::release() {
  if (std::exchange(due_, std::nullopt)) take_(held_);
}

void EntryCutter::finish() {
  if (!line_.empty()) end_line();
  release();
}

}  // namespace sluice::agent
