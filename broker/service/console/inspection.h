// The broker's side of InspectionApi. It asks the nodes only when it is asked itself, and keeps nothing.
// Owner: ShardUnit for native clients, and ConsoleService. Thread safety: its owner's thread.
#pragma once

#include <map>
#include <memory>

#include "broker/api/inspection_api.h"
#include "broker/service/console/console_answers.h"

namespace sluice::broker {

class Inspection final : public InspectionApi {
 public:
  Inspection(ServiceContext& context, AccessApi& access) : context_(context), access_(access) {}

  void subjects(const CallerPtr& caller, std::string_view service,
                UniqueFunction<void(native::pb::SubjectList)> done) override;
  void connections(const CallerPtr& caller, const native::pb::ListConnections& asked,
                   UniqueFunction<void(Result<native::pb::ConnectionList>)> done) override;
  void close_connection(const CallerPtr& caller, const std::string& id,
                        UniqueFunction<void(Result<void>)> done) override;
  void schemas(const CallerPtr& caller, const std::string& topic,
               UniqueFunction<void(Result<native::pb::Schemas>)> done) override;
  void set_schema(const CallerPtr& caller, const native::pb::TopicSchema& schema,
                  UniqueFunction<void(Result<void>)> done) override;
  /// These two are in inspection_transactions.cc.
  void transactions(const CallerPtr& caller, std::string_view find,
                    UniqueFunction<void(native::pb::TransactionList)> done) override;
  void transaction(const CallerPtr& caller, const std::string& id,
                   UniqueFunction<void(Result<native::pb::TransactionDescription>)> done) override;
  /// This one is in inspection_backlog.cc.
  void backlog(const CallerPtr& caller, const std::string& name,
               UniqueFunction<void(Result<native::pb::Backlog>)> done) override;

 private:
  using Answers = std::map<NodeId, pb::ConsoleAnswer>;
  void ask_all_nodes(const pb::ConsoleQuestion& question, UniqueFunction<void(const Answers&)> done);

  ServiceContext& context_;
  AccessApi& access_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
