#include "broker/service/access/access_service.h"

#include "broker/service/access/access_reports.h"
#include "broker/service/cluster/question_handlers.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {

AccessService::AccessService(ServiceContext& context)
    : AccessApi(context.auth),
      context_(context),
      node_(context.options.access ? context.options.access : std::make_shared<NodeAccess>()),
      tokens_(context, *this, *node_),
      logins_(context, *node_, tokens_) {
  context.offer(*this);
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return question.has_access(); },
      [this](const pb::Question& question, QuestionHandlers::RawReply done) {
        const pb::Answer answer = answer_access_question(context_, question.access());
        done(SharedBytes::copy_of(as_bytes(answer.SerializeAsString())));
      });
}

void AccessService::take(const std::vector<RowPtr>& rows) {
  for (const RowPtr& row : rows) {
    context_.auth.apply(row->key, row->removed ? std::nullopt : std::optional(row->value), row->revision);
    if (context_.id != ShardId(0)) continue;
    if (row->key.starts_with(auth_key::kLimits))
      node_->limit_changed(std::string_view(row->key).substr(auth_key::kLimits.size()));
    if (row->removed && row->key.starts_with(auth_key::kUsers))
      node_->forget_user(std::string_view(row->key).substr(auth_key::kUsers.size()));
  }
  tokens_.rows_changed();
  tell_again_ = told_up_to_.has_value();
  if (tell_again_) return;
  told_up_to_ = 0;
  tell_some();
}

AccessApi::Watch AccessService::watch(UniqueFunction<void()> changed) {
  watchers_->emplace(++last_watcher_, std::make_shared<UniqueFunction<void()>>(std::move(changed)));
  return {this, [watchers = watchers_, number = last_watcher_](const void*) { watchers->erase(number); }};
}

/// A round goes to its end before the next one begins. Otherwise frequent changes would starve the last watchers.
void AccessService::tell_some() {
  for (std::size_t left = kToldATurn; left > 0; --left) {
    const auto next = watchers_->upper_bound(*told_up_to_);
    if (next == watchers_->end()) {
      if (!std::exchange(tell_again_, false)) return told_up_to_.reset();
      told_up_to_ = 0;
      break;
    }
    told_up_to_ = next->first;
    const auto changed = next->second;  // it may end its own watch
    (*changed)();
  }
  context_.clock.call_after(Nanos(0), [this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) tell_some();
  });
}

Error AccessService::deny(const Caller& caller, Right right, std::string_view name, bool is_prefix) {
  // No rule would help a client whose login has ended, so no command is recommended.
  if (const std::string_view objection = view().objection(caller.login, true); !objection.empty())
    return {unauthorized_on(right.resource), caller.login.principal().append(": ").append(objection)};
  const Denial denial = Denial::of(caller.login, of(caller), right, name, is_prefix);
  node_->note_denial(denial, caller.address, context_.clock);
  return denial.error();
}

void AccessService::note_client(const Caller& caller, std::string_view protocol, std::string_view software,
                                bool confidential) {
  if (confidential && !caller.login.is_anonymous()) return;
  node_->note_client(
      {std::string(caller.host()), to_utf8(caller.client_id), to_utf8(software.substr(0, Caller::kMostClientIdBytes)),
       std::string(protocol), caller.login.principal(), caller.login.is_anonymous(), !confidential,
       context_.clock.wall().count()},
      caller.connection);
}

void AccessService::report(const Caller& caller, UniqueFunction<void(AccessReport)> done) {
  const bool sees_all = allows(caller, {Resource::cluster, Operation::describe}, kClusterName);
  collect_access_reports(context_, sees_all ? std::nullopt : std::optional(caller.login.principal()), std::move(done));
}

}  // namespace sluice::broker
