// PlatformServer, its logins. Every request brings its own credential.
#include "broker/http/platform/credentials.h"
#include "broker/http/platform/platform_server.h"

namespace sluice::broker {

bool PlatformServer::lacks_login(const HttpRequest& request) {
  const auto refusal = refusal_of_login(broker_.access().view(), Login(), request.confidential);
  return refusal && refusal->status == 401 && !credential_of(request);
}

CallerPtr PlatformServer::log_in(const HttpRequest& request, HttpDone& done) {
  auto caller = caller_of(broker_.access(), request);
  if (caller) return std::move(*caller);
  auto refuse = [alive = std::weak_ptr(alive_), done = std::move(done), refusal = caller.error()]() mutable {
    if (!alive.expired()) done(http_error(refusal.status, refusal.why));
  };
  caller.error().delay == Nanos(0) ? refuse() : void(clock_.call_after(caller.error().delay, std::move(refuse)));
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
             if (const auto refusal = refusal_of_login(access.view(), login, waiting->confidential))
               return done(http_error(refusal->status, refusal->why));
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
