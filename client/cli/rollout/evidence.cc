#include "client/cli/rollout/evidence.h"

#include <algorithm>

#include "client/telemetry/topics.h"
#include "protocol/gateway/names.h"

namespace sluice::cli::rollout {
namespace {

constexpr Millis kSearchEvery{10'000};

gateway::Names set_of_topic(const std::string& topic) { return {topic.substr(0, topic.find('.'))}; }

Result<void> unless_absent(const Error& error) {
  using enum ErrorCode;
  if (error.code == unauthorized || error.code == unknown_topic || error.code == unsupported) return {};
  return error;
}

}  // namespace

Evidence::Evidence(Lookup lookup, const std::string& service, const std::string& version)
    : lookup_(std::move(lookup)), service_(service), shared_(std::make_shared<Shared>(service, version)) {}

Evidence::~Evidence() {
  for (const auto& [topic, subscriber] : subscribers_) subscriber.close().forget();
}

Result<void> Evidence::refresh() {
  if (steady_now() >= next_search_) {
    if (auto opened = open_topics(); !opened) return opened;
    next_search_ = steady_now() + kSearchEvery;
  } else if (!has_requests_) {
    return {};
  }
  const auto report = lookup_.client.admin().subjects(service_, lookup_.timeout).get();
  if (!report) return unless_absent(report.error());
  has_nameless_servers_ = std::ranges::any_of(
      report->subjects, [](const SubjectFigures& one) { return one.version.empty() && one.servers != 0; });
  has_requests_ |=
      std::ranges::any_of(report->subjects, [](const SubjectFigures& one) { return !one.version.empty(); });
  const std::lock_guard lock(shared_->mutex);
  shared_->counter.take_requests(*report);
  return {};
}

Result<void> Evidence::open_topics() {
  std::erase_if(subscribers_, [](const auto& one) { return one.second.failure().has_value(); });
  // Patterns leave out the topics that the user may not see, so they cause no denials.
  const gateway::Names any{"*"};
  const auto topics =
      lookup_.client.admin().list_topics({any.access_topic(), any.figures_topic(), "*"}, lookup_.timeout).get();
  if (!topics) return unless_absent(topics.error());
  for (const TopicInfo& topic : *topics) {
    const gateway::Names names = set_of_topic(topic.name);
    const std::string log = names.access_topic();
    Result<void> followed;
    if (topic.name == telemetry::kSpanTopic)
      followed =
          follow(topic.name, [label = telemetry::service_label(service_)](CallCounter& counter, const Record& record) {
            if (const std::string_view told = record.header(telemetry::kServiceHeader).value_or(label);
                told == label || told == telemetry::without_hash(label))
              counter.take_spans(record.value.value_or(""));
          });
    else if (topic.name == log && gateway::check_set_name(names.set))
      followed = follow(log, [source = log](CallCounter& counter, const Record& record) {
        counter.take_access(source, record.offset, record.value.value_or(""), steady_now());
      });
    else if (topic.name == names.figures_topic() && gateway::check_set_name(names.set))
      followed = follow(topic.name, [source = log](CallCounter& counter, const Record& record) {
        counter.take_figures(source, record.value.value_or(""), steady_now());
      });
    if (!followed) return followed;
  }
  return {};
}

Result<void> Evidence::follow(const std::string& topic, std::function<void(CallCounter&, const Record&)> take) {
  if (subscribers_.contains(topic)) return {};
  SubscribeOptions options{.topics = {topic},
                           .credit_bytes = 1U << 20,
                           .on_notice = [](const SubscriptionNotice&) {},
                           .on_batch =
                               [shared = shared_, take = std::move(take)](Batch batch) {
                                 const std::lock_guard lock(shared->mutex);
                                 for (const Record& record : batch) take(shared->counter, record);
                               }};
  auto subscriber = lookup_.client.subscribe(std::move(options), lookup_.timeout).get();
  if (!subscriber) return unless_absent(subscriber.error());
  subscribers_.emplace(topic, std::move(*subscriber));
  return {};
}

std::vector<std::string> Evidence::sources() const {
  std::vector<std::string> names;
  for (const auto& [topic, subscriber] : subscribers_)
    if (topic != set_of_topic(topic).figures_topic()) names.push_back(topic);
  if (has_requests_) names.emplace_back(kRequestSource);
  return names;
}

std::vector<std::string> Evidence::missing_figures() const {
  std::vector<std::string> missing;
  for (const auto& [topic, subscriber] : subscribers_)
    if (const gateway::Names names = set_of_topic(topic);
        topic == names.access_topic() && !subscribers_.contains(names.figures_topic()))
      missing.push_back(names.figures_topic());
  return missing;
}

void Evidence::begin() {
  const std::lock_guard lock(shared_->mutex);
  shared_->counter.begin(steady_now());
}

void Evidence::leave_out(std::string version) {
  const std::lock_guard lock(shared_->mutex);
  shared_->counter.leave_out(std::move(version));
}

Findings Evidence::findings() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->counter.findings(steady_now());
}

std::string Evidence::command_for(const std::string& source, bool of_refusals) const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->counter.command_for(source, of_refusals);
}

}  // namespace sluice::cli::rollout
