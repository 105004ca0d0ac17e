// See queue_service.h: operators count, see and change the jobs of a queue.
#include <set>
#include <utility>

#include "broker/core/queues/queue_rows.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/queues/job_walks.h"
#include "broker/service/queues/queue_figures.h"
#include "broker/service/queues/queue_service.h"

namespace sluice::broker {
namespace {

using FoundQueue = Result<const QueueDefinition*>;

void change_chosen_jobs(ServiceContext& context, const QueueDefinition& queue, const ChosenJobs& jobs,
                        decltype(&purge_jobs) change, JobsCounted done) {
  if (jobs.job) {
    const auto at = address_of_job(context.view, queue, *jobs.job);
    return at ? change(context, *at, {jobs.states, jobs.job->offset}, std::move(done)) : done(fail(at.error()));
  }
  const std::vector<JobsAddress> all = addresses_of_topics(queue.id, attached_topics(context.view, queue.name));
  for_many_partitions(
      context, all.size(),
      [&context, all, change, states = jobs.states](std::size_t nth, JobsCounted answer) {
        change(context, all[nth], {states}, std::move(answer));
      },
      [done = std::move(done)](const std::vector<Result<std::uint64_t>>& counts) mutable {
        std::uint64_t sum = 0;
        for (const Result<std::uint64_t>& count : counts) {
          if (!count) return done(count);
          sum += *count;
        }
        done(sum);
      });
}

void reset_enlisted(ServiceContext& context, const QueueDefinition& queue, const std::map<std::string, Error>& refused,
                    const std::vector<JobName>& parts, QueueApi::Done<std::vector<Result<void>>> done) {
  for_many_partitions(
      context, parts.size(),
      [&context, queue, refused, parts](std::size_t nth, JobsCounted answer) {
        if (const auto why = refused.find(parts[nth].topic); why != refused.end()) return answer(fail(why->second));
        const auto at = address_of_job(context.view, queue, parts[nth]);
        if (!at) return answer(fail(at.error()));
        reset_jobs(context, *at, parts[nth].offset, parts[nth].saved,
                   [answer = std::move(answer)](const Result<void>& reset) mutable {
                     answer(reset.map([] { return std::uint64_t{0}; }));
                   });
      },
      [done = std::move(done)](const std::vector<Result<std::uint64_t>>& answers) mutable {
        std::vector<Result<void>> results;
        for (const Result<std::uint64_t>& one : answers) results.push_back(one.map([](std::uint64_t) {}));
        done(std::move(results));
      });
}

}  // namespace

/// Without a controller, the list has the queues that this node knows.
void QueueService::list(const CallerPtr& caller, std::string topic, Done<std::vector<QueueSummary>> done) {
  catch_up_view(context_,
                [this, caller, topic = std::move(topic), done = std::move(done)](const Result<void>&) mutable {
                  list_queue_figures(context_, QueueRights(context_, caller), topic, std::move(done));
                });
}

void QueueService::describe(const CallerPtr& caller, std::string queue, Done<DescribedQueue> done) {
  with_queue(std::move(queue), [this, caller, done = std::move(done)](const FoundQueue& found) mutable {
    if (!found) return done(fail(found.error()));
    describe_queue_figures(context_, QueueRights(context_, caller), **found, std::move(done));
  });
}

void QueueService::peek(const CallerPtr& caller, std::string queue, JobPeek peek, Done<JobPage> done) {
  with_queue(std::move(queue),
             [this, caller, peek = std::move(peek), done = std::move(done)](const FoundQueue& found) mutable {
               if (!found) return done(fail(found.error()));
               QueueRights rights(context_, caller);
               const std::vector<const TopicInfo*> topics = rights.topics_of((*found)->name, Operation::read);
               if (auto denial = topics.empty() ? rights.check_to_read_all((*found)->name) : std::nullopt)
                 return done(fail(*denial));
               peek_topics(context_, (*found)->id, topics, std::move(peek), std::move(done));
             });
}

void QueueService::look_up(const CallerPtr&, JobQuestion question, Done<JobFacts> done) {
  with_queue(question.queue, [this, question, done = std::move(done)](const FoundQueue& found) mutable {
    const auto at = found ? address_of_job(context_.view, **found, question.job) : fail(found.error());
    if (!at) return done(fail(at.error()));
    look_up_job(context_, *at, {question.job.offset, question.with_record, question.searches_on}, std::move(done));
  });
}

void QueueService::redrive(const CallerPtr& caller, ChosenJobs jobs, Done<std::uint64_t> done) {
  with_queue(jobs.queue, [this, caller, jobs, done = std::move(done)](const FoundQueue& found) mutable {
    if (!found) return done(fail(found.error()));
    if (auto denial = jobs.job ? std::nullopt : QueueRights(context_, caller).check_to_read_all(jobs.queue))
      return done(fail(*denial));
    if (jobs.states == JobChoice::States::retries)
      if (const auto known = check_formats(context_, kSpoolFormats, Errc::unsupported, "redrive of only the retries");
          !known)
        return done(fail(known.error()));
    change_chosen_jobs(context_, **found, jobs, redrive_jobs, std::move(done));
  });
}

void QueueService::purge(const CallerPtr&, ChosenJobs jobs, Done<std::uint64_t> done) {
  with_queue(jobs.queue, [this, jobs, done = std::move(done)](const FoundQueue& found) mutable {
    found ? change_chosen_jobs(context_, **found, jobs, purge_jobs, std::move(done)) : done(fail(found.error()));
  });
}

void QueueService::reset(const CallerPtr& caller, std::string queue, std::vector<JobName> parts,
                         Done<std::vector<Result<void>>> done) {
  with_queue(queue,
             [this, caller, queue, parts = std::move(parts), done = std::move(done)](const FoundQueue& found) mutable {
               if (!found && found.error().code == Errc::unknown_queue)
                 return reset_idle(caller, {queue}, std::move(parts), std::move(done));
               if (!found) return done(fail(found.error()));
               if (auto denial = QueueRights(context_, caller).check_to_reset(**found)) return done(fail(*denial));
               when_idle(**found, [this, caller, queue, id = (*found)->id, parts = std::move(parts),
                                   done = std::move(done)](const Result<void>& idle) mutable {
                 idle ? reset_idle(caller, {queue, id}, std::move(parts), std::move(done)) : done(fail(idle.error()));
               });
             });
}

void QueueService::reset_idle(const CallerPtr& caller, Enlistment checked, std::vector<JobName> parts,
                              Done<std::vector<Result<void>>> done) {
  std::set<std::string> topics;
  for (const JobName& part : parts) topics.insert(part.topic);
  checked.topics.assign(topics.begin(), topics.end());
  enlist_as(WorkerKind::kafka, caller, checked,
            [this, caller, name = checked.queue, id = checked.id, parts = std::move(parts),
             done = std::move(done)](const Result<EditedQueue>& enlisted) mutable {
              if (!enlisted && enlisted.error().code == Errc::topic_unauthorized)
                return done(std::vector<Result<void>>(parts.size(),
                                                      fail(unexplained_denial({Resource::topic, Operation::read}))));
              if (!enlisted) return done(fail(enlisted.error()));
              // Somebody else may have created the queue since the checks.
              const QueueDefinition* const queue = context_.view.queues().find(name);
              if (queue == nullptr || queue->id != enlisted->id || (queue->id != id && !enlisted->created))
                return done(fail(Errc::not_ready, "the queue has changed meanwhile; retry"));
              reset_enlisted(context_, *queue, enlisted->refused, parts, std::move(done));
            });
}

}  // namespace sluice::broker
