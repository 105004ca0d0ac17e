// The manual page sluiced(8). The build makes it from the flags and settings
// themselves, so that it says what they do. The format is roff, as in Linux's man(7).
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace sluice::broker {

/// `app` has all flags. Returns the whole page.
std::string manual_page(const CLI::App& app);

}  // namespace sluice::broker
