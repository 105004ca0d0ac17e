// LIVE_SETTINGS, ALTER_DEFAULTS and SET_LOG_LEVEL: the broker's settings that change while it runs.
#include <string>
#include <utility>

#include "broker/api/node_api.h"
#include "broker/api/topic_api.h"
#include "broker/core/topics/topic_defaults.h"
#include "broker/native/handlers.h"
#include "protocol/base/log_level.h"
#include "protocol/native/live_settings.pb.h"

namespace sluice::broker {

namespace {

UniqueFunction<void(Result<void>)> done_or_error(NativeCallPtr call) {
  return [call = std::move(call)](const Result<void>& outcome) {
    if (!outcome) return call->fail(outcome.error());
    call->reply(native::FrameKind::done, native::pb::Done());
  };
}

}  // namespace

void handle_live_settings(NativeCallPtr call) {
  if (!call->parse<native::pb::LiveSettings>()) return;
  if (auto allowed = call->require({Resource::cluster, Operation::describe_configs}, kClusterName); !allowed)
    return call->fail(allowed.error());
  native::pb::LiveSettingsReply reply;
  for (const TopicSettingText& setting : describe_topic_defaults(call->cluster().topic_defaults())) {
    auto& told = *reply.add_defaults();
    told.set_name(setting.name);
    told.set_value(setting.value);
    if (setting.built_in) told.set_built_in(*setting.built_in);
    told.set_help(std::string(setting.help));
  }
  for (const auto& [id, node] : call->cluster().node_rows()) {
    if (node.state == NodeState::removed) continue;
    auto& told = *reply.add_logs();
    told.set_node(id.value);
    if (const auto row = call->broker().nodes().log_level(id)) {
      told.set_level(std::string(log_level_name(row->level)));
      told.set_until_ms(row->until_ms);
    }
  }
  call->reply(native::FrameKind::live_settings_reply, reply);
}

void handle_alter_defaults(NativeCallPtr call) {
  const auto asked = call->parse_short<native::pb::AlterDefaults>();
  if (!asked || call->offloaded(static_cast<std::size_t>(asked->changes_size()))) return;
  AlterDefaultsRequest request;
  for (const auto& change : asked->changes())
    request.changes.push_back(
        change.has_value() ? TopicSettingChange{change.name(), TopicSettingChange::Operation::set, change.value()}
                           : TopicSettingChange{change.name(), TopicSettingChange::Operation::remove, {}});
  request.validate_only = asked->validate_only();
  const Millis timeout = call->timeout(asked->timeout_ms());
  TopicApi& topics = call->broker().topics();
  const CallerPtr caller = call->caller();
  topics.alter_defaults(caller, std::move(request), timeout, done_or_error(std::move(call)));
}

void handle_set_log_level(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::SetLogLevel>();
  if (!asked) return;
  LogLevelRequest request{.node = NodeId(asked->node()), .lasts = Millis(asked->for_ms())};
  if (!asked->level().empty()) request.level = asked->level();
  NodeApi& nodes = call->broker().nodes();
  const CallerPtr caller = call->caller();
  nodes.set_log_level(caller, std::move(request), done_or_error(std::move(call)));
}

}  // namespace sluice::broker
