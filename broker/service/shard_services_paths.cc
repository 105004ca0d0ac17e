// The calls of ShardServices that lie on the path of a record or a request. Unlike the wiring, they are always optimised.
#include "broker/service/shard_services.h"

namespace sluice::broker {

void ShardServices::produce(const CallerPtr& caller, ProduceRequest request,
                            UniqueFunction<void(std::vector<ProducePartResult>)> done) {
  produce_.produce(std::move(request), caller, std::move(done));
}

void ShardServices::fetch(const CallerPtr& caller, FetchRequest request,
                          UniqueFunction<void(std::vector<FetchPartResult>)> done) {
  fetch_.fetch(caller, std::move(request), std::move(done));
}

void ShardServices::request(const CallerPtr& caller, RequestCall call,
                            UniqueFunction<void(Result<RequestReply>)> done) {
  if (!caller->login.is_anonymous()) call.caller = caller->login.principal();
  requests_.request(std::move(call), std::move(done));
}

}  // namespace sluice::broker
