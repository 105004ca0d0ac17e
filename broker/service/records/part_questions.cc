#include "broker/service/records/part_questions.h"

#include <algorithm>
#include <array>
#include <utility>

#include "broker/core/stored_values.h"
#include "broker/service/records/offset_service.h"

namespace sluice::broker {

namespace {

/// By their number in a question.
constexpr std::array kQueries{OffsetQuery::earliest, OffsetQuery::latest, OffsetQuery::at_time,
                              OffsetQuery::max_timestamp};
constexpr Millis kPartLimit = std::chrono::seconds(30);

void name_partition(pb::Question::Part& part, const PartitionRoute& to) {
  part.set_group(to.group.value);
  part.set_topic_id(store_topic_id(to.id.topic));
  part.set_partition(to.id.index.value);
}

void answer_read(ServiceContext& context, const TopicRef& topic, const pb::Question::Part& part,
                 UniqueFunction<void(pb::Answer)> done) {
  constexpr std::size_t kMostReadBytes = 1U << 20;
  read_batches(context,
               {{topic, PartitionIndex(part.partition()), Offset(part.value()),
                 std::min<std::size_t>(part.max_bytes(), kMostReadBytes)}},
               kPartLimit, [done = std::move(done)](const std::vector<BatchesRead>& results) mutable {
                 pb::Answer answer;
                 if (results.front().error) set_error(answer, *results.front().error);
                 answer.set_offset(results.front().start.value);
                 answer.set_number(static_cast<std::uint64_t>(results.front().end.value));
                 for (const SharedBytes& batch : results.front().batches)
                   answer.add_batches(std::string(as_text(batch)));
                 for (const Visibility one : results.front().visibilities)
                   answer.add_visibilities(static_cast<std::uint32_t>(one));
                 done(std::move(answer));
               });
}

void answer_part_question(ServiceContext& context, TrimPartitions trim, const pb::Question& question,
                          UniqueFunction<void(pb::Answer)> done) {
  const pb::Question::Part& part = question.has_offset() ? question.offset()
                                   : question.has_read() ? question.read()
                                                         : question.delete_records();
  const TopicRef topic{{}, load_topic_id(part.topic_id()).value_or(TopicId())};
  const PartitionIndex index(part.partition());
  pb::Answer answer;
  // This node may not have the topic's row yet.
  if (!context.route(topic, index) || part.query() >= kQueries.size() ||
      part.damaged() > static_cast<std::uint32_t>(DamageRequest::trim)) {
    set_error(answer, {Errc::not_ready, "the leader does not know the partition yet; retry"});
    return done(std::move(answer));
  }
  if (question.has_read()) return answer_read(context, topic, part, std::move(done));
  const Isolation isolation = part.committed() ? Isolation::read_committed : Isolation::read_uncommitted;
  if (question.has_offset())
    return context.service<OffsetService>().list(
        {{topic, index, kQueries[part.query()], part.value(), {}, false, isolation}},
        part.timeout_ms() == 0 ? kPartLimit : std::min(kPartLimit, Millis(part.timeout_ms())),
        [answer, done = std::move(done)](const std::vector<ListOffsetsResult>& results) mutable {
          if (results.front().error) set_error(answer, *results.front().error);
          answer.set_offset(results.front().offset.value);
          answer.set_timestamp_ms(results.front().timestamp_ms);
          answer.set_leader_epoch(results.front().leader_epoch.value);
          done(std::move(answer));
        });
  trim(context,
       {{topic, index, part.has_value() ? std::optional(Offset(part.value())) : std::nullopt,
         static_cast<DamageRequest>(part.damaged())}},
       kPartLimit, [answer, done = std::move(done)](const std::vector<DeleteRecordsResult>& results) mutable {
         if (results.front().error) set_error(answer, *results.front().error);
         answer.set_offset(results.front().log_start_offset.value);
         answer.set_damage_state(static_cast<std::uint32_t>(results.front().damage.state));
         answer.set_lost_spooled_jobs(results.front().damage.spooled_jobs);
         for (const LostOffsets lost : results.front().damage.lost) {
           answer.add_lost_offsets(lost.from.value);
           answer.add_lost_offsets(lost.to.value);
         }
         done(std::move(answer));
       });
}

std::optional<RaftGroupId> group_of_part(const pb::Question& question) {
  if (question.has_offset()) return RaftGroupId(question.offset().group());
  if (question.has_read()) return RaftGroupId(question.read().group());
  return group_if(question.has_delete_records(), question.delete_records().group());
}

}  // namespace

void forward_part(ServiceContext& context, const PartitionRoute& to, const ListOffsetsPart& part,
                  UniqueFunction<void(ListOffsetsResult)> done) {
  pb::Question question;
  name_partition(*question.mutable_offset(), to);
  question.mutable_offset()->set_query(
      static_cast<std::uint32_t>(std::ranges::find(kQueries, part.query) - kQueries.begin()));
  question.mutable_offset()->set_value(part.timestamp_ms);
  const auto left = std::chrono::duration_cast<Millis>(part.deadline - context.clock.steady());
  question.mutable_offset()->set_timeout_ms(
      static_cast<std::uint32_t>(std::clamp(left, Millis(1), kPartLimit).count()));
  question.mutable_offset()->set_committed(part.isolation == Isolation::read_committed);
  context.service<Leaders>().ask(to.group, question, [done = std::move(done)](const pb::Answer& answer) mutable {
    done({error_of(answer), Offset(answer.offset()), answer.timestamp_ms(), LeaderEpoch(answer.leader_epoch())});
  });
}

void forward_part(ServiceContext& context, const PartitionRoute& to, const DeleteRecordsPart& part,
                  UniqueFunction<void(DeleteRecordsResult)> done) {
  pb::Question question;
  name_partition(*question.mutable_delete_records(), to);
  if (part.before) question.mutable_delete_records()->set_value(part.before->value);
  question.mutable_delete_records()->set_damaged(static_cast<std::uint32_t>(part.damaged));
  context.service<Leaders>().ask(to.group, question, [done = std::move(done)](const pb::Answer& answer) mutable {
    DamageReport damage{static_cast<DamageState>(answer.damage_state()), {}, answer.lost_spooled_jobs()};
    for (int i = 0; i + 1 < answer.lost_offsets_size(); i += 2)
      damage.lost.push_back({Offset(answer.lost_offsets(i)), Offset(answer.lost_offsets(i + 1))});
    done({error_of(answer), Offset(answer.offset()), std::move(damage)});
  });
}

void forward_part(ServiceContext& context, const PartitionRoute& to, const BatchRead& part,
                  UniqueFunction<void(BatchesRead)> done) {
  pb::Question question;
  name_partition(*question.mutable_read(), to);
  question.mutable_read()->set_value(part.offset.value);
  question.mutable_read()->set_max_bytes(static_cast<std::uint32_t>(part.max_bytes));
  context.service<Leaders>().ask(to.group, question, [done = std::move(done)](const pb::Answer& answer) mutable {
    BatchesRead read{error_of(answer), Offset(answer.offset()), Offset(static_cast<std::int64_t>(answer.number()))};
    for (const std::string& batch : answer.batches()) read.batches.push_back(SharedBytes::copy_of(as_bytes(batch)));
    for (const std::uint32_t one : answer.visibilities()) read.visibilities.push_back(static_cast<Visibility>(one));
    read.visibilities.resize(read.batches.size());
    done(std::move(read));
  });
}

void add_part_handler(ServiceContext& context, TrimPartitions trim) {
  context.service<QuestionHandlers>().add_for_leader(
      group_of_part, [&context, trim](const pb::Question& question, QuestionHandlers::Reply done) {
        answer_part_question(context, trim, question, std::move(done));
      });
}

}  // namespace sluice::broker
