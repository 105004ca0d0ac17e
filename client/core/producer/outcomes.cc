#include "client/core/producer/outcomes.h"

#include <fmt/format.h>

namespace sluice {
namespace {

using OnDelivery = decltype(ProducerOptions::on_delivery);
using PublishCalls = decltype(OutgoingBatch::calls);

void call_with_outcome(const OnDelivery& on_delivery, const DeliveryReport& report, const PublishCalls& calls) {
  if (on_delivery) on_delivery(report);
  for (const auto& [place, call] : calls) {
    if (report.error)
      call(*report.error);
    else
      call(Published{report.partition, report.first_offset < 0 ? -1 : report.first_offset + place,
                     report.append_time_ms, report.memory});
  }
}

/// The data of the report is copied only if the callbacks come later. It may take the elements of `calls`.
void tell_outcome(ProducerContext& producer, DeliveryReport report, PublishCalls& calls) {
  const OnDelivery& on_delivery = producer.options.on_delivery;
  if (!sluice_detail::queues_callbacks()) return call_with_outcome(on_delivery, report, calls);
  if (!on_delivery && calls.empty()) return;
  call_program("a producer's outcome",
               [owner = producer.shared_from_this(), &on_delivery, report, calls = std::exchange(calls, {}),
                topic = std::string(report.topic), tags = std::vector(report.tags.begin(), report.tags.end()),
                error = report.error ? std::optional(*report.error) : std::nullopt]() mutable {
                 report.topic = topic;
                 report.tags = tags;
                 report.error = error ? &*error : nullptr;
                 call_with_outcome(on_delivery, report, calls);
               });
}

}  // namespace

void ProducerOutcomes::tell_dropped(const ProducerBuffer::News& news) {
  if (news.dropped.empty() && news.dropped_unplaced.empty()) return;
  const Error error = make_error(ErrorCode::dropped, "newer messages pushed it out of the full buffer");
  for (const auto& [partition, batch] : news.dropped) fail(*partition, *batch, error);
  for (const auto& [topic, message] : news.dropped_unplaced) fail(*topic, {&message, 1}, error);
}

void ProducerOutcomes::resolve(Partition& partition, const OutgoingBatchPtr& finished,
                               const native::pb::PublishedPart* part, const Error* error) {
  // `finished` may be in the queue that it leaves.
  const OutgoingBatchPtr batch = finished;  // NOLINT(performance-unnecessary-copy-initialization)
  std::erase(partition.window.in_flight, batch);
  report(partition, *batch, part, error);
  batch->calls.clear();  // they may hold the producer
  if (finished_.size() < ProducerBuffer::kMostSpare) finished_.push_back(batch);
}

/// Fresh memory would cost a page fault for each 4 KiB. A connection may still hold the bytes of a finished batch.
void ProducerOutcomes::recycle() {
  for (OutgoingBatchPtr& batch : finished_)
    if (batch.use_count() == 1) buffer_.keep_spare(std::move(batch));
  std::erase(finished_, nullptr);
}

void ProducerOutcomes::report(const Partition& partition, OutgoingBatch& batch, const native::pb::PublishedPart* part,
                              const Error* error) {
  DeliveryReport report;
  report.topic = partition.topic->name;
  report.partition = partition.index;
  report.count = static_cast<std::size_t>(batch.count());
  report.tags = batch.tags;
  report.error = error;
  if (part && !error) {
    report.first_offset = part->base_offset();
    report.append_time_ms = part->append_time_ms();
    report.memory = part->memory();
  }
  buffer_.count_outcome(batch, error != nullptr);  // first, so that a callback sees itself counted
  // The one call of a conditional batch hears of all its messages.
  if (error && !context_.options.on_delivery && !batch.condition)
    complain(*partition.topic, report.count - batch.calls.size(), batch.generation, *error);
  tell_outcome(context_, report, batch.calls);
}

void ProducerOutcomes::fail(const Partition& partition, OutgoingBatch& batch, const Error& error) {
  report(partition, batch, nullptr, &error);
}

void ProducerOutcomes::fail(const Topic& topic, std::span<const ProducerBuffer::UnplacedPtr> messages,
                            const Error& error) {
  buffer_.count_failures(messages);
  std::map<std::uint64_t, std::size_t> untold;  // by generation
  for (const auto& one : messages)
    if (!one->call && !context_.options.on_delivery) ++untold[one->generation];
  for (const auto& [generation, count] : untold) complain(topic, count, generation, error);
  for (const auto& one : messages) {
    PublishCalls calls;
    if (one->call) calls.emplace_back(0, one->call);
    tell_outcome(context_,
                 {.topic = topic.name, .partition = -1, .count = 1, .tags = std::span(&one->tag, 1), .error = &error},
                 calls);
  }
}

/// Messages failed, and the program asked to hear of none of them. flush() and the log say so, and close() counts them.
void ProducerOutcomes::complain(const Topic& topic, std::size_t messages, std::uint64_t generation,
                                const Error& error) {
  const auto with_topic = [&] {
    return error.with_message(fmt::format("a message for '{}' has failed: {}", topic.name, error.message));
  };
  if (context_.transaction) return context_.transaction->failed(with_topic());
  if (messages == 0 || error.code == ErrorCode::dropped) return;  // which is what WhenFull::drop_oldest asks for
  if (!failures_.contains(generation)) failures_.emplace(generation, with_topic());
  untold_ += messages;
  unlogged_ += messages;
  if (complaints_.take(context_.now()))
    context_.core->cluster.log(
        LogLevel::warn,
        fmt::format("messages were not published ({} since the last such line). The last was for '{}': {}",
                    std::exchange(unlogged_, 0), topic.name, error.text()));
}

Result<void> ProducerOutcomes::first_failure(std::uint64_t generation) const {
  if (failures_.empty() || failures_.begin()->first > generation) return {};
  return failures_.begin()->second;
}

void ProducerOutcomes::warn_of_delay(const Topic& topic, const Error& error) {
  if (complaints_.take(context_.now()))
    context_.core->cluster.log(LogLevel::warn,
                               fmt::format("messages for '{}' wait to be published: {}", topic.name, error.text()));
}

void ProducerOutcomes::log_rest() {
  if (unlogged_ != 0)
    context_.core->cluster.log(LogLevel::warn,
                               fmt::format("{} more messages were not published", std::exchange(unlogged_, 0)));
}

}  // namespace sluice
