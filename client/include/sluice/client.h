// A client: connections to the nodes of one cluster, and its own thread.
//
//   auto client = sluice::Client::connect().get();
//   if (!client) return std::cerr << client.error() << '\n', 1;
//   auto producer = client->producer();
//   auto sent = producer.publish("orders", {.key = "17", .value = "created"}).get();
//
// Thread safety: any thread may call any function. Copies are handles of one client; the last one closes it. Callbacks
// come one at a time, on 'the library's thread'. That is the client's own thread, or one that waits in a call's get()
// and meanwhile does the client's work itself. So do not wait while you hold a lock that a callback needs.
#pragma once

#include <sluice/admin.h>
#include <sluice/key_value_types.h>
#include <sluice/producer.h>
#include <sluice/requests.h>
#include <sluice/standard_library.h>
#include <sluice/subscriber.h>
#include <sluice/transaction_types.h>
#include <sluice/worker_types.h>

#include <functional>

namespace sluice_objects {
class Bucket;
class Buckets;
struct BucketOptions;
}  // namespace sluice_objects

namespace sluice {

enum class LogLevel : std::uint8_t { debug, info, warn, error };

/// The brokers to connect to, and timeouts.
struct ClientOptions {
  /// One broker is enough to find the others. Each entry has one of these forms:
  ///  - HOST[:PORT]. Beside a connection line, it uses the line's login and TLS.
  ///  - A connection line, as `sluice auth user add` prints it: `sluice://USER:SECRET@HOST:PORT?ca=sha256:HASH`.
  ///  - file:PATH, for a file that contains such a line. It is read again at each connect.
  ///  - The path of a broker's admin socket or data directory, as the only entry.
  ///
  /// The default ignores SLUICE_BROKER, with a warning. Client::default_brokers() follows that variable.
  std::vector<std::string> brokers = {"127.0.0.1:4150"};
  std::string name = "libsluice";                    ///< for the broker's logs
  std::chrono::milliseconds timeout{30'000};         ///< the default of every call
  std::chrono::milliseconds connect_timeout{5'000};  ///< of one attempt to connect
  std::chrono::milliseconds reconnect_least{50};     ///< pauses double from this value, with jitter,
  std::chrono::milliseconds reconnect_most{5'000};   ///< up to this one
  std::chrono::microseconds spin{0};  ///< how long to look for work before sleeping: more CPU, less latency
  /// If it is false, connect() fails after one attempt with each broker, instead of trying until `timeout`.
  bool wait_for_broker = true;
  /// Gets log lines for people, on the library's thread. Without a function, the library writes warnings and errors to
  /// standard error: ten lines at once at most, and then one a second. A function that does nothing makes it silent.
  std::function<void(LogLevel, std::string_view)> log = {};
  /// A directory in which the library keeps the last configuration and instances that it has followed. If it has files
  /// for these brokers, the program starts without a broker: connect() succeeds after a second at most, and config(),
  /// service(), register_service() and identity() complete. The files can be read only by their owner. That of an identity
  /// has its private key. Empty = nothing is kept.
  std::string cache_dir = {};
};

/// Counters since the client was made, and the present number of `connections`.
struct ClientStatistics {
  std::uint64_t connects = 0, disconnects = 0, connect_failures = 0;
  std::uint64_t frames_sent = 0, frames_received = 0, bytes_sent = 0, bytes_received = 0;
  std::uint64_t notices = 0;  ///< failures that nodes reported of messages for which no call waits
  std::uint32_t connections = 0;
};

class Client;
namespace sluice_detail {
/// Sluice's own programs have `chosen` between their flags and SLUICE_BROKER, so they need no warning about it.
enum class BrokersAre : std::uint8_t { perhaps_default, chosen };
Pending<Client> connect(ClientOptions options, BrokersAre brokers_are, StandardLibrary programs = {});
}  // namespace sluice_detail

/// Connections to the nodes of one cluster. All other objects of the library come from a client. Copies are
/// handles of one client. When the last one is destroyed, the client closes, as with close(). A copy in a callback
/// also counts, and would keep the client open for ever. So let callbacks hold a producer, or call close().
///
/// In the child of a fork() a client is unusable: calls return `closed`,
/// and destroying it does nothing. The child has to connect again.
///
/// A default-constructed or moved-from Client has no connection. Its
/// calls return invalid_argument, and so do those of all similar handles.
class Client {
 public:
  Client() = default;
  /// Connects to the cluster. The call completes when a node has accepted the client. It tries all addresses of a
  /// name, and a slow broker does not delay the next one. Errors: not_connected (within `timeout`),
  /// invalid_argument, unsupported_version, limit_reached (the process has no descriptor, thread or memory left),
  /// unauthenticated (at once: the broker refuses the login, or the client refuses the broker's certificate).
  static Pending<Client> connect(ClientOptions options) {
    return sluice_detail::connect(std::move(options), sluice_detail::BrokersAre::perhaps_default);
  }
  /// The same, with default_brokers() and no other options.
  static Pending<Client> connect() { return connect({.brokers = default_brokers()}); }
  /// Returns the address or connection string in the variable SLUICE_BROKER, or else 127.0.0.1:4150.
  /// Under `sluice sandbox` it returns no broker if that variable is missing.
  static std::vector<std::string> default_brokers();

  /// Returns the interface for topics, offsets and nodes.
  Admin admin() const;
  /// Makes a producer. Make one and keep it: each idempotent producer occupies
  /// a place at the node until it is closed, or has been idle for a day.
  Producer producer(ProducerOptions options = {}) const;
  /// Subscribes to topics. The call completes when the node has accepted the
  /// subscription. Errors: unknown_topic, invalid_argument, limit_reached.
  Pending<Subscriber> subscribe(SubscribeOptions options, std::chrono::milliseconds timeout = {}) const;
  /// The same, with a `handler(const Record&)` that runs on a worker thread, and may block. The record is finished when
  /// the handler returns. After an Error or an exception it comes again, with a growing pause of up to 2 seconds, and
  /// its partition waits. The subscription continues without a handle, until it or the client is closed.
  template <class F>
    requires(!std::is_convertible_v<F, std::chrono::milliseconds>)
  Pending<Subscriber> subscribe(SubscribeOptions options, F handler, std::chrono::milliseconds timeout = {}) const {
    return subscribe_with(std::move(options), std::move(handler), timeout);
  }
  /// Takes a transactional id (sluice/transactions.h). That fences its earlier writer, and aborts that one's open
  /// transaction. Errors: invalid_argument, invalid_transaction_timeout, unauthorized, timed_out, unsupported (by a
  /// node of an earlier release, or before the cluster's upgrade is finished).
  Pending<sluice_transactions::TransactionWriter> transactions(sluice_transactions::TransactionOptions options,
                                                               std::chrono::milliseconds timeout = {}) const;
  /// Calls `handler(const Record&, Transaction&)` for each record, on a thread of its own. Both arguments are valid until
  /// it returns. Its output and the group's positions are committed together. After an Error, an exception or an abort
  /// the records come again, so the handler may run twice for a record.
  /// The call completes when the group has its new member. Errors: those of transactions() and subscribe().
  Pending<sluice_transactions::Processor> process(sluice_transactions::ProcessOptions options,
                                                  sluice_transactions::AnyProcessHandler handler,
                                                  std::chrono::milliseconds timeout = {}) const;
  /// Works on the jobs of a queue (sluice/worker.h), which the first worker creates. Up to `parallel` threads, and at most
  /// 1,024, call `handler(const Job&)`, which may block. If it has given the job no outcome, its Result decides:
  /// `{}` is done(), and an Error or an exception is retry(). A handler that returns nothing must give the outcome itself.
  /// It may take the Job by value, and do that later. Without a handler, Worker::next() returns the jobs.
  /// Errors: invalid_argument, unknown_topic, not_found (without `create`), name_taken, limit_reached, unauthorized,
  /// timed_out, unsupported (as for transactions()).
  Pending<sluice_work::Worker> work(sluice_work::WorkOptions options, sluice_work::AnyJobHandler handler = {},
                                    std::chrono::milliseconds timeout = {}) const;
  /// Sends a request to a service. After a lost connection the request waits for
  /// services that may also be reconnecting, for up to `reconnect_most`. Errors:
  /// no_responders, responders_busy, responder_gone, timed_out, service_error.
  Pending<Reply> request(Request request, std::chrono::milliseconds timeout = {}) const;
  /// Answers requests on a subject, which other responders may serve too. `handler(const Invocation&)` runs on the
  /// library's thread, unless the service has workers. It may take the Invocation by value, and answer later.
  /// If the Invocation ends without an answer, the handler's return value is the answer: a text, a Reply, or any Result.
  /// The caller gets an Error with its `service_code`, which is 500 by default.
  /// The call completes when the node has accepted the service. Errors: invalid_argument, limit_reached.
  Pending<Responder> serve(ServeOptions options, sluice_detail::AnyRequestHandler handler,
                           std::chrono::milliseconds timeout = {}) const;
  /// Reads the configuration of a service (sluice/config.h), and follows it over lost connections. An empty name means
  /// the settings that all services have. The call completes when the settings are there.
  /// Errors: invalid_argument, limit_reached, unsupported (by a node of an earlier release).
  Pending<sluice_config::Config> config(std::string service, sluice_config::ConfigOptions options = {},
                                        std::chrono::milliseconds timeout = {}) const;
  /// Registers this program as an instance of a service (sluice/discovery.h). Keep the Registration: its end
  /// deregisters. The client's servers of the subjects NAME and NAME.METHOD get requests only while the instance is up.
  /// Errors: invalid_argument, too_large, limit_reached, no_space, timed_out, unsupported (as above).
  Pending<sluice_discovery::Registration> register_service(sluice_discovery::RegisterOptions options,
                                                           std::chrono::milliseconds timeout = {}) const;
  /// Follows the instances of a service from now on. Make one Service for each service and keep it. An empty name
  /// follows all services, and can't pick().
  sluice_discovery::Service service(std::string name) const;
  /// Loads a compacted topic into memory, and follows it (sluice/key_value.h). The call completes when the view has
  /// caught up. Errors: unknown_topic (without `create`), invalid_argument (a memory topic), limit_reached, unauthorized.
  Pending<sluice_key_value::KeyValue> key_value(std::string topic, sluice_key_value::KeyValueOptions options = {},
                                                std::chrono::milliseconds timeout = {}) const;
  /// Returns a bucket of files (sluice/objects.h). Make one and keep it, because its first call loads the bucket's index.
  sluice_objects::Bucket objects(std::string bucket) const;
  /// The same, with options.
  sluice_objects::Bucket objects(std::string bucket, const sluice_objects::BucketOptions& options) const;
  /// Returns the interface that creates, changes, lists and deletes buckets (sluice/objects.h).
  sluice_objects::Buckets buckets() const;
  /// Takes a lock (sluice/lock.h). Keep the Lock: its end releases it. Without a `timeout`, this call waits for as long as
  /// another program has the lock, also through outages. Pending::cancel() ends the wait. Errors: timed_out, in_use (only
  /// without `wait`), conflict (the key is no lock), invalid_argument, limit_reached, unauthorized, unsupported.
  Pending<sluice_lock::Lock> lock(std::string name, sluice_lock::LockOptions options = {},
                                  std::chrono::milliseconds timeout = {}) const;

  /// Returns who the broker takes this client for, such as `User:billing` or `User:ANONYMOUS`. It is empty until the
  /// client has reached a broker.
  std::string principal() const;
  /// Returns a token that proves this client's identity to the service `audience`, for calls that bypass the broker.
  /// An empty audience means the cluster itself. Call this for each use: the library keeps a token until 80 % of its
  /// lifetime are over. Errors: unauthenticated (the client is no user), unauthorized (it may not call the service).
  Pending<std::string> token(std::string audience = {}, std::chrono::milliseconds timeout = {}) const;
  /// Makes a key, and gets a certificate of the mesh for it (sluice/mesh.h). The user must be allowed to serve `services`.
  /// The call completes when certificate, bundle and callers are there, from the broker or from the cache.
  /// Errors: unauthenticated (the client is no user), unauthorized, invalid_argument, not_connected, timed_out,
  /// unsupported (as for transactions()).
  Pending<sluice_mesh::Identity> identity(std::vector<std::string> services = {},
                                          std::chrono::milliseconds timeout = {}) const;
  /// The same, with a key that the program has already.
  Pending<sluice_mesh::Identity> identity_with(sluice_mesh::IdentityOptions options,
                                               std::chrono::milliseconds timeout = {}) const;

  /// Returns the client's counters. It asks the library's thread, and therefore waits for a callback that is running.
  ClientStatistics statistics() const;
  /// Waits for SIGTERM, SIGINT or stop(), and then closes the client within `timeout`. A second signal ends the process.
  /// It also closes the client if the broker ends a subscription with a handler, or a service without `on_end`.
  /// Errors: the one that ended these; timed_out (messages, commits or a handler's record were left); would_deadlock.
  Result<void> run(std::chrono::milliseconds timeout = std::chrono::milliseconds(10'000)) const;
  /// Lets SIGTERM and SIGINT call stop(), for a program that has a loop instead of run(). The signals get their earlier
  /// handlers back when the client closes. Errors: limit_reached.
  Result<void> stop_on_signals() const;
  /// Ends all loops and handlers of subscribers behind their present record, and lets run() go on. poll() returns
  /// `closed`. Other calls work until close(). It does not block, so handlers may call it. Signal handlers may not.
  /// Workers take no more jobs, and end when theirs have outcomes.
  void stop() const;
  /// Whether stop() or close() was called.
  bool stopped() const;
  /// Lets handlers and loops finish their present record or job, and deregisters instances.
  /// Closes services, producers and subscribers, and then the connections. Services accept no more requests, and may
  /// still answer the ones that they have. Producers wait for outcomes. Both take no longer than `timeout` together.
  /// Returns the number of messages that were not delivered. Blocks, except within a callback: there it does not wait,
  /// and gives up all messages that have no outcome yet. Members of consumer groups then do not commit either.
  CloseReport close(std::chrono::milliseconds timeout = std::chrono::milliseconds(10'000)) const;

  struct Impl;
  explicit Client(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  Pending<Subscriber> subscribe_with(SubscribeOptions options, sluice_detail::AnyRecordHandler handler,
                                     std::chrono::milliseconds timeout) const;

  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice
