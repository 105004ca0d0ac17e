#include "broker/native/instances.h"

#include <fmt/format.h>

#include <utility>

#include "broker/native/handlers.h"
#include "broker/native/session.h"
#include "protocol/base/utf8.h"
#include "protocol/native/session.pb.h"
#include "protocol/platform/check_text.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

/// A standing lapses after 12 to 15 seconds, and so no later than the lease of its instance.
constexpr Nanos kSilenceTick = std::chrono::seconds(3);
constexpr std::uint32_t kMostSilentTicks = 4;

using native::FrameKind;

constexpr Millis kUsualCheckInterval = std::chrono::seconds(5);

// The numbers of the states and of the news are those of the protocol.
native::pb::InstanceState told_state(InstanceState state) { return static_cast<native::pb::InstanceState>(state); }

/// Reads `[:PORT]/PATH`, `tcp[:PORT]` or `grpc[:PORT][/SERVICE]`. Older nodes refuse all forms but `/PATH`.
Result<InstanceCheck> check_of_text(std::string_view text, const InstanceEndpoint& endpoint) {
  const auto read = CheckText::read(text, endpoint.port);
  if (!read) return fail(Errc::invalid_argument, fmt::format("a check needs a port, and is {}", CheckText::kForms));
  return InstanceCheck{.by = read->kind.empty()    ? CheckKind::http
                             : read->kind == "tcp" ? CheckKind::tcp
                                                   : CheckKind::grpc,
                       .probe = {.address = endpoint.host, .port = read->port, .path = read->path}};
}

Result<HeldInstance> held_instance_of(const native::pb::Register& asked) {
  const native::pb::Instance& told = asked.instance();
  if (told.state() < native::pb::STARTING || told.state() > native::pb::DRAINING)
    return fail(Errc::invalid_argument, "REGISTER: the state is STARTING, UP or DRAINING");
  Instance instance{.service = told.service(),
                    .id = told.id(),
                    .version = told.version(),
                    .weight = std::max(told.weight(), 1U),
                    .tags = {told.tags().begin(), told.tags().end()},
                    .external = asked.external()};
  if (asked.resumes() && !asked.external()) instance.node = told.node().substr(0, Instance::kMostTextBytes);
  for (const auto& meta : told.meta()) instance.meta[meta.key()] = meta.value();
  for (const auto& one : told.endpoints())
    instance.endpoints.push_back(
        {one.name(), one.host(), static_cast<int>(std::min<std::uint32_t>(one.port(), INT32_MAX))});
  if (told.state() == native::pb::DRAINING) instance.drain.emplace();
  if (!asked.external())
    instance.checks.push_back(
        connection_check(told.state() == native::pb::STARTING ? CheckStatus::starting : CheckStatus::passing));
  if (!asked.check_path().empty()) {
    const Millis interval = asked.check_interval_ms() == 0 ? kUsualCheckInterval : Millis(asked.check_interval_ms());
    const InstanceEndpoint first = instance.endpoints.empty() ? InstanceEndpoint() : instance.endpoints.front();
    auto check = check_of_text(asked.check_path(), first);
    if (!check) return fail(check.error());
    check->period = interval;
    instance.checks.push_back(std::move(*check));
  }
  return HeldInstance{std::move(instance), asked.token(), asked.resumes()};
}

void answer_registered(NativeCall& call, const std::string& key, InstanceState state) {
  native::pb::Registered registered;
  registered.set_key(key);
  registered.set_state(told_state(state));
  call.reply(FrameKind::registered, registered);
}

}  // namespace

void fill_instance(const Instance& instance, native::pb::Instance& into) {
  into.set_service(instance.service);
  into.set_id(instance.id);
  into.set_node(instance.node);
  into.set_version(instance.version);
  into.set_state(told_state(instance.state()));
  into.set_weight(instance.weight);
  into.set_external(instance.external);
  into.set_drain_reason(instance.drain.value_or(instance.node_drains ? "its node is in maintenance" : ""));
  for (const std::string& tag : instance.tags) into.add_tags(tag);
  for (const auto& [key, value] : instance.meta) {
    auto& meta = *into.add_meta();
    meta.set_key(key);
    meta.set_value(value);
  }
  for (const InstanceEndpoint& one : instance.endpoints) {
    auto& endpoint = *into.add_endpoints();
    endpoint.set_name(one.name);
    endpoint.set_host(one.host);
    endpoint.set_port(static_cast<std::uint32_t>(one.port));
  }
  for (const InstanceCheck& one : instance.checks) {
    auto& check = *into.add_checks();
    check.set_id(one.id);
    check.set_by(std::string(name_of(one.by)));
    check.set_status(std::string(name_of(one.status)));
    if (!is_probe(one.by)) continue;
    check.set_interval_ms(static_cast<std::uint64_t>(one.period.count()));
    check.set_target(host_port_text(one.probe.address, one.probe.port) +
                     (one.by == CheckKind::http || one.probe.path != "/" ? one.probe.path : ""));
  }
  if (instance.node_status == CheckStatus::passing) return;
  auto& of_node = *into.add_checks();
  of_node.set_id(instance.node);
  of_node.set_by("node");
  of_node.set_status(std::string(name_of(instance.node_status)));
}

void NativeInstances::add(NativeCallPtr call) {
  if (call->frame().header.size() > kMostInstanceBytes)
    return call->fail(
        Errc::too_large,
        fmt::format("an instance has at most {} bytes: give it fewer tags or less metadata", kMostInstanceBytes));
  const auto asked = call->parse<native::pb::Register>();
  if (!asked) return;
  auto held = held_instance_of(*asked);
  if (!held) return call->fail(held.error());
  RegistryApi& registry = call->broker().instances();
  const CallerPtr caller = call->caller();
  if (asked->external()) {
    const InstanceState state = held->instance.state();
    return registry.register_instance(caller, std::move(held->instance), false,
                                      [call = std::move(call), state](const Result<std::string>& key) {
                                        key ? answer_registered(*call, *key, state) : call->fail(key.error());
                                      });
  }
  const std::size_t most = session_.context().settings.max_instances;
  if (std::max(held_.size(), standings_.size()) + adding_ >= most)
    return call->fail(Errc::limit_reached,
                      fmt::format("a connection has at most {} instances, a fixed limit: connect again", most));
  if (!registrar_) registrar_ = registry.connect_registrar(caller, [this](const InstanceNews& news) { take(news); });
  // After a lost connection, SERVE comes together with this frame. It must not get requests before the write is over.
  const std::string service = lower_cased(held->instance.service);
  const bool is_first = check_service_name(service) && !standings_.contains(service);
  if (is_first) standings_[service] = {asked->instance().state() == native::pb::UP, held->instance.version};
  ++adding_;
  registrar_->register_instance(std::move(*held),
                                [this, call = std::move(call), service, is_first](const Result<std::string>& key) {
                                  --adding_;
                                  if (key) return added(*call, *key);
                                  if (is_first && !holds(service)) standings_.erase(service);
                                  call->fail(key.error());
                                });
}

bool NativeInstances::holds(const std::string& service) const {
  const auto first = held_.lower_bound(instance_keys(service));
  return first != held_.end() && instance_name(first->first).service == service;
}

void NativeInstances::stand(const NativeCallPtr& call) {
  const auto asked = call->parse_short<native::pb::Standing>();
  if (!asked) return;
  const std::string service = lower_cased(asked->service());
  if (auto sound = check_service_name(service); !sound) return call->fail(sound.error());
  if (auto sound = check_instance_version(asked->version()); !sound) return call->fail(sound.error());
  const std::size_t most = session_.context().settings.max_instances;
  if (standings_.size() >= most && !standings_.contains(service))
    return call->fail(Errc::limit_reached,
                      fmt::format("a connection has at most {} standings, a fixed limit: connect again", most));
  if (asked->renewed() && !std::exchange(counts_silence_, true)) count_silence();
  if (!holds(service)) {
    unrenewed_.erase(service);
    if (asked->has_available() && !asked->renewed()) unrenewed_.insert(service);
    if (asked->has_available())
      standings_[service] = {asked->available(), asked->version()};
    else
      standings_.erase(service);
  }
  call->reply(FrameKind::done, native::pb::Done());
}

void NativeInstances::count_silence() {
  session_.context().clock.call_after(kSilenceTick, [this, session = session_.weak_from_this()] {
    if (session.expired()) return;
    ++silent_ticks_;
    count_silence();
  });
}

/// A frozen program can't report that its instance has become suspect at another node.
const ServerStanding* NativeInstances::standing(const std::string& service) const {
  const auto found = standings_.find(service);
  if (found == standings_.end()) return nullptr;
  if (silent_ticks_ <= kMostSilentTicks || holds(service) || unrenewed_.contains(service)) return &found->second;
  static const ServerStanding silent{.available = false};
  return &silent;
}

void NativeInstances::added(NativeCall& call, const std::string& key) {
  const auto alive = session_.shared_from_this();
  const std::uint32_t id = call.frame().id;
  const auto found = held_.find(key);
  if (found == held_.end()) return call.fail(Errc::not_found, "somebody has removed the instance at once");
  const std::uint32_t earlier = std::exchange(found->second.id, id);
  answer_registered(call, key, found->second.state);
  if (earlier != id) tell(earlier, InstanceNews::What::taken_over, {});
}

void NativeInstances::update(NativeCallPtr call) {
  using What = InstanceChange::What;
  if (const auto asked = call->parse<native::pb::UpdateInstance>())
    change(std::move(call), asked->has_token(),
           {asked->key(),
            asked->drain()       ? What::drain
            : asked->has_token() ? What::up
                                 : What::undrain,
            asked->reason(), asked->token()});
}

void NativeInstances::remove(NativeCallPtr call) {
  using What = InstanceChange::What;
  if (const auto asked = call->parse<native::pb::Deregister>())
    change(std::move(call), asked->has_token(),
           {asked->key(), asked->has_token() ? What::leave : What::remove, {}, asked->token()});
}

void NativeInstances::change(NativeCallPtr call, bool own, InstanceChange change) {
  if (own && !held_.contains(change.key)) return call->fail(Errc::not_found, "this connection has no such instance");
  RegistryApi& registry = call->broker().instances();
  const CallerPtr caller = call->caller();
  InstanceDone done = [call = std::move(call)](const Result<std::string>& key) {
    key ? call->reply(FrameKind::done, native::pb::Done()) : call->fail(key.error());
  };
  if (own) return registrar_->change_instance(std::move(change), std::move(done));
  registry.change_instance(caller, std::move(change), std::move(done));
}

void NativeInstances::take(const InstanceNews& news) {
  const auto alive = session_.shared_from_this();
  Held& held = held_[news.key];
  const std::uint32_t id = held.id;
  const bool is_news = std::exchange(held.state, news.state) != news.state || news.what != InstanceNews::What::changed;
  held.version = news.version;
  if (news.what != InstanceNews::What::changed) held_.erase(news.key);
  update_standing(instance_name(news.key).service);
  if (is_news) tell(id, news.what, news.state);
}

void NativeInstances::tell(std::uint32_t id, InstanceNews::What what, InstanceState state) {
  if (id == 0) return;
  native::pb::InstanceEvent event;
  event.set_what(static_cast<native::pb::InstanceEvent::What>(what));
  event.set_state(told_state(state));
  session_.tell(FrameKind::instance_event, id, event);
}

void NativeInstances::update_standing(std::string_view service) {
  ServerStanding& standing = standings_[std::string(service)] = {.available = false};
  const std::string keys = instance_keys(service);
  for (auto at = held_.lower_bound(keys); at != held_.end() && at->first.starts_with(keys) && !standing.available; ++at)
    standing = {at->second.state == InstanceState::up, at->second.version};
}

void handle_list_servers(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::ListServers>();
  if (!asked) return;
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  broker.list_servers(caller, asked->service(), [call = std::move(call)](const std::vector<ServerInfo>& servers) {
    native::pb::Servers told;
    for (const ServerInfo& one : servers) {
      auto& server = *told.add_servers();
      server.set_subject(one.subject);
      server.set_client_name(to_utf8(one.client));
      server.set_address(one.address);
      server.set_registered(one.registered);
    }
    call->reply(FrameKind::servers, told);
  });
}

}  // namespace sluice::broker
