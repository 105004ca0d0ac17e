#include "broker/service/records/figure_messages.h"

#include <utility>

#include "broker/core/stored_values.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/records/log_figures.pb.h"

namespace sluice::broker {

std::string encode_logs_question(const AskedLogs& asked) {
  pb::LogsQuestion question;
  question.set_with_newest(asked.options.with_newest);
  question.set_also_unserved(asked.options.also_unserved);
  TopicId topic;
  for (const WantedLog& log : asked.logs) {
    pb::LogsQuestion::Log& told = *question.add_logs();
    told.set_group(log.group.value);
    if (std::exchange(topic, log.id.topic) != log.id.topic) told.set_topic_id(store_topic_id(topic));
    told.set_partition(log.id.index.value);
    if (log.producer.value >= 0) told.set_producer(log.producer.value);
  }
  return serialized(question);
}

Result<AskedLogs> decode_logs_question(std::string_view bytes) {
  pb::LogsQuestion question;
  if (!question.ParseFromString(bytes) || std::cmp_greater(question.logs_size(), kMostLogsAQuestion))
    return fail(Errc::malformed, "another node's question about partitions can't be read");
  AskedLogs asked{{}, {.with_newest = question.with_newest(), .also_unserved = question.also_unserved()}};
  for (const pb::LogsQuestion::Log& told : question.logs()) {
    const bool has_same_topic = told.topic_id().empty() && !asked.logs.empty();
    const auto topic = has_same_topic ? Result<TopicId>(asked.logs.back().id.topic) : load_topic_id(told.topic_id());
    if (!topic) return fail(topic.error());
    asked.logs.push_back({RaftGroupId(told.group()),
                          {*topic, PartitionIndex(told.partition())},
                          ProducerId(told.has_producer() ? told.producer() : -1)});
  }
  return asked;
}

std::string encode_logs_answer(std::span<const LogFigures> logs) {
  pb::LogsAnswer answer;
  for (const LogFigures& log : logs) {
    pb::LogsAnswer::Log& told = *answer.add_logs();
    if (log.error) {
      told.set_error(std::string(errc_name(log.error->code)));
      told.set_why(log.error->message);
      told.set_error_cause(static_cast<std::uint32_t>(log.error->cause()));
      continue;
    }
    told.set_start(log.start.value);
    told.set_end(log.end.value);
    told.set_stable(log.stable.value);
    told.set_committed_end(log.committed_end.value);
    told.set_bytes(log.bytes);
    told.set_appended_bytes(log.appended_bytes);
    told.set_newest_ms(log.newest_ms);
    told.set_transaction_start(log.transaction_start.value);
    told.set_term(log.term.value);
    told.set_has_gaps(log.has_gaps);
    told.set_aborted_before_start(log.aborted_before_start);
    told.set_start_moved_ms(log.start_moved_ms);
    if (!log.oldest) continue;
    pb::LogsAnswer::Transaction& oldest = *told.mutable_oldest();
    oldest.set_producer(log.oldest->producer.id.value);
    oldest.set_epoch(log.oldest->producer.epoch);
    oldest.set_first_offset(log.oldest->first_offset.value);
    oldest.set_last_write_ms(log.oldest->last_write_ms);
  }
  return serialized(answer);
}

Result<std::vector<LogFigures>> decode_logs_answer(std::string_view bytes, std::size_t count, NodeId sender) {
  const Error unreadable{Errc::malformed, "another node's figures of partitions can't be read"};
  pb::LogsAnswer answer;
  if (!answer.ParseFromString(bytes) || std::cmp_not_equal(answer.logs_size(), count)) return fail(unreadable);
  std::vector<LogFigures> logs;
  logs.reserve(count);
  for (const pb::LogsAnswer::Log& told : answer.logs()) {
    if (!told.error().empty()) {
      logs.push_back({Error{errc_named(told.error()), told.why(),
                            told.error_cause() == 0 ? nullptr : base::shared({base::Cause{told.error_cause()}})}});
      continue;
    }
    for (const std::int64_t offset : {told.start(), told.stable(), told.committed_end(), told.aborted_before_start()})
      if (offset < 0 || offset > told.end()) return fail(unreadable);
    logs.push_back({.error = std::nullopt,
                    .start = Offset(told.start()),
                    .end = Offset(told.end()),
                    .stable = Offset(told.stable()),
                    .committed_end = Offset(told.committed_end()),
                    .bytes = told.bytes(),
                    .appended_bytes = told.appended_bytes(),
                    .newest_ms = told.newest_ms(),
                    .transaction_start = Offset(told.transaction_start()),
                    .term = Term(told.term()),
                    .told_by = sender,
                    .has_gaps = told.has_gaps(),
                    .aborted_before_start = told.aborted_before_start(),
                    .start_moved_ms = told.has_start_moved_ms() ? told.start_moved_ms() : INT64_MAX});
    if (const pb::LogsAnswer::Transaction& oldest = told.oldest(); told.has_oldest())
      logs.back().oldest = OpenTransaction{{ProducerId(oldest.producer()), static_cast<std::int16_t>(oldest.epoch())},
                                           Offset(oldest.first_offset()),
                                           oldest.last_write_ms()};
  }
  return logs;
}

}  // namespace sluice::broker
