// Sizes in bytes, as people read them. Pure.
#pragma once

#include <cstdint>
#include <string>

namespace sluice {

/// `512 B`, `3.4 MiB`
std::string size_text(std::uint64_t bytes);

}  // namespace sluice
