// STATUS and LIST_PROBLEMS: the state of the node, and the problems of its cluster.
#include "broker/core/access/row_rights.h"
#include "broker/native/handlers.h"
#include "protocol/base/version.h"
#include "protocol/native/status.pb.h"

namespace sluice::broker {
namespace {

void fill_disk(const storage::DiskSpace& from, native::pb::StatusReply::Disk& into) {
  into.set_free_bytes(from.free_bytes);
  into.set_total_bytes(from.total_bytes);
}

native::pb::StatusReply reply_of(const NodeStatus& status) {
  native::pb::StatusReply reply;
  reply.set_version(std::string(kVersion));
  reply.set_uptime_ms(static_cast<std::uint64_t>(status.uptime.count()));
  reply.set_shards(status.shards);
  reply.set_topics(status.topics);
  reply.set_partitions(status.partitions);
  if (status.disk) fill_disk(*status.disk, *reply.mutable_disk());
  if (status.journal_disk) fill_disk(*status.journal_disk, *reply.mutable_journal_disk());
  if (status.journal) {
    reply.mutable_journal()->set_used_bytes(status.journal->used_bytes);
    reply.mutable_journal()->set_capacity_bytes(status.journal->capacity_bytes);
  }
  if (status.connections) {
    reply.mutable_connections()->set_kafka(status.connections->kafka);
    reply.mutable_connections()->set_native(status.connections->native);
  }
  reply.set_environment(status.environment);
  reply.set_console_is_off(status.console_is_off);
  reply.set_http_address(status.http_address);
  reply.set_dns_address(status.dns_address);
  reply.set_telemetry_bytes(status.telemetry_bytes);
  reply.set_telemetry_budget_bytes(status.telemetry_budget_bytes);
  reply.set_free_telemetry_shares(status.free_telemetry_shares);
  reply.set_free_log_shares(status.free_log_shares);
  reply.set_sessions(status.sessions);
  reply.set_locks(status.locks);
  reply.set_max_partitions(status.max_partitions);
  reply.set_max_connections(status.max_connections);
  reply.set_memory_bytes(status.memory_bytes);
  reply.set_memory_budget_bytes(status.memory_budget_bytes);
  for (const Problem& problem : status.problems) {
    native::pb::StatusReply::Problem& told =
        problem.severity == Problem::Severity::notice ? *reply.add_notices() : *reply.add_problems();
    told.set_code(problem.code);
    told.set_severity(problem.severity == Problem::Severity::error ? native::pb::StatusReply::ERROR
                                                                   : native::pb::StatusReply::WARNING);
    told.set_text(problem.text);
    told.set_advice(problem.advice);
  }
  return reply;
}

native::pb::ProblemList problem_list_of(const NodeStatus& status) {
  native::pb::ProblemList list;
  list.set_node(status.node.value);
  list.set_complete(!status.gaps.is_partial);
  for (const NodeId node : status.gaps.nodes) list.add_missing_nodes(node.value);
  for (const Problem& problem : status.problems) {
    native::pb::ProblemList::Problem& told = *list.add_problems();
    told.set_code(problem.code);
    told.set_subject(problem.public_subject());
    told.set_severity(std::string(problem.is_error_there ? "error" : problem.severity_name()));
    told.set_text(problem.text);
    told.set_advice(problem.advice);
    told.set_planned(problem.is_planned);
    if (problem.node) told.set_node(problem.node->value);
  }
  return list;
}

}  // namespace

void handle_status(NativeCallPtr call) {
  if (!call->parse<native::pb::Status>()) return;
  if (auto allowed = call->require({Resource::cluster, Operation::describe}, kClusterName); !allowed)
    return call->fail(allowed.error());
  AskStatus& ask = call->context().ask_node_status;
  if (!ask) return call->fail(Errc::unsupported, "this node does not tell its status");
  const Access& rights = call->broker().access().of(*call->caller());
  ask(rights, ProblemScope::brief, [call = std::move(call)](const NodeStatus& status) {
    call->reply(native::FrameKind::status_reply, reply_of(status));
  });
}

/// A gateway sends the alerts of the whole cluster, so it sees all problems.
void handle_list_problems(NativeCallPtr call) {
  if (!call->parse<native::pb::ListProblems>()) return;
  const Access& rights = call->broker().access().of(*call->caller());
  const bool is_gateway = rights.allows(kToActAsGateway, kClusterName);
  if (!is_gateway)
    if (auto allowed = call->require({Resource::cluster, Operation::describe}, kClusterName); !allowed)
      return call->fail(allowed.error());
  AskStatus& ask = call->context().ask_node_status;
  if (!ask) return call->fail(Errc::unsupported, "this node does not tell its problems");
  ask(is_gateway ? Access::of_administrator() : rights, ProblemScope::whole,
      [call = std::move(call)](const NodeStatus& status) {
        call->reply(native::FrameKind::problem_list, problem_list_of(status));
      });
}

}  // namespace sluice::broker
