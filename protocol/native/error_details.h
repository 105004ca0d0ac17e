// The cause, the subject and the missing right of an error on the wire.
#pragma once

#include <memory>

#include "protocol/base/error.h"

namespace sluice::native {
namespace pb {
class Error;
}

void fill_detail(pb::Error& into, const base::ErrorDetail& detail);

/// Returns null if the error has no details. Nodes up to release 0.3.0 send only a message, and this is the one place
/// that reads its words.
std::shared_ptr<const base::ErrorDetail> detail_of(const pb::Error& told);

}  // namespace sluice::native
