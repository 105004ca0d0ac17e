// Admin: work queues and their jobs. See sluice/admin.h.
#include <fmt/format.h>
#include <sluice/queues.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/base/record_batch.h"
#include "protocol/native/queues.pb.h"
#include "protocol/platform/job_id.h"

namespace sluice {
namespace {
namespace queue_admin {

using native::FrameKind;
namespace told = native::pb;

constexpr NoHandle kAbsent{"Admin", "Client::admin()"};

std::string worker_text(std::uint64_t id) { return id == 0 ? "" : fmt::format("{:016x}", id); }

JobCounts counts_of(const told::JobFigures& jobs) {
  return {jobs.ready(), jobs.running(), jobs.waiting(), jobs.blocked(), jobs.dead(), jobs.lost(), jobs.oldest_ms()};
}

QueueInfo info_of(const told::QueueEntry& entry) {
  QueueInfo info{entry.name(),    {}, counts_of(entry.jobs()), entry.workers(), entry.paused(), !entry.incomplete(),
                 entry.has_gaps()};
  for (const std::string& topic : entry.topics()) info.topics.push_back(topic);
  return info;
}

Result<std::vector<QueueInfo>> list_of(const told::QueueList& list) {
  std::vector<QueueInfo> all;
  for (const auto& entry : list.queues()) all.push_back(info_of(entry));
  return all;
}

Result<QueueDescription> description_of(const told::QueueDescription& answer) {
  QueueDescription all{info_of(answer.queue()), answer.done(), answer.retried(), answer.purged(), answer.expired()};
  all.redriven_ms = answer.redriven_ms();
  for (const auto& one : answer.settings())
    all.settings.push_back({one.name(), one.value(), one.default_value(), one.help(), one.is_default()});
  for (const auto& one : answer.partitions()) {
    all.partitions.push_back({one.topic(), one.partition(), one.leader_node(), counts_of(one.jobs()), one.next_offset(),
                              one.held_bytes(), one.spool_bytes()});
    if (one.has_error()) all.partitions.back().error = to_public(one.error());
  }
  for (const auto& one : answer.workers())
    all.workers.push_back({worker_text(one.id()), one.name(), one.kafka() ? "kafka" : "native", one.address(),
                           one.principal(), one.running()});
  for (const auto& one : answer.causes())
    all.causes.push_back({one.code(), one.is_warning(), one.text(), one.advice(), one.job()});
  return all;
}

/// Returns null if the entry has no readable record.
std::shared_ptr<const Record> record_of(const told::JobList::Entry& entry) {
  struct Kept {
    std::string topic, batch;
    std::vector<std::byte> unpacked = {};
    std::optional<Record> record = {};
  };
  if (entry.record().empty()) return nullptr;
  const auto kept = std::make_shared<Kept>(Kept{entry.job().topic(), entry.record()});
  const auto read =
      for_each_record(as_bytes(kept->batch), kept->unpacked, kept->batch.size(), [&](const RecordView& one) {
        kept->record = Record{kept->topic, entry.job().partition(), entry.job().offset(), one.timestamp_ms, {},
                              {},          as_text(one.headers),    one.header_count};
        if (one.key) kept->record->key = as_text(*one.key);
        if (one.value) kept->record->value = as_text(*one.value);
        return false;
      });
  if (!read || !kept->record) return nullptr;
  return {kept, &*kept->record};
}

JobInfo job_of(const told::JobList::Entry& entry) {
  return {.id = fmt::format("{}/{}/{}", entry.job().topic(), entry.job().partition(), entry.job().offset()),
          .state = entry.state(),
          .attempts = entry.attempts(),
          .time_ms = entry.time_ms() == 0 ? -1 : entry.time_ms(),
          .reason = entry.reason(),
          .worker = worker_text(entry.worker()),
          .record = record_of(entry),
          .shortened = entry.shortened()};
}

Result<JobPage> page_of(const told::JobList& list) {
  JobPage page{.cursor = list.cursor()};
  for (const auto& entry : list.jobs()) page.jobs.push_back(job_of(entry));
  return page;
}

Result<JobInfo> only_job_of(const told::JobList& list) {
  if (list.jobs_size() != 1) return make_error(ErrorCode::malformed, "the broker's answer does not have one job");
  return job_of(list.jobs(0));
}

Result<std::string> note_of(const told::QueueEdited& edited) { return edited.note(); }
Result<std::uint64_t> count_of(const told::JobsChanged& changed) { return changed.count(); }
template <class Answer>
Result<void> nothing_of(const Answer&) {
  return {};
}

template <class Question>
std::shared_ptr<Question> about(std::string queue) {
  auto question = std::make_shared<Question>();
  question->set_queue(std::move(queue));
  return question;
}

/// Only a `repeatable` question is asked again after a lost connection.
template <class T, class Answer>
Pending<T> ask(Admin::Impl* admin, FrameKind kind, std::shared_ptr<ProtoMessage> question, bool repeatable,
               Admin::Timeout timeout, Result<T> (*convert)(const Answer&),
               std::uint64_t feature = native::kFeatureQueues) {
  if (admin == nullptr) return kAbsent;
  return admin->ask<T, Answer>(kind, std::move(question), repeatable, timeout, convert, feature);
}

/// The same for a question that may name one job.
template <class T, class Answer, class Question>
Pending<T> ask_for_job(Admin::Impl* admin, FrameKind kind, std::shared_ptr<Question> question,
                       const std::optional<std::string>& id, Admin::Timeout timeout,
                       Result<T> (*convert)(const Answer&), std::uint64_t feature = native::kFeatureQueues) {
  if (admin != nullptr && id) {
    const auto parts = split_job_id(*id);
    if (!parts) {
      auto refused = admin->core->pending<T>();
      refused.finisher()(
          make_error(ErrorCode::invalid_argument, fmt::format("'{}' is not the id of a job, such as mail/0/17", *id)));
      return refused;
    }
    question->mutable_job()->set_topic(parts->topic);
    question->mutable_job()->set_partition(parts->partition);
    question->mutable_job()->set_offset(parts->offset);
  }
  return ask(admin, kind, std::move(question), kind == FrameKind::find_job, timeout, convert, feature);
}

std::shared_ptr<told::EditQueue> edit_of(std::string queue, const QueueChange& change) {
  auto question = about<told::EditQueue>(std::move(queue));
  for (const SettingChange& setting : change.settings) {
    auto& into = *question->add_changes();
    into.set_name(setting.name);
    if (setting.value) into.set_value(*setting.value);
  }
  for (const std::string& topic : change.add_topics) question->add_attach(topic);
  for (const std::string& topic : change.remove_topics) question->add_detach(topic);
  question->set_validate_only(change.validate_only);
  return question;
}

}  // namespace queue_admin
}  // namespace

Pending<std::string> Admin::create_queue(const QueueSpec& spec, Timeout timeout) const {
  QueueChange change{.add_topics = spec.topics, .validate_only = spec.validate_only};
  for (const Setting& setting : spec.settings) change.settings.push_back({setting.name, setting.value});
  const auto question = queue_admin::edit_of(spec.name, change);
  question->set_create(true);
  return queue_admin::ask(impl_.get(), native::FrameKind::edit_queue, question, false, timeout, queue_admin::note_of);
}

Pending<void> Admin::alter_queue(std::string name, const QueueChange& change, Timeout timeout) const {
  return queue_admin::ask(impl_.get(), native::FrameKind::edit_queue, queue_admin::edit_of(std::move(name), change),
                          change.remove_topics.empty(), timeout, queue_admin::nothing_of<native::pb::QueueEdited>);
}

Pending<void> Admin::pause_queue(std::string name, Timeout timeout) const {
  return alter_queue(std::move(name), {.settings = {{"paused", "true"}}}, timeout);
}

Pending<void> Admin::resume_queue(std::string name, Timeout timeout) const {
  return alter_queue(std::move(name), {.settings = {{"paused", std::nullopt}}}, timeout);
}

Pending<void> Admin::delete_queue(std::string name, Timeout timeout) const {
  return queue_admin::ask(impl_.get(), native::FrameKind::delete_queue,
                          queue_admin::about<native::pb::DeleteQueue>(std::move(name)), false, timeout,
                          queue_admin::nothing_of<native::pb::Done>);
}

Pending<std::vector<QueueInfo>> Admin::list_queues(std::string topic, Timeout timeout) const {
  auto question = std::make_shared<native::pb::ListQueues>();
  question->set_topic(std::move(topic));
  return queue_admin::ask(impl_.get(), native::FrameKind::list_queues, question, true, timeout, queue_admin::list_of);
}

Pending<QueueDescription> Admin::describe_queue(std::string name, Timeout timeout) const {
  return queue_admin::ask(impl_.get(), native::FrameKind::describe_queue,
                          queue_admin::about<native::pb::DescribeQueue>(std::move(name)), true, timeout,
                          queue_admin::description_of);
}

Pending<JobPage> Admin::peek_jobs(std::string queue, const PeekOptions& options, Timeout timeout) const {
  if (!options.job.empty()) {
    const auto question = queue_admin::about<native::pb::FindJob>(std::move(queue));
    question->set_with_record(true);
    question->set_searches_on(true);
    return queue_admin::ask_for_job(impl_.get(), native::FrameKind::find_job, question, options.job, timeout,
                                    queue_admin::page_of);
  }
  const auto question = queue_admin::about<native::pb::PeekJobs>(std::move(queue));
  question->set_state(options.state);
  question->set_cursor(options.cursor);
  question->set_limit(options.limit);
  question->set_without_unread(options.without_unread);
  return queue_admin::ask(impl_.get(), native::FrameKind::peek_jobs, question, true, timeout, queue_admin::page_of,
                          options.without_unread ? native::kFeatureSavedJobs : native::kFeatureQueues);
}

Pending<void> Admin::restore_jobs(std::string queue, const SavedJobs& saved, Timeout timeout) const {
  const auto question = queue_admin::about<native::pb::EditQueue>(std::move(queue));
  auto& all = *question->mutable_restore();
  all.set_topic(saved.topic);
  all.set_partition(saved.partition);
  all.set_next_offset(saved.next_offset);
  for (const SavedJobs::Job& job : saved.jobs) {
    auto& into = *all.add_jobs();
    into.set_offset(job.offset);
    into.set_state(job.state);
    into.set_attempts(job.attempts);
    into.set_time_ms(job.time_ms);
    into.set_key_hash(job.key_hash);
    into.set_reason(job.reason);
  }
  return queue_admin::ask(impl_.get(), native::FrameKind::edit_queue, question, true, timeout,
                          queue_admin::nothing_of<native::pb::QueueEdited>, native::kFeatureSavedJobs);
}

Pending<JobInfo> Admin::job(std::string queue, const std::string& id, Timeout timeout) const {
  return queue_admin::ask_for_job(impl_.get(), native::FrameKind::find_job,
                                  queue_admin::about<native::pb::FindJob>(std::move(queue)), id, timeout,
                                  queue_admin::only_job_of);
}

Pending<std::uint64_t> Admin::redrive_jobs(std::string queue, const RedriveOptions& options, Timeout timeout) const {
  const auto question = queue_admin::about<native::pb::RedriveJobs>(std::move(queue));
  question->set_retries(options.retries);
  question->set_waiting(options.waiting);
  return queue_admin::ask_for_job(impl_.get(), native::FrameKind::redrive_jobs, question, options.job, timeout,
                                  queue_admin::count_of,
                                  options.retries ? native::kFeatureRetries : native::kFeatureQueues);
}

Pending<std::uint64_t> Admin::purge_jobs(std::string queue, const PurgeOptions& options, Timeout timeout) const {
  const auto question = queue_admin::about<native::pb::PurgeJobs>(std::move(queue));
  question->set_dead(options.dead);
  return queue_admin::ask_for_job(impl_.get(), native::FrameKind::purge_jobs, question, options.job, timeout,
                                  queue_admin::count_of);
}

}  // namespace sluice
