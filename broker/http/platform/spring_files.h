// The settings of a service as one file, as Spring's Config Server has it at /NAME-PROFILE.yml. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "protocol/base/error.h"

namespace sluice::broker {

/// Limits the settings of one file, and also the text that its placeholders add.
inline constexpr std::size_t kMostSpringFileBytes = 8U << 20;

using SpringValues = std::map<std::string, std::string>;

/// Replaces `${NAME}` and `${NAME:DEFAULT}`. Unknown names stay. Errors: invalid_argument, for a cycle or too much text.
Result<SpringValues> resolve_placeholders(const SpringValues& values, const SpringValues& known);

std::string spring_properties(const SpringValues& values);
/// The store has only text. These two leave out the quotes where a number or a truth value reads back as the same text.
std::string spring_yaml(const SpringValues& values);
std::string spring_json(const SpringValues& values);

}  // namespace sluice::broker
