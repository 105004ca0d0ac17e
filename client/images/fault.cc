#include "client/images/fault.h"

namespace sluice::images {

namespace {

ErrorCode code_of(Fault kind) {
  switch (kind) {
    case Fault::manifest_too_large: return ErrorCode::too_large;
    case Fault::name_unknown:
    case Fault::blob_unknown:
    case Fault::manifest_unknown: return ErrorCode::not_found;
    case Fault::tag_immutable: return ErrorCode::name_taken;
    case Fault::image_running:
    case Fault::manifest_in_use: return ErrorCode::in_use;
    default: return ErrorCode::invalid_argument;
  }
}

}  // namespace

Error fault(Fault kind, std::string message) {
  return {.code = code_of(kind), .message = std::move(message), .service_code = static_cast<std::int32_t>(kind)};
}

}  // namespace sluice::images
