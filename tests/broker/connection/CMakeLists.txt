# One program for all that serves connections: the tests of the native protocol use the harness of Kafka's, and both the
# fake broker.
sluice_test(listener_test PCH broker_test SHARDS 2 FILES . ../kafka ../native ../http COVERS broker/api broker/kafka broker/native broker/http broker/dns
  UNITS "../native ../http" DEPENDS sluice_kafka_listener sluice_kafka_peer sluice_native_listener sluice_http sluice_sim_net)
