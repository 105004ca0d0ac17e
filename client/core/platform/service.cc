// A Service follows the rows of one service, and gives them to its Balancer. See sluice/discovery.h.
#include <fmt/format.h>

#include <atomic>

#include "client/core/no_handle.h"
#include "client/core/platform/balancer.h"
#include "client/core/platform/discovery.h"
#include "client/core/platform/table_read.h"
#include "protocol/base/words.h"

namespace sluice_discovery {

using namespace sluice;

namespace {
constexpr NoHandle kNoService{"Service", "Client::service()"};
}

struct Service::Impl : std::enable_shared_from_this<Service::Impl> {
  using Changed = Callback<void(const InstanceChange&)>;
  struct Waiter {
    Callback<void(Result<void>)> done;
    Clock::TimerId timer = 0;
  };

  Impl(std::shared_ptr<Core> on, std::string service) : core(std::move(on)), name(std::move(service)) {}
  void let_go() {
    muted = true;
    core->post([self = shared_from_this()] { self->end(make_error(ErrorCode::closed, "the Service was closed")); });
  }

  // On the loop's thread.
  void start();
  void take(const ChangedRows& rows, bool cached);
  std::vector<InstanceChange> merge(const ChangedRows& rows);
  void await_list(SteadyTime deadline, Callback<void(Result<void>)> done);
  void tell_waiters(const Result<void>& outcome);
  void tell_listeners(std::vector<Callback<void()>> some);
  void end(const Error& why);

  // Under the mutex.
  bool is_known() const { return has_list && !(failure && failure->code == ErrorCode::unauthorized); }
  Error no_instance(const PickOptions& options) const;
  void take_policy(ServicePolicy policy, bool is_whole);

  const std::shared_ptr<Core> core;
  const std::string name;
  std::atomic<bool> muted = false;  ///< the application has ended the watches, and end() is on its way
  std::atomic<bool> has_list = false, stale = true, closed = false;

  std::weak_ptr<TableRead> read;  ///< this and the next belong to the loop's thread
  std::vector<Changed> watchers;
  std::vector<Callback<void()>> listeners;
  std::map<std::uint64_t, Waiter> waiters;
  std::uint64_t last_waiter = 0;
  std::optional<Error> ended;
  ServicePolicy stored_policy;
  bool has_lost_on = false;  ///< the broker had `on`, and has come back without it

  mutable std::mutex mutex;
  Balancer balancer{0};               ///< guarded by mutex
  std::optional<Error> failure;       ///< likewise
  std::uint64_t policy_revision = 0;  ///< likewise
};

void Service::Impl::start() {
  auto question = read_of_service(name);
  if (!question) return end(question.error());
  (*question)->set_follow(true);
  {
    const std::lock_guard lock(mutex);
    balancer = Balancer(core->runtime->random().next());
  }
  const auto self = shared_from_this();
  TableRead::Events events{[self](const ChangedRows& rows, bool cached) { self->take(rows, cached); },
                           [self] { self->stale = true; }, [self](const Error& why) { self->end(why); }};
  const auto reading =
      std::make_shared<TableRead>(core,
                                  TableRead::Question{native::FrameKind::read_rows, std::move(*question),
                                                      native::kFeatureDiscovery, true, "service-" + lower_cased(name)},
                                  std::move(events));
  read = reading;
  reading->start(std::nullopt);
}

std::vector<InstanceChange> Service::Impl::merge(const ChangedRows& rows) {
  std::vector<InstanceChange> changes;
  std::vector<std::string> gone;
  ServicePolicy policy = rows.whole ? ServicePolicy() : stored_policy;
  const std::lock_guard lock(mutex);
  if (rows.whole) {
    balancer.set_split({});
    policy_revision = 0;
    for (const auto& [key, member] : balancer.members())
      if (!rows.by_key.contains(key)) gone.push_back(key);
  }
  for (const auto& [key, told] : rows.by_key) {
    if (key == route_key_of(name)) {
      Split split;
      for (const auto& part : told.row().route().split()) split.push_back({part.versions(), part.weight()});
      balancer.set_split(std::move(split));
    } else if (key == policy_key_of(name)) {
      policy = service_policy_of(told.row());
      policy_revision = told.row().removed() ? 0 : told.row().revision();
    } else if (!told.row().has_instance()) {
      gone.push_back(key);
    } else {
      Instance after = instance_of(told.row());
      std::optional<Instance> before = balancer.put(after);
      // After a lost connection all rows come again.
      if (!rows.whole || !before || before->changed_ms != after.changed_ms || before->state != after.state)
        changes.push_back({std::move(before), std::move(after)});
    }
  }
  for (const std::string& key : gone)
    if (auto before = balancer.remove(key)) changes.push_back({std::move(before), std::nullopt});
  take_policy(policy, rows.whole);
  // The unknown policy may be `on`, so calls stay with the instances in the mesh until the broker answers.
  if (rows.may_lack_policy && policy_revision == 0 && balancer.census().up_inside != 0)
    balancer.set_policy({MeshPolicy::on});
  return changes;
}

/// A node that lags or has older data must cause no downgrade. So a lost `on` still counts where `unset` would mean
/// plaintext. Otherwise the policy shows as it is stored, and the service's agents store `on` again.
void Service::Impl::take_policy(ServicePolicy policy, bool is_whole) {
  has_lost_on = policy.mesh == MeshPolicy::unset && (has_lost_on || (is_whole && stored_policy.mesh == MeshPolicy::on));
  stored_policy = policy;
  if (has_lost_on && !balancer.census().tls(MeshSwitch::unset)) policy.mesh = MeshPolicy::on;
  if (policy != balancer.policy()) balancer.set_policy(policy);
}

void Service::Impl::take(const ChangedRows& rows, bool cached) {
  const bool had_lost_on = has_lost_on;
  std::vector<InstanceChange> changes = merge(rows);
  if (has_lost_on && !had_lost_on)
    core->cluster.log(
        LogLevel::warn,
        fmt::format("the policy of '{0}' no longer has --mesh on, but this client keeps to the TLS of the mesh; run "
                    "`sluice service policy {0}` with --mesh on or --mesh off",
                    name));
  stale = cached;
  has_list = true;
  if (!watchers.empty())
    call_program("watch()", [self = shared_from_this(), all = watchers, changes = std::move(changes)] {
      for (const Changed& changed : all)
        for (const InstanceChange& change : changes)
          if (!self->muted) changed(change);
    });
  tell_listeners(listeners);
  tell_waiters({});
}

void Service::Impl::tell_listeners(std::vector<Callback<void()>> some) {
  if (some.empty() || closed) return;
  call_program("on_change()", [self = shared_from_this(), some = std::move(some)] {
    for (const Callback<void()>& changed : some)
      if (!self->muted) changed();
  });
}

void Service::Impl::await_list(SteadyTime deadline, Callback<void(Result<void>)> done) {
  if (ended && (closed || !has_list)) return done(*ended);
  if (has_list) return done({});
  const Clock::TimerId timer = core->runtime->clock().call_at(deadline, [self = shared_from_this(),
                                                                         number = ++last_waiter] {
    Cluster& cluster = self->core->cluster;
    self->waiters.extract(number).mapped().done(
        cluster.connection(NodeId(0)) ? make_error(ErrorCode::timed_out, "the instances were not read in time", true)
                                      : caused_by(cluster.last_error(), ErrorCode::not_connected, true));
  });
  waiters[last_waiter] = {std::move(done), timer};
}

void Service::Impl::tell_waiters(const Result<void>& outcome) {
  for (const auto& [number, waiter] : std::exchange(waiters, {})) {
    core->runtime->clock().cancel(waiter.timer);
    waiter.done(outcome);
  }
}

void Service::Impl::end(const Error& why) {
  if (ended) return;
  ended = why;
  closed = why.code == ErrorCode::closed;
  if (!closed) {
    const std::lock_guard lock(mutex);
    failure = why;
  }
  stale = true;
  if (const auto reading = read.lock()) reading->end();
  if (has_list && why.code != ErrorCode::closed)
    core->cluster.log(LogLevel::error,
                      fmt::format("the instances of '{}' are not followed any more: {}", name, why.message));
  watchers.clear();
  tell_listeners(std::exchange(listeners, {}));
  tell_waiters(why);
}

// ---- Choices ----

struct Choice::Impl {
  Impl(std::shared_ptr<Service::Impl> of, Balancer::MemberPtr chosen, SteadyTime now)
      : service(std::move(of)), member(std::move(chosen)), began(now) {}
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  ~Impl() { finish(std::nullopt); }

  void finish(std::optional<bool> succeeded) {
    if (finished.exchange(true) || service->core->runtime->inherited()) return;
    const SteadyTime now = service->core->runtime->any_steady();
    const std::lock_guard lock(service->mutex);
    service->balancer.finish(*member, succeeded, now - began, now);
  }

  const std::shared_ptr<Service::Impl> service;
  const Balancer::MemberPtr member;
  const SteadyTime began;
  std::atomic<bool> finished = false;
};

void Choice::done(bool succeeded) const {
  if (impl_) impl_->finish(succeeded);
}

Error Service::Impl::no_instance(const PickOptions& options) const {
  std::string text =
      fmt::format("'{}' has no {}instance that is up{}{}", name, options.except.empty() ? "" : "other ",
                  options.endpoint.empty() ? " and has a port" : " and has the endpoint '" + options.endpoint + "'",
                  options.versions.empty() ? "" : ", in the versions " + options.versions);
  if (options.mesh && balancer.census().concerns_mesh(static_cast<MeshSwitch>(balancer.policy().mesh)))
    text += fmt::format("; only {} count, as `sluice service policy {}` shows",
                        balancer.needs_tls(options) ? "`mesh` endpoints" : "endpoints for plaintext", name);
  return make_error(ErrorCode::not_found, std::move(text), true);
}

Result<Choice> Service::pick(const PickOptions& options) const {
  if (!impl_) return kNoService;
  if (impl_->core->runtime->inherited()) return inherited_error();
  if (impl_->closed) return make_error(ErrorCode::closed, "the Service or its client was closed");
  if (impl_->name.empty()) return make_error(ErrorCode::invalid_argument, "this Service has no name to pick for");
  if (const auto sound = check_versions(options.versions); !sound) return to_public(sound.error());
  if (!impl_->has_list)
    if (const auto listed = ready().get(); !listed) return listed.error();
  const SteadyTime now = impl_->core->runtime->any_steady();
  Choice choice;
  const std::lock_guard lock(impl_->mutex);
  if (impl_->failure && impl_->failure->code == ErrorCode::unauthorized) return *impl_->failure;
  Balancer::MemberPtr member = impl_->balancer.choose(options, now);
  if (!member) return impl_->no_instance(options);
  const Endpoint& endpoint = *impl_->balancer.endpoint_of(member->instance, options);
  if (impl_->balancer.needs_tls(options)) choice.server_name = mesh_server_name(impl_->name);
  choice.policy = impl_->balancer.policy();
  choice.host = endpoint.host;
  choice.port = endpoint.port;
  choice.id = member->instance.id;
  choice.version = member->instance.version;
  choice.impl_ = std::make_shared<Choice::Impl>(impl_->shared_from_this(), std::move(member), now);
  return choice;
}

// ---- The handle ----

Pending<void> Service::ready(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoService;
  auto pending = impl_->core->pending<void>();
  if (impl_->core->runtime->inherited()) return pending;
  impl_->core->post([self = impl_->shared_from_this(), timeout, done = pending.finisher()] {
    self->await_list(self->core->deadline(timeout), done);
  });
  return pending;
}

std::vector<Instance> Service::instances() const {
  std::vector<Instance> all;
  if (!impl_ || impl_->core->runtime->inherited()) return all;
  const std::lock_guard lock(impl_->mutex);
  for (const auto& [key, member] : impl_->balancer.members()) all.push_back(member->instance);
  return all;
}

void Service::watch(Callback<void(const InstanceChange&)> changed) const {
  if (!impl_ || impl_->core->runtime->inherited()) return;
  impl_->core->post([self = impl_->shared_from_this(), changed = std::move(changed)] {
    if (self->ended) return;
    self->watchers.push_back(changed);
    call_program("watch()", [self, changed, all = Service(self).instances()]() mutable {
      for (Instance& instance : all)
        if (!self->muted) changed({std::nullopt, std::move(instance)});
    });
  });
}

ServiceSnapshot Service::snapshot() const {
  ServiceSnapshot seen{.policy = {MeshPolicy::on}};
  if (!impl_ || impl_->core->runtime->inherited()) return seen;
  const std::lock_guard lock(impl_->mutex);
  if (!impl_->is_known()) return seen;
  seen = {.known = true, .policy = impl_->balancer.policy(), .policy_revision = impl_->policy_revision};
  for (const auto& [key, member] : impl_->balancer.members()) seen.instances.push_back(member->instance);
  for (const SplitPart& part : impl_->balancer.split()) seen.split.push_back({part.versions, part.weight});
  return seen;
}

ServicePolicy Service::policy() const {
  if (!impl_ || impl_->core->runtime->inherited()) return {MeshPolicy::on};
  const std::lock_guard lock(impl_->mutex);
  return impl_->is_known() ? impl_->balancer.policy() : ServicePolicy{MeshPolicy::on};
}

void Service::on_change(Callback<void()> changed) const {
  if (!impl_ || impl_->core->runtime->inherited()) return;
  impl_->core->post([self = impl_->shared_from_this(), changed = std::move(changed)] {
    if (!self->ended) self->listeners.push_back(changed);
    if (self->ended || self->has_list) self->tell_listeners({changed});
  });
}

bool Service::stale() const { return !impl_ || impl_->core->runtime->inherited() || impl_->stale; }

std::optional<Error> Service::failure() const {
  if (!impl_ || impl_->core->runtime->inherited()) return std::nullopt;
  const std::lock_guard lock(impl_->mutex);
  return impl_->failure;
}

std::uint64_t Service::fallbacks() const {
  if (!impl_ || impl_->core->runtime->inherited()) return 0;
  const std::lock_guard lock(impl_->mutex);
  return impl_->balancer.fallbacks();
}

Pending<void> Service::close() const {
  if (!impl_) return kNoService;
  auto pending = impl_->core->pending<void>();
  if (impl_->core->runtime->inherited()) return pending;
  impl_->let_go();
  impl_->core->post([done = pending.finisher()] { done(Result<void>()); });
  return pending;
}

}  // namespace sluice_discovery

sluice::Service sluice::start_service(const std::shared_ptr<Core>& core, std::string name) {
  auto impl = std::make_shared<Service::Impl>(core, std::move(name));
  if (!core->runtime->inherited()) core->post([impl] { impl->start(); });
  return Service(handle_of(*core, std::move(impl)));
}
