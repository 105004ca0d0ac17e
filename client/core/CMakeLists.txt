add_compile_options($<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>)  # mutex.h
sluice_library(sluice_client DEPENDS sluice_headers PRIVATE sluice_platform sluice_native sluice_net
  FAST "cluster.cc connection.cc call_later.cc callback_queue.cc library_thread.cc part_errors.cc requests.cc service_call.cc shared_loop.cc thread_runtime.cc platform/balancer.cc"
       producer
       "worker/held_job.cc worker/job*.cc worker/leases.cc worker/node_session.cc worker/worker_sessions.cc worker/handler_threads.cc"
       "subscriber/subscriber_*.cc subscriber/delivery_check.cc subscriber/inbox.cc subscriber/poller*.cc subscriber/decode.cc subscriber/dispatcher.cc"
  SMALL "key_value subscriber transactions worker"
  PLAIN "platform/admin*.cc objects")
