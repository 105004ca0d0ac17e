// The scalars of YAML 1.1, as Spring Boot 3 reads them. Dates stay text. Pure.
// Each function returns the text that Java prints for the value. nullopt: the scalar is not of that type.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sluice::cli {

std::optional<std::string> yaml_bool(std::string_view text);
/// `010` is 8, `0x1F` is 31, `1_000` is 1000, and `12:30` is 750.
std::optional<std::string> yaml_int(std::string_view text);
/// `1.10` is 1.1, and `1e7` is 1.0E7.
std::optional<std::string> yaml_float(std::string_view text);
/// Tries all types. Null is the empty text.
std::optional<std::string> yaml_typed(std::string_view text);

}  // namespace sluice::cli
