// Client: connecting, closing, and what makes the rest. See sluice/client.h.
#include <fmt/format.h>

#include "client/core/default_broker.h"
#include "client/core/key_value/view.h"
#include "client/core/no_handle.h"
#include "client/core/objects/bucket_handles.h"
#include "client/core/platform/admin.h"
#include "client/core/platform/config.h"
#include "client/core/platform/identity.h"
#include "client/core/platform/lock.h"
#include "client/core/platform/registration.h"
#include "client/core/platform/table_read.h"
#include "client/core/producer/producer.h"
#include "client/core/requests.h"
#include "client/core/stop_signals.h"
#include "client/core/subscriber/subscriber.h"
#include "client/core/transactions/processor.h"
#include "client/core/transactions/transaction.h"
#include "client/core/worker/worker_calls.h"
#include "protocol/base/utf8.h"

namespace sluice {
namespace {
constexpr NoHandle kNoClient{"Client", "Client::connect()"};
/// The time that a client with a cache waits for a broker.
constexpr std::chrono::milliseconds kCachedStart{1'000};

std::shared_ptr<Core> core_for(ClientOptions options, const BrokerEntries& brokers, std::shared_ptr<Runtime> runtime) {
  for (auto* time : {&options.connect_timeout, &options.reconnect_least, &options.reconnect_most})
    *time = std::min(*time, kLongest);
  return std::make_shared<Core>(std::move(options), brokers, std::move(runtime));
}

void stop_readers(Core& core) {
  std::vector<std::shared_ptr<Subscriber::Impl>> subscribers;
  {
    const std::lock_guard lock(core.mutex);
    core.stopped = true;
    subscribers = core.subscribers;
  }
  for (const auto& subscriber : subscribers)
    if (!subscriber->outlasts_stop) subscriber->poller().halt();
  stop_workers(core);
  core.run_ends.notify_all();
}

/// Waits until handlers and loops have finished their present records. A tenth of the time remains for the commits.
void finish_records(Core& core, const std::vector<std::shared_ptr<Subscriber::Impl>>& subscribers,
                    std::chrono::milliseconds timeout) {
  std::vector<Pending<void>> working = close_processors(core, timeout - timeout / 10);
  for (Pending<void>& worker : close_workers(core, timeout - timeout / 10)) working.push_back(std::move(worker));
  for (const auto& subscriber : subscribers) {
    if (subscriber->is_member()) subscriber->halt_handlers();
    if (!subscriber->works_apart()) continue;
    subscriber->poller().halt();
    subscriber->poller().excuse_this_thread();
    core.post([subscriber, timeout, done = working.emplace_back().finisher()] {
      subscriber->poller().when_idle(timeout - timeout / 10, done);
    });
  }
  for (const auto& pending : working)
    if (const auto idle = pending.get(); !idle) core.fail_run(idle.error());
}

/// Returns a copy of one of the core's lists of open handles.
template <class T>
std::vector<T> copy_of_handles(Core& core, const std::vector<T>& handles) {
  const std::lock_guard lock(core.mutex);
  return handles;
}

/// Ends all work but the registrations. On the loop's thread.
void abandon_work(Core& core) {
  abandon_transactions(core);
  abandon_workers(core);
  for (const auto& producer : copy_of_handles(core, core.producers)) producer->abandon();
  for (const auto& subscriber : copy_of_handles(core, core.subscribers)) subscriber->abandon();
  for (const auto& responder : copy_of_handles(core, core.responders)) responder->abandon();
  for (const auto& read : std::vector(core.reads)) read->fail(make_error(ErrorCode::closed, "the client was closed"));
  for (const auto& identity : std::vector(core.identities))
    identity->end(make_error(ErrorCode::closed, "the client was closed"));
}

/// The last step of close(), which also ends the work that handlers have begun meanwhile. On the loop's thread.
void end_client(Core& core) {
  abandon_work(core);
  for (const auto& registration : copy_of_handles(core, core.registrations)) registration->abandon();
  core.cluster.close();
  core.ended = true;
  if (std::exchange(core.signals, nullptr)) core.runtime->unwatch(StopSignals::fd());
  stop_readers(core);  // ends run()
}

/// A callback can't wait for the deregistrations, so the loop does, even if the last handle goes meanwhile.
void deregister_and_end(const std::shared_ptr<Core>& core,
                        const std::vector<std::shared_ptr<Registration::Impl>>& registrations, Millis timeout) {
  for (const auto& registration : registrations) registration->muted = true;
  core->post([core, registrations, timeout] {
    core->runtime->keep_running(true);
    abandon_work(*core);
    const auto left = std::make_shared<std::size_t>(registrations.size());
    for (const auto& registration : registrations)
      registration->close(core->deadline(timeout), [core, left](const Result<void>&) {
        if (--*left != 0) return;
        core->post([core] {
          end_client(*core);
          core->runtime->keep_running(false);
        });
      });
  });
}
}  // namespace

struct Client::Impl {
  explicit Impl(std::shared_ptr<Core> on) : core(std::move(on)) {}
  void let_go() { close(std::chrono::seconds(10)); }
  CloseReport close(std::chrono::milliseconds timeout);
  void finish_requests(const std::vector<std::shared_ptr<Responder::Impl>>& services,
                       const std::vector<std::shared_ptr<Producer::Impl>>& producers,
                       std::chrono::milliseconds timeout) const;

  const std::shared_ptr<Core> core;
};

std::shared_ptr<Core> make_core(ClientOptions options, std::shared_ptr<Runtime> runtime) {
  const Result<BrokerEntries> brokers = read_broker_entries(options.brokers);
  return core_for(std::move(options), *brokers, std::move(runtime));
}
Client make_client(std::shared_ptr<Core> core) {
  const auto handles = std::make_shared<Handles>(core->runtime);
  core->handles = handles;
  return Client(handle_of(*core, std::make_shared<Client::Impl>(core)));
}

void keep_forever(std::shared_ptr<void> what) {
  static auto* const all = new std::vector<std::shared_ptr<void>>;
  all->push_back(std::move(what));
}

Pending<Client> sluice_detail::connect(ClientOptions options, BrokersAre brokers_are, StandardLibrary) {
  const Result<BrokerEntries> brokers = read_broker_entries(options.brokers);
  if (!brokers) return Pending<Client>::done(brokers.error());
  std::shared_ptr<Runtime> runtime;
  try {
    runtime = make_thread_runtime(Nanos(options.spin));
  } catch (const std::exception& error) {
    return Pending<Client>::done(make_error(
        ErrorCode::limit_reached,
        fmt::format("this process has no descriptor, thread or memory left for a client: {}", error.what()), true));
  }
  const auto core = core_for(std::move(options), *brokers, std::move(runtime));
  if (brokers_are == BrokersAre::perhaps_default && overlooks_environment(core->options))
    core->log(LogLevel::warn,
              "this client connects to 127.0.0.1:4150, although SLUICE_BROKER names another broker; to follow that "
              "variable, call Client::connect() without options, or set `.brokers = Client::default_brokers()`");
  auto pending = core->pending<Client>();
  // The handle is moved on, so that the program has the last one, and waits for the thread when it lets go of it.
  core->post([on = core.get(), client = make_client(core), done = pending.finisher()]() mutable {
    on->runtime->warn_with([weak = on->weak_from_this()](const std::string& line) {
      if (const auto alive = weak.lock(); alive && !alive->cluster.closed()) alive->cluster.log(LogLevel::warn, line);
    });
    const bool cached = RowCache::has_files(on->options);
    on->cluster.connect(NodeId(0),
                        on->deadline(cached ? std::min(kCachedStart, on->limit({})) : std::chrono::milliseconds()),
                        [on, client = std::move(client), cached, done](Result<ConnectionPtr> connection) mutable {
                          Client made = std::move(client);
                          if (connection || (cached && connection.error().code != ErrorCode::unauthenticated))
                            return done(std::move(made));
                          // The caller gets no client that it could close, so no other attempt may call its log later.
                          on->cluster.close();
                          made = {};
                          done(connection.error());
                        });
  });
  return pending;
}

Admin Client::admin() const {
  if (!impl_) return {};
  return Admin(handle_of(*impl_->core, std::make_shared<Admin::Impl>(impl_->core)));
}

Producer Client::producer(ProducerOptions options) const {
  if (!impl_) return {};
  auto producer = std::make_shared<Producer::Impl>(impl_->core, std::move(options));
  if (!impl_->core->runtime->inherited()) {
    const std::lock_guard lock(impl_->core->mutex);
    impl_->core->producers.push_back(producer);
  }
  producer->start();
  return Producer(handle_of(*impl_->core, std::move(producer)));
}

Pending<Subscriber> Client::subscribe(SubscribeOptions options, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_subscriber(impl_->core, std::move(options), timeout);
}

Pending<Subscriber> Client::subscribe_with(SubscribeOptions options, sluice_detail::AnyRecordHandler handler,
                                           std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  if (options.on_record || options.on_batch)
    return impl_->core->refuse<Subscriber>(make_error(
        ErrorCode::invalid_argument, "a subscription has one handler, so leave out `on_record` and `on_batch`"));
  options.on_record = std::move(handler.function);
  return subscribe(std::move(options), timeout);
}

Pending<TransactionWriter> Client::transactions(TransactionOptions options, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_writer(impl_->core, std::move(options), timeout);
}

Pending<Processor> Client::process(ProcessOptions options, sluice_transactions::AnyProcessHandler handler,
                                   std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_processor(impl_->core, std::move(options), std::move(handler), timeout);
}

Pending<Worker> Client::work(WorkOptions options, sluice_work::AnyJobHandler handler,
                             std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_worker(impl_->core, std::move(options), std::move(handler), timeout);
}

Pending<Reply> Client::request(Request request, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return send_request(impl_->core, std::move(request), timeout);
}

Pending<Responder> Client::serve(ServeOptions options, sluice_detail::AnyRequestHandler handler,
                                 std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_responder(impl_->core, std::move(options), std::move(handler), timeout);
}

Pending<Config> Client::config(std::string service, ConfigOptions options, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_config(impl_->core, std::move(service), std::move(options), timeout);
}

Pending<Registration> Client::register_service(RegisterOptions options, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_registration(impl_->core, std::move(options), timeout);
}

Service Client::service(std::string name) const {
  return impl_ ? start_service(impl_->core, std::move(name)) : Service();
}

Pending<sluice_mesh::Identity> Client::identity(std::vector<std::string> services,
                                                std::chrono::milliseconds timeout) const {
  return identity_with({.services = std::move(services)}, timeout);
}

Pending<sluice_mesh::Identity> Client::identity_with(sluice_mesh::IdentityOptions options,
                                                     std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_identity(impl_->core, std::move(options), timeout);
}

Pending<KeyValue> Client::key_value(std::string topic, KeyValueOptions options,
                                    std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_view(impl_->core, std::move(topic), std::move(options), timeout);
}

Bucket Client::objects(std::string bucket) const { return objects(std::move(bucket), {}); }

Bucket Client::objects(std::string bucket, const BucketOptions& options) const {
  return impl_ ? make_bucket(impl_->core, std::move(bucket), options) : Bucket();
}

Buckets Client::buckets() const { return impl_ ? make_buckets(impl_->core) : Buckets(); }

Pending<Lock> Client::lock(std::string name, LockOptions options, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  return start_lock(impl_->core, std::move(name), std::move(options), timeout);
}

std::string Client::principal() const {
  return impl_ && !impl_->core->runtime->inherited() ? impl_->core->cluster.principal() : std::string();
}

Pending<std::string> Client::token(std::string audience, std::chrono::milliseconds timeout) const {
  if (!impl_) return kNoClient;
  const std::shared_ptr<Core>& core = impl_->core;
  if (!is_utf8(audience))
    return core->refuse<std::string>(make_error(ErrorCode::invalid_argument, "an audience has to be UTF-8"));
  auto pending = core->pending<std::string>();
  core->post([core, audience = std::move(audience), timeout, done = pending.finisher()] {
    // The core stays alive until the answer, because that goes to its tokens.
    core->tokens.get(audience, core->deadline(timeout),
                     [core, done](Result<std::string> token) { done(std::move(token)); });
  });
  return pending;
}

ClientStatistics Client::statistics() const {
  if (!impl_ || impl_->core->runtime->inherited()) return {};
  if (impl_->core->runtime->here()) {
    ClientStatistics counts;
    impl_->core->runtime->with_loop([&] { counts = impl_->core->cluster.statistics(); });
    return counts;
  }
  const CallsBack another(nullptr);
  Pending<ClientStatistics> pending;
  impl_->core->post([core = impl_->core, done = pending.finisher()] { done(core->cluster.statistics()); });
  auto counts = pending.get();
  return counts ? *counts : ClientStatistics{};
}

Result<void> Client::stop_on_signals() const {
  if (!impl_) return kNoClient;
  if (impl_->core->runtime->inherited()) return inherited_error();
  auto signals = StopSignals::install();
  if (!signals) return signals.error();
  impl_->core->post([core = impl_->core.get(), signals = *signals] {
    if (core->signals || core->cluster.closed()) return;
    core->signals = signals;
    core->runtime->watch(StopSignals::fd(), [core] {  // until close()
      core->runtime->unwatch(StopSignals::fd());
      stop_readers(*core);
    });
  });
  return {};
}

void Client::stop() const {
  if (impl_ && !impl_->core->runtime->inherited()) stop_readers(*impl_->core);
}

bool Client::stopped() const {
  if (!impl_ || impl_->core->runtime->inherited()) return true;
  const std::lock_guard lock(impl_->core->mutex);
  return impl_->core->stopped || impl_->core->closing;
}

Result<void> Client::run(std::chrono::milliseconds timeout) const {
  if (impl_ && impl_->core->runtime->here()) return sluice_detail::would_deadlock();
  if (auto installed = stop_on_signals(); !installed) return installed;
  Core& core = *impl_->core;
  std::unique_lock lock(core.mutex);
  core.run_ends.wait(lock, [&] { return core.stopped || core.run_failure; });
  lock.unlock();
  const CloseReport left = close(timeout);
  lock.lock();
  if (core.run_failure) return *core.run_failure;
  if (left.undelivered == 0) return {};
  return make_error(ErrorCode::timed_out, fmt::format("{} messages were not delivered", left.undelivered));
}

CloseReport Client::close(std::chrono::milliseconds timeout) const {
  return impl_ ? impl_->close(impl_->core->or_default(timeout)) : CloseReport{};
}

/// Lets services answer the requests that they have. Producers stay open, because a service may publish before it
/// answers, and send their messages meanwhile.
void Client::Impl::finish_requests(const std::vector<std::shared_ptr<Responder::Impl>>& services,
                                   const std::vector<std::shared_ptr<Producer::Impl>>& producers,
                                   std::chrono::milliseconds timeout) const {
  timeout = std::max(timeout, std::chrono::milliseconds(1));
  if (!services.empty())
    for (const auto& producer : producers) producer->flush(timeout).forget();
  Pending<void> finished;
  core->post([core = core, services, timeout, done = finished.finisher()] {
    end_services(core, services, core->deadline(timeout), [done] { done(Result<void>()); });
  });
  (void)finished.get();
}

CloseReport Client::Impl::close(std::chrono::milliseconds timeout) {
  if (core->runtime->inherited()) return {};
  std::vector<std::shared_ptr<Producer::Impl>> producers;
  std::vector<std::shared_ptr<Subscriber::Impl>> subscribers;
  std::vector<std::shared_ptr<Responder::Impl>> responders;
  std::vector<std::shared_ptr<Registration::Impl>> registrations;
  {
    const std::lock_guard lock(core->mutex);
    if (std::exchange(core->closing, true)) return {};
    producers = core->producers;
    subscribers = core->subscribers;
    responders = core->responders;
    registrations = core->registrations;
  }
  CloseReport report;
  const bool here = core->runtime->here();
  std::optional<CallsBack> another;
  const auto deadline = std::chrono::steady_clock::now() + std::min(timeout, kLongest);
  // Commits and releases get some time in any case, because other programs wait for them.
  const auto time_to_leave = [deadline, least = std::max(std::min(timeout, kLongest) / 10, Millis(1))] {
    return std::max(std::chrono::duration_cast<Millis>(deadline - std::chrono::steady_clock::now()), least);
  };
  if (!here) {
    another.emplace(nullptr);
    finish_records(*core, subscribers, std::min(timeout, kLongest));
    timeout = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    std::vector<Pending<void>> leaving;
    leaving.reserve(registrations.size());
    for (const auto& registration : registrations)
      leaving.push_back(Registration(registration).close(std::max(timeout, std::chrono::milliseconds(1))));
    finish_requests(responders, producers, timeout);
    for (auto& pending : leaving) (void)pending.get();
    close_views(*core, std::chrono::duration_cast<Millis>(deadline - std::chrono::steady_clock::now()), true);
    finish_transactions(*core, std::chrono::duration_cast<Millis>(deadline - std::chrono::steady_clock::now()));
    timeout = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  }
  if (here) {
    // Nothing can be waited for: what has no outcome yet will have none.
    close_views(*core, timeout, false);
    for (auto& producer : producers) report.undelivered += producer->undelivered();
  } else {
    std::vector<Pending<CloseReport>> closing;
    for (auto& producer : producers)
      closing.push_back(producer->close(std::max(timeout, std::chrono::milliseconds(1))));
    for (auto& pending : closing)
      if (auto left = pending.get()) report.undelivered += left->undelivered;
  }
  if (!here) {
    // A group is to know that its member leaves for good, and what it has processed or gives back.
    std::vector<Pending<void>> leaving;
    for (auto& subscriber : subscribers) {
      if (!subscriber->is_member()) continue;
      core->post([subscriber, limit = time_to_leave(), done = leaving.emplace_back().finisher()] {
        subscriber->close([subscriber, done] { done(subscriber->last_commit()); }, limit);
      });
    }
    for (auto& pending : leaving)
      if (const auto left = pending.get(); !left) core->fail_run(left.error());
  }
  release_locks(*core, time_to_leave(), !here);  // the work that they protect has ended
  if (here && !registrations.empty()) {
    deregister_and_end(core, registrations, time_to_leave());
    return report;
  }
  Pending<void> over;
  core->post([core = core, done = over.finisher()] {
    end_client(*core);
    done(Result<void>());
  });
  if (!here) (void)over.get();
  return report;
}

}  // namespace sluice
