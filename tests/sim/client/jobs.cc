#include "tests/sim/client/jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

constexpr const char* kTopic = "jobs";
constexpr std::size_t kMostHeldJobs = 3;
constexpr std::uint64_t kMostWaiting = 300;   ///< not acknowledged
constexpr std::uint64_t kMostUndone = 1'000;  ///< possible within the calm limit with credit for one record

}  // namespace

Jobs::Jobs(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& publisher,
           std::vector<Process*> workers)
    : scheduler_(scheduler), promises_(promises), random_(seed), publisher_(publisher), from_start_(random_.one_in(2)) {
  ProducerOptions options;
  options.delivery_timeout = 300s;
  options.batch_bytes = 200 + below(2'000);
  options.on_delivery = [this, weak = std::weak_ptr(alive_)](const DeliveryReport& report) {
    if (weak.expired()) return;
    if (report.error) return promises_.broken("a job is not published: " + report.error->text());
    acknowledged_ += report.count;
  };
  producer_ = publisher_.client.producer(std::move(options));
  for (Process* process : workers) {
    workers_.emplace_back().process = process;
    workers_.back().pushed = random_.one_in(3);
  }
}

Jobs::~Jobs() { alive_.reset(); }

void Jobs::make_topic() {
  if (std::exchange(making_, true)) return;
  publisher_.client.admin()
      .create_topic({.name = kTopic, .partitions = kPartitions}, 3'000ms)
      .then([this, weak = std::weak_ptr(alive_)](const Result<TopicInfo>& made) {
        if (weak.expired()) return;
        making_ = false;
        made_ = made || made.error().code == ErrorCode::topic_exists;
      });
}

void Jobs::step(bool publishing) {
  if (!made_) return make_topic();
  for (Worker& worker : workers_) {
    while (!worker.held.empty() && worker.held.front().first <= scheduler_.now()) worker.held.pop_front();
    // The first worker begins the group and stays.
    if (!worker.subscribed) {
      if (&worker == &workers_.front() || workers_.front().subscribed) subscribe(worker);
      continue;
    }
    if (!worker.pushed) poll(worker);
    if (publishing && &worker != &workers_.front() && random_.one_in(300)) {
      ++counts_.left;
      worker.subscribed = false;
      if (worker.pushed || random_.one_in(2)) worker.subscriber.close().forget();
      worker.subscriber = Subscriber();  // dropping the handle is enough
    }
  }
  if (publishing && workers_.front().subscribed && random_.one_in(3)) publish();
}

void Jobs::publish() {
  for (std::uint64_t count = below(random_.one_in(20) ? 60 : 5); count > 0; --count) {
    if (counts_.published - acknowledged_ >= kMostWaiting || counts_.published - counts_.done >= kMostUndone) return;
    const auto partition = static_cast<std::int32_t>(below(kPartitions));
    const std::string text = std::to_string(done_[partition].size()) + ':' + std::string(below(100), '.');
    if (!producer_.send(kTopic, {.value = text, .partition = partition})) return;
    done_[partition].emplace_back(0);
    ++counts_.published;
  }
}

void Jobs::subscribe(Worker& worker) {
  if (std::exchange(worker.subscribing, true)) return;
  SubscribeOptions options;
  options.topics = {kTopic};
  options.queue_group = "workers";
  options.from = from_start_ ? Position::start() : Position::end();
  options.credit_records = 1 + below(random_.one_in(2) ? 3 : 200);
  options.on_notice = [this, weak = std::weak_ptr(alive_)](const SubscriptionNotice& notice) {
    using Kind = SubscriptionNotice::Kind;
    if (weak.expired() || notice.kind == Kind::suspended || notice.kind == Kind::resumed) return;
    promises_.broken(fmt::format("jobs {}: notice {} from {} to {}", notice.partition.partition,
                                 static_cast<int>(notice.kind), notice.from, notice.to));
  };
  if (worker.pushed)
    options.on_batch = [this, &worker, weak = std::weak_ptr(alive_)](Batch batch) {
      if (!weak.expired()) take(worker, std::move(batch));
    };
  worker.process->client.subscribe(std::move(options), 30'000ms)
      .then([this, &worker, weak = std::weak_ptr(alive_)](Result<Subscriber> made) {
        if (weak.expired()) return;
        worker.subscribing = false;
        if (!made) {
          if (!made.error().retriable) promises_.broken("no worker: " + made.error().text());
          return;
        }
        worker.subscriber = *made;
        worker.subscribed = true;
      });
}

void Jobs::poll(Worker& worker) {
  if (worker.held.size() >= kMostHeldJobs || std::exchange(worker.polling, true)) return;
  worker.subscriber.next(std::chrono::milliseconds(1 + below(100)))
      .then([this, &worker, weak = std::weak_ptr(alive_)](Result<Batch> batch) {
        if (weak.expired()) return;
        worker.polling = false;
        if (batch)
          take(worker, std::move(*batch));
        else if (batch.error().code != ErrorCode::closed)
          promises_.broken("working ended: " + batch.error().text());
      });
}

/// Notes take a moment to arrive, and a leader that is cut off serves until it steps down.
bool Jobs::may_repeat(SteadyTime done_at) const {
  return std::ranges::any_of(failures_,
                             [&](SteadyTime failed) { return done_at >= failed - 100ms && done_at <= failed + 1s; });
}

void Jobs::take(Worker& worker, Batch batch) {
  for (const Record& record : batch) {
    const auto number = static_cast<std::size_t>(std::atoll(std::string(record.value.value_or("")).c_str()));
    std::vector<SteadyTime>& done = done_[record.partition];
    if (number >= done.size() || static_cast<std::int64_t>(number) != record.offset)
      return promises_.broken(fmt::format("job {} of {} is at offset {}", number, record.partition, record.offset));
    if (const SteadyTime first = std::exchange(done[number], scheduler_.now()); first != SteadyTime(0)) {
      if (may_repeat(first)) continue;
      return promises_.broken(fmt::format("job {} of partition {} comes twice, at {} and {} ms", number,
                                          record.partition, first / 1ms, scheduler_.now() / 1ms));
    }
    ++counts_.done;
    promises_.note(4, number);
  }
  if (random_.one_in(3)) worker.held.emplace_back(scheduler_.now() + Millis(below(40)), std::move(batch));
}

std::string Jobs::unsettled() const {
  if (acknowledged_ != counts_.published)
    return fmt::format("{} jobs published, {} acknowledged", counts_.published, acknowledged_);
  for (std::int32_t partition = 0; partition < kPartitions; ++partition)
    for (std::size_t number = 0; number < done_[partition].size(); ++number)
      if (done_[partition][number] == SteadyTime(0))
        return fmt::format("job {} of partition {} was done by nobody; {} of {} were", number, partition, counts_.done,
                           counts_.published);
  return "";
}

void Jobs::close() {
  counts_ = counts();
  const auto closed = [this, weak = std::weak_ptr(alive_)](const auto&) {
    if (!weak.expired()) --closing_;
  };
  ++closing_;
  producer_.close(5'000ms).then(closed);
  for (Worker& worker : workers_) {
    worker.held.clear();
    if (!worker.subscribed) continue;
    ++closing_;
    worker.subscriber.close().then(closed);
  }
}

Jobs::Counts Jobs::counts() const {
  Counts counts = counts_;
  for (const Worker& worker : workers_)
    if (worker.subscribed) counts.reconnects += worker.subscriber.statistics().reconnects;
  return counts;
}

}  // namespace sluice::client::sim
