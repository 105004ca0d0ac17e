// PlatformServer, its logins. Every request brings its own credential.
#include <fmt/core.h>

#include "broker/http/platform/credentials.h"
#include "broker/http/platform/platform_server.h"

namespace sluice::broker {
namespace {

/// Returns the reply for a client that may not stay; nullopt: it may.
std::optional<HttpReply> objection_reply(const AuthView& view, const Login& login, bool confidential) {
  const std::string_view objection = view.objection(login, confidential);
  if (objection.empty()) return std::nullopt;
  if (view.policy().tls && !confidential) return http_error(403, fmt::format("{}: use https", objection));
  if (login.is_user()) return http_error(401, objection);
  return http_error(
      401, fmt::format("{}: send a user's secret as `Authorization: Bearer SECRET`, or as Consul's token", objection));
}

}  // namespace

CallerPtr PlatformServer::log_in(const HttpRequest& request, HttpDone& done) {
  AccessApi& access = broker_.access();
  CallerPtr caller = caller_named(nullptr, request.header("User-Agent").value_or(""), request.peer, request.wait);
  // On an open node, a client that still sends the token of its Consul stays anonymous.
  const auto credential = access.view().written() ? credential_of(request) : std::nullopt;
  if (credential && (access.view().policy().login || access.is_own(credential->view()))) {
    if (!request.confidential) {
      done(http_error(403, "a client on another machine may send its secret or token only over TLS: use https"));
      return nullptr;
    }
    auto login = access.log_in(credential->view(), request.peer);
    if (!login) {
      clock_.call_after(kFailedLoginDelay,
                        [alive = std::weak_ptr(alive_), done = std::move(done), why = login.error()]() mutable {
                          if (!alive.expired()) done(http_error(why));
                        });
      return nullptr;
    }
    caller = caller_as(*caller, std::move(*login));
  }
  access.note_client(*caller, "http", {}, request.confidential);
  auto refusal = objection_reply(access.view(), caller->login, request.confidential);
  if (!refusal) return caller;
  done(std::move(*refusal));
  return nullptr;
}

void PlatformServer::handle_waiting(const HttpRequest& request, const CallerPtr& caller, Dispatch dispatch,
                                    HttpDone done) {
  struct Waiting {
    CallerPtr caller;
    bool confidential;
    Access rights;  ///< with which the reply is made
    std::weak_ptr<HttpWait> wait;
    std::optional<HttpRequest> again = {};
    Dispatch dispatch = {};
    AccessApi::Watch watch = {};
  };
  AccessApi& access = broker_.access();
  const auto waiting =
      std::make_shared<Waiting>(Waiting{caller, request.confidential, access.of(*caller), request.wait});
  dispatch(request,
           [this, &access, waiting, alive = std::weak_ptr(alive_), done = std::move(done)](HttpReply reply) mutable {
             if (alive.expired()) return;
             waiting->watch.reset();
             const Login& login = waiting->caller->login;
             if (auto refusal = objection_reply(access.view(), login, waiting->confidential))
               return done(std::move(*refusal));
             if (!waiting->again || waiting->rights.has_rules_of(access.of(*waiting->caller)))
               return done(std::move(reply));
             // The request is answered anew, without a wait.
             clock_.call_after(Nanos(0), [this, alive, waiting, done = std::move(done)]() mutable {
               if (alive.expired()) return;
               HttpRequest& again = *waiting->again;
               again.query = "index=0&hash=&" + again.query;
               again.wait = waiting->wait.lock();
               if (!again.wait) return;
               *again.wait = {};
               handle_waiting(again, waiting->caller, waiting->dispatch, std::move(done));
             });
           });
  if (!request.wait || !request.wait->hurry) return;
  if (caller->login.is_user()) {
    waiting->again = request;
    waiting->again->wait.reset();
    waiting->dispatch = std::move(dispatch);
  }
  waiting->watch = access.watch([&access, weak = std::weak_ptr(waiting)] {
    const auto self = weak.lock();
    const auto held = self ? self->wait.lock() : nullptr;
    if (!held || !held->hurry) return;
    const bool may_stay = access.view().objection(self->caller->login, self->confidential).empty();
    if (!may_stay || !self->rights.has_rules_of(access.of(*self->caller))) std::exchange(held->hurry, nullptr)();
  });
}

}  // namespace sluice::broker
