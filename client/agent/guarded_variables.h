// The variables that a setting must not set, because its author could then run code with the program's login. Pure.
//
// The list has the loaders, shells, runtimes and tools in common use. It can't know what a program does with its own
// settings. Names match in any letter case, as they do in npm, Spring and .NET.
#pragma once

#include <cstdint>
#include <string_view>

namespace sluice::agent {

enum class VariablePower : std::uint8_t {
  none,
  takes_over,          ///< it loads code, or changes the program's login or the servers that it trusts
  names_proxy,         ///< the proxy reads all calls in plaintext
  names_login_target,  ///< that server gets a login from another variable
};

VariablePower power_of_variable(std::string_view name, std::string_view value);

}  // namespace sluice::agent
