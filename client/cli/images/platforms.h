// Reads the platforms of an image from its index, or from its config. Owner: `sluice image describe`.
#pragma once

#include "client/cli/images/images.h"

namespace sluice::cli {

/// Returns texts such as `linux/arm64/v8`. An artifact has none. It needs the right to read the bucket's data.
Result<std::vector<std::string>> platforms_of(const Bucket& bucket, const std::string& digest);

}  // namespace sluice::cli
