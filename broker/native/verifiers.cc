#include "broker/native/verifiers.h"

#include <memory>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {

Result<RowPage> add_verifiers(AccessApi& access, const Caller& caller, RowPage page) {
  if (auto allowed = access.require_on_cluster(caller, Operation::alter); !allowed) return fail(allowed.error());
  std::size_t added = 0;
  for (RowPtr& row : page.rows) {
    const auto key = parse_auth_key(row->key);
    if (row->removed || !key || key->kind != AuthKey::Kind::secret) continue;
    if (caller.login.is_anonymous())
      return fail(Errc::unauthorized,
                  "a client without a login may not read the verifiers of secrets. Log in as an administrator, or use "
                  "the admin socket");
    const Secret* const secret = access.view().secret(key->name, key->slot);
    if (secret == nullptr || access.view().revision_of(row->key) != row->revision)
      return fail(Errc::conflict, "a secret has changed during the read; read again");
    Row filled = *row;
    filled.value = encode_row(*secret);
    row = std::make_shared<const Row>(std::move(filled));
    ++added;
  }
  if (added != 0)
    log_info("{} at {} reads the verifiers of secrets: {}", caller.login.principal(), caller.address, added);
  return page;
}

}  // namespace sluice::broker
