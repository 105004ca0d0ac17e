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

Catalog catalog_of(const ChangedRows& rows, const std::string& service) {
  Catalog catalog{rows.revision};
  for (const auto& [key, told] : rows.by_key) {
    if (told.row().has_instance()) catalog.instances.push_back(instance_of(told.row()));
    if (!told.row().has_route() || (!service.empty() && key != route_key_of(service))) continue;
    for (const auto& part : told.row().route().split())
      catalog.routes[key.substr(key.find('/') + 1)].push_back({part.versions(), part.weight()});
  }
  return catalog;
}

Result<void> nothing_of(const native::pb::Done&) { return {}; }

/// A sound range has no character that JSON escapes.
Result<std::string> route_json(std::vector<RoutePart> parts) {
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
  Split split;
  std::string json;
  for (const RoutePart& part : parts) {
    split.push_back({part.versions, part.weight});
    json += fmt::format(R"({}{{"versions":"{}","weight":{}}})", json.empty() ? "" : ",", part.versions, part.weight);
  }
  if (const auto sound = check_split(split); !sound) return to_public(sound.error());
  return R"({"split":[)" + json + "]}";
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
  if (const auto legal = check_service_labels(service); !legal)
    return impl_->core->refuse<void>(to_public(legal.error()));
  const Result<std::string> json = split.empty() ? std::string() : route_json(split);
  if (!json) return impl_->core->refuse<void>(json.error());
  auto question = std::make_shared<native::pb::WriteRows>();
  question->set_table(kTableOfDiscovery);
  question->set_comment(is_utf8(comment) ? std::move(comment) : to_utf8(comment));
  native::pb::WriteRows::Part& part = *question->add_parts();
  part.set_key(route_key_of(service));
  if (!split.empty()) part.set_value_bytes(static_cast<std::uint32_t>(json->size()));
  auto pending = impl_->core->pending<void>();
  impl_->write_rows(question, SharedBytes::copy_of(as_bytes(*json)), native::kFeatureDiscovery, timeout,
                    [done = pending.finisher()](const Result<std::uint64_t>& revision) {
                      done(revision ? Result<void>() : Result<void>(revision.error()));
                    });
  return pending;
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
