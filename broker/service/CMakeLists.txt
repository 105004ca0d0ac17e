sluice_library(sluice_service FOLDERS access groups records topics subscriptions requests tables registry DEPENDS sluice_shard sluice_sasl)
