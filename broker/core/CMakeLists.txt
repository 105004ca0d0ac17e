# access/credentials.cc is a unit of its own, so that the command line does not depend on cjose.
sluice_library(sluice_core PCH json DEPENDS sluice_base sluice_sasl nlohmann_json::nlohmann_json PkgConfig::RE2
  FAST "partition_state.cc producer_state.cc producer_table.cc epoch_history.cc latest_records.cc command*.cc commands.proto
        cluster_view.cc key_tables.cc request_figures.cc access/access.cc access/auth_view.cc partition_transactions.cc"
       "queues/run_set.cc queues/spool_batch.cc
        queues/open_jobs.cc queues/job_index.cc queues/job_board.cc queues/queue_changes.cc queues/job_leases.cc queues/job_intake.cc"
  SMALL "access/credentials.cc" "access registry")
