// AlterConfigs and IncrementalAlterConfigs: the settings of topics, their defaults, share groups and log levels.
#include <algorithm>
#include <memory>
#include <set>
#include <span>
#include <string>

#include "broker/api/node_api.h"
#include "broker/api/queue_api.h"
#include "broker/api/topic_api.h"
#include "broker/core/console/bucket_figures.h"
#include "broker/core/topics/topic_defaults.h"
#include "broker/kafka/handlers/config_requests.h"
#include "protocol/base/words.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::broker {

namespace {

using kafka::ConfigOperation;
using kafka::ConfigResource;
using kafka::ErrorCode;

TopicSettingChange to_internal(const kafka::AlterableConfig& config) {
  TopicSettingChange change;
  change.name = config.name;
  if (config.value) change.value.emplace(*config.value);
  return change;
}
TopicSettingChange to_internal(const kafka::IncrementalAlterableConfig& config) {
  using Operation = TopicSettingChange::Operation;
  TopicSettingChange change;
  change.name = config.name;
  if (config.value) change.value.emplace(*config.value);
  switch (config.config_operation) {
    case ConfigOperation::set: break;
    case ConfigOperation::remove: change.operation = Operation::remove; break;
    case ConfigOperation::append: change.operation = Operation::append; break;
    case ConfigOperation::subtract: change.operation = Operation::subtract; break;
  }
  return change;
}

bool is_known_operation(const kafka::AlterableConfig&) { return true; }
bool is_known_operation(const kafka::IncrementalAlterableConfig& config) {
  return config.config_operation >= ConfigOperation::set && config.config_operation <= ConfigOperation::subtract;
}

bool is_deletion(const kafka::AlterableConfig&) { return false; }
bool is_deletion(const kafka::IncrementalAlterableConfig& config) {
  return config.config_operation == ConfigOperation::remove;
}

/// Whether topics have such a setting. In Kafka it is no mistake to delete a setting that does not exist.
bool is_known_setting(std::string_view name) {
  TopicSettings any;
  return set_topic_setting(any, name, std::nullopt).has_value();
}

/// Another policy lets retention delete a bucket's chunks, and Kafka's tools can't warn of that as `sluice topic` does.
bool breaks_bucket(const ClusterView& view, std::string_view name, std::span<const TopicSettingChange> changes,
                   bool replace) {
  const auto part = bucket_of_topic(name);
  if (!part || !bucket_in(view, part->bucket)) return false;
  // The topic gets no defaults here, because a bucket needs the policy by name.
  const auto changed = change_topic_settings(with_defaults(view.find(name)->settings, {}), changes, replace);
  return changed && changed->deletes();
}

/// The errors that all kinds of resources have.
template <class Resource>
Refusal refusal_of(const Resource& resource, bool is_repeated) {
  if (is_repeated) return repeated();
  std::set<std::string_view> names;
  for (const auto& config : resource.configs) {
    if (!names.insert(config.name).second)
      return {ErrorCode::invalid_request, "the request names '" + std::string(config.name) + "' twice"};
    if (!is_known_operation(config))
      return {ErrorCode::invalid_request, "an operation is 0 (set), 1 (delete), 2 (append) or 3 (subtract)"};
    if (!config.value && !is_deletion(config))
      return {ErrorCode::invalid_request, "the request gives '" + std::string(config.name) + "' no value"};
  }
  return {};
}

/// Collects the outcomes of one request's resources, and replies after the last one.
template <class Response>
class Alterations : public std::enable_shared_from_this<Alterations<Response>> {
 public:
  Alterations(CallPtr call, bool replace, bool validate_only)
      : call_(std::move(call)), replace_(replace), validate_only_(validate_only) {}

  template <class Resource>
  void add(const Resource& resource, bool is_repeated) {
    kafka::AlterConfigsResourceResponse& entry = response_.responses.emplace_back();
    entry.resource_type = resource.resource_type;
    entry.resource_name = resource.resource_name;
    Refusal refusal = refusal_of_right(*call_, resource, Operation::alter_configs);
    if (refusal.code == ErrorCode::none) refusal = refusal_of(resource, is_repeated);
    if (refusal.code == ErrorCode::none) {
      Changes changes;
      for (const auto& config : resource.configs) changes.push_back(to_internal(config));
      refusal = begin(resource.resource_type, resource.resource_name, std::move(changes));
    }
    entry.error_code = refusal.code;
    if (refusal.code != ErrorCode::none) entry.error_message = std::move(refusal.message);
  }

  /// Called after the last add(). The topics are changed together.
  void finish() {
    if (waiting_ == 0) return call_->reply(response_);
    if (topics_.empty()) return;
    call_->broker().topics().alter_topics(call_->caller(), std::move(topics_), call_->settings().alter_timeout,
                                          [self = this->shared_from_this()](const std::vector<Result<void>>& results) {
                                            CHECK(results.size() == self->topic_places_.size(), "one result a topic");
                                            for (std::size_t nth = 0; nth < results.size(); ++nth)
                                              self->take(self->topic_places_[nth], results[nth]);
                                          });
  }

 private:
  using Changes = std::vector<TopicSettingChange>;
  static bool removes(const TopicSettingChange& change) {
    return change.operation == TopicSettingChange::Operation::remove;
  }

  Refusal begin(ConfigResource type, std::string_view name, Changes changes) {
    if (type == ConfigResource::topic) return add_topic(name, std::move(changes));
    if (type == ConfigResource::group) return change_group(name, std::move(changes));
    if (type == ConfigResource::broker_logger) return change_logger(name, changes);
    if (type != ConfigResource::broker) return unknown_type();
    if (name.empty()) return change_defaults(std::move(changes));
    // One broker has nothing to delete. Kafka's tool for reassignments deletes throttles anyway.
    if (!changes.empty() && std::ranges::all_of(changes, removes)) return {};
    return {ErrorCode::invalid_request,
            "one broker's settings can't be altered while it runs. The defaults for topics change for all brokers "
            "(--entity-default), and `sluiced --help` lists the settings that a start takes"};
  }

  Refusal add_topic(std::string_view name, Changes changes) {
    if (name.empty()) return {ErrorCode::invalid_request, "settings are altered topic by topic"};
    if (auto legal = check_topic_name(name); !legal) return {ErrorCode::invalid_topic, legal.error().message};
    std::erase_if(changes, [](const TopicSettingChange& one) { return removes(one) && !is_known_setting(one.name); });
    if (breaks_bucket(call_->cluster(), name, changes, replace_))
      return {ErrorCode::policy_violation,
              "'" + std::string(name) +
                  "' belongs to a bucket, whose objects retention would delete: keep cleanup.policy=compact, or "
                  "change it with `sluice topic alter`"};
    topics_.push_back({std::string(name), std::move(changes), replace_, validate_only_});
    topic_places_.push_back(await_last());
    return {};
  }

  Refusal change_group(std::string_view name, Changes changes) {
    QueueEdit edit{.kind = QueueEdit::Kind::configure,
                   .queue = std::string(name),
                   .settings = std::move(changes),
                   .replace = replace_,
                   .validate_only = validate_only_};
    call_->broker().queues().edit(call_->caller(), std::move(edit),
                                  [taker = taker_of_last()](const Result<EditedQueue>& edited) mutable {
                                    taker(edited ? Result<void>() : fail(edited.error()));
                                  });
    return {};
  }

  Refusal change_defaults(Changes changes) {
    std::erase_if(changes,
                  [](const TopicSettingChange& one) { return removes(one) && find_default(one.name) == nullptr; });
    call_->broker().topics().alter_defaults(call_->caller(), {std::move(changes), replace_, validate_only_},
                                            call_->settings().alter_timeout, taker_of_last());
    return {};
  }

  Refusal change_logger(std::string_view name, const Changes& changes) {
    if (replace_) return {ErrorCode::invalid_request, "a log level is changed with IncrementalAlterConfigs"};
    const NodeId self = call_->broker().self();
    if (name != std::to_string(self.value))
      return {ErrorCode::invalid_request,
              "a broker changes its own log level: this is broker " + std::to_string(self.value)};
    if (changes.empty()) return {};
    const TopicSettingChange& change = changes.front();
    if (changes.size() > 1 || change.name != kRootLogger)
      return {ErrorCode::invalid_config, "a broker has only the logger 'root'"};
    LogLevelRequest request{.node = self, .validate_only = validate_only_};
    if (change.operation == TopicSettingChange::Operation::set)
      request.level = same_word(change.value.value_or(""), "fatal") ? "error" : change.value;
    else if (!removes(change))
      return {ErrorCode::invalid_request, "a log level is no list: set it, or delete it"};
    call_->broker().nodes().set_log_level(call_->caller(), std::move(request), taker_of_last());
    return {};
  }

  /// The reply waits for the resource that is being added. Returns its place.
  std::size_t await_last() {
    ++waiting_;
    return response_.responses.size() - 1;
  }
  UniqueFunction<void(Result<void>)> taker_of_last() {
    return [self = this->shared_from_this(), place = await_last()](const Result<void>& result) {
      self->take(place, result);
    };
  }
  void take(std::size_t place, const Result<void>& result) {
    if (!result) {
      response_.responses[place].error_code = call_->code(result.error());
      response_.responses[place].error_message = result.error().message;
    }
    if (--waiting_ == 0) call_->reply(response_);
  }

  const CallPtr call_;
  const bool replace_, validate_only_;
  Response response_;
  std::size_t waiting_ = 0;
  std::vector<AlterTopicRequest> topics_;
  std::vector<std::size_t> topic_places_;  ///< in the response
};

template <class Request, class Response>
void alter(CallPtr call, bool replace) {
  const auto request = call->decode<Request>();
  if (!request) return;
  if (request->resources.size() > kMostResources) return call->refuse("it names too many resources");
  const ResourceCounts counts = count_resources(request->resources);
  const auto alterations = std::make_shared<Alterations<Response>>(std::move(call), replace, request->validate_only);
  for (const auto& resource : request->resources) alterations->add(resource, is_repeated(counts, resource));
  alterations->finish();
}

}  // namespace

void handle_alter_configs(CallPtr call) {
  alter<kafka::AlterConfigsRequest, kafka::AlterConfigsResponse>(std::move(call), true);
}

void handle_incremental_alter_configs(CallPtr call) {
  alter<kafka::IncrementalAlterConfigsRequest, kafka::IncrementalAlterConfigsResponse>(std::move(call), false);
}

}  // namespace sluice::broker
