// Reads and writes the JSON of rows. Only the sources of this folder include it. Pure.
#pragma once

#include <fmt/format.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "protocol/base/base64.h"
#include "protocol/base/error.h"

namespace sluice::broker {

using AuthJson = nlohmann::ordered_json;

inline constexpr std::int64_t kLatestAuthTime = std::int64_t{1} << 52;

inline std::string dump_auth(const AuthJson& json) {
  return json.dump(-1, ' ', false, AuthJson::error_handler_t::replace);
}

/// Reads the members of a row. An absent member keeps its default. The first wrong member becomes the error.
class AuthFields {
 public:
  explicit AuthFields(std::string_view value, std::size_t most_bytes = 8U << 10)
      : row(value.size() > most_bytes ? AuthJson() : AuthJson::parse(value, is_shallow, false)),
        most_bytes_(most_bytes) {}

  void require(bool holds, const char* name) {
    if (!holds && wrong_ == nullptr) wrong_ = name;
  }
  const AuthJson* member(const AuthJson& object, const char* name, bool (AuthJson::*has_type)() const noexcept) {
    const auto found = object.find(name);
    if (found == object.end()) return nullptr;
    require(((*found).*has_type)(), name);
    return wrong_ == nullptr ? &*found : nullptr;
  }
  void flag(const char* name, bool& into) {
    if (const AuthJson* found = member(row, name, &AuthJson::is_boolean)) into = found->get<bool>();
  }
  std::string text(const AuthJson& object, const char* name) {
    const AuthJson* found = member(object, name, &AuthJson::is_string);
    return found ? found->get<std::string>() : std::string();
  }
  std::string bytes(const AuthJson& object, const char* name, std::size_t least, std::size_t most) {
    std::string decoded = from_base64(text(object, name)).value_or(std::string(most + 1, 0));
    require(decoded.size() >= least && decoded.size() <= most, name);
    return decoded;
  }
  std::optional<std::int64_t> number(const AuthJson& object, const char* name) {
    const AuthJson* found = member(object, name, &AuthJson::is_number_unsigned);
    if (found == nullptr) return std::nullopt;
    require(found->get<std::uint64_t>() <= kLatestAuthTime, name);
    return found->get<std::int64_t>();
  }
  std::optional<double> rate(const char* name) {
    const AuthJson* found = member(row, name, &AuthJson::is_number);
    if (found == nullptr) return std::nullopt;
    require(std::isfinite(found->get<double>()) && found->get<double>() >= 1, name);
    return found->get<double>();
  }
  /// The member must be one of two words. Returns whether it is the second.
  bool either(const char* name, std::string_view first, std::string_view second) {
    const std::string word = text(row, name);
    require(word == first || word == second, name);
    return word == second;
  }
  template <class Row>
  base::Result<Row> result(Row decoded, std::string_view what) const {
    if (!row.is_object())
      return fail(Errc::invalid_argument,
                  fmt::format("the row of {} must be a JSON object of at most {} bytes", what, most_bytes_));
    if (wrong_ != nullptr)
      return fail(Errc::invalid_argument, fmt::format("the row of {} has no valid member '{}'", what, wrong_));
    return decoded;
  }
  template <class Row>
  base::Result<Row> result(Row decoded, std::string_view what, base::Result<void> (*check)(const Row&)) const {
    auto read = result(std::move(decoded), what);
    if (!read) return read;
    if (auto sound = check(*read); !sound) return fail(std::move(sound.error()));
    return read;
  }

  const AuthJson row;

 private:
  /// An object that grows copies its members by recursion. So deep ones are left out.
  static bool is_shallow(int depth, AuthJson::parse_event_t, AuthJson&) { return depth <= 8; }

  const std::size_t most_bytes_;
  const char* wrong_ = nullptr;
};

}  // namespace sluice::broker
