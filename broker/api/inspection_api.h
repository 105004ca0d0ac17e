// The calls that the console and the command line share: the figures of requests, connections, schemas, backlogs and
// transactions. All calls cover the whole cluster, and check the caller's rights. The messages are those of the native protocol.
// Thread safety: the listener's thread. A callback may come inside its call.
#pragma once

#include <string>
#include <string_view>

#include "broker/api/caller.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"
#include "protocol/native/inspection.pb.h"

namespace sluice::broker {

class InspectionApi {
 public:
  /// Lists the subjects of one service, or of all for an empty name. A caller who may describe the cluster sees all.
  /// Others see those of the services that they may describe.
  virtual void subjects(const CallerPtr& caller, std::string_view service,
                        UniqueFunction<void(native::pb::SubjectList)> done) = 0;
  virtual void connections(const CallerPtr& caller, const native::pb::ListConnections& asked,
                           UniqueFunction<void(Result<native::pb::ConnectionList>)> done) = 0;
  /// Errors: not_found, not_ready, timed_out.
  virtual void close_connection(const CallerPtr& caller, const std::string& id,
                                UniqueFunction<void(Result<void>)> done) = 0;
  /// An empty name lists the schemas of all topics that the caller may read, without their texts. Errors: unknown_topic.
  virtual void schemas(const CallerPtr& caller, const std::string& topic,
                       UniqueFunction<void(Result<native::pb::Schemas>)> done) = 0;
  /// Errors: unknown_topic, invalid_argument, too_large, limit_reached, config (a downgrade is still possible).
  virtual void set_schema(const CallerPtr& caller, const native::pb::TopicSchema& schema,
                          UniqueFunction<void(Result<void>)> done) = 0;
  /// Lists the oldest transactions that are open or ending, and that the caller may describe.
  virtual void transactions(const CallerPtr& caller, std::string_view find,
                            UniqueFunction<void(native::pb::TransactionList)> done) = 0;
  /// Errors: unknown_transaction, not_ready.
  virtual void transaction(const CallerPtr& caller, const std::string& id,
                           UniqueFunction<void(Result<native::pb::TransactionDescription>)> done) = 0;
  /// The backlog of a queue or a consumer group, in all its topics. Errors: unknown_group, invalid_group, not_ready.
  virtual void backlog(const CallerPtr& caller, const std::string& name,
                       UniqueFunction<void(Result<native::pb::Backlog>)> done) = 0;

 protected:
  ~InspectionApi() = default;
};

}  // namespace sluice::broker
