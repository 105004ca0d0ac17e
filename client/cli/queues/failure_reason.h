// Makes the reason of a failed job from the end of its program's standard error. Pure.
#pragma once

#include <string>
#include <string_view>

namespace sluice::cli {

class FailureReason {
 public:
  /// Takes the next piece of standard error. It keeps a few kilobytes.
  void add(std::string_view bytes);
  /// The last lines, as UTF-8 that a queue keeps whole. It names the status after a signal, or if there are no lines.
  std::string text(int status) const;

 private:
  std::string tail_;
};

}  // namespace sluice::cli
