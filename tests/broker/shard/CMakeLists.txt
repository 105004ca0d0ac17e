# Groups are tested on a whole shard, so one program has the tests of both folders.
sluice_test(shard_test PCH broker_test SHARDS 2 FILES . ../group COVERS broker/group DEPENDS sluice_shard sluice_sim_disk sluice_sim_clock LABELS threads)
