#include "client/cli/base/own_rights.h"

#include <sluice/auth.h>

#include "broker/core/access/rows.h"

namespace sluice::cli {

bool may_read_everything(const Admin& admin, std::chrono::milliseconds timeout) {
  const auto status = admin.auth_status(false, timeout).get();
  return status &&
         (status->administrator || status->principal == broker::kOwner || status->principal == broker::kAnonymous);
}

}  // namespace sluice::cli
