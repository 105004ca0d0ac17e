# Of the broker, this library needs only the interface (broker/api). So listeners and their tests link no service.
sluice_library(sluice_kafka_listener DEPENDS sluice_core sluice_figures sluice_connection sluice_kafka sluice_sasl
  FAST "session.cc call.cc fetch_sessions.cc handlers.cc leader_hints.cc handlers/produce.cc handlers/fetch.cc
        share handlers/share_fetch.cc")
