// A shard's part in balancing. Every shard measures its replicas for the node's report. The controller's shard runs a
// BalanceLoop while it leads a cluster of level 2 or more, and has no timer otherwise.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <memory>

#include "broker/service/cluster/question_handlers.h"

namespace sluice::broker {

class BalanceLoop;
class TableClient;
class UsageMeter;

class BalanceService {
 public:
  static constexpr ServiceName kName = ServiceName::balancer;

  BalanceService(ServiceContext& context, TableClient& tables);
  ~BalanceService();
  BalanceService(const BalanceService&) = delete;
  BalanceService& operator=(const BalanceService&) = delete;

  /// Takes a step soon, if this node is the controller.
  void wake();

 private:
  /// Begins or ends the loop. Returns whether there is one.
  bool follow_role();
  void step();
  void answer(const pb::Question& question, QuestionHandlers::Reply reply);
  void report_usage(QuestionHandlers::RawReply reply);

  ServiceContext& context_;
  const std::unique_ptr<UsageMeter> meter_;
  std::unique_ptr<BalanceLoop> loop_;
  Clock::TimerId timer_ = 0;
  bool is_woken_ = false;
};

}  // namespace sluice::broker
