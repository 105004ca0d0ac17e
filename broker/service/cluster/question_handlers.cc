#include "broker/service/cluster/question_handlers.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "broker/shard/shard.h"

namespace sluice::broker {

void set_error(pb::Answer& answer, const Error& error) {
  answer.set_error(std::string(errc_name(error.code)));
  answer.set_why(error.message);
  answer.set_error_cause(static_cast<std::uint32_t>(error.cause()));
  answer.set_error_subject(std::string(error.subject()));
}

pb::Answer refusing_answer(const Error& error) {
  pb::Answer answer;
  set_error(answer, error);
  return answer;
}

Errc errc_named(std::string_view name) {
  auto code = Errc();
  while (code != Errc::internal && errc_name(code) != name) code = Errc(static_cast<int>(code) + 1);
  return code;
}

std::optional<Error> error_of(const pb::Answer& answer) {
  if (answer.error().empty()) return std::nullopt;
  Error error{errc_named(answer.error()), answer.why()};
  if (answer.error_cause() != 0 || !answer.error_subject().empty())
    error.detail = base::shared({base::Cause{answer.error_cause()}, answer.error_subject()});
  return error;
}

Error not_served(RaftGroupId group) {
  return {Errc::not_leader, fmt::format("group {} is not served here", group.value)};
}

std::pair<RaftGroupId, QuestionHandlers::LeaderHandler*> QuestionHandlers::find_for_leader(
    const pb::Question& question) {
  for (auto& [group_of, handler] : for_leader_)
    if (const auto group = group_of(question)) return {*group, &handler};
  return {kControllerGroup, nullptr};
}

void QuestionHandlers::answer(const SharedBytes& bytes, RawReply done) {
  pb::Question question;
  const bool readable = question.ParseFromString(as_text(bytes));
  for (auto& [is_own, handler] : for_node_)
    if (is_own(question)) return handler(question, std::move(done));

  Reply answered = [this, asked = find_for_leader(question).first, done = std::move(done)](pb::Answer answer) mutable {
    if (const Replica* const replica = context_.shard->replica(asked))
      answer.set_applied(std::max(answer.applied(), replica->applied_index().value));
    done(SharedBytes::copy_of(as_bytes(answer.SerializeAsString())));
  };
  if (readable) return answer_as_leader(question, std::move(answered));
  answered(refusing_answer({Errc::malformed, "another node's question can't be read"}));
}

void QuestionHandlers::answer_as_leader(const pb::Question& question, Reply done) {
  const auto [group, handler] = find_for_leader(question);
  const Replica* const replica = context_.shard->replica(group);
  if (replica == nullptr || !replica->log().leads() || context_.draining)
    return done(
        refusing_answer({question.has_submit() ? Errc::not_leader : Errc::not_ready, not_served(group).message}));
  if (handler == nullptr)
    return done(refusing_answer({Errc::unsupported, "the controller does not know the question"}));
  (*handler)(question, std::move(done));
}

}  // namespace sluice::broker
