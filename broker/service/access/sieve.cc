#include "broker/service/access/sieve.h"

namespace sluice::broker {

std::optional<Error> Sieve::check(Operation operation, const TopicRef& topic) {
  if (!topic.name.empty()) return check({Resource::topic, operation}, topic.name);
  const TopicInfo* const known = context_.view.find(topic.id);
  if (known == nullptr) return Error{Errc::unknown_topic_id, "there is no topic with id " + topic.id.hex()};
  if (allows({Resource::topic, operation}, known->name)) return std::nullopt;
  const std::string name = name_in_denial(access_, known->name, topic.id);
  Error error = deny({Resource::topic, operation}, name);
  if (name == known->name) return error;
  return Error{error.code, caller_.login.principal() +
                               " lacks a right on the topic with this id; `sluice auth status` shows which"};
}

Error Sieve::deny(Right right, std::string_view name, bool is_prefix) {
  if (last_ && last_->first == name && last_->second.code == unauthorized_on(right.resource))
    return ++repeated_ > kMostExplainedDenials ? unexplained_denial(right) : last_->second;
  if (++recorded_ > kMostExplainedDenials) return unexplained_denial(right);
  return last_.emplace(name, context_.service<AccessService>().deny(caller_, right, name, is_prefix)).second;
}

}  // namespace sluice::broker
