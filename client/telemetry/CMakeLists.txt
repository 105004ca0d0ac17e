# The topics of logs and spans, which the gateway shares with the command line.
sluice_library(sluice_telemetry DEPENDS sluice_client sluice_base)
