// The verbs of `sluice queue`, and the texts that they share.
#pragma once

#include <sluice/queues.h>

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "client/cli/base/command.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

Command queue_create_verb(Session& session);
Command queue_set_verb(Session& session);
Command queue_pause_verb(Session& session, bool pauses);
Command queue_mute_verb(Session& session, bool mutes);
Command queue_delete_verb(Session& session);
Command queue_list_verb(Session& session);
Command queue_describe_verb(Session& session);
Command queue_peek_verb(Session& session);
Command queue_redrive_verb(Session& session);
Command queue_purge_verb(Session& session);

inline constexpr char kJobTimeoutAdvice[] =
    "--timeout limits only the calls to the broker; `sluice queue set QUEUE timeout=10m` limits the jobs";
/// Prints that advice if --timeout differs from its default.
void note_timeout_flag(const Session& session);

Argument queue_argument(std::string& into);
/// Returns kDone, or reports that the value of --job is no id.
int check_job_flag(const Session& session, const std::optional<std::string>& id);
/// Prints `cannot VERB the queue 'NAME'`, with the reason and advice. Returns kFailed.
int complain_of_queue(const Session& session, std::string_view verb, std::string_view queue, Error error);

inline bool has_jobs(const JobCounts& jobs) {
  return jobs.ready + jobs.running + jobs.waiting + jobs.blocked + jobs.dead != 0;
}
/// `3 ready, 1 dead`, or `no jobs`.
std::string jobs_text(const QueueInfo& queue);
/// Replaces the bytes that are not UTF-8.
std::string queue_json_text(const nlohmann::ordered_json& json);

}  // namespace sluice::cli
