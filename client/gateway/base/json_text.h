// Writes a text as JSON, without a document. Each call has a record in the access log, so this must be quick.
// Pure. Owner: client/gateway.
#pragma once

#include <string>
#include <string_view>

namespace sluice::gateway {

/// Appends the text in quotes. A byte that is not UTF-8 counts as Latin-1.
void append_json_text(std::string& into, std::string_view text);

}  // namespace sluice::gateway
