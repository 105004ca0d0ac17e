// The parts of Consul's API that keys, sessions and transactions share.
#pragma once

#include <string>
#include <string_view>

#include "broker/api/lock_api.h"
#include "broker/http/platform/call.h"

namespace sluice::broker {

// consul_kv.cc
std::string pair_json(const Row& row);
/// Refuses the request unless the caller may change every key with this prefix.
bool refuses_tree_removal(PlatformCall& call, std::string_view prefix);

// consul_sessions.cc
/// An error whose body is only the text. Clients compare its first words with Consul's.
HttpReply bare_error(int status, std::string text);
/// Runs one step, and answers with `reply(outcome)`. The step's refusal is the outcome's error.
void answer_step(PlatformCall& call, lock_pb::LockStep step,
                 UniqueFunction<HttpReply(const Result<LockOutcome>&)> reply);
void put_session_create(PlatformCall& call);
void put_session_destroy(PlatformCall& call);
void put_session_renew(PlatformCall& call);
void get_session_info(PlatformCall& call);
void get_session_node(PlatformCall& call);
void get_session_list(PlatformCall& call);

// consul_txn.cc
void put_txn(PlatformCall& call);

}  // namespace sluice::broker
