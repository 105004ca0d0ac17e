// The verb families, each in its own file, and the whole table.
#pragma once

#include "client/cli/base/command.h"
#include "client/cli/base/session.h"
#include "client/cli/base/shared_flags.h"

namespace sluice::cli {

/// Returns all verbs. `session` has to outlive the table.
Command whole_table(Session& session);

Command topic_verbs(Session& session);
Command topic_list_verb(Session& session);
Command topic_describe_verb(Session& session);
Command topic_trim_verb(Session& session);
Command topic_schema_verb(Session& session);
Command produce_verb(Session& session);
Command consume_verb(Session& session);
Command tail_verb(Session& session);
Command group_verbs(Session& session);
Command transaction_verbs(Session& session);
Command group_list_verb(Session& session);
Command group_describe_verb(Session& session);
Command group_wait_verb(Session& session);
Command group_reset_verb(Session& session);
Command group_remove_member_verb(Session& session);
Command group_mute_verb(Session& session, bool mutes);
Command work_verb(Session& session);
Command queue_verbs(Session& session);
Command bucket_verbs(Session& session);
Command object_verbs(Session& session);
Command image_verbs(Session& session);
Command config_verbs(Session& session);
Command key_value_verbs(Session& session);
Command service_verbs(Session& session);
Command mesh_verbs(Session& session);
Command rollout_verb(Session& session);
Command logs_verb(Session& session);
Command trace_verb(Session& session);
Command gateway_verbs(Session& session);
Command lock_verb(Session& session);
Command session_verbs(Session& session);
Command request_verb(Session& session);
Command reply_verb(Session& session);
Command bench_verbs(Session& session);
Command status_verb(Session& session);
Command changes_verb(Session& session);
Command console_verb(Session& session);
Command client_verbs(Session& session);
Command cluster_verbs(Session& session);
Command cluster_defaults_verb(Session& session);
Command cluster_moves_verb(Session& session);
Command cluster_balance_verb(Session& session);
Command node_verbs(Session& session);
Command node_log_level_verb(Session& session);
Command diff_verb(Session& session);
Command apply_verb(Session& session);
Command export_verb(Session& session);
Command cluster_recover_verb(Session& session);
Command archive_verbs(Session& session);
Command backup_verb(Session& session);
Command restore_verb(Session& session);
Command context_verbs(Session& session);
Command auth_verbs(Session& session);
Command sandbox_verb(Session& session);
Command login_verb(Session& session);
Command completion_verb(Session& session);

}  // namespace sluice::cli
