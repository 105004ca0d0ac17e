// Admin, the instances, routes and policies of services. See sluice/admin.h.
#include <fmt/format.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "client/core/platform/discovery.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/label.h"
#include "protocol/platform/mesh_choice.h"
#include "protocol/platform/route_choice.h"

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
    const std::string name = key.substr(key.find('/') + 1);
    if (told.row().removed() || (!service.empty() && !same_word(name, service))) continue;
    if (key.starts_with(policy_key_of(""))) {
      catalog.policies[name] = service_policy_of(told.row());
      catalog.policy_revisions[name] = told.row().revision();
    }
    if (!told.row().has_route()) continue;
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

/// An empty text removes the row.
Result<std::string> service_policy_json(const ServicePolicy& policy) {
  const auto mesh = static_cast<std::size_t>(policy.mesh);
  if (mesh >= kMeshSwitchNames.size())
    return make_error(ErrorCode::invalid_argument, "the mesh of a policy is unset, on or off");
  if (policy.deadline < Millis(0) || policy.deadline > Millis(kLongestCallDeadlineMs))
    return make_error(ErrorCode::invalid_argument, "the deadline of a policy is 1 ms to 24 hours, or 0 for none");
  if (policy == ServicePolicy()) return std::string();
  return fmt::format(R"({{"mesh":"{}","deadline_ms":{},"retry":{}}})", kMeshSwitchNames[mesh], policy.deadline.count(),
                     policy.retry);
}

/// A write of a route or of a policy.
struct ServiceRowWrite {
  std::string key;
  Result<std::string> json;
  std::optional<std::uint64_t> expected_revision;
  std::string comment;
  std::uint64_t feature = 0;
  bool validate_only = false;
};

ServiceRowWrite route_row_write(const std::string& service, const RouteWrite& write) {
  return {route_key_of(service), route_json(write.split, write.rollout), write.expected_revision, write.comment,
          write.rollout ? native::kFeatureRollouts : native::kFeatureDiscovery};
}

Result<std::uint64_t> revision_itself(std::uint64_t revision) { return revision; }

/// `convert` makes the revision a T.
template <class T, class Convert>
Pending<T> send_service_row(const Admin::Impl& admin, const std::string& service, const ServiceRowWrite& write,
                            std::chrono::milliseconds timeout, Convert convert) {
  if (const auto legal = check_service_labels(service); !legal) return admin.core->refuse<T>(to_public(legal.error()));
  const Result<std::string>& json = write.json;
  if (!json) return admin.core->refuse<T>(json.error());
  auto question = std::make_shared<native::pb::WriteRows>();
  question->set_table(kTableOfDiscovery);
  question->set_validate_only(write.validate_only);
  question->set_comment(is_utf8(write.comment) ? write.comment : to_utf8(write.comment));
  native::pb::WriteRows::Part& part = *question->add_parts();
  part.set_key(write.key);
  if (!json->empty()) part.set_value_bytes(static_cast<std::uint32_t>(json->size()));
  if (write.expected_revision) part.set_expected_revision(*write.expected_revision);
  auto pending = admin.core->pending<T>();
  admin.write_rows(question, SharedBytes::copy_of(as_bytes(*json)), write.feature, timeout,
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

Pending<Catalog> Admin::routes(Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  auto question = std::make_unique<native::pb::ReadRows>();
  question->set_table(kTableOfDiscovery);
  question->add_prefixes(route_key_of(""));
  return impl_->read_rows<Catalog>(std::move(question), native::kFeatureDiscovery, timeout,
                                   [](const ChangedRows& rows) { return catalog_of(rows, ""); });
}

Pending<std::vector<std::string>> Admin::instance_versions(const std::string& service, Timeout timeout) const {
  using Versions = std::vector<std::string>;
  if (!impl_) return kNoDiscoveryAdmin;
  auto question = read_of_service(service);
  if (!question) return impl_->core->refuse<Versions>(question.error());
  (*question)->set_only_versions(true);
  return impl_->read_rows<Versions>(std::move(*question), native::kFeatureDiscovery, timeout,
                                    [](const ChangedRows& rows) {
                                      Versions versions;
                                      for (const auto& [key, told] : rows.by_key)
                                        if (told.row().has_instance())
                                          versions.push_back(told.row().instance().version());
                                      return versions;
                                    });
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
  return send_service_row<void>(*impl_, service,
                                route_row_write(service, {.split = split, .comment = std::move(comment)}), timeout,
                                [](std::uint64_t) { return Result<void>(); });
}

Pending<std::uint64_t> Admin::write_route(const std::string& service, const RouteWrite& write, Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  return send_service_row<std::uint64_t>(*impl_, service, route_row_write(service, write), timeout, revision_itself);
}

Pending<std::uint64_t> Admin::write_policy(const std::string& service, const PolicyWrite& write,
                                           Timeout timeout) const {
  if (!impl_) return kNoDiscoveryAdmin;
  return send_service_row<std::uint64_t>(
      *impl_, service,
      {policy_key_of(service),
       write.settles_mesh ? Result<std::string>(std::string(kSettleMeshJson)) : service_policy_json(write.policy),
       write.expected_revision, write.comment, native::kFeaturePolicies, write.validate_only},
      timeout, revision_itself);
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
