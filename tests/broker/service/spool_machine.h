// A WorkMachine with a small spool, and with the requests of operators. Each job's value begins with its offset.
#pragma once

#include <functional>
#include <numeric>

#include "broker/service/jobs/job_operations.h"
#include "tests/broker/service/work_machine.h"

namespace sluice::broker {

class SpoolMachine : public WorkMachine {
 public:
  using Offsets = std::vector<std::int64_t>;
  using enum JobChoice::States;

  SpoolMachine() {
    options.queues.spool = {.segment_bytes = 16U << 10,
                            .batch_bytes = 1024,
                            .move_bytes = 4096,
                            .move_at_jobs = 10,
                            .garbage_bytes = 32U << 10};
  }

  static Offsets offsets(std::int64_t first, std::int64_t end) {
    Offsets list(static_cast<std::size_t>(end - first));
    std::iota(list.begin(), list.end(), first);
    return list;
  }
  static Offsets sorted(Offsets list) {
    std::ranges::sort(list);
    return list;
  }

  /// Publishes jobs, and lets the queue move them. `delay_of` gets their offsets.
  void publish_delayed(std::int64_t count, const std::function<Millis(std::int64_t)>& delay_of) {
    const WallTime now = clock().wall();
    std::int64_t offset = replica().find(partition())->state.end_offset().value;
    for (const std::int64_t last = offset + count; offset < last;) {
      std::vector<TestJob> some;
      for (; offset < last && some.size() * value_bytes < 10'000; ++offset) {
        due_times[offset] = now + delay_of(offset);
        some.push_back(
            {fmt::format("{:<{}}", offset, value_bytes), key_of(offset), std::to_string(due_times[offset].count())});
      }
      publish(some);
    }
    run(settles_in);
  }
  void publish_delayed(std::int64_t count, Millis delay) {
    publish_delayed(count, [delay](std::int64_t) { return delay; });
  }
  void publish_dead(std::int64_t count) {
    publish_delayed(count, Millis(0));
    ASSERT_EQ(std::ssize(work_for(Millis(500), JobOutcome::reject)), count);
  }
  void skip(Millis time) { clock().set_wall_skew(wall_skew += time); }

  /// One worker takes all jobs as soon as it hears of them. Returns them in that order.
  Offsets work_for(Millis time, JobOutcome outcome = JobOutcome::done) {
    TestWorker& one = worker();
    Offsets taken;
    const SteadyTime until = scheduler.now() + time;
    clock().call_after(time, [] {});
    while (scheduler.now() < until) {
      const int calls = one.calls;
      take(one);
      std::vector<Settlement> outcomes;
      for (const TakenPart& part : one.last.parts)
        for (const SharedBytes& stored : part.batches)
          for (const std::int64_t job : offsets_in(stored)) {
            late.push_back(clock().wall() - due_times[taken.emplace_back(job)]);
            outcomes.push_back({jobs_of(one, job), outcome, "no luck"});
          }
      if (!outcomes.empty())
        settle(one, std::move(outcomes));
      else if (!one.last.more)
        run_until([&] { return one.calls != calls || scheduler.now() >= until; });
    }
    close(one);
    return taken;
  }
  static Offsets offsets_in(const SharedBytes& stored) {
    Offsets found;
    std::vector<std::byte> scratch;
    EXPECT_TRUE(for_each_record(stored, scratch, SIZE_MAX, [&](const RecordView& record) {
      EXPECT_TRUE(as_text(*record.value).starts_with(fmt::format("{} ", found.emplace_back(record.offset.value))));
      return true;
    }));
    return found;
  }

  // ---- Operators ----
  static JobsAddress address() { return {kGroup, partition(), kQueue}; }
  Result<PeekedJobs> peek(const JobPeek& page) {
    return answer_to<Result<PeekedJobs>>([&](auto done) { peek_jobs(context(), address(), page, done); });
  }
  JobFacts look_up(std::int64_t job, bool searches_on = true) {
    return answer_to<Result<JobFacts>>(
               [&](auto done) { look_up_job(context(), address(), {Offset(job), true, searches_on}, done); })
        .value();
  }
  /// These two return the number of jobs, or the error's name.
  std::string redrive(const JobChoice& choice) { return change(redrive_jobs, choice); }
  std::string purge(const JobChoice& choice) { return change(purge_jobs, choice); }

  std::size_t value_bytes = 100;
  std::function<std::string(std::int64_t)> key_of = [](std::int64_t) { return "key"; };
  Millis settles_in{500};
  std::map<std::int64_t, WallTime> due_times;
  std::vector<Millis> late;

 private:
  std::string change(decltype(&purge_jobs) ask, const JobChoice& choice) {
    const auto count = answer_to<Result<std::uint64_t>>([&](auto done) { ask(context(), address(), choice, done); });
    return count ? std::to_string(*count) : std::string(errc_name(count.error().code));
  }
};

}  // namespace sluice::broker
