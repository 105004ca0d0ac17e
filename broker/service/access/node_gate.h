// The part of the gate for the nodes (gate.h). Owner: Gate.
#pragma once

#include "broker/api/node_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class NodeGate final : public NodeApi {
 public:
  NodeGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  void set_log_level(const CallerPtr& caller, LogLevelRequest request,
                     UniqueFunction<void(Result<void>)> done) override;
  std::optional<LogLevelRow> log_level(NodeId node) const override { return services_.nodes().log_level(node); }
  bool has_stored_groups() const override { return services_.nodes().has_stored_groups(); }
  void describe_quorum(const CallerPtr& caller, UniqueFunction<void(Quorum)> done) override;
  void describe_balance(const CallerPtr& caller, UniqueFunction<void(ToldBalance)> done) override;
  void describe_archive(const CallerPtr& caller, UniqueFunction<void(ArchiveStatus)> done) override;

 private:
  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
