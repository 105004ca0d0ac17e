// The claims of a token or a certificate, as texts by their paths. `{"a":{"b":[1,"x"]}}` has the values `1` and `x` at
// `a.b`. All claims lie in one string, because a gateway remembers many tokens. Owner: protocol/sasl. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::sasl {

class ClaimSet {
 public:
  /// Leaves out a path or a value with a zero byte.
  void add(std::string_view path, const std::vector<std::string>& values);

  /// The results are valid until this object changes or moves.
  std::vector<std::string_view> values(std::string_view path) const;
  /// nullopt: the claim is missing, or has several values.
  std::optional<std::string_view> text(std::string_view path) const;
  /// The words of `scope` and `scp`.
  std::vector<std::string_view> scopes() const;
  /// Whether the claim has this value. Each scope counts as a value of `scope` and of `scp`.
  bool has(std::string_view path, std::string_view value) const;

 private:
  std::string items_;  ///< each is `p` and a path, or `v` and a value of that path, and ends with a zero byte
};

}  // namespace sluice::sasl
