// Input that a person has typed, and that may not be what was meant.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "client/cli/base/session.h"

namespace sluice::cli {

inline constexpr std::string_view kCutLine = "a terminal cuts a line after 4,095 bytes";
/// Whether one read() of a terminal has returned a line of the greatest length. Linux drops the rest of such a line without an
/// error. If so, this function discards the waiting input, which the shell would otherwise run.
bool refuses_cut_line(int fd, std::string_view piece);

/// Puts the bytes of `file` into `value`, for a verb that takes an argument or --file. It notes that an argument such as `-` or
/// `@FILE` stays text, since other tools read a file there. Returns an exit status.
int read_value(const Session& session, const std::optional<std::string>& file, std::optional<std::string>& value);

/// Reads NAME=VALUE, or `NAME: VALUE` as curl has it. Returns views into `text`. If the text is wrong, it reports the
/// reason and returns nothing.
std::optional<Header> header_of(const Session& session, std::string_view text);

}  // namespace sluice::cli
