// `sluice work`: runs a program for each job of a queue. The worker's threads wait for the programs (job_runs.h).
// The verb's thread watches leases, signals and the queue.
#include <fmt/format.h>
#include <sluice/worker.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <sstream>
#include <thread>

#include "client/agent/process/error_stream.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/queues/job_runs.h"
#include "client/cli/queues/queue.h"
#include "client/cli/verbs.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/platform/reserved_topics.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kMostParallelJobs = 1024;
constexpr std::chrono::milliseconds kWorkTurn{25}, kAskIfEmptyEvery{200};
/// A keeper gives up after 2 seconds of SIGTERM and 5 of SIGKILL.
constexpr std::chrono::seconds kKilledJobsPatience{8};

struct WorkVerbOptions {
  std::string topics, queue, format = "value", grace = "25s";
  std::vector<std::string> command;
  std::int64_t parallel = 1;
  bool until_empty = false, create = false;
};

/// One run of the verb.
class Working {
 public:
  Working(Session& session, const WorkVerbOptions& given) : session_(session), given_(given) {}
  int run();

 private:
  using Clock = std::chrono::steady_clock;
  int check_flags();
  int begin(const Client& client);
  bool must_stop() const { return interrupt_->raised() || runs_->stopped() || worker_.failure() || failure_; }
  bool is_empty(const Admin& admin);
  bool has_our_jobs(const QueueDescription::Partition& partition) const;
  void await_programs(std::chrono::milliseconds limit, bool with_outcomes) const;
  Result<void> wind_down() const;
  int report(const Result<void>& closed) const;

  Session& session_;
  const WorkVerbOptions& given_;
  std::vector<TopicPattern> topics_;
  std::chrono::milliseconds grace_{0};
  std::optional<Interrupt> interrupt_;
  std::shared_ptr<JobRuns> runs_;
  Worker worker_;
  // For --until-empty:
  std::optional<Pending<QueueDescription>> question_;
  Clock::time_point asked_{};
  std::uint64_t taken_when_asked_ = 0;
  bool is_paused_ = false;
  std::optional<Error> failure_;
};

int Working::check_flags() {
  constexpr std::string_view kExample = "for example `sluice work mail --queue mailer -- ./send-mail`";
  if (given_.queue.empty()) return session_.misused("--queue is missing: it names the queue", kExample);
  if (given_.parallel < 1 || given_.parallel > kMostParallelJobs)
    return session_.misused(fmt::format("--parallel is 1 to {}", kMostParallelJobs), "start more workers for more");
  const bool is_number = given_.grace.find_first_not_of("0123456789") == std::string::npos;
  const auto grace = parse_duration(is_number ? given_.grace + "s" : given_.grace);
  if (!grace || std::chrono::milliseconds(*grace) > std::chrono::days(365))
    return session_.misused("--grace takes a time of up to 365d", "for example --grace 90s, or --grace 0");
  grace_ = std::chrono::milliseconds(*grace);
  std::istringstream names(given_.topics + ",");
  for (std::string name; std::getline(names, name, ',');) {
    auto pattern = TopicPattern::parse(name);
    if (!pattern) return session_.misused(visible(pattern.error().message), kExample);
    if (std::ranges::count(kReservedTopics, name) != 0)
      return session_.complain(fmt::format("topic '{}' is internal, and can't have a queue", name),
                               "`sluice topic list` shows the other topics");
    topics_.push_back(std::move(*pattern));
  }
  return kDone;
}

int Working::begin(const Client& client) {
  runs_ = std::make_shared<JobRuns>(interrupt_.emplace(), JobProgram(given_.command, given_.format == "json"));
  WorkOptions options{
      .queue = given_.queue, .parallel = static_cast<std::uint32_t>(given_.parallel), .create_topics = given_.create};
  for (const TopicPattern& topic : topics_) options.topics.push_back(topic.text());
  auto worker = client.work(options, [runs = runs_](Job job) { runs->run(std::move(job)); }, session_.timeout()).get();
  if (!worker && worker.error().code == ErrorCode::unknown_topic && !given_.create)
    return session_.complain(worker.error().code, visible(worker.error().message),
                             "`sluice topic create NAME` makes it, or give --create");
  if (!worker) return complain_of_queue(session_, "work on", given_.queue, worker.error());
  worker_ = std::move(*worker);
  agent::note_briefly(fmt::format("working on the queue '{}'", visible(given_.queue)));
  return kDone;
}

/// The queue may have further topics, for other workers.
bool Working::has_our_jobs(const QueueDescription::Partition& partition) const {
  if (!partition.error && partition.jobs.ready + partition.jobs.running == 0) return false;
  return std::ranges::any_of(topics_, [&](const TopicPattern& topic) { return topic.matches(partition.topic); });
}

/// It asks only while this worker is idle, and never waits for the answer.
bool Working::is_empty(const Admin& admin) {
  const WorkerStatistics counts = worker_.statistics();
  if (!question_ && counts.held == 0 && Clock::now() >= asked_ + kAskIfEmptyEvery) {
    question_ = admin.describe_queue(given_.queue, session_.timeout());
    asked_ = Clock::now();
    taken_when_asked_ = counts.taken;
  }
  if (!question_ || !question_->ready()) return false;
  const auto told = std::exchange(question_, std::nullopt)->get();
  if (!told && told.error().code == ErrorCode::unauthorized) failure_ = told.error();
  if (told && !std::exchange(is_paused_, told->queue.paused) && is_paused_)
    agent::note_briefly("the queue is paused, so its ready jobs wait for `sluice queue resume`");
  if (!told || counts.taken != taken_when_asked_ ||
      std::ranges::any_of(told->partitions, [this](const auto& partition) { return has_our_jobs(partition); }))
    return false;
  if (std::ranges::count(told->causes, "transaction", &QueueDescription::Cause::code) != 0)
    agent::note_briefly("further jobs are held back by an open transaction; `sluice transaction list` shows it");
  return true;
}

void Working::await_programs(std::chrono::milliseconds limit, bool with_outcomes) const {
  const auto is_busy = [&] {
    return runs_->running() != 0 || (with_outcomes && worker_.statistics().held != 0 && !worker_.failure());
  };
  for (const auto end = Clock::now() + limit; is_busy() && Clock::now() < end;) {
    runs_->give_back();
    runs_->renew();
    std::this_thread::sleep_for(kWorkTurn);
  }
}

Result<void> Working::wind_down() const {
  worker_.set_parallel(0);
  runs_->stop();
  if (const std::size_t jobs = runs_->running(); jobs != 0 && grace_.count() != 0 && !worker_.failure())
    agent::note_briefly(fmt::format("waiting up to {} for {}", duration_text(grace_.count()), count_of(jobs, "job")));
  await_programs(grace_, true);
  runs_->kill();
  await_programs(kKilledJobsPatience, false);
  runs_->give_back();
  const Pending<void> closed = worker_.close(std::chrono::seconds(1));
  for (; !closed.ready(); std::this_thread::sleep_for(std::chrono::milliseconds(1))) runs_->give_back();
  // A thread that still hangs must not outlive the verb's objects.
  if (runs_->running() != 0) std::_Exit(kFailed);
  return closed.get();
}

int Working::report(const Result<void>& closed) const {
  const WorkerStatistics counts = worker_.statistics();
  const std::uint64_t used_up = runs_->failures().dead_retried(), expired = runs_->failures().dead_lost();
  const std::uint64_t failed = counts.retried - used_up;
  std::string summary = count_of(counts.done, "job") + " done";
  for (const auto& [count, what] :
       {std::pair(failed, failed == 1 ? "failed attempt" : "failed attempts"),
        std::pair(counts.rejected + used_up + expired, "dead"), std::pair(counts.postponed, "given back"),
        std::pair(counts.lost - expired, "without a confirmed outcome")})
    if (count != 0) summary += fmt::format(", {} {}", count_text(count), what);
  agent::note_briefly(summary);
  if (const auto failure = runs_->start_failure()) {
    session_.complain(fmt::format("cannot start '{}': {}", visible(given_.command.front()), failure->message),
                      "name the program behind --, with its path; a line for the shell needs `sh -c`");
    return failure->service_code;
  }
  if (const auto failure = failure_ ? failure_ : worker_.failure())
    return complain_of_queue(session_, "go on with", given_.queue, *failure);
  if (!closed && counts.lost != 0)
    return session_.complain("the broker has not confirmed the last outcomes", "expect that these jobs run again");
  return given_.until_empty && interrupt_->raised() ? kInterrupted : kDone;
}

int Working::run() {
  if (const int wrong = check_flags(); wrong != kDone) return wrong;
  note_timeout_flag(session_);
  session_.warns = true;
  const auto client = session_.connect();
  if (!client) return kFailed;
  if (const int wrong = begin(*client); wrong != kDone) return wrong;
  const Admin admin = client->admin();
  while (!must_stop() && !(given_.until_empty && is_empty(admin))) {
    runs_->renew();
    runs_->failures().follow(admin, given_.queue);
    interrupt_->sleep(kWorkTurn);
  }
  if (runs_->stopped() && !interrupt_->raised() && !runs_->start_failure())
    agent::note_briefly("standard output has no reader any more, so this worker takes no further jobs");
  const Result<void> closed = wind_down();
  while (runs_->failures().follow(admin, given_.queue)) std::this_thread::sleep_for(kWorkTurn);
  return report(closed);
}

}  // namespace

Command work_verb(Session& session) {
  auto given = std::make_shared<WorkVerbOptions>();
  Command verb;
  verb.name = "work";
  verb.summary = "run a program for each job of a queue";
  verb.details = {
      "The program gets the record's value as its input, and the variables SLUICE_JOB, SLUICE_UNIQUE_ID and "
      "SLUICE_ATTEMPT. Exit status "
      "0 "
      "means done, and 65 means dead. After any other end the job is retried later. The queue keeps the end of "
      "standard "
      "error as the reason. The first worker creates the queue, and `sluice queue set` changes it.",
      "After SIGTERM or Ctrl-C, running programs get --grace to finish. Then they are killed, and their jobs are given "
      "back. The program of a job that has lost its lease is killed too. SIGTERM comes 2 seconds before SIGKILL, "
      "except with per_key. No process outlives its job.",
      "If the program can't be started, its job is given back, and the exit status is 126 or 127. Failed and dead jobs "
      "do not change the exit status."};
  verb.arguments = {topic_argument("a name or a pattern; several by commas", &given->topics),
                    {"COMMAND", "the program and its arguments, behind --", &given->command, true, Completes::files}};
  verb.flags = {
      known_as("-q",
               {"--queue", "NAME", "the queue; its workers share the jobs", &given->queue, {}, Completes::queues}),
      known_as("--concurrency,-j", {"--parallel", "N", "so many jobs at a time [1]", &given->parallel}),
      {"--format",
       "FORMAT",
       "the input: value, or json for the whole record as consume writes it [value]",
       &given->format,
       {"value", "json"}},
      {"--grace", "TIME", "how long running jobs may take after SIGTERM [25s]", &given->grace},
      {"--until-empty", "", "end when no job of these topics is ready or running", &given->until_empty},
      {"--create", "", "make the topic if it is not there", &given->create}};
  verb.foreign = {{"--group", "--queue NAME names the queue"}, {"--timeout", kJobTimeoutAdvice}};
  verb.instead = "put -- before the program, so that its flags are not read as ours";
  verb.examples = {{"sluice work mail --queue mailer --parallel 8 -- ./send-mail", "eight jobs at a time"},
                   {"sluice work mail --queue archive --until-empty -- gzip", "do the ready jobs, and end"}};
  verb.run = [given, &session] { return Working(session, *given).run(); };
  return verb;
}

}  // namespace sluice::cli
