// A copy of the part of a request's body that has passed, so that a retry can send it again.
//
// Invariants: the copy is whole or gone. Thread safety: the loop's thread. Owner: one forwarded call.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "client/gateway/targets/budget.h"

namespace sluice::gateway {

class KeptBody {
 public:
  static constexpr std::size_t kMostBytes = 1U << 20;

  /// Without this call, only an empty body is whole.
  void begin(const Budget& budget) { share_.emplace(budget); }
  void add(std::string_view piece) {
    if (piece.empty()) return;
    if (!share_ || bytes_.size() + piece.size() > kMostBytes || !share_->take(piece.size())) return drop();
    bytes_ += piece;
  }
  void drop() {
    is_whole_ = false;
    share_.reset();
    std::string().swap(bytes_);
  }

  bool is_whole() const { return is_whole_; }
  std::string_view bytes() const { return bytes_; }

 private:
  std::optional<Budget::Share> share_;
  std::string bytes_;
  bool is_whole_ = true;
};

}  // namespace sluice::gateway
