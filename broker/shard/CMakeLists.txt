sluice_library(sluice_shard LEVEL fast DEPENDS sluice_group)
