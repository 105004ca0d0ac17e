// Admin, the broker's settings that change while it runs. See sluice/admin.h.
#include <sluice/cluster.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/native/live_settings.pb.h"

namespace sluice {

namespace {

using native::pb::LiveSettingsReply;

constexpr NoHandle kNoSettingsAdmin{"Admin", "Client::admin()"};

Result<std::vector<SettingInfo>> topic_defaults_of(const LiveSettingsReply& told) {
  std::vector<SettingInfo> all;
  for (const auto& one : told.defaults())
    all.push_back(
        {one.name(), one.value(), one.has_built_in() ? one.built_in() : one.value(), one.help(), !one.has_built_in()});
  return all;
}

Result<std::vector<NodeLogLevel>> log_levels_of(const LiveSettingsReply& told) {
  std::vector<NodeLogLevel> all;
  for (const auto& one : told.logs()) all.push_back({one.node(), one.level(), one.until_ms()});
  return all;
}

template <class T>
Pending<T> read_live_settings(Admin::Impl* admin, Admin::Timeout timeout,
                              Result<T> (*convert)(const LiveSettingsReply&)) {
  if (admin == nullptr) return kNoSettingsAdmin;
  return admin->ask<T, LiveSettingsReply>(native::FrameKind::live_settings,
                                          std::make_shared<native::pb::LiveSettings>(), true, timeout, convert,
                                          native::kFeatureLiveSettings);
}

/// Every change may be made twice.
Pending<void> change_live_settings(Admin::Impl& admin, native::FrameKind kind, std::shared_ptr<ProtoMessage> question,
                                   Admin::Timeout timeout) {
  return admin.ask<void, native::pb::Done>(
      kind, std::move(question), true, timeout, [](const native::pb::Done&) { return Result<void>(); },
      native::kFeatureLiveSettings);
}

}  // namespace

Pending<std::vector<SettingInfo>> Admin::topic_defaults(Timeout timeout) const {
  return read_live_settings(impl_.get(), timeout, topic_defaults_of);
}

Pending<std::vector<NodeLogLevel>> Admin::log_levels(Timeout timeout) const {
  return read_live_settings(impl_.get(), timeout, log_levels_of);
}

Pending<void> Admin::alter_topic_defaults(const std::vector<SettingChange>& changes, bool validate_only,
                                          Timeout timeout) const {
  if (!impl_) return kNoSettingsAdmin;
  auto question = std::make_shared<native::pb::AlterDefaults>();
  question->set_validate_only(validate_only);
  question->set_timeout_ms(static_cast<std::uint32_t>(impl_->core->limit(timeout).count()));
  for (const SettingChange& change : changes) {
    auto* into = question->add_changes();
    into->set_name(change.name);
    if (change.value) into->set_value(*change.value);
  }
  return change_live_settings(*impl_, native::FrameKind::alter_defaults, question, timeout);
}

Pending<void> Admin::set_log_level(std::int32_t node, std::string level, std::chrono::milliseconds lasts,
                                   Timeout timeout) const {
  if (!impl_) return kNoSettingsAdmin;
  auto question = std::make_shared<native::pb::SetLogLevel>();
  question->set_node(node);
  question->set_level(std::move(level));
  question->set_for_ms(lasts.count());
  return change_live_settings(*impl_, native::FrameKind::set_log_level, question, timeout);
}

}  // namespace sluice
