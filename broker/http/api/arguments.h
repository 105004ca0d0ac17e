// The arguments of one call: the parameters of a GET, or the members of a POST's JSON object.
//
// A handler reads all that it knows, and then asks for check(). So a misspelt name is refused, and never ignored: a
// change must not be made because `plan` had a typing error. Pure.
#pragma once

#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "broker/http/request.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

class Arguments {
 public:
  explicit Arguments(const HttpRequest& request);
  ~Arguments();

  // If an argument is wrong, these return some value, and check() fails.
  std::string text(std::string_view name);
  std::optional<std::string> optional_text(std::string_view name);
  /// The first choice is the default.
  std::string_view choice(std::string_view name, std::span<const std::string_view> choices);
  bool flag(std::string_view name);
  /// Looks at a flag without making it known, so check() refuses it unless the handler reads it.
  bool has_flag(std::string_view name) const;
  std::int64_t number(std::string_view name, std::int64_t least = 0, std::int64_t most = INT64_MAX);
  std::optional<std::int64_t> optional_number(std::string_view name, std::int64_t least = 0,
                                              std::int64_t most = INT64_MAX);
  std::optional<std::int32_t> partition(std::string_view name = "partition");
  /// Milliseconds since 1970, or a time in UTC such as 2026-12-22T12:00Z.
  std::optional<std::int64_t> time(std::string_view name);
  /// NAME or NAME_base64. With `required`, null has to be written out.
  std::optional<std::string> bytes(std::string_view name, bool required = false);
  std::vector<RecordHeader> headers();
  /// A list of texts, which is required.
  std::vector<std::string> texts(std::string_view name);
  /// An object of texts, numbers and nulls.
  std::map<std::string, std::optional<std::string>> settings();

  void refuse(std::string why);
  /// Errors: invalid_argument.
  Result<void> check() const;

 private:
  const nlohmann::json* find(std::string_view name);
  std::optional<std::string> bytes_in(const nlohmann::json& object, const std::string& name);

  std::unique_ptr<nlohmann::json> given_;
  std::set<std::string, std::less<>> known_;
  std::optional<Error> error_;
};

}  // namespace sluice::broker
