#include "broker/app/shared_ca.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "broker/app/node_certificates.h"
#include "broker/service/cluster/peers.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/gather.h"

namespace sluice::broker {
namespace {

constexpr Millis kCasToldWithin{2'000}, kCasComparedEvery{30'000};

struct ToldCa {
  std::optional<Error> error;
  HeldCa ca = {};
};

/// A node of an earlier release refuses the question, and so counts as silent.
ToldCa told_ca(const Result<SharedBytes>& bytes) {
  pb::Answer answer;
  if (!bytes || !answer.ParseFromString(as_text(*bytes)) || !answer.has_authority())
    return {Error{Errc::not_ready, "the node has not told its CA"}};
  const pb::Answer::Authority& told = answer.authority();
  return {std::nullopt, {std::string(told.text()), WallTime(told.valid_from_ms()), told.is_new()}};
}

}  // namespace

SharedCa::SharedCa(ServiceContext& context, std::shared_ptr<NodeCertificates> certificates)
    : context_(context), certificates_(std::move(certificates)) {
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return question.authority(); },
      [source = certificates_](const pb::Question&, QuestionHandlers::RawReply done) {
        const HeldCa own = source->own_ca();
        pb::Answer answer;
        pb::Answer::Authority& told = *answer.mutable_authority();
        told.set_text(own.text);
        told.set_valid_from_ms(own.valid_from.count());
        told.set_is_new(own.is_new);
        done(SharedBytes::copy_of(as_bytes(answer.SerializeAsString())));
      });
}

SharedCa::~SharedCa() { context_.clock.cancel(timer_); }

void SharedCa::begin() {
  if (!std::exchange(has_begun_, true) && !certificates_->own_ca().text.empty()) ask_members();
}

bool SharedCa::holds_up_clients() const {
  return (!has_compared_ && certificates_->own_ca().is_new) || certificates_->changes_ca();
}

void SharedCa::ask_members() {
  timer_ = 0;
  if (context_.draining) return;
  std::vector<NodeId> asked;
  std::size_t members = 0;
  for (const auto& [node, row] : context_.view.node_rows()) {
    if (node == context_.options.node || row.state != NodeState::member) continue;
    ++members;
    if (context_.nodes->reachable(node, kControllerGroup)) asked.push_back(node);
  }
  if (asked.empty()) return decide({}, members);
  const auto gather =
      Gather<ToldCa>::begin(context_.clock, asked.size(), kCasToldWithin,
                            [this, members, alive = std::weak_ptr(alive_)](const std::vector<ToldCa>& told) {
                              std::vector<HeldCa> others;
                              for (const ToldCa& one : told)
                                if (!one.error) others.push_back(one.ca);
                              if (!alive.expired()) decide(others, members - others.size());
                            });
  pb::Question question;
  question.set_authority(true);
  const SharedBytes bytes = SharedBytes::copy_of(as_bytes(question.SerializeAsString()));
  for (std::size_t nth = 0; nth < asked.size(); ++nth)
    context_.nodes->ask(asked[nth], kControllerGroup, bytes,
                        [gather, nth](const Result<SharedBytes>& answer) { gather->take(nth, told_ca(answer)); });
}

void SharedCa::decide(const std::vector<HeldCa>& others, std::size_t silent) {
  const HeldCa own = certificates_->own_ca();
  std::vector<HeldCa> all{own};
  for (const HeldCa& one : others)
    if (!one.text.empty()) all.push_back(one);
  const CaChoice chosen = choose_ca(all, silent);
  // A new CA yields to any other. An older one stays while nobody contradicts.
  const bool takes_it = chosen.is_final || own.is_new || chosen.holders == all.size();
  takes_it ? certificates_->take_ca(chosen.ca) : certificates_->doubt_ca();
  const bool is_settled = takes_it && !chosen.ca.is_new;
  has_compared_ = true;
  timer_ = context_.clock.call_after(pause_, [this] { ask_members(); });
  pause_ = std::min(2 * pause_, is_settled ? kCasComparedEvery : kCasToldWithin);
}

}  // namespace sluice::broker
