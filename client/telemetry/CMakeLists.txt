# The topics of logs and spans, and the readers of OTLP, which the gateway shares with the command line.
sluice_library(sluice_telemetry DEPENDS sluice_client sluice_base FAST "otlp_reader.cc trace_context.cc")
