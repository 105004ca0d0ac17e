#include "client/gateway/webhooks/clearance.h"

namespace sluice::gateway {

/// The secrets come first. A node names them only when it has caught up with its cluster, but it would show old keys.
Clearance::Clearance(const Context& context, Outlet& outlet, const std::string& name, const Webhook& webhook,
                     const web::Url& url, Done done)
    : context_(context),
      outlet_(outlet),
      admin_(context.clients.reading.admin()),
      key_(context.options.names.webhook_keys() + name),
      webhook_(webhook),
      url_(url),
      done_(std::move(done)) {
  admin_.webhook_secrets(key_).then(context.on_loop(life_, std::bind_front(&Clearance::on_secrets, this)));
}

void Clearance::on_secrets(Result<std::vector<std::string>> secrets) {
  if (!secrets)
    return finish(secrets.error().code == ErrorCode::not_found ? Error{ErrorCode::conflict} : secrets.error());
  cleared_.secrets = std::move(*secrets);
  if (cleared_.secrets.size() > 1 && context_.clock.wall().count() >= webhook_.previous_until_ms)
    cleared_.secrets.resize(1);
  topics_ = admin_.list_topics({webhook_.topic});  // both questions share a round trip
  admin_.read_config({key_}).then(context_.on_loop(life_, std::bind_front(&Clearance::on_keys, this)));
}

void Clearance::on_keys(const Result<sluice_config::ConfigKeys>& keys) {
  if (!keys) return finish(keys.error());
  const auto entry = std::ranges::find(keys->entries, key_, &sluice_config::ConfigEntry::key);
  if (entry == keys->entries.end() || decode_webhook(entry->value).value_or(Webhook()) != webhook_)
    return finish(Error{ErrorCode::conflict});
  topics_.then(context_.on_loop(life_, std::bind_front(&Clearance::on_topics, this)));
}

void Clearance::on_topics(const Result<std::vector<TopicInfo>>& topics) {
  if (!topics) return finish(topics.error());
  if (topics->empty()) return finish(Error{ErrorCode::unknown_topic, "its topic does not exist"});
  cleared_.topic_id = topics->front().id;
  outlet_.prepare(url_, life_.guard([this](const Result<void>& prepared) {
    prepared ? finish(std::move(cleared_)) : finish(prepared.error());
  }));
}

}  // namespace sluice::gateway
