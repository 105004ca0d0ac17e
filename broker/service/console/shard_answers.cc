// The part of ConsoleAnswers that asks every shard for its subjects or its connections.
#include "broker/core/console/connection_choice.h"
#include "broker/core/console/subject_sums.h"
#include "broker/service/console/console_answers.h"
#include "broker/service/gather.h"
#include "broker/service/requests/request_service.h"

namespace sluice::broker {
namespace {

constexpr Millis kShardAnswerLimit{1'500};

struct ShardAnswer {
  std::optional<Error> error;
  pb::ConsoleAnswer answer;
};

pb::ConsoleAnswer answer_of_shards(const pb::ConsoleQuestion& question, const std::vector<ShardAnswer>& shards) {
  pb::ConsoleAnswer answer;
  SubjectSums subjects;
  ConnectionChoice connections(question.connections());
  for (const ShardAnswer& shard : shards) {
    if (shard.error) {
      answer.set_error(std::string(errc_name(shard.error->code)));
      answer.set_why(shard.error->message);
    }
    for (const pb::SubjectCounts& counts : shard.answer.subjects()) subjects.add(counts, SubjectSums::Over::shards);
    connections.add(shard.answer.connections());
  }
  for (auto& [name, counts] : subjects.all) *answer.add_subjects() = std::move(counts);
  *answer.mutable_connections() = connections.list();
  return answer;
}

}  // namespace

void ConsoleAnswers::ask_all_shards(const pb::ConsoleQuestion& question, ConsoleAnswered done) {
  const auto gather =
      Gather<ShardAnswer>::begin(context_.clock, context_.shard_count, kShardAnswerLimit,
                                 [question, done = std::move(done)](const std::vector<ShardAnswer>& shards) mutable {
                                   done(answer_of_shards(question, shards));
                                 });
  for (std::uint32_t shard = 0; shard < context_.shard_count; ++shard)
    context_.post_to<ConsoleAnswers>(
        ShardId(shard), [gather, question, shard, origin = context_.id](ConsoleAnswers& there) {
          there.answer_for_shard(question, [gather, shard, origin, &there](pb::ConsoleAnswer answer) {
            there.context_.post(origin, [gather, shard, answer = std::move(answer)](ServiceContext&) mutable {
              gather->take(shard, {std::nullopt, std::move(answer)});
            });
          });
        });
}

void ConsoleAnswers::answer_for_shard(const pb::ConsoleQuestion& question, ConsoleAnswered done) {
  if (question.has_connections()) return listeners_(question, std::move(done));
  const std::string& service = question.subjects_of();
  Responders& responders = context_.service<RequestService>().responders();
  pb::ConsoleAnswer answer;
  for (const auto& [name, servers] : responders.count_servers(service)) {
    pb::SubjectCounts& counts = *answer.add_subjects();
    counts.set_subject(name.first);
    counts.set_version(name.second);
    counts.set_servers(servers);
  }
  responders.figures().for_each([&](const RequestSeries& series) {
    if (service.empty() || belongs_to_service(series.totals().subject, service))
      *answer.add_subjects() = counts_of_series(series, context_.clock.steady());
  });
  done(std::move(answer));
}

}  // namespace sluice::broker
