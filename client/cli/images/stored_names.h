// The names of buckets, objects, repositories and images, for the completion of shells.
// Owner: the completion.
#pragma once

#include <sluice/client.h>

#include "client/cli/base/command.h"

namespace sluice::cli {

/// A name that ends with `/` or `:` is only a beginning. An error gives no names.
std::vector<std::string> stored_names(const Client& client, Completes kind, const std::string& typed);

}  // namespace sluice::cli
