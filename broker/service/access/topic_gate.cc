#include "broker/service/access/topic_gate.h"

#include "broker/service/access/sieve.h"
#include "broker/service/access/topic_waits.h"

namespace sluice::broker {
namespace {

/// The controller checks the limit, because only it sees the requests of all nodes.
void name_limited_user(const AuthView& view, const Login& login, auto& requests) {
  if (!login.is_user() || !view.limits_of(login.user).partitions) return;
  for (auto& request : requests) request.limited_user = login.holder();
}

}  // namespace

void TopicGate::create_topics(const CallerPtr& caller, std::vector<CreateTopicRequest> parts, Millis timeout,
                              UniqueFunction<void(std::vector<CreateTopicResult>)> done) {
  Sieve sieve(context_, *caller);
  const bool may_create_all = sieve.allows({Resource::cluster, Operation::create}, kClusterName);
  const auto check = [&](const CreateTopicRequest& topic) {
    return may_create_all ? std::nullopt : sieve.check({Resource::topic, Operation::create}, topic.name);
  };
  sieve.sift(std::move(parts), std::move(done), check, RefusedAs<CreateTopicResult>(), [&](auto allowed, auto then) {
    name_limited_user(context_.auth, caller->login, allowed);
    inner().create_topics(caller, std::move(allowed), timeout, std::move(then));
  });
}

void TopicGate::delete_topics(const CallerPtr& caller, std::vector<TopicRef> parts, Millis timeout,
                              UniqueFunction<void(std::vector<DeleteTopicResult>)> done) {
  Sieve sieve(context_, *caller);
  const auto check = [&](const TopicRef& topic) { return sieve.check(Operation::remove, topic); };
  sieve.sift(std::move(parts), std::move(done), check, RefusedAs<DeleteTopicResult>(), [&](auto allowed, auto then) {
    inner().delete_topics(caller, std::move(allowed), timeout, std::move(then));
  });
}

void TopicGate::grow_topics(const CallerPtr& caller, std::vector<GrowTopicRequest> parts, Millis timeout,
                            UniqueFunction<void(std::vector<Result<void>>)> done) {
  Sieve sieve(context_, *caller);
  sieve.sift(std::move(parts), std::move(done), on_its_name(sieve, Operation::alter), RefusedAs<Result<void>>(),
             [&](auto allowed, auto then) {
               name_limited_user(context_.auth, caller->login, allowed);
               inner().grow_topics(caller, std::move(allowed), timeout, std::move(then));
             });
}

void TopicGate::alter_topics(const CallerPtr& caller, std::vector<AlterTopicRequest> parts, Millis timeout,
                             UniqueFunction<void(std::vector<Result<void>>)> done) {
  Sieve sieve(context_, *caller);
  sieve.sift(
      std::move(parts), std::move(done), on_its_name(sieve, Operation::alter_configs), RefusedAs<Result<void>>(),
      [&](auto allowed, auto then) { inner().alter_topics(caller, std::move(allowed), timeout, std::move(then)); });
}

void TopicGate::alter_defaults(const CallerPtr& caller, AlterDefaultsRequest request, Millis timeout,
                               UniqueFunction<void(Result<void>)> done) {
  Sieve sieve(context_, *caller);
  if (auto error = sieve.check({Resource::cluster, Operation::alter_configs}, kClusterName))
    return sieve.refuse(std::move(done), fail(std::move(*error)));
  inner().alter_defaults(caller, std::move(request), timeout, std::move(done));
}

void TopicGate::delete_records(const CallerPtr& caller, std::vector<DeleteRecordsPart> parts, Millis timeout,
                               UniqueFunction<void(std::vector<DeleteRecordsResult>)> done) {
  if (auto& waits = context_.service<TopicWaits>(); waits.must_hold(*caller, parts))
    return waits.hold(this, &TopicGate::delete_records, caller, std::move(parts), timeout, std::move(done));
  Sieve sieve(context_, *caller);
  sieve.sift(
      std::move(parts), std::move(done), on_its_topic(sieve, Operation::remove), RefusedAs<DeleteRecordsResult>(),
      [&](auto allowed, auto then) { inner().delete_records(caller, std::move(allowed), timeout, std::move(then)); });
}

}  // namespace sluice::broker
