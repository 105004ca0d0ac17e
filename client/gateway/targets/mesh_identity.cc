#include "client/gateway/targets/mesh_identity.h"

#include "protocol/transport/net/tls.h"

namespace sluice::gateway {
namespace {

std::string advice_for_identity(const Error& why) {
  if (why.code == ErrorCode::unauthorized || why.code == ErrorCode::unauthenticated)
    return "Give the gateway the connection line of an enabled user, with the rights --gateway and --call SERVICE";
  return is_outage(why) || why.advice().empty() ? "Check the broker: sluice status" : std::string(why.advice());
}

}  // namespace

MeshIdentity::MeshIdentity(const Context& context)
    : context_(context), problem_(context.problems), next_try_(context.clock, [this] { ask(); }) {
  ask();
}

void MeshIdentity::ask() {
  context_.clients.control.identity({}, kBrokerPatience)
      .then(context_.on_loop(life_, [this](const Result<Identity>& made) {
        if (!made) {
          next_try_.set(is_outage(made.error()) ? std::chrono::seconds(1) : kAskAgainAfter);
          return lose(made.error().message, advice_for_identity(made.error()));
        }
        identity_ = *made;
        identity_.watch(context_.on_loop(life_, [this] { take_change(); }));
      }));
}

void MeshIdentity::take_change() {
  if (const auto failure = identity_.failure()) return lose(failure->message, advice_for_identity(*failure));
  MeshCredentials present = identity_.credentials();
  if (tls_ && present == used_) return;
  const broker::TlsIdentity own{present.certificate_pem, present.key_pem};
  auto made = broker::TlsClient::make({broker::TlsTrust::Kind::pem, present.bundle_pem}, "http/1.1", &own);
  if (!made) return lose(made.error().message, "Empty the gateway's --cache-dir, and restart it");
  tls_ = std::move(*made);
  used_ = std::move(present);
  problem_.clear();
  tell_waiters();
}

void MeshIdentity::lose(const std::string& why, std::string advice) {
  tls_.reset();
  why_not_ = "the gateway has no certificate for the mesh: " + why;
  problem_.raise({"no_certificate", why_not_, std::move(advice)});
  tell_waiters();
}

void MeshIdentity::tell_waiters() {
  while (!waiters_.empty()) {
    Waiter& first = waiters_.front();
    waiters_.pop_front();
    first.on_identity();
  }
}

}  // namespace sluice::gateway
