#include "client/core/platform/registration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "client/core/no_handle.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/refusal_mark.h"

namespace sluice_discovery {

using namespace sluice;

namespace {

constexpr NoHandle kNoRegistration{"Registration", "Client::register_service()"};
constexpr Nanos kLeasePing = std::chrono::seconds(5), kRegisterAgain = std::chrono::seconds(1);
constexpr Nanos kRegistryLimit = std::chrono::minutes(1);

Error taken_over() {
  return make_error(ErrorCode::in_use, "a newer registration has the same service, host and id; give each its own id");
}

/// A key is `instance/SERVICE/NODE/ID`. An empty key has an empty node.
std::string node_in_instance_key(const std::string& key) {
  const std::size_t begin = key.find('/', key.find('/') + 1) + 1;
  return key.substr(begin, key.find('/', begin) - begin);
}

}  // namespace

void Registration::Impl::start(SteadyTime deadline, Done done) {
  if (ended_) return done(make_error(ErrorCode::closed, "the client was closed"));
  frame_.set_token(core->runtime->random().next());
  if (frame_.instance().id().empty())
    frame_.mutable_instance()->set_id(fmt::format("{}-{:08x}", options_.name, frame_.token() >> 32));
  id = frame_.instance().id();
  wait(deadline, [this, done = std::move(done)](const Result<void>& outcome) mutable {
    started_ = true;
    if (!outcome) close(core->deadline({}), [](const Result<void>&) {});
    done(outcome);
  });
  if (core->cluster.closed()) return abandon();
  core->cluster.observe(this);
  core->runtime->protect_heartbeats();
  ping_later();
  available_ = frame_.instance().state() == native::pb::UP;
  attach();
  publish_standing();
  // The program may start without a broker.
  if (!connection_ && !core->options.cache_dir.empty()) stored(wishes_);
}

// ---- The program's wishes ----

void Registration::Impl::wait(SteadyTime deadline, Done done) {
  const Clock::TimerId timer =
      core->runtime->clock().call_at(deadline, [self = shared_from_this(), number = wishes_ + 1] {
        self->waiters_.extract(number).mapped().done(make_error(
            ErrorCode::timed_out, fmt::format("the broker has not stored the instance '{}' in time", self->id), true));
      });
  waiters_[++wishes_] = {std::move(done), timer};
}

/// Completes the calls up to this wish.
void Registration::Impl::stored(std::uint64_t wishes) {
  while (!waiters_.empty() && waiters_.begin()->first <= wishes) {
    Waiter waiter = std::move(waiters_.extract(waiters_.begin()).mapped());
    core->runtime->clock().cancel(waiter.timer);
    waiter.done({});
  }
}

/// A node has stored these wishes. Their calls complete when the other nodes know the standing, too.
void Registration::Impl::confirm(std::uint64_t wishes) {
  stored_ = wishes;
  core->standings->when_told([self = shared_from_this(), wishes] { self->stored(wishes); });
}

void Registration::Impl::publish_standing() {
  if (ended_) return;
  core->standings->set(frame_.instance().service(), frame_.token(),
                       {available_ && !leaving_, frame_.instance().version()}, connection_.get());
}

void Registration::Impl::wish(native::pb::InstanceState wanted, SteadyTime deadline, Done done) {
  if (ended_ || leaving_) return done(make_error(ErrorCode::closed, "the registration has ended"));
  frame_.mutable_instance()->set_state(wanted);
  wait(deadline, std::move(done));
  send_next();
}

void Registration::Impl::set_meta(const std::string& name, const std::string& value) {
  // A node would refuse a frame above 64 KiB after the next lost connection, and that would end the registration.
  constexpr std::size_t kMostGrownBytes = 63U << 10;
  if (ended_ || leaving_) return;
  if (!value.empty() && frame_.ByteSizeLong() + name.size() + value.size() > kMostGrownBytes)
    return core->cluster.log(LogLevel::warn,
                             fmt::format("the instance '{}' has no room for the metadata '{}'", id, name));
  auto& all = *frame_.mutable_instance()->mutable_meta();
  for (const auto& kept : std::exchange(all, {}))
    if (kept.key() != name) *all.Add() = kept;
  if (!value.empty()) {
    auto& meta = *all.Add();
    meta.set_key(name);
    meta.set_value(value);
  }
  has_new_meta_ = true;
  send_next();
}

/// Without a connection the registration resumes first, as draining. The node would offer the instance otherwise.
void Registration::Impl::close(SteadyTime deadline, Done done) {
  if (ended_) return done({});
  leaving_ = true;
  publish_standing();
  frame_.mutable_instance()->set_state(native::pb::DRAINING);
  closers_.push_back(std::move(done));
  if (!connection_) return key.empty() ? abandon() : tell_closers();
  if (close_timer_ == 0)
    close_timer_ = core->runtime->clock().call_at(deadline, [self = shared_from_this()] { self->tell_closers(); });
  send_next();
}

void Registration::Impl::tell_closers() {
  state = InstanceState::down;
  if (close_timer_ != 0) core->runtime->clock().cancel(std::exchange(close_timer_, 0));
  for (Done& done : std::exchange(closers_, {})) done({});
}

void Registration::Impl::let_go() {
  constexpr std::chrono::seconds kAtOnce{1};
  const bool is_suspicious = !muted.exchange(true) && core->runtime->any_steady() - handed_at < kAtOnce;
  core->post([this, self = shared_from_this(), is_suspicious] {
    if (is_suspicious && !ended_)
      core->cluster.log(LogLevel::warn,
                        fmt::format("the instance '{}' ends just after its start, because its Registration was "
                                    "destroyed; keep it in a variable, or call close() if that is intended",
                                    id));
    close(core->deadline({}), [](const Result<void>&) {});
  });
}

// ---- The connection ----

void Registration::Impl::cluster_changed() {
  if (connection_ && !connection_->ready()) detach();
  if (!connection_ && again_timer_ == 0) attach();
}

void Registration::Impl::attach() {
  if (leaving_) tell_closers();
  if (ended_) return;
  const ConnectionPtr connection = core->cluster.connection(NodeId(0));
  if (!connection) return;
  if ((connection->welcome().features() & native::kFeatureDiscovery) == 0)
    return lose(too_old_for(native::kFeatureDiscovery));
  if (const auto refused = connection->too_large(native::FrameKind::register_instance, frame_, {}))
    return lose(*refused);
  connection_ = connection;
  id_ = connection_->new_id();
  connection_->listen(id_, [self = shared_from_this()](const native::Frame& frame) { self->take(frame); }, false);
  frame_.set_resumes(!key.empty());
  frame_.mutable_instance()->set_node(node_in_instance_key(key));
  sent_refusals_.clear();
  amending_ = has_new_meta_ = false;
  sent_ = wishes_;
  asking_ = true;
  connection_->send(native::FrameKind::register_instance, id_, frame_);
  publish_standing();
}

void Registration::Impl::detach() {
  if (connection_) std::exchange(connection_, nullptr)->unlisten(id_);
  asking_ = false;
  publish_standing();
}

void Registration::Impl::attach_later(const Error& why) {
  core->cluster.log(LogLevel::warn, fmt::format("the instance '{}' registers again: {}", id, why.message));
  warned_ = true;
  detach();
  again_timer_ = core->runtime->clock().call_after(kRegisterAgain, [self = shared_from_this()] {
    self->again_timer_ = 0;
    self->attach();
  });
  // A program that may start without a broker may also start without a majority.
  if (!started_ && why.code == ErrorCode::not_leader && !core->options.cache_dir.empty()) stored(wishes_);
}

void Registration::Impl::ping_later() {
  ping_timer_ = core->runtime->clock().call_after(kLeasePing, [self = shared_from_this()] {
    self->ping_later();
    self->core->standings->renew();
    if (self->connection_)
      self->connection_->ask(native::FrameKind::ping, native::pb::Ping(), {},
                             self->core->runtime->clock().steady() + kRegistryLimit,
                             [](const Result<native::Frame>&) {});
  });
}

/// The marks have a REGISTER of their own. So the instance stays registered if they make it too large.
void Registration::Impl::send_meta() {
  std::set<std::string_view> marks;
  for (const auto& [config, own] : core->refused_settings) marks.insert(own.begin(), own.end());
  while (marks.size() > kMostRefusalMarks) marks.erase(marks.begin());
  const std::string text = fmt::to_string(fmt::join(marks, " "));
  if (std::exchange(sent_refusals_, text) == text && !has_new_meta_) return;
  has_new_meta_ = false;
  native::pb::Register amended = frame_;
  amended.set_resumes(true);
  if (!text.empty()) {
    auto& meta = *amended.mutable_instance()->add_meta();
    meta.set_key(kRefusedMeta);
    meta.set_value(text);
  }
  sent_ = wishes_;
  asking_ = amending_ = true;
  connection_->send(native::FrameKind::register_instance, id_, amended);
}

void Registration::Impl::send_next() {
  if (!connection_ || asking_) return;
  if (!leaving_ && stored_ == wishes_) return send_meta();
  asking_ = true;
  const SteadyTime deadline = core->runtime->clock().steady() + kRegistryLimit;
  if (leaving_) {
    native::pb::Deregister leave;
    leave.set_key(key);
    leave.set_token(frame_.token());
    return connection_->ask(native::FrameKind::deregister, leave, {}, deadline,
                            [self = shared_from_this(), on = connection_.get()](const Result<native::Frame>&) {
                              if (on->ready()) self->core->standings->when_told([self] { self->abandon(); });
                            });
  }
  native::pb::UpdateInstance update;
  update.set_key(key);
  update.set_token(frame_.token());
  update.set_drain(frame_.instance().state() == native::pb::DRAINING);
  connection_->ask(native::FrameKind::update_instance, update, {}, deadline,
                   [self = shared_from_this(), on = connection_.get(), session = id_,
                    sent = wishes_](const Result<native::Frame>& answer) {
                     if (self->connection_.get() != on || self->id_ != session || !on->ready()) return;
                     if (!answer) return self->attach_later(answer.error());
                     self->asking_ = false;
                     self->confirm(sent);
                     self->send_next();
                   });
}

void Registration::Impl::take(const native::Frame& frame) {
  if (native::pb::Registered told; frame.kind == native::FrameKind::registered && parse_header(frame, told)) {
    {
      const std::lock_guard lock(core->mutex);
      key = told.key();
    }
    asking_ = false;
    if (std::exchange(warned_, false))
      core->cluster.log(LogLevel::warn, fmt::format("the instance '{}' is registered again", id));
    take_state(told.state());
    confirm(sent_);
    send_next();
  } else if (native::pb::InstanceEvent event;
             frame.kind == native::FrameKind::instance_event && parse_header(frame, event)) {
    take_event(event);
  } else if (native::pb::Error error; frame.kind == native::FrameKind::error && parse_header(frame, error)) {
    const Error why = to_public(error);
    if (why.code == ErrorCode::in_use) return lose(taken_over());
    if (amending_ && !why.retriable) {
      core->cluster.log(
          LogLevel::warn,
          fmt::format("the instance '{}' can't report its refused settings or new metadata: {}", id, why.message));
      asking_ = false;
      return send_next();
    }
    // A node may be at a limit for a while. Only a program that waits for its registration is told at once.
    const bool passes = why.retriable || (started_ && why.code == ErrorCode::limit_reached);
    passes ? attach_later(why) : lose(why);
  }
}

void Registration::Impl::take_event(const native::pb::InstanceEvent& event) {
  switch (event.what()) {
    case native::pb::InstanceEvent::CHANGED: return take_state(event.state());
    case native::pb::InstanceEvent::TAKEN_OVER: return lose(taken_over());
    case native::pb::InstanceEvent::REMOVED:
      return lose(make_error(ErrorCode::not_found,
                             "somebody has removed it, or its user has lost the permission to register it"));
    default: available_ = false; return attach_later(make_error(ErrorCode::timed_out, "the broker has forgotten it"));
  }
}

void Registration::Impl::take_state(native::pb::InstanceState told) {
  if (leaving_) return;
  available_ = told == native::pb::UP;
  publish_standing();
  // An operator may have ended the program's own drain.
  if (told == native::pb::UP && stored_ == wishes_) frame_.mutable_instance()->set_state(told);
  const Callback<void(InstanceState)> on_state = options_.on_state;
  if (state.exchange(state_of(told)) != state_of(told) && started_)
    call_program("on_state", [self = shared_from_this(), on_state, told] {
      if (!self->muted) on_state(state_of(told));
    });
}

// ---- The end ----

void Registration::Impl::lose(const Error& why) {
  const bool is_news = started_ && !leaving_ && !muted;
  const Callback<void(const Error&)> on_end = options_.on_end;
  const auto self = shared_from_this();
  end(why);
  if (is_news && on_end)
    return call_program("on_end", [self, on_end, why] {
      if (!self->muted) on_end(why);
    });
  if (is_news)
    core->cluster.log(LogLevel::error,
                      fmt::format("the instance '{}' is not registered any more: {}", id, why.message));
}

void Registration::Impl::abandon() { end(make_error(ErrorCode::closed, "the registration has ended")); }

void Registration::Impl::end(const Error& why) {
  if (std::exchange(ended_, true)) return;
  const auto self = shared_from_this();
  state = InstanceState::down;
  detach();
  core->standings->remove(frame_.instance().service(), frame_.token(), !key.empty());
  for (const Clock::TimerId timer : {ping_timer_, again_timer_})
    if (timer != 0) core->runtime->clock().cancel(timer);
  core->cluster.forget(this);
  {
    const std::lock_guard lock(core->mutex);
    Core::drop(core->registrations, this);
  }
  options_.on_state = nullptr;  // they may hold handles
  options_.on_end = nullptr;
  for (auto& [number, waiter] : std::exchange(waiters_, {})) {
    core->runtime->clock().cancel(waiter.timer);
    waiter.done(why);
  }
  tell_closers();
}

// ---- The handle ----

namespace {

Pending<void> post_wish(const std::shared_ptr<Registration::Impl>& impl, native::pb::InstanceState wanted,
                        std::chrono::milliseconds timeout) {
  if (!impl) return kNoRegistration;
  auto pending = impl->core->pending<void>();
  if (impl->core->runtime->inherited()) return pending;
  impl->core->post([self = impl->shared_from_this(), wanted, timeout, done = pending.finisher()] {
    self->wish(wanted, self->core->deadline(timeout), done);
  });
  return pending;
}

}  // namespace

Pending<void> Registration::up(std::chrono::milliseconds timeout) const {
  return post_wish(impl_, native::pb::UP, timeout);
}
Pending<void> Registration::drain(std::chrono::milliseconds timeout) const {
  return post_wish(impl_, native::pb::DRAINING, timeout);
}

Result<void> Registration::set_meta(std::string name, std::string value) const {
  constexpr std::size_t kMostTextBytes = 1U << 10;
  if (!impl_) return kNoRegistration.error();
  if (name.empty() || std::max(name.size(), value.size()) > kMostTextBytes || !is_printable(name) ||
      !is_printable(value))
    return make_error(
        ErrorCode::invalid_argument,
        "metadata needs a name; the name and the value are UTF-8 of at most 1 KiB, without control characters");
  if (impl_->core->runtime->inherited()) return inherited_error();
  impl_->core->post([self = impl_->shared_from_this(), entry = std::pair(std::move(name), std::move(value))] {
    self->set_meta(entry.first, entry.second);
  });
  return {};
}

Pending<void> Registration::close(std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoRegistration;
  auto pending = impl_->core->pending<void>();
  if (impl_->core->runtime->inherited()) return pending;
  impl_->muted = true;
  impl_->core->post([self = impl_->shared_from_this(), timeout, done = pending.finisher()] {
    self->close(self->core->deadline(timeout), done);
  });
  return pending;
}

std::string Registration::id() const { return impl_ ? impl_->id : std::string(); }
std::string Registration::key() const {
  if (!impl_ || impl_->core->runtime->inherited()) return {};
  const std::lock_guard lock(impl_->core->mutex);
  return impl_->key;
}
InstanceState Registration::state() const { return impl_ ? impl_->state.load() : InstanceState::down; }

}  // namespace sluice_discovery

namespace sluice {

void publish_refusals(Core& core, const void* config, std::vector<std::string> marks) {
  if (core.refused_settings.erase(config) == 0 && marks.empty()) return;
  if (!marks.empty()) core.refused_settings[config] = std::move(marks);
  std::unique_lock lock(core.mutex);
  const auto registrations = core.registrations;
  lock.unlock();
  for (const auto& registration : registrations) registration->send_next();
}

Pending<Registration> start_registration(const std::shared_ptr<Core>& core, RegisterOptions options,
                                         std::chrono::milliseconds timeout) {
  auto pending = core->pending<Registration>();
  if (core->runtime->inherited()) return pending;
  auto frame = registration_of(options);
  if (!frame) return core->refuse<Registration>(frame.error());
  auto impl = std::make_shared<Registration::Impl>(core, std::move(options), std::move(*frame));
  {
    const std::lock_guard lock(core->mutex);
    core->registrations.push_back(impl);
  }
  core->post([impl, timeout, done = pending.finisher()] {
    impl->start(impl->core->deadline(timeout), [impl, done](const Result<void>& outcome) {
      impl->handed_at = impl->core->runtime->any_steady();
      outcome ? done(Registration(handle_of(*impl->core, impl))) : done(outcome.error());
    });
  });
  return pending;
}

}  // namespace sluice
