// The parts of Consul's API that keys, sessions and transactions share.
#pragma once

#include <string>
#include <string_view>

#include "broker/api/lock_api.h"
#include "broker/http/platform/call.h"

namespace sluice::broker {

// consul_kv.cc
std::string pair_json(const Row& row);

// consul_sessions.cc
/// An error whose body is only the text. Clients compare its first words with Consul's.
HttpReply bare_error(int status, std::string text);
/// Runs one step, and answers with `reply(outcome)`. The step's refusal is the outcome's error.
void answer_step(PlatformCall& call, lock_pb::LockStep step,
                 UniqueFunction<HttpReply(const Result<LockOutcome>&)> reply);
/// Ends the sessions that Consul's clients have at a node, with the caller's rights. It answers `true`, or an error.
void end_sessions_of_node(LockApi& locks, const TableView& view, const CallerPtr& caller, std::string_view node,
                          HttpDone done);
void put_session_create(PlatformCall& call);
void put_session_destroy(PlatformCall& call);
void put_session_renew(PlatformCall& call);
void get_session_info(PlatformCall& call);
void get_session_node(PlatformCall& call);
void get_session_list(PlatformCall& call);

// consul_txn.cc
bool txn_only_reads(std::string_view body);
void put_txn(PlatformCall& call);

}  // namespace sluice::broker
