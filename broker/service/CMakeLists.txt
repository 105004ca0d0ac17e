sluice_library(sluice_service PCH service DEPENDS sluice_shard sluice_archive sluice_sasl sluice_net
  FAST "records/produce_service.cc records/fetch_service.cc records/batch_reads.cc records/producer_shares.cc
        records/batch_filters.cc records/read_ahead.cc access/gate.cc access/sieve.cc service_context.cc topic_clients.cc records/unverified_batches.cc"
       records/scan.cc
       "work spool/spool_opener.cc spool/spool_reads.cc spool/spool_move.cc spool/spool.cc"
       "shard_services_paths.cc requests subscriptions/queue_group.cc subscriptions/subscription*.cc subscriptions/partition_feeds.cc subscriptions/split_batch.cc"
  SMALL "access locks nodes registry tables topics" "groups jobs queues spool transactions" "archive recovery")
