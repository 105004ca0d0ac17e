// See requests.h.
#include "client/core/requests.h"

#include <fmt/format.h>

#include "client/core/no_handle.h"
#include "client/core/service_call.h"
#include "protocol/base/utf8.h"

namespace sluice {

using native::Frame;
using native::FrameKind;
namespace pb = native::pb;

namespace {

constexpr Nanos kOtherNodesWithin = std::chrono::seconds(1);
constexpr Nanos kOfferAgain = std::chrono::milliseconds(200);
constexpr std::int32_t kNotAnswered = 500, kOverloaded = 503;
/// Nodes send new requests in place of those that timed out. So many of these may wait for a handler that hangs.
constexpr std::uint64_t kMostLateRequests = 1'024;
constexpr NoHandle kNoResponder{"Responder", "Client::serve()"};

template <class Fields>
std::vector<OwnedHeader> to_headers(const Fields& fields) {
  std::vector<OwnedHeader> headers;
  for (const auto& field : fields) headers.push_back({field.key(), field.value()});
  return headers;
}
template <class Message>
void fill_headers(Message& into, const std::vector<OwnedHeader>& headers) {
  for (const OwnedHeader& header : headers) {
    auto* field = into.add_headers();
    field->set_key(to_utf8(header.key));  // or the node would not read the frame
    field->set_value(header.value);
  }
}

}  // namespace

Pending<Reply> send_request(const std::shared_ptr<Core>& core, Request&& request, std::chrono::milliseconds timeout) {
  auto pending = core->pending<Reply>();
  auto question = std::make_shared<pb::Request>();
  question->set_subject(std::move(request.subject));
  question->set_versions(to_utf8(request.versions));
  question->set_key(std::move(request.key));
  fill_headers(*question, request.headers);
  std::vector<std::byte> bytes(as_bytes(request.body).begin(), as_bytes(request.body).end());
  core->runtime->queue(
      [core, question, body = SharedBytes::take(std::move(bytes)), timeout, done = pending.finisher()] {
        ask_service(core, question, body, core->deadline(timeout), [done, question](Result<Frame> answer) {
          if (!answer && answer.error().code == ErrorCode::timed_out)
            return done(make_error(ErrorCode::timed_out,
                                   fmt::format("no answer of who serves '{}' in time", question->subject()), true));
          if (!answer) return done(answer.error());
          pb::Response response;
          if (auto parsed = parse_header(*answer, response); !parsed) return done(to_public(parsed.error()));
          if (response.has_error()) {
            Error error = make_error(ErrorCode::service_error, response.error().message());
            error.service_code = response.error().code();
            return done(std::move(error));
          }
          done(Reply{std::string(as_text(answer->payload)), to_headers(response.headers())});
        });
      });
  const auto runtime = core->runtime;  // a callback may let go of all else
  runtime->work_off();
  return pending;
}

// ---- Invocations ----

struct Invocation::Impl {
  std::shared_ptr<Core> core;
  std::weak_ptr<Connection> connection;
  std::uint32_t id = 0;
  std::uint64_t token = 0;
  SharedBytes body;
  std::vector<OwnedHeader> headers;
  std::chrono::milliseconds left{0};
  SteadyTime deadline{0};
  std::string caller;  ///< empty: kAnonymousPrincipal
  std::atomic<bool> answered{false};
  std::weak_ptr<Responder::Impl> counted_by;  ///< for its max_in_flight
  std::atomic<int> holders{1};                ///< its Invocation, and a running handler that will return an outcome
  std::optional<Result<Reply>> outcome;

  /// The last holder answers, if the program has not.
  void release() {
    if (--holders != 0 || answered) return;
    if (!outcome) return fail(kNotAnswered, "the service let the request go without an answer");
    if (*outcome) return succeed((*outcome)->body, (*outcome)->headers);
    const Error& error = outcome->error();
    fail(error.service_code != 0 ? error.service_code : kNotAnswered, error.message);
  }
  void succeed(std::string_view with, const std::vector<OwnedHeader>& its_headers) {
    pb::Reply reply;
    fill_headers(reply, its_headers);
    answer(std::move(reply), with);
  }
  void fail(std::int32_t code, std::string_view message) {
    pb::Reply refusal;
    refusal.mutable_error()->set_code(code);
    refusal.mutable_error()->set_message(to_utf8(message));
    answer(std::move(refusal), {});
  }
  void answer(pb::Reply reply, std::string_view with) {
    if (core->runtime->inherited() || answered.exchange(true)) return;
    reply.set_token(token);
    std::vector<std::byte> bytes(as_bytes(with).begin(), as_bytes(with).end());
    auto send = [core = core, counted = counted_by, to = connection, on = id, reply = std::move(reply),
                 payload = SharedBytes::take(std::move(bytes))] {
      core->runtime->defer([core, counted] {
        if (const auto responder = counted.lock()) responder->answered();
        core->requests.answered();
      });
      auto open = to.lock();
      if (!open) return;
      if (const auto refused = open->too_large(FrameKind::reply, reply, std::span(&payload, 1))) {
        pb::Reply instead;
        instead.set_token(reply.token());
        instead.mutable_error()->set_code(kNotAnswered);
        instead.mutable_error()->set_message(refused->message);
        return open->send(FrameKind::reply, on, instead);
      }
      open->send(FrameKind::reply, on, reply, std::span(&payload, 1));
    };
    if (core->runtime->here()) return core->runtime->with_loop(std::move(send));
    core->post(std::move(send));
  }
};

Invocation::Invocation() = default;
Invocation::Invocation(std::shared_ptr<Impl> impl) : impl_(std::move(impl)), answers_(true) {}
// The moved-from object can still be read, so it keeps its part.
Invocation::Invocation(Invocation&& other) noexcept
    : impl_(other.impl_),  // NOLINT(performance-move-constructor-init)
      answers_(std::exchange(other.answers_, false)) {}
Invocation& Invocation::operator=(Invocation&& other) noexcept {
  Invocation taken(std::move(other));
  std::swap(impl_, taken.impl_);
  std::swap(answers_, taken.answers_);
  return *this;
}
Invocation::~Invocation() {
  if (answers_) impl_->release();
}
std::string_view Invocation::body() const { return impl_ ? as_text(impl_->body) : std::string_view(); }
std::span<const OwnedHeader> Invocation::headers() const {
  return impl_ ? std::span<const OwnedHeader>(impl_->headers) : std::span<const OwnedHeader>();
}
std::string_view Invocation::caller() const {
  return !impl_ ? std::string_view() : impl_->caller.empty() ? kAnonymousPrincipal : std::string_view(impl_->caller);
}
std::chrono::milliseconds Invocation::time_left() const { return impl_ ? impl_->left : std::chrono::milliseconds(0); }
void Invocation::reply(std::string_view body, std::vector<OwnedHeader> headers) const {
  if (impl_) impl_->succeed(body, headers);
}
void Invocation::fail(std::int32_t code, std::string_view message) const {
  if (impl_) impl_->fail(code, message);
}

// ---- Services ----

Pending<Responder> start_responder(const std::shared_ptr<Core>& core, ServeOptions options,
                                   sluice_detail::AnyRequestHandler handler, std::chrono::milliseconds timeout) {
  if (core->runtime->inherited()) return core->pending<Responder>();
  if (!handler)
    return core->refuse<Responder>(make_error(ErrorCode::invalid_argument, "nobody is named who answers the requests"));
  auto pending = core->pending<Responder>();
  pending.when_unwanted([](Result<Responder> responder, bool cancelled) {
    if (cancelled) responder->close().forget();
  });
  auto responder = std::make_shared<Responder::Impl>(core, std::move(options), std::move(handler));
  if (auto started = responder->workers.start(responder->options.workers, responder->options.executor); !started)
    return core->refuse<Responder>(started.error());
  {
    const std::lock_guard lock(core->mutex);
    core->responders.push_back(responder);
  }
  core->post([responder, timeout, done = pending.finisher()] {
    responder->start(responder->core->deadline(timeout), [responder, done](Result<void> outcome) {
      if (outcome)
        done(Responder(handle_of(*responder->core, responder)));
      else
        done(outcome.error());
    });
  });
  return pending;
}

void Responder::Impl::start(SteadyTime deadline, UniqueFunction<void(Result<void>)> done) {
  starting_ = std::move(done);
  timer_ = core->runtime->clock().call_at(deadline, [self = shared_from_this()] {
    self->timer_ = 0;
    self->started(make_error(ErrorCode::timed_out,
                             fmt::format("'{}' could not be offered in time", self->options.subject), true));
  });
  if (core->cluster.closed()) return abandon();
  core->cluster.observe(this);
  offer();
}

void Responder::Impl::started(Result<void> outcome) {
  if (!starting_) return;
  if (timer_ != 0) core->runtime->clock().cancel(std::exchange(timer_, 0));
  const auto self = shared_from_this();
  const bool failed = !outcome;
  auto done = std::exchange(starting_, nullptr);
  done(std::move(outcome));
  if (failed) abandon();
}

void Responder::Impl::cluster_changed() {
  const auto self = shared_from_this();
  std::erase_if(offers_, [](const auto& entry) { return !entry.second.connection->ready(); });
  if (closing_.empty()) return offer();
  if (offers_.empty()) closed();
}

void Responder::Impl::offer() {
  if (closed_ || paused_) return;
  std::vector<NodeId> nodes = core->cluster.nodes();
  nodes.emplace_back();
  for (const NodeId wanted : nodes) {
    if (offers_.contains(wanted) || (wanted != NodeId() && nodes.size() <= 2)) continue;
    const ConnectionPtr connection = core->cluster.connection(wanted);
    if (!connection || offers_.contains(connection->node())) continue;
    if ((connection->welcome().features() & native::kFeatureCluster) != 0) core->cluster.follow_nodes();
    const Offer& made = offers_[connection->node()] = {connection, connection->new_id()};
    connection->listen(made.id, [self = shared_from_this(), on = connection.get()](const Frame& frame) {
      const auto found = self->offers_.find(on->node());
      if (found != self->offers_.end() && found->second.connection.get() == on && found->second.id == frame.id)
        self->take(on->node(), frame);
      else if (frame.kind == FrameKind::invoke && !on->closed())  // the node drains, and waits for the answer
        self->invoke({on->shared_from_this(), frame.id}, frame);
    });
    core->standings->serves_on(connection);
    pb::Serve serve;
    serve.set_subject(options.subject);
    serve.set_max_in_flight(options.max_in_flight);
    connection->send(FrameKind::serve, made.id, serve);
  }
}

void Responder::Impl::withdraw(NodeId node) {
  if (auto offer = offers_.extract(node)) offer.mapped().connection->unlisten(offer.mapped().id);
}

void Responder::Impl::take(NodeId node, const Frame& frame) {
  const auto self = shared_from_this();
  if (frame.kind == FrameKind::invoke) return invoke(offers_.at(node), frame);
  if (frame.kind == FrameKind::serving) {
    // A caller may ask at any node as soon as the service has started.
    offers_.at(node).serving = true;
    const auto serving = std::ranges::count_if(offers_, [](const auto& entry) { return entry.second.serving; });
    if (serving >= std::ssize(core->cluster.nodes())) return started({});
    if (starting_) core->runtime->clock().call_after(kOtherNodesWithin, [self] { self->started({}); });
  } else if (frame.kind == FrameKind::error) {
    pb::Error told;
    (void)parse_header(frame, told);
    refused(node, to_public(told));
  } else if (frame.kind == FrameKind::unserved) {
    withdraw(node);
    if (offers_.empty()) closed();
  }
}

void Responder::Impl::refused(NodeId node, const Error& error) {
  withdraw(node);
  if (!error.retriable) {
    const auto on_end = starting_ || closed_ ? nullptr : options.on_end;
    if (!on_end && !starting_)
      core->cluster.log(LogLevel::error,
                        fmt::format("'{}' is not served any more: {}", options.subject, error.message));
    if (starting_) return started(error);
    if (!on_end && !closed_) core->fail_run(error);
    abandon();
    if (on_end) call_program("on_end", [on_end, error] { on_end(error); });
    return;
  }
  if (std::exchange(paused_, true)) return;
  core->runtime->clock().call_after(kOfferAgain, [self = shared_from_this()] {
    self->paused_ = false;
    self->cluster_changed();
  });
}

void Responder::Impl::invoke(const Offer& at, const Frame& frame) {
  pb::Invoke invoke;
  if (!parse_header(frame, invoke)) return;
  auto impl = std::make_shared<Invocation::Impl>();
  impl->core = core;
  impl->connection = at.connection;
  impl->id = at.id;
  impl->token = invoke.token();
  impl->body = frame.share(frame.payload);
  impl->headers = to_headers(invoke.headers());
  impl->caller = invoke.caller();
  impl->left = std::chrono::milliseconds(invoke.timeout_ms());
  impl->deadline = core->runtime->clock().steady() + Nanos(impl->left);
  ++core->requests.count;
  core->requests.until = std::max(core->requests.until, impl->deadline);
  if (offers_.size() > 1) {
    impl->counted_by = weak_from_this();
    if (options.max_in_flight != 0 && in_flight_ >= options.max_in_flight) {
      forget_late();
      return waiting_.push_back(std::move(impl));
    }
    ++in_flight_;
  }
  dispatch(std::move(impl));
}

void Responder::Impl::dispatch(std::shared_ptr<Invocation::Impl> request) {
  if (dispatched_ >= options.max_in_flight + kMostLateRequests)
    return Invocation(std::move(request)).fail(kOverloaded, "the service's handler does not keep up with its requests");
  ++dispatched_;
  if (workers.apart()) {
    ++core->requests.count;
    ++core->requests.on_workers;
  }
  const bool waits = workers.apart() || sluice_detail::queues_callbacks();
  workers.submit("a service's handler", [self = shared_from_this(), request = std::move(request),
                                         at = waits ? core->runtime->any_steady() : SteadyTime(0)] {
    --self->dispatched_;
    self->handle(request, at);
    if (self->workers.apart())
      self->core->post([on = self->core.get()] {
        --on->requests.on_workers;
        on->requests.answered();
      });
  });
}

/// On the handler's thread. `queued_at` is 0 if the request has not waited.
void Responder::Impl::handle(const std::shared_ptr<Invocation::Impl>& request, SteadyTime queued_at) {
  if (queued_at != SteadyTime(0)) {
    request->left -= std::chrono::duration_cast<Millis>(core->runtime->any_steady() - queued_at);
    if (request->left.count() < 0 || core->ended)
      return Invocation(request).fail(kOverloaded, "the service had no time for the request");
  }
  const auto call = [&] {
    Result<Reply> outcome = handler.function(Invocation(request));
    if (handler.returns_outcome) request->outcome = std::move(outcome);
  };
  if (handler.returns_outcome) ++request->holders;
  if (workers.apart()) {
    try {
      call();
    } catch (...) {
      core->log(LogLevel::warn, fmt::format("the handler of '{}' has failed: {}", options.subject, exception_text()));
    }
  } else {
    call();
  }
  if (handler.returns_outcome) request->release();
}

/// The nodes have given these requests up, and may send others in their place.
void Responder::Impl::forget_late() {
  for (std::size_t late = std::erase_if(
           waiting_, [this](const auto& one) { return one->deadline <= core->runtime->clock().steady(); });
       late > 0; --late)
    core->requests.answered();
}

void Responder::Impl::answered() {
  forget_late();
  if (waiting_.empty()) {
    --in_flight_;
    return;
  }
  auto next = std::move(waiting_.front());
  waiting_.pop_front();
  next->left = std::chrono::duration_cast<Millis>(next->deadline - core->runtime->clock().steady());
  dispatch(std::move(next));
}

void Responder::Impl::close(UniqueFunction<void(Result<void>)> done) {
  closing_.push_back(std::move(done));
  if (closing_.size() > 1) return;
  if (std::exchange(closed_, true)) return closed();
  for (const auto& [node, offer] : offers_)
    if (offer.connection->ready()) offer.connection->send(FrameKind::unserve, offer.id, pb::Unserve());
  cluster_changed();
}

/// Nothing of it comes any more: UNSERVED came, or the connection is gone.
void Responder::Impl::closed() {
  const auto self = shared_from_this();
  closed_ = true;
  for (const auto& [node, offer] : std::exchange(offers_, {})) {
    if (closing_.empty() && offer.connection->ready())
      offer.connection->send(FrameKind::unserve, offer.id, pb::Unserve());
    offer.connection->unlisten(offer.id);
  }
  core->cluster.forget(this);
  {
    const std::lock_guard lock(core->mutex);
    Core::drop(core->responders, this);
  }
  for (auto& done : std::exchange(closing_, {})) done({});
}

void Responder::Impl::abandon() {
  const auto self = shared_from_this();
  if (timer_ != 0) core->runtime->clock().cancel(std::exchange(timer_, 0));
  if (starting_) std::exchange(starting_, nullptr)(make_error(ErrorCode::closed, "the client was closed"));
  closed();
}

Pending<void> Responder::close() const {
  if (!impl_) return kNoResponder;
  auto pending = impl_->core->pending<void>();
  impl_->core->post([impl = impl_->shared_from_this(), done = pending.finisher()] { impl->close(done); });
  return pending;
}

// ---- The end of all services ----

namespace {

struct EndingServices : std::enable_shared_from_this<EndingServices> {
  explicit EndingServices(std::shared_ptr<Core> on) : core(std::move(on)) {}

  void limit(SteadyTime end_at) {
    if (timer != 0) core->runtime->clock().cancel(timer);
    timer = core->runtime->clock().call_at(end_at, [self = shared_from_this()] {
      self->timer = 0;
      self->end();
    });
  }
  void one_closed() {
    if (--open != 0 || !done) return;
    if (core->requests.count == 0) return answered();
    limit(core->requests.on_workers != 0 ? deadline : std::min(deadline, core->requests.until));
    core->requests.when_answered = [self = shared_from_this()] { self->answered(); };
  }
  /// The node reads frames in order: when it answers a PING, it has read all replies before that.
  void answered() {
    const std::vector<ConnectionPtr> connections = done ? core->cluster.connections() : std::vector<ConnectionPtr>();
    if (connections.empty()) return end();
    limit(deadline);
    open = connections.size();
    for (const ConnectionPtr& connection : connections)
      connection->ask(FrameKind::ping, pb::Ping(), {}, deadline, [self = shared_from_this()](const Result<Frame>&) {
        if (--self->open == 0) self->end();
      });
  }

  void end() {
    if (core->requests.on_workers != 0)
      core->fail_run(make_error(ErrorCode::timed_out, "the handler of a service has not returned in time"));
    core->requests.when_answered = nullptr;
    if (timer != 0) core->runtime->clock().cancel(std::exchange(timer, 0));
    if (done) std::exchange(done, nullptr)();
  }

  const std::shared_ptr<Core> core;
  SteadyTime deadline{0};
  UniqueFunction<void()> done;
  std::size_t open = 1;  ///< services that are not closed, and one more until all were asked to close
  Clock::TimerId timer = 0;
};

}  // namespace

void end_services(const std::shared_ptr<Core>& core, const std::vector<std::shared_ptr<Responder::Impl>>& services,
                  SteadyTime deadline, UniqueFunction<void()> done) {
  if (services.empty() && core->requests.count == 0) return done();
  const auto ending = std::make_shared<EndingServices>(core);
  ending->deadline = deadline;
  ending->done = std::move(done);
  ending->open += services.size();
  ending->limit(deadline);
  for (const auto& service : services) service->close([ending](const Result<void>&) { ending->one_closed(); });
  ending->one_closed();
}

}  // namespace sluice
