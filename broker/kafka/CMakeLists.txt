# Of the broker, this library needs only the interface (broker/api). So listeners and their tests link no service.
sluice_library(sluice_kafka_listener FOLDERS handlers DEPENDS sluice_core sluice_connection sluice_kafka sluice_sasl)
