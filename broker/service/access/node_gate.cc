#include "broker/service/access/node_gate.h"

#include "broker/core/balance/visible_notes.h"
#include "broker/service/access/sieve.h"

namespace sluice::broker {

void NodeGate::set_log_level(const CallerPtr& caller, LogLevelRequest request,
                             UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check({Resource::cluster, Operation::alter_configs}, kClusterName))
    return sieve.refuse(std::move(done), fail(std::move(*error)));
  services_.nodes().set_log_level(caller, std::move(request), std::move(done));
}

void NodeGate::describe_quorum(const CallerPtr& caller, UniqueFunction<void(Quorum)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check({Resource::cluster, Operation::describe}, kClusterName))
    return sieve.refuse(std::move(done), Quorum{std::move(error)});
  services_.nodes().describe_quorum(caller, std::move(done));
}

void NodeGate::describe_balance(const CallerPtr& caller, UniqueFunction<void(ToldBalance)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check({Resource::cluster, Operation::describe}, kClusterName))
    return sieve.refuse(std::move(done), ToldBalance{std::move(error)});
  const bool sees_topics = sees_all_topics(context_.auth.access_of(caller->login));
  services_.nodes().describe_balance(caller, [sees_topics, done = std::move(done)](ToldBalance told) mutable {
    if (!sees_topics) told.report.notes = without_topics(std::move(told.report.notes));
    done(std::move(told));
  });
}

void NodeGate::describe_archive(const CallerPtr& caller, UniqueFunction<void(ArchiveStatus)> done) {
  Sieve sieve(context_, *caller);
  if (sieve.check({Resource::cluster, Operation::describe}, kClusterName))
    return sieve.refuse(std::move(done), ArchiveStatus());
  services_.nodes().describe_archive(caller, std::move(done));
}

}  // namespace sluice::broker
