// Admin, the instances and routes of services. See sluice/admin.h.
#include <fmt/core.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "client/core/platform/discovery.h"
#include "protocol/base/label.h"
#include "protocol/base/route_choice.h"
#include "protocol/base/utf8.h"

namespace sluice {
namespace {

constexpr NoHandle kNoDiscoveryAdmin{"Admin", "Client::admin()"};

std::vector<RoutePart> route_parts_of(const auto& told) {
  std::vector<RoutePart> parts;
  for (const auto& part : told) parts.push_back({part.versions(), part.weight()});
  return parts;
}

Catalog catalog_of(const ChangedRows& rows, const std::string& service) {
  Catalog catalog{rows.revision};
  for (const auto& [key, told] : rows.by_key) {
    if (told.row().has_instance()) catalog.instances.push_back(instance_of(told.row()));
    if (!told.row().has_route() || (!service.empty() && key != route_key_of(service))) continue;
    const std::string name = key.substr(key.find('/') + 1);
    catalog.routes[name] = route_parts_of(told.row().route().split());
    catalog.route_revisions[name] = told.row().revision();
    if (!told.row().route().has_rollout()) continue;
    const auto& rollout = told.row().route().rollout();
    catalog.rollouts[name] = {rollout.version(), rollout.percent(), rollout.run(), rollout.beat(),
                              route_parts_of(rollout.before())};
  }
  return catalog;
}

Result<void> nothing_of(const native::pb::Done&) { return {}; }

/// A sound range has no character that JSON escapes.
Result<std::string> route_parts_json(const std::vector<RoutePart>& parts) {
  Split split;
  std::string json;
  for (const RoutePart& part : parts) {
    split.push_back({part.versions, part.weight});
    json += fmt::format(R"({}{{"versions":"{}","weight":{}}})", json.empty() ? "" : ",", part.versions, part.weight);
  }
  if (const auto sound = check_split(split); !sound && !split.empty()) return to_public(sound.error());
  return "[" + json + "]";
}

Result<std::string> rollout_json(const RolloutState& rollout) {
  if (const auto sound = check_one_version(rollout.version); !sound) return to_public(sound.error());
  const auto before = route_parts_json(rollout.before);
  if (!before) return before.error();
  return fmt::format(R"(,"rollout":{{"version":"{}","percent":{},"run":{},"beat":{},"before":{}}})", rollout.version,
                     rollout.percent, rollout.run, rollout.beat, *before);
}

/// An empty text removes the row.
Result<std::string> route_json(std::vector<RoutePart> parts, const std::optional<RolloutState>& rollout) {
  if (parts.empty() && rollout) return make_error(ErrorCode::invalid_argument, "a rollout needs a split");
  if (parts.empty()) return std::string();
  constexpr std::uint32_t kAll = 100;
  std::uint64_t sum = 0;
  for (const RoutePart& part : parts) sum += part.weight;
  // An instance belongs to the first part that has its version, so `*` comes last.
  if (const auto rest = std::ranges::find(parts, "*", &RoutePart::versions); rest != parts.end())
    std::rotate(rest, rest + 1, parts.end());
  else if (sum <= kAll)
    parts.push_back({"*", kAll - static_cast<std::uint32_t>(sum)});
  else
    return make_error(ErrorCode::invalid_argument, "the parts have more than 100 %: lower them, or add a part for *");
  const auto split = route_parts_json(parts);
  if (!split) return split.error();
  const Result<std::string> state = rollout ? rollout_json(*rollout) : std::string();
  if (!state) return state.error();
  return R"({"split":)" + *split + *state + "}";
}

/// `convert` makes the revision a T.
template <class T, class Convert>
Pending<T> send_route(const Admin::Impl& admin, const std::string& service, const RouteWrite& write,
                      std::chrono::milliseconds timeout, Convert convert) {
  if (const auto legal = check_service_labels(service); !legal) return admin.core->refuse<T>(to_public(legal.error()));
  const Result<std::string> json = route_json(write.split, write.rollout);
  if (!json) return admin.core->refuse<T>(json.error());
  auto question = std::make_shared<native::pb::WriteRows>();
  question->set_table(kTableOfDiscovery);
  question->set_comment(is_utf8(write.comment) ? write.comment : to_utf8(write.comment));
  native::pb::WriteRows::Part& part = *question->add_parts();
  part.set_key(route_key_of(service));
  if (!json->empty()) part.set_value_bytes(static_cast<std::uint32_t>(json->size()));
  if (write.expected_revision) part.set_expected_revision(*write.expected_revision);
  auto pending = admin.core->pending<T>();
  admin.write_rows(question, SharedBytes::copy_of(as_bytes(*json)),
                   write.rollout ? native::kFeatureRollouts : native::kFeatureDiscovery, timeout,
                   [convert, done = pending.finisher()](const Result<std::uint64_t>& revision) {
                     done(revision ? convert(*revision) : Result<T>(revision.error()));
                   });
  return pending;
}

}  // namespace

Pending<Catalog> Admin::catalog(std::string service, Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  auto question = read_of_service(service);
  if (!question) return impl_->core->refuse<Catalog>(question.error());
  return impl_->read_rows<Catalog>(
      std::move(*question), native::kFeatureDiscovery, timeout,
      [service = std::move(service)](const ChangedRows& rows) { return catalog_of(rows, service); });
}

Pending<std::string> Admin::register_instance(const RegisterOptions& options, Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  auto question = registration_of(options);
  if (!question) return impl_->core->refuse<std::string>(question.error());
  question->set_external(true);
  return impl_->ask<std::string, native::pb::Registered>(
      native::FrameKind::register_instance, std::make_shared<native::pb::Register>(std::move(*question)), true, timeout,
      [](const native::pb::Registered& told) { return Result<std::string>(told.key()); }, native::kFeatureDiscovery);
}

Pending<void> Admin::drain_instance(std::string key, bool drain, std::string reason, Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  auto question = std::make_shared<native::pb::UpdateInstance>();
  question->set_key(is_utf8(key) ? std::move(key) : "");
  question->set_drain(drain);
  question->set_reason(is_utf8(reason) ? std::move(reason) : to_utf8(reason));
  return impl_->ask<void, native::pb::Done>(native::FrameKind::update_instance, question, true, timeout, nothing_of,
                                            native::kFeatureDiscovery);
}

Pending<void> Admin::remove_instance(std::string key, Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  auto question = std::make_shared<native::pb::Deregister>();
  question->set_key(is_utf8(key) ? std::move(key) : "");
  return impl_->ask<void, native::pb::Done>(native::FrameKind::deregister, question, false, timeout, nothing_of,
                                            native::kFeatureDiscovery);
}

Pending<void> Admin::set_route(const std::string& service, const std::vector<RoutePart>& split, std::string comment,
                               Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  return send_route<void>(*impl_, service, {.split = split, .comment = std::move(comment)}, timeout,
                          [](std::uint64_t) { return Result<void>(); });
}

Pending<std::uint64_t> Admin::write_route(const std::string& service, const RouteWrite& write, Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  return send_route<std::uint64_t>(*impl_, service, write, timeout,
                                   [](std::uint64_t revision) { return Result<std::uint64_t>(revision); });
}

Pending<std::vector<SubjectServer>> Admin::servers(std::string service, Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  auto question = std::make_shared<native::pb::ListServers>();
  question->set_service(is_utf8(service) ? std::move(service) : "?");
  return impl_->ask<std::vector<SubjectServer>, native::pb::Servers>(
      native::FrameKind::list_servers, question, true, timeout,
      [](const native::pb::Servers& told) {
        std::vector<SubjectServer> servers;
        for (const auto& one : told.servers())
          servers.push_back({one.subject(), one.client_name(), one.address(), one.registered()});
        return Result<std::vector<SubjectServer>>(std::move(servers));
      },
      native::kFeatureDiscovery);
}

}  // namespace sluice
