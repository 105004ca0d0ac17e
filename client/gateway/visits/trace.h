// The trace context of a call (W3C Trace Context, level 1). Pure. Owner: a Visit.
#pragma once

#include <array>
#include <string_view>

#include "protocol/base/random.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {

class Trace {
 public:
  /// Takes the request's `traceparent` if that is valid, and makes one otherwise. Of these, the share `ratio` is sampled.
  Trace(const web::Fields& request, Random& random, double ratio = 1);

  std::string_view parent() const { return {text_.data(), text_.size()}; }
  std::string_view id() const { return parent().substr(3, 32); }
  bool is_callers() const { return is_callers_; }

 private:
  std::array<char, 55> text_{};
  bool is_callers_ = false;
};

}  // namespace sluice::gateway
