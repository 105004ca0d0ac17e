#include "client/agent/capture/log_publisher.h"

#include <fmt/format.h>

#include <utility>

#include "client/agent/process/error_stream.h"
#include "client/agent/process/quiet_thread.h"
#include "client/telemetry/topics.h"
#include "protocol/base/plain_text.h"

namespace sluice::agent {
namespace {

/// Lines that travel together take less space and fewer syncs.
constexpr std::chrono::milliseconds kGatherLines{200};
constexpr std::chrono::milliseconds kFirstLogRetry{100}, kLastLogRetry{5'000};
constexpr std::chrono::minutes kLossIsShownFor{5};

}  // namespace

LogPublisher::LogPublisher(Client client, const otlp::Origin& origin)
    : client_(std::move(client)),
      topic_(telemetry::log_topic(origin.service)),
      former_topic_(std::string(telemetry::kLogTopics) + telemetry::former_label(origin.service)),
      instance_(origin.instance),
      resource_(encoded_resource(origin)),
      // The producer's own retries make no duplicates, so it keeps trying through a long outage.
      producer_(client_.producer(
          {.compression = Compression::zstd, .delivery_timeout = std::chrono::hours(24), .create_topics = false})),
      thread_(quiet_thread([this] { run(); })) {}

LogPublisher::~LogPublisher() {
  {
    const std::lock_guard lock(mutex_);
    stops_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void LogPublisher::add(const LogEntry& entry) {
  const std::lock_guard lock(mutex_);
  const std::pair before(buffer_.has_parcels(), buffer_.has_full_parcel());
  buffer_.add(entry);
  if (before != std::pair(buffer_.has_parcels(), buffer_.has_full_parcel())) changed_.notify_all();
}

void LogPublisher::finish(std::chrono::milliseconds limit) {
  std::unique_lock lock(mutex_);
  hurries_ = true;
  changed_.notify_all();
  if (changed_.wait_for(lock, limit, [this] { return buffer_.unsettled() == 0; })) return;
  const std::uint64_t lost = buffer_.unsettled();
  lock.unlock();
  note_briefly(fmt::format("the broker has not taken the last {} for {}", count_of(lost, "line"), topic_));
}

void LogPublisher::run() {
  std::vector<LogParcel> parcels;
  auto pause = kFirstLogRetry;
  while (true) {
    publish(parcels);
    std::unique_lock lock(mutex_);
    if (parcels.empty()) {
      changed_.wait(lock, [this] { return stops_ || buffer_.has_parcels(); });
      changed_.wait_for(lock, kGatherLines, [this] { return stops_ || hurries_ || buffer_.has_full_parcel(); });
      parcels = buffer_.take();
      pause = kFirstLogRetry;
    } else {
      changed_.wait_for(lock, hurries_ ? kGatherLines : pause,
                        [this, hurried = hurries_] { return stops_ || hurries_ != hurried; });
      pause = std::min(2 * pause, kLastLogRetry);
    }
    if (stops_) return;
  }
}

void LogPublisher::publish(std::vector<LogParcel>& parcels) {
  const std::string& topic = uses_former_topic_ ? former_topic_ : topic_;
  // A user may have the right to write a topic, and not the right to create it.
  const auto made =
      has_topic_ ? Result<TopicInfo>(TopicInfo()) : client_.admin().create_topic(telemetry::topic_spec(topic)).get();
  has_topic_ = made || made.error().code == ErrorCode::topic_exists;
  const bool may_exist = has_topic_;
  std::vector<Pending<Published>> outcomes;
  for (const LogParcel& parcel : parcels) {
    const std::string value = export_request(resource_, parcel.items), level = std::to_string(parcel.severity);
    outcomes.push_back(
        producer_.publish(topic, {.key = instance_, .value = value, .headers = {{telemetry::kLevelHeader, level}}}));
  }
  std::vector<LogParcel> failed;
  for (std::size_t nth = 0; nth < parcels.size(); ++nth) {
    const auto outcome = outcomes[nth].get();
    has_topic_ = bool(outcome);
    // The user's right may name the topic of an earlier release, so the attempts alternate between the two.
    const bool is_denied = !outcome && (outcome.error().code == ErrorCode::unauthorized ||
                                        (!made && made.error().code == ErrorCode::unauthorized));
    const bool tries_former = is_denied && topic != former_topic_;
    if (is_denied) uses_former_topic_ = tries_former;
    if (outcome)
      reported_.reset();
    else if (const bool is_missing = outcome.error().code == ErrorCode::unknown_topic ||
                                     outcome.error().code == ErrorCode::unknown_topic_id;
             !tries_former && !(is_missing && may_exist))
      report(is_missing ? made.error() : outcome.error());
    if (!outcome && outcome.error().code != ErrorCode::too_large) {
      failed.push_back(std::move(parcels[nth]));
      continue;
    }
    const std::lock_guard lock(mutex_);
    is_refused_ = false;
    if (!outcome) loss_shown_until_ = std::chrono::steady_clock::now() + kLossIsShownFor;
    buffer_.settle(parcels[nth]);
    changed_.notify_all();
  }
  parcels = std::move(failed);
}

void LogPublisher::report(const Error& why) {
  if (why.code == ErrorCode::closed || why.code == ErrorCode::outcome_unknown ||
      std::exchange(reported_, why.code) == why.code)
    return;
  // The broker's own message names only the first operation that it has denied.
  const std::string reason =
      why.code == ErrorCode::unauthorized
          ? "its user lacks a right; an administrator grants it with `sluice auth allow USER --produce " + topic_ + "`"
          : visible(why.message);
  note_briefly(fmt::format("the program's lines do not reach {}: {}", topic_, reason));
  const std::lock_guard lock(mutex_);
  refusal_ = reason;
  is_refused_ = true;
}

std::string LogPublisher::refusal() {
  const std::lock_guard lock(mutex_);
  return is_refused_ || std::chrono::steady_clock::now() < loss_shown_until_ ? refusal_ : "";
}

}  // namespace sluice::agent
