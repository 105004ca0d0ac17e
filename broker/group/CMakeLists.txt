sluice_library(sluice_group LEVEL fast DEPENDS sluice_core sluice_raft sluice_journal sluice_log
  SMALL "checkpoint* deleted_logs.cc loss_mark.cc table_machine.cc")
