#include "client/cli/traces/trace_story.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/core/console/phrases.h"
#include "client/cli/base/terminal.h"
#include "client/cli/traces/record_search.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostTracedRecords = 20, kMostAskedGroups = 10'000, kGroupsAtOnce = 32;

Fate fate_in_topic(const std::string& topic, const char* state, std::string_view text, std::string next = {}) {
  return {"topic", topic, state, fmt::format("topic {}: {}", topic, text), std::move(next)};
}

Fate failure_in_topic(const std::string& topic, const Error& why) {
  if (why.code == ErrorCode::unauthorized)
    return fate_in_topic(topic, "hidden", "it is left out, because you may not see it; that needs --consume");
  const bool is_absent = why.code == ErrorCode::not_found || why.code == ErrorCode::unknown_topic;
  return fate_in_topic(topic, is_absent ? "not_found" : "unknown", why.message);
}

class RecordInquiry {
 public:
  RecordInquiry(const Lookup& lookup, TraceStory& story)
      : lookup_(lookup), admin_(lookup.client.admin()), story_(story) {}

  void run(const std::string& asked) {
    choose_records(asked);
    for (RecordStory& told : story_.records)
      if (const auto id = split_job_id(told.record)) ask_topic(told, *id);
    if (readable_.empty()) return;
    ask_groups();
    for (const auto& [told, record] : readable_) ask_queues(*told, record.id.topic);
    if (const auto access = admin_.auth_status(false, lookup_.timeout).get(); access && !access->complete)
      story_.gaps.emplace_back("groups and queues that you may not see are left out; a user with --monitor sees all");
  }

 private:
  void choose_records(const std::string& asked) {
    std::vector<RecordStory>& records = story_.records;
    std::set<std::string> left_out;
    const auto add = [&](RecordStory one, const std::string& name) {
      const auto same =
          one.record.empty() ? records.end() : std::ranges::find(records, one.record, &RecordStory::record);
      if (same != records.end())
        same->row = same->row ? same->row : one.row;
      else if (records.size() < kMostTracedRecords)
        records.push_back(std::move(one));
      else
        left_out.insert(name);
    };
    if (!asked.empty()) add({asked, std::nullopt}, asked);
    for (std::size_t at = 0; at < story_.rows.size(); ++at) {
      TraceRow& row = story_.rows[at];
      if (row.span.kind != "producer" || row.span.topic().empty()) continue;
      std::vector<Fate> fates;
      if (row.record.empty() && records.size() < kMostTracedRecords) {
        if (const auto found = search_record(lookup_, row.span))
          row.record = *found;
        else
          fates.push_back(failure_in_topic(row.span.topic(), found.error()));
      }
      add({row.record, at, std::move(fates)}, row.record.empty() ? row.span.id : row.record);
    }
    for (const TraceRow& row : story_.rows)
      if (!row.record.empty() && row.span.trace == story_.trace) add({row.record, std::nullopt}, row.record);
    if (!left_out.empty())
      story_.gaps.push_back(
          fmt::format("the readers of {} are left out, beyond the limit of {}; --record shows those of any one",
                      count_of(left_out.size(), "record"), kMostTracedRecords));
  }

  void ask_topic(RecordStory& told, const JobIdParts& id) {
    using State = StoredRecord::State;
    const auto say = [&](const char* state, std::string_view text, std::string next = {}) {
      told.fates.push_back(fate_in_topic(id.topic, state, text, std::move(next)));
    };
    const auto stored = look_at_record(lookup_, id);
    if (!stored) return told.fates.push_back(failure_in_topic(id.topic, stored.error()));
    const std::optional<telemetry::TraceParent>& context = stored->context;
    const bool is_another = told.row && context && context->trace != story_.rows[*told.row].span.trace;
    if (stored->state == State::missing || is_another)
      return say("not_found", "it lacks this record; the topic was made anew, or the span is about another cluster");
    if (stored->state == State::aborted)
      return say("aborted", "the record's transaction was aborted, so readers of committed records never get it");
    if (stored->state == State::uncommitted)
      say("uncommitted", "an open transaction holds this record back", "sluice transaction list");
    if (stored->state == State::deleted) say("deleted", "this record is deleted");
    TracedRecord record{id, stored->state == State::deleted, stored->time_ms};
    for (const TraceRow& row : story_.rows) {
      const bool follows = told.row ? std::ranges::count(row.producers, *told.row) != 0
                                    : row.record.empty() && context && context->span == row.span.parent;
      if (row.span.kind == "consumer" && (follows || row.record == told.record)) record.consumers.push_back(&row.span);
    }
    readable_.emplace_back(&told, std::move(record));
  }

  void ask_groups() {
    const auto groups = admin_.list_groups(lookup_.timeout).get();
    if (!groups) return story_.gaps.push_back("the groups are left out: " + groups.error().message);
    std::size_t asked = 0, answered = 0;
    std::optional<Error> failure;
    while (asked < std::min(groups->size(), kMostAskedGroups) && !(failure && failure->code == ErrorCode::timed_out)) {
      std::vector<std::pair<std::string, Pending<GroupDescription>>> questions;
      for (; asked < groups->size() && questions.size() < kGroupsAtOnce; ++asked)
        questions.emplace_back((*groups)[asked].name, admin_.describe_group((*groups)[asked].name, lookup_.timeout));
      for (auto& [name, question] : questions) {
        const auto group = std::move(question).get();
        if (group) add_group(name, *group);
        if (group || group.error().code == ErrorCode::unknown_group)
          ++answered;
        else
          failure = group.error();
      }
    }
    if (answered < groups->size())
      story_.gaps.push_back(fmt::format("left out {}: {}", count_of(groups->size() - answered, "group"),
                                        failure ? failure->message : "the limit is " + count_text(kMostAskedGroups)));
  }

  void add_group(const std::string& name, const GroupDescription& group) {
    for (const auto& [told, record] : readable_)
      if (auto fate = fate_in_group(record, name, group, wall_ms())) told->fates.push_back(std::move(*fate));
  }

  void ask_queues(RecordStory& told, const std::string& topic) {
    const auto queues = admin_.list_queues(topic, lookup_.timeout).get();
    if (!queues && queues.error().code == ErrorCode::unsupported) return;
    if (!queues)
      return story_.gaps.push_back(fmt::format("the queues of {} are left out: {}", topic, queues.error().message));
    for (const QueueInfo& queue : *queues) {
      if (const auto job = admin_.job(queue.name, told.record, lookup_.timeout).get())
        told.fates.push_back(fate_in_queue(queue.name, *job, cause_in(queue, *job), wall_ms()));
      else
        told.fates.push_back(
            {"queue", queue.name, "unknown", fmt::format("queue {}: {}", queue.name, job.error().message)});
    }
  }

  std::string cause_in(const QueueInfo& queue, const JobInfo& job) const {
    if (job.state == "dead" || job.state == "running" || job.state == "finished") return "";
    if (queue.paused) return "the queue is paused";
    if (queue.workers == 0) return "the queue has no workers";
    if (job.state == "waiting") return "";
    const auto told = admin_.describe_queue(queue.name, lookup_.timeout).get();
    return told && !told->causes.empty() ? broker::phrase::clause(told->causes.front().text) : "";
  }

  const Lookup& lookup_;
  const Admin admin_;
  TraceStory& story_;
  std::vector<std::pair<RecordStory*, TracedRecord>> readable_;  ///< groups and queues can get these, or could
};

}  // namespace

void add_records(const Lookup& lookup, TraceStory& story, const std::string& asked) {
  RecordInquiry(lookup, story).run(asked);
}

}  // namespace sluice::cli
