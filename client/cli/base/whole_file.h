// Reads a file or a pipe at once.
#pragma once

#include <sluice/error.h>

#include <cstddef>
#include <string>

namespace sluice::cli {

/// `-` is standard input. Errors: invalid_argument, with the reason and without the path.
Result<std::string> read_whole_file(const std::string& path, std::size_t most_bytes);

}  // namespace sluice::cli
