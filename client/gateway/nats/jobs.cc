#include "client/gateway/nats/jobs.h"

#include <fmt/format.h>

#include "client/gateway/nats/headers.h"
#include "client/gateway/nats/job_reply.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/setting_units.h"

namespace sluice::gateway::nats {
namespace {

using sluice_work::Job;
using WorkerHandle = std::shared_ptr<sluice_work::Worker>;

constexpr std::size_t kMostWorkers = 10'000, kMostWorkedQueues = 1'000;

/// The job goes back without a used attempt, unless somebody moves it out.
std::shared_ptr<std::optional<Job>> returnable(Job job) {
  return {new std::optional(std::move(job)), [](std::optional<Job>* unseen) {
            if (*unseen) (*unseen)->postpone({});
            delete unseen;
          }};
}

}  // namespace

/// Follows the topics and the lease of a queue, for all its workers.
class Jobs::Queue : public std::enable_shared_from_this<Queue> {
 public:
  Queue(Jobs& jobs, std::string named) : name(std::move(named)), jobs_(jobs) { describe(); }
  ~Queue() { jobs_.queues_.erase(name); }
  /// `visit` may end its worker.
  void for_each_worker(const std::function<void(Worker&)>& visit);

  const std::string name;
  std::optional<std::vector<std::string>> topics;
  Millis lease = std::chrono::seconds(30);
  Roster<RosterEntry> workers;

 private:
  void describe();
  void take(const sluice_queues::QueueDescription& described);

  Jobs& jobs_;
  Deadline next_look_{jobs_.hub_.clock, [this] { describe(); }};
  Lifetime life_;
};

class Jobs::Worker : public RosterEntry, public std::enable_shared_from_this<Worker> {
 public:
  Worker(Jobs& of, Subscription& subscription, std::shared_ptr<Queue> from, std::string_view queue_group, Hold hold)
      : jobs(of),
        queue(std::move(from)),
        subscription_(subscription),
        queue_group_(queue_group),
        hold_(std::move(hold)) {
    queue->workers.push_back(*this);
  }
  ~Worker() { stop(); }

  /// Makes the library's worker fit the queue and the rights.
  void review();
  void failed(const Error& why);
  void on_job_end() {
    holds_job_ = false;
    handle_ ? await_job() : start_if_due();
  }

  Jobs& jobs;
  const std::shared_ptr<Queue> queue;

 private:
  void start_if_due();
  void stop();
  void await_job();
  void pass(Job job);
  void refuse(std::string_view advice);

  Hub& hub_ = jobs.hub_;
  Subscription& subscription_;
  const std::string queue_group_;
  Hold hold_;
  std::vector<std::string> topics_;  ///< of `handle_`, or of the one that is on its way
  WorkerHandle handle_;
  bool has_run_ = false;
  bool holds_job_ = false;
  Lifetime life_;
};

class Jobs::HeldJob final : public Duty {
 public:
  HeldJob(Worker& worker, WorkerHandle handle, UserPtr user, Job job)
      : jobs_(worker.jobs),
        queue_(worker.queue),
        worker_(worker.weak_from_this()),
        handle_(std::move(handle)),
        user_(std::move(user)),
        job_(std::move(job)) {}

 private:
  bool on_reply(const Envelope& reply) override {
    using enum JobReply::Kind;
    const Asker asker{std::string(reply.msg.reply), reply.sender};
    if (!user_->may_work(queue_->name) || !user_->may_consume(job_.record().topic)) {
      job_.postpone({}, end({}));
      jobs_.router_.answer_no_responders(asker);
      return true;
    }
    JobReply told = parse_job_reply(reply.msg.body);
    // With `per_key`, the broker waits for the outcome of a job that has outlasted the queue's timeout.
    if (told.kind == in_progress && job_.lost()) {
      job_.retry("the job has outlasted its lease or the queue's timeout", {}, end({}));
      jobs_.router_.answer_no_responders(asker);
      return true;
    }
    // The services of NATS' clients report a failure in a header, with an empty body.
    for (const Header& header : headers_in(reply.msg.headers))
      if (header.key == "Nats-Service-Error") told = {retry, std::string(*header.value)};
    switch (told.kind) {
      case done: job_.done(end(asker)); break;
      case retry: job_.retry(told.reason, told.delay, end(asker)); break;
      case reject: job_.reject(told.reason, end(asker)); break;
      case in_progress: jobs_.router_.answer(asker, {}); break;
    }
    return told.kind != in_progress;
  }
  bool is_job() const override { return true; }
  void on_silence() override { job_.retry("the worker has not answered within the lease", {}, end({})); }
  void on_connection_end() override {
    jobs_.hub_.drains ? job_.postpone({}, end({})) : job_.retry("the worker's connection has ended", {}, end({}));
  }

  /// Frees the worker, and returns the callback for the outcome.
  sluice_work::Confirmation end(const Asker& asker) {
    ++jobs_.unconfirmed_;
    if (const auto worker = worker_.lock()) worker->on_job_end();
    return jobs_.hub_.context.on_loop(jobs_.life_, [&jobs = jobs_, asker, kept = handle_](const Result<void>& durable) {
      --jobs.unconfirmed_;
      durable ? jobs.router_.answer(asker, {}) : jobs.router_.answer_no_responders(asker);
    });
  }

  Jobs& jobs_;
  const std::shared_ptr<Queue> queue_;
  const std::weak_ptr<Worker> worker_;
  const WorkerHandle handle_;  ///< it renews the lease, also after an UNSUB
  const UserPtr user_;
  const Job job_;
};

// ---- A queue ----

void Jobs::Queue::for_each_worker(const std::function<void(Worker&)>& visit) {
  const auto kept = shared_from_this();
  for (auto next = workers.begin(); next != workers.end();) visit(*static_cast<Worker&>(*next++).shared_from_this());
}

void Jobs::Queue::describe() {
  jobs_.hub_.client.admin().describe_queue(name).then(
      jobs_.hub_.context.on_loop(life_, [this](const Result<sluice_queues::QueueDescription>& described) {
        next_look_.set(described ? kAskAgainAfter : Millis(1'000));
        if (described) return take(*described);
        if (!is_outage(described.error())) for_each_worker([&](Worker& worker) { worker.failed(described.error()); });
      }));
}

void Jobs::Queue::take(const sluice_queues::QueueDescription& described) {
  topics = described.queue.topics;
  for (const SettingInfo& setting : described.settings)
    if (setting.name == "lease") lease = Millis(parse_duration_ms(setting.value).value_or(lease.count()));
  for_each_worker(&Worker::review);
}

// ---- A worker ----

void Jobs::Worker::review() {
  const User& user = *subscription_.connection.user;
  if (!user.may_work(queue->name)) return refuse(user.lacks("--group", queue->name));
  if (!queue->topics) return;
  for (const std::string& topic : *queue->topics) {
    if (is_own_topic(topic)) return refuse("a topic of this queue belongs to Sluice itself");
    if (!user.may_consume(topic)) return refuse(user.lacks("--consume", user.may_describe(topic) ? topic : "TOPIC"));
  }
  if (hub_.drains || topics_ != *queue->topics) stop();
  if (hub_.drains || queue->topics->empty()) hold_.reset();
  start_if_due();
}

void Jobs::Worker::start_if_due() {
  if (!topics_.empty() || holds_job_ || hub_.drains || queue->topics->empty()) return;
  topics_ = *queue->topics;
  const auto take = hub_.context.on_loop(life_, [this](const Result<WorkerHandle>& made) {
    hold_.reset();
    if (!made) return shared_from_this()->failed(made.error());
    handle_ = *made;
    has_run_ = true;
    await_job();
  });
  const Connection& client = subscription_.connection;
  const std::string name = fmt::format("nats {} {}", client.user->principal, client.options.name);
  hub_.client.work({.topics = topics_, .queue = queue->name, .create = false, .name = to_utf8(name.substr(0, 200))})
      .then([take](Result<sluice_work::Worker> made) { take(closing(std::move(made))); });
}

void Jobs::Worker::stop() {
  life_.renew();
  topics_.clear();
  if (handle_) std::exchange(handle_, nullptr)->set_parallel(0);
}

void Jobs::Worker::failed(const Error& why) {
  stop();  // the queue's next look starts it again
  if (why.code == ErrorCode::unknown_queue)
    return refuse(
        fmt::format("there is no such queue. This creates it: sluice queue create {} --topic TOPIC", queue->name));
  if (why.code == ErrorCode::unauthorized) {
    const auto topics = queue->topics.value_or(std::vector<std::string>());
    const auto denied =
        std::ranges::find_if(topics, [this](const auto& topic) { return !hub_.self->may_consume(topic); });
    const std::string advice = denied != topics.end()
                                   ? hub_.report_missing_right("--consume", *denied, &User::may_consume)
                                   : hub_.report_missing_right("--group", queue->name, &User::may_work);
    // A running worker outlasts an operator's mistake, because its program would not subscribe again.
    if (!has_run_) refuse(advice);
    return;
  }
  if (why.code == ErrorCode::limit_reached || why.code == ErrorCode::unsupported ||
      why.code == ErrorCode::invalid_argument)
    refuse(why.message);
}

void Jobs::Worker::refuse(std::string_view advice) {
  subscription_.connection.refuse("Subscription", std::string(kWorkPrefix) + queue->name, queue_group_, advice);
  subscription_.connection.unsubscribe(subscription_.sid);
}

void Jobs::Worker::await_job() {
  const auto take = hub_.context.on_loop(life_, [this](const Result<std::shared_ptr<std::optional<Job>>>& job) {
    const auto kept = shared_from_this();
    if (!job) return failed(job.error());
    pass(*std::exchange(**job, std::nullopt));
  });
  handle_->next().then([take](Result<Job> job) { job ? take(returnable(std::move(*job))) : take(job.error()); });
}

void Jobs::Worker::pass(Job job) {
  const Record record = job.record();
  std::string headers;
  add_header(headers, "sluice-job", job.id());
  add_header(headers, "sluice-attempt", std::to_string(job.attempt()));
  add_headers_of(headers, record);
  Msg msg{record.topic, {}, headers, record.value.value_or("")};
  if (msg.payload_bytes() > hub_.options.max_payload_bytes) {
    hub_.drop("too_large");
    await_job();
    return job.reject("the job is above the gateway's --nats-max-payload");
  }
  Connection& client = subscription_.connection;
  const std::string inbox =
      jobs.inboxes_.open(std::make_unique<HeldJob>(*this, handle_, client.user, std::move(job)), client, queue->lease);
  msg.reply = inbox;
  holds_job_ = true;
  jobs.router_.deliver_to(subscription_, msg);
}

// ---- All workers ----

std::string Jobs::objection(const User& user, const std::string& queue) {
  if (!is_literal(queue)) return "a worker names one queue, without wildcards";
  if (is_own_topic(queue)) return "this queue belongs to Sluice itself";
  if (!user.may_work(queue)) return user.lacks("--group", queue);
  if (workers_.size() < kMostWorkers && (queues_.size() < kMostWorkedQueues || queues_.contains(queue))) return {};
  std::string limit = fmt::format("a gateway takes {} workers of {} queues", kMostWorkers, kMostWorkedQueues);
  hub_.report_limit(limit);
  return limit;
}

void Jobs::add(Subscription& subscription, const std::string& queue, std::string_view queue_group, const Hold& hold) {
  std::shared_ptr<Queue> followed = queues_[queue].lock();
  if (!followed) queues_[queue] = followed = std::make_shared<Queue>(*this, queue);
  const auto worker = std::make_shared<Worker>(*this, subscription, std::move(followed), queue_group, hold);
  workers_[&subscription] = worker;
  worker->review();
}

void Jobs::remove(const Subscription& subscription) { workers_.erase(&subscription); }

void Jobs::review() {
  for (auto next = queues_.begin(); next != queues_.end();) next++->second.lock()->for_each_worker(&Worker::review);
}

}  // namespace sluice::gateway::nats
