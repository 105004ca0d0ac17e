// The last line of the terminal behind stderr, which progress overwrites. Owner: the thread that shows progress.
#pragma once

#include <string_view>

namespace sluice::cli {

/// Whether TERM says that the terminal has no colours, and can't overwrite a line.
bool terminal_is_dumb();
/// Replaces the line by this ASCII text, which is cut to the terminal's width.
void overwrite_line(std::string_view text);

}  // namespace sluice::cli
