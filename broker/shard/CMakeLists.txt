sluice_library(sluice_shard LEVEL fast DEPENDS sluice_group
  SMALL "damage shard_recovery.cc replica_files.cc copies.cc shard_groups.cc group_directories.cc journal_size.cc disk_probe.cc applied_notes.cc reserve.cc reclaimer.cc restarts.cc")
