// The standard error of verbs that run programs. These can fill it, and its reader can hang. These calls then give up, so that the
// verb can still end in order. Any thread may call them.
#pragma once

#include <functional>
#include <string_view>

namespace sluice::agent {

/// Waits for the reader until `gives_up` returns true. It then drops the rest.
void write_errors(std::string_view bytes, const std::function<bool()>& gives_up);
/// Like Notes::note(), but it waits at most a second.
void note_briefly(std::string_view text);

}  // namespace sluice::agent
