// The base of the registry's calls: rights, steps at the broker, the request's body, and the answer.
//
// Invariants: no step runs after a refusal. Each step at the broker holds the call's turn among the transfers.
// Thread safety: the loop's thread. Owner: the visit.
#pragma once

#include <functional>

#include "client/gateway/base/side_thread.h"
#include "client/gateway/registry/blob_checks.h"
#include "client/gateway/registry/endpoint.h"
#include "client/gateway/registry/public_pulls.h"
#include "client/gateway/registry/transfers.h"
#include "client/gateway/registry/upkeep.h"
#include "client/gateway/routing/broker_logins.h"
#include "client/images/store.h"

namespace sluice::gateway::registry {

/// A socket's buffer takes so many bytes at once, and the loop can hash them without delaying other calls.
inline constexpr std::size_t kSmallBytes = 64U << 10;

/// The parts of a registry that all its calls use.
struct Depot {
  Depot(Desk& desk, Admission& admission, const FollowedKeys& auth, UniqueFunction<void()> started);
  /// Tells the broker, for `sluice auth status`. A flood of denials is counted only in part.
  void report_denial(const Caller& caller, Right right, std::string_view repository);

  const Context& context;
  BrokerLogins logins;
  PublicPulls public_pulls;
  const Bucket bucket = context.clients.images.objects(std::string(kImageBucket));
  const images::Store store{bucket};
  Upkeep upkeep;
  Transfers transfers{context.seams.mailbox, context.options.bounds.transfers};
  /// Lists and small downloads do not wait behind layers.
  Transfers lookups{context.seams.mailbox, context.options.bounds.transfers};
  std::uint64_t bytes_in = 0, bytes_out = 0;
  BlobChecks checks{context, bucket, upkeep};
  SideThread thread;
  std::size_t open_reports = 0;
  bool remembers_tags = false;  ///< see ManifestPush. A level never falls, so the gateway asks only until this is set
  Lifetime life;
};

void refuse_visit(Visit& visit, const Failure& failure);

class Call : public web::Task {
 public:
  Call(Visit& visit, Depot& depot, Endpoint endpoint);

  /// Checks the caller's login, and its right for the endpoint. nullptr: the call is refused. The rights are valid until
  /// the loop's next turn. A write checks again behind its body, because the login may have ended meanwhile.
  const broker::Access* admit();
  virtual void begin(const broker::Access& rights) = 0;

 protected:
  /// Returns the callback for a step at the broker. On the loop, `next` gets the value, or on_error() the error.
  template <class T>
  images::Done<T> step(std::function<void(T)> next) {
    return outcome<T>([this, next = std::move(next)](Result<T> result) {
      result ? next(std::move(*result)) : on_error(result.error());
    });
  }
  images::Done<void> step(std::function<void()> next);
  /// The same for a step that handles its errors.
  template <class T>
  images::Done<T> outcome(std::function<void(Result<T>)> next) {
    return depot_.context.on_loop(
        life_, [turn = transfer_.turn(), next = std::move(next)](Result<T> result) { next(std::move(result)); });
  }
  /// Refuses the call.
  virtual void on_error(const Error& error);

  bool may_pull(const broker::Access& rights, std::string_view repository) const;
  /// The wait may be long, so it checks the caller again.
  void await_turn(Transfers& among, std::function<void()> next);
  /// Tells whether a pusher may rely on the blob. It checks the caller again, too.
  void check_blob(const std::string& digest, const images::LinkedBlob& blob, std::function<void(bool)> next);
  /// Reads the next piece of the request's body.
  void pull(std::function<void(const web::Piece&)> take);
  /// The first value of a parameter of the query.
  std::optional<std::string> parameter(std::string_view name) const;
  /// A path below the repository. It never names a host, so it also works behind a proxy.
  std::string path_of(std::string_view word, std::string_view reference) const;

  void reply(int status, web::Fields fields = {}, std::string body = {});
  /// The answer is written. A large one keeps the turn until the client has taken it.
  void end_answer(std::uint64_t bytes);
  void refuse(const Failure& failure);

  Visit& visit_;
  const web::Head& request_;
  Depot& depot_;
  const Endpoint endpoint_;
  Transfer transfer_;
  Lifetime life_;

 private:
  const broker::Access* admit_stranger(const Stranger& stranger);
};

// Each of these makes the visit's call.
Call& make_download(Visit& visit, Depot& depot, Endpoint endpoint);
Call& make_blob_upload(Visit& visit, Depot& depot, Endpoint endpoint);
Call& make_manifest_change(Visit& visit, Depot& depot, Endpoint endpoint);
Call& make_listing(Visit& visit, Depot& depot, Endpoint endpoint);

}  // namespace sluice::gateway::registry
