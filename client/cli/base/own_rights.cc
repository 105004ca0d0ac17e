#include "client/cli/base/own_rights.h"

#include "broker/core/access/rows.h"

namespace sluice::cli {

bool may_read_everything(const Admin& admin, std::chrono::milliseconds timeout) {
  const auto status = admin.auth_status(false, timeout).get();
  return status && may_read_everything(*status);
}

bool may_read_everything(const AuthStatus& status) {
  return status.administrator || status.principal == broker::kOwner || status.principal == broker::kAnonymous;
}

}  // namespace sluice::cli
