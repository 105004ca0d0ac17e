// The part of the gate for transactions (gate.h). Owner: Gate.
#pragma once

#include "broker/api/transaction_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class TransactionGate final : public TransactionApi {
 public:
  TransactionGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  void find_coordinators(const CallerPtr& caller, std::vector<std::string> ids, Millis timeout,
                         UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void init(const CallerPtr& caller, InitTransactions request,
            UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void add_partitions(const CallerPtr& caller, TransactionWriter writer, std::vector<TransactionPart> parts,
                      UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void add_positions(const CallerPtr& caller, TransactionWriter writer, std::string group,
                     UniqueFunction<void(Result<void>)> done) override;
  void end(const CallerPtr& caller, TransactionWriter writer, Decision decision,
           UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void attach(const CallerPtr& caller, TransactionWriter writer, UniqueFunction<void(Result<void>)> done) override;
  void abort(const CallerPtr& caller, std::string id, UniqueFunction<void(Result<void>)> done) override;
  void describe(const CallerPtr& caller, std::vector<std::string> ids,
                UniqueFunction<void(std::vector<TransactionDescription>)> done) override;
  void list(const CallerPtr& caller, TransactionFilter filter, UniqueFunction<void(TransactionList)> done) override;

 private:
  TransactionApi& inner() { return services_.transactions(); }

  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
