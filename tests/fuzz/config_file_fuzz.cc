// Fuzzes the files of `sluice config import`. The input is read in every format, and by its beginning.
#include <algorithm>
#include <cstdint>
#include <cstdlib>

#include "client/cli/config/config_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sluice;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  for (const std::string_view format : {"", "yaml", "json", "properties", "env", "consul"}) {
    const auto file = cli::parse_config_file(input, "settings", format);
    if (!file) {
      if (file.error().code != ErrorCode::invalid_argument || file.error().message.empty()) std::abort();
      continue;
    }
    // A write without a value would delete its key.
    for (const cli::ConfigDocument& document : file->documents)
      if (!std::ranges::all_of(document.writes, [](const ConfigWrite& write) { return write.value.has_value(); }))
        std::abort();
  }
  return 0;
}
