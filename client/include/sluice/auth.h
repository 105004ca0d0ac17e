// The answer of Admin::auth_status(): who a client is, and what its broker requires. A program that only logs in does
// not need this header: it puts a connection line into ClientOptions::brokers.
#pragma once

#include <sluice/auth_types.h>
#include <sluice/client.h>

namespace sluice {
using sluice_auth::AuthStatus, sluice_auth::BrokerCertificate, sluice_auth::CheckedCredential,
    sluice_auth::DeniedOperation, sluice_auth::UnguardedClient;
}
