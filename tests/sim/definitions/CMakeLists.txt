# The definitions of queues and Kafka's members, on a whole node in virtual time.
sluice_test(queue_definitions_test PCH broker_test DEPENDS sluice_sim_node)
