// A TransactionApi that records its calls. The test decides when and how they are answered. Owner: FakeBroker.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "broker/api/transaction_api.h"
#include "tests/broker/connection/asked_call.h"

namespace sluice::broker {

struct FakeTransactions final : TransactionApi {
  template <class What>
  struct Within {
    TransactionWriter writer;
    What what;
  };
  std::deque<AskedCall<std::vector<std::string>, std::vector<Result<void>>>> finds;
  std::deque<AskedCall<InitTransactions, Result<ProducerIdentity>>> inits;
  std::deque<AskedCall<Within<std::vector<TransactionPart>>, std::vector<Result<void>>>> added_partitions;
  std::deque<AskedCall<Within<std::string>, Result<void>>> added_positions;
  std::deque<AskedCall<Within<Decision>, Result<ProducerIdentity>>> ends;
  std::deque<AskedCall<TransactionWriter, Result<void>>> attachments;
  std::deque<AskedCall<std::string, Result<void>>> aborts;
  std::deque<AskedCall<std::vector<std::string>, std::vector<TransactionDescription>>> descriptions;
  std::deque<AskedCall<TransactionFilter, TransactionList>> lists;

  void find_coordinators(const CallerPtr&, std::vector<std::string> ids, Millis,
                         UniqueFunction<void(std::vector<Result<void>>)> done) override {
    finds.push_back({std::move(ids), std::move(done)});
  }
  void init(const CallerPtr&, InitTransactions request, UniqueFunction<void(Result<ProducerIdentity>)> done) override {
    inits.push_back({std::move(request), std::move(done)});
  }
  void add_partitions(const CallerPtr&, TransactionWriter writer, std::vector<TransactionPart> parts,
                      UniqueFunction<void(std::vector<Result<void>>)> done) override {
    added_partitions.push_back({{std::move(writer), std::move(parts)}, std::move(done)});
  }
  void add_positions(const CallerPtr&, TransactionWriter writer, std::string group,
                     UniqueFunction<void(Result<void>)> done) override {
    added_positions.push_back({{std::move(writer), std::move(group)}, std::move(done)});
  }
  void end(const CallerPtr&, TransactionWriter writer, Decision decision,
           UniqueFunction<void(Result<ProducerIdentity>)> done) override {
    ends.push_back({{std::move(writer), decision}, std::move(done)});
  }
  void attach(const CallerPtr&, TransactionWriter writer, UniqueFunction<void(Result<void>)> done) override {
    attachments.push_back({std::move(writer), std::move(done)});
  }
  void abort(const CallerPtr&, std::string id, UniqueFunction<void(Result<void>)> done) override {
    aborts.push_back({std::move(id), std::move(done)});
  }
  void describe(const CallerPtr&, std::vector<std::string> ids,
                UniqueFunction<void(std::vector<TransactionDescription>)> done) override {
    descriptions.push_back({std::move(ids), std::move(done)});
  }
  void list(const CallerPtr&, TransactionFilter filter, UniqueFunction<void(TransactionList)> done) override {
    lists.push_back({std::move(filter), std::move(done)});
  }
};

}  // namespace sluice::broker
