sluice_library(sluice_service FOLDERS access cluster groups records topics subscriptions requests tables registry DEPENDS sluice_shard sluice_sasl)
