sluice_library(sluice_service FOLDERS groups records topics subscriptions requests tables registry DEPENDS sluice_shard)
