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
  /// `names` are those of an object's members. It leaves out each text with a zero byte.
  void add(std::string_view path, const std::vector<std::string>& values, const std::vector<std::string>& names = {});

  /// The results are valid until this object changes or moves.
  std::vector<std::string_view> values(std::string_view path) const { return items_at(path, false); }
  /// nullopt: the claim is missing, or has several values.
  std::optional<std::string_view> text(std::string_view path) const;
  /// The words of `scope` and `scp`.
  std::vector<std::string_view> scopes() const;
  /// Whether the claim has this value, or a member of this name. Each scope counts as a value of `scope` and of `scp`.
  bool has(std::string_view path, std::string_view value) const;

 private:
  std::vector<std::string_view> items_at(std::string_view path, bool with_names) const;

  /// Each is `p` and a path, or `v` and a value or `n` and a name at that path. It ends with a zero byte.
  std::string items_;
};

}  // namespace sluice::sasl
