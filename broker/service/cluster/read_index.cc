#include "broker/service/cluster/read_index.h"

#include <utility>

#include "broker/service/cluster/peers.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

constexpr Nanos kMostWaitForVoters = std::chrono::seconds(3);

pb::Answer read_at(LogIndex index) {
  pb::Answer answer;
  answer.set_applied(index.value);
  return answer;
}

pb::Answer unconfirmed_read() {
  return refusing_answer({Errc::not_ready, "the controller's leader is changing; retry"});
}

/// A follower of a release up to 0.3.0 refuses the question with not_ready. It has answered the preceding heartbeat by then,
/// and a later term in that answer has deposed this leader.
bool confirms_term(const Result<SharedBytes>& bytes, Term term) {
  pb::Answer answer;
  if (!bytes || !answer.ParseFromString(as_text(*bytes))) return false;
  const auto error = error_of(answer);
  return error ? error->code == Errc::not_ready : Term(answer.number()) == term;
}

}  // namespace

ReadIndex::ReadIndex(ServiceContext& context) : context_(context) {
  auto& questions = context.service<QuestionHandlers>();
  questions.add_for_leader([](const pb::Question& question) { return controller_if(question.catch_up()); },
                           [this](const pb::Question& question, QuestionHandlers::Reply done) {
                             confirm(question.witness(), std::move(done));
                           });
  questions.add_for_node([](const pb::Question& question) { return question.term(); },
                         [this](const pb::Question&, QuestionHandlers::RawReply done) {
                           pb::Answer answer;
                           if (const Replica* const replica = context_.shard->replica(kControllerGroup))
                             answer.set_number(replica->log().term().value);
                           done(SharedBytes::copy_of(as_bytes(answer.SerializeAsString())));
                         });
}

const Replica* ReadIndex::leader() const {
  const Replica* const replica = context_.shard->replica(kControllerGroup);
  return replica != nullptr && replica->ready() ? replica : nullptr;
}

void ReadIndex::confirm(const pb::Question::Witness& asker, QuestionHandlers::Reply done) {
  const Replica* const replica = leader();
  if (replica == nullptr) return done(unconfirmed_read());
  const Term term = replica->log().term();
  // A follower may have applied more than a leader with a slow disk, so the commit index counts.
  Read read{.number = ++last_number_,
            .term = term,
            .index = replica->log().raft().commit_index(),
            .witness = Term(asker.term()) == term ? NodeId(asker.node()) : NodeId(),
            .until = context_.clock.steady() + kMostWaitForVoters,
            .done = std::move(done)};
  if (is_confirmed(read, *replica)) return read.done(read_at(read.index));
  reads_.push_back(std::move(read));
  look();
}

bool ReadIndex::is_confirmed(const Read& read, const Replica& replica) {
  int margin = 0;
  for (const RaftServer& server : replica.log().members()) {
    if (server.role != ServerRole::voter) continue;
    const bool agrees =
        server.id == context_.options.node || server.id == read.witness || voters_[server.id].confirmed >= read.number;
    margin += agrees ? 1 : -1;
  }
  return margin > 0;
}

void ReadIndex::look() {
  while (!reads_.empty()) {
    const Replica* const replica = leader();
    const bool leads = replica != nullptr && replica->log().term() == reads_.front().term;
    const bool confirmed = leads && is_confirmed(reads_.front(), *replica);
    if (leads && !confirmed && context_.clock.steady() < reads_.front().until) {
      for (const RaftServer& server : replica->log().members())
        if (server.role == ServerRole::voter && server.id != context_.options.node) ask(server.id, reads_.front().term);
      return;
    }
    Read read = std::move(reads_.front());
    reads_.pop_front();
    read.done(confirmed ? read_at(read.index) : unconfirmed_read());
  }
}

void ReadIndex::ask(NodeId node, Term term) {
  Voter& voter = voters_[node];
  if (voter.is_asked || voter.confirmed == last_number_ || !context_.nodes->reachable(node, kControllerGroup)) return;
  voter.is_asked = true;
  const auto row = context_.view.node_rows().find(node);
  constexpr std::uint32_t kFirstLevelThatAnswers = 3;
  if (row == context_.view.node_rows().end() || row->second.level < kFirstLevelThatAnswers)
    context_.nodes->tell_commits();
  pb::Question question;
  question.set_term(true);
  context_.nodes->ask(node, kControllerGroup, SharedBytes::copy_of(as_bytes(question.SerializeAsString())),
                      [this, &voter, term, number = last_number_](const Result<SharedBytes>& bytes) {
                        voter.is_asked = false;
                        if (!confirms_term(bytes, term)) return;
                        voter.confirmed = number;
                        look();
                      });
}

}  // namespace sluice::broker
