# access/credentials.cc is a unit of its own, so that the command line does not depend on cjose.
sluice_library(sluice_core PCH json DEPENDS sluice_platform sluice_routes sluice_sasl nlohmann_json::nlohmann_json PkgConfig::RE2
  FAST "partition/partition_state.cc partition/producer_state.cc partition/producer_table.cc partition/epoch_history.cc
        partition/latest_records.cc partition/key_tables.cc partition/partition_transactions.cc command*.cc commands.proto
        cluster/cluster_view.cc request_figures.cc access/access.cc access/auth_view.cc"
       "queues/run_set.cc queues/spool_batch.cc
        queues/open_jobs.cc queues/job_index.cc queues/job_board.cc queues/queue_changes.cc queues/job_leases.cc queues/job_intake.cc"
  SMALL "access/credentials.cc" "balance groups locks transactions")
