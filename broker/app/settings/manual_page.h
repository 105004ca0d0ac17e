// The manual page sluiced(8). The build makes it from the flags and settings
// themselves, so that it says what they do. The format is roff, as in Linux's man(7).
#pragma once

#include <string>
#include <vector>

namespace sluice::broker {

inline constexpr const char* kRecoverHelp =
    "restore from the archive, or make a single node of a stopped survivor or of an old data directory";

struct FlagHelp {
  std::string name;
  bool takes_value = false;
  std::string help;
};

/// Returns the whole page.
std::string manual_page(const std::vector<FlagHelp>& flags);

}  // namespace sluice::broker
