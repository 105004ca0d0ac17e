#include "broker/service/access/access_service.h"

#include "broker/core/access/webhook_secrets.h"
#include "broker/service/access/access_reports.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/tables/platform_service.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/image_rights.h"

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
  context.service<QuestionHandlers>().add_for_leader(
      [](const pb::Question& question) { return controller_if(!question.fetch_keys().empty()); },
      [this](const pb::Question& question, QuestionHandlers::Reply done) {
        context_.post_to<AccessService>(context_.platform, [name = question.fetch_keys()](AccessService& there) {
          there.key_fetcher_.hurry(name);
        });
        done({});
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
  mesh_.rows_changed();
  if (std::ranges::any_of(rows, [](const RowPtr& row) { return row->key.starts_with(auth_key::kLimits); }))
    meter_.limits_changed();
  const auto is_of_issuer = [](const RowPtr& row) {
    return row->key.starts_with(auth_key::kIssuers) || row->key.starts_with(auth_key::kIssuerKeys);
  };
  if (std::ranges::any_of(rows, is_of_issuer)) {
    mark_member(context_, kIssuerFormats);
    if (std::ranges::any_of(rows, [](const RowPtr& row) { return is_wide_issuer_row(row->key, row->value); }))
      mark_member(context_, kWideIssuerFormats);
    key_waits_.issuers_changed();
    key_fetcher_.look();
  }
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
  if (!caller.only_plans) node_->note_denial(denial, caller.address, context_.clock);
  return denial.error();
}

Result<void> AccessService::note_registry_denial(const Caller& gateway, const std::string& user,
                                                 std::string_view operation, std::string_view repository) {
  constexpr std::size_t kMostUserBytes = 512;
  if (auto allowed = require(gateway, kToActAsGateway, kClusterName); !allowed) return allowed;
  if (user.size() > kMostUserBytes || !is_printable(user))
    return fail(Errc::invalid_argument, "the user of a denial has up to 512 bytes without control characters");
  for (const Right right : {kToPull, kToPush, kToDeleteImages}) {
    if (operation_name(right.operation) != operation) continue;
    const Login login{Login::Kind::user, user};
    node_->note_denial(Denial::of(login, view().access_of(login), right, repository_rule_name(repository)),
                       gateway.address, context_.clock);
    return {};
  }
  return fail(Errc::invalid_argument, "the operation on a repository is read, write or delete");
}

Result<void> AccessService::refresh_issuer(const Caller& caller, const std::string& name) {
  if (auto allowed = require(caller, kToActAsGateway, kClusterName); !allowed) return allowed;
  if (view().issuer(name) == nullptr)
    return fail(Errc::not_found, "there is no such issuer; `sluice auth issuer list` shows them");
  key_waits_.ask_for_fetch(name);
  return {};
}

void AccessService::webhook_secrets(const CallerPtr& caller, std::string key,
                                    UniqueFunction<void(Result<std::vector<std::string>>)> done) {
  const bool signs =
      allows(*caller, kToActAsGateway, kClusterName) && allows(*caller, {Resource::config, Operation::read}, key);
  if (!signs)
    if (auto allowed = require(*caller, {Resource::config, Operation::alter}, key); !allowed)
      return done(fail(allowed.error()));
  context_.post(context_.platform, [node = node_, origin = context_.id, key = std::move(key),
                                    done = std::move(done)](ServiceContext& there) mutable {
    there.service<PlatformService>().catch_up(
        [&there, node, origin, key = std::move(key), done = std::move(done)](const Result<void>& newest) mutable {
          const Row* const row = there.service<PlatformService>().table(nullptr, kConfigTable).find(key);
          Result<std::vector<std::string>> secrets =
              fail(newest ? Error{Errc::not_found, "there is no such webhook"} : newest.error());
          if (newest && row != nullptr) secrets = derive_webhook_secrets(node->key(), key, row->value);
          there.post(origin, [secrets = std::move(secrets), done = std::move(done)](ServiceContext&) mutable {
            done(std::move(secrets));
          });
        });
  });
}

AccessStats AccessService::stats() const {
  AccessStats stats = node_->stats();
  stats.mesh_cas = view().mesh().all.size();
  if (const MeshCa* const ca = view().mesh().in(MeshCa::Stage::signing)) stats.mesh_ca_left = ca->expiry() - now();
  for (const auto& [name, issuer] : view().issuers()) {
    if (!issuer.issues_tokens()) continue;
    const IssuerKeys& known = view().keys_of(name);
    const Millis failing_for =
        known.failure.empty() ? Millis(0) : std::max(now() - WallTime(known.failing_since_ms), Millis(1));
    stats.issuers.push_back({name, known.keys.size(), known.failure, failing_for});
  }
  return stats;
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
