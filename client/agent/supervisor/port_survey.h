// The facts for all copies that wait for their ports. It asks only while a copy does. Owner: the supervisor.
#pragma once

#include <set>

#include "client/agent/run_options.h"

namespace sluice::agent {

class PortSurvey {
 public:
  using Time = std::chrono::steady_clock::time_point;

  PortSurvey(const RunOptions& given, Client client);

  /// Whether a socket of TCP or UDP waits at this port. It reads the kernel's lists, because a connection would use up a
  /// server that takes only one. Without these lists it returns true.
  bool is_open(int port, Time now);
  /// The same with fresh lists. Without lists it returns false.
  bool is_taken(int port) { return is_open(port, Time::max()) && has_lists_; }
  /// Whether an instance of the service is up and has its port open. Nothing: the broker has yet to answer.
  std::optional<bool> has_working_instance(Time now);

 private:
  bool read_list(const char* path, std::string_view wanted_state);

  const RunOptions& given_;
  const Client client_;
  std::string address_;  ///< of --host, as the lists have it; empty: any address counts
  std::set<int> ports_;
  bool has_lists_ = false, has_working_ = false;
  Time read_at_, ask_at_;
  std::optional<Pending<Catalog>> asking_;
};

}  // namespace sluice::agent
