#include "broker/service/access/mesh_service.h"

#include <fmt/format.h>

#include <utility>

#include "broker/service/tables/platform_service.h"
#include "protocol/platform/mesh_names.h"

namespace sluice::broker {

/// The controller's shard sends the rows to all threads, and mailboxes keep the order. So the answer takes that way.
template <class T, class Work>
void MeshService::on_platform(UniqueFunction<void(Result<T>)> done, Work work) {
  context_.post_to<MeshService>(context_.platform, [origin = context_.id, work = std::move(work),
                                                    done = std::move(done)](MeshService& there) mutable {
    work(there, [&context = there.context_, origin, done = std::move(done)](Result<T> outcome) mutable {
      auto answer = [done = std::move(done), outcome = std::move(outcome)](ServiceContext&) mutable {
        done(std::move(outcome));
      };
      context.post(
          context.shard_of(kControllerGroup),
          [origin, answer = std::move(answer)](ServiceContext& home) mutable { home.post(origin, std::move(answer)); });
    });
  });
}

void MeshService::catch_up(Done done) {
  on_platform(std::move(done), [](MeshService& there, Done answer) {
    there.context_.service<PlatformService>().catch_up(std::move(answer));
  });
}

void MeshService::rotate(const CallerPtr& caller, bool hurries, Done done) {
  if (caller->login.is_anonymous())
    return done(fail(Errc::unauthorized,
                     "a client without a login may not replace the mesh's CA. Log in as an administrator, or use the "
                     "admin socket"));
  if (auto allowed = access_.require_on_cluster(*caller, Operation::alter); !allowed) return done(std::move(allowed));
  on_platform(std::move(done), [hurries, by = caller->login.principal()](MeshService& there, Done answer) {
    there.context_.service<PlatformService>().catch_up(
        [&there, hurries, by, answer = std::move(answer)](const Result<void>& newest) mutable {
          newest ? there.keeper_.add(hurries, by, std::move(answer)) : answer(newest);
        });
  });
}

void MeshService::rows_changed() {
  if (context_.id != context_.platform) return;
  keeper_.rows_changed();
  if (budgets_.size() > context_.auth.users().size())
    std::erase_if(budgets_, [this](const auto& one) { return context_.auth.user(one.first) == nullptr; });
}

// ---- Certificates ----

Result<void> MeshService::check(const Caller& caller, const CertificateRequest& request) {
  if (const std::string_view objection = context_.auth.objection(caller.login, true); !objection.empty())
    return fail(Errc::unauthenticated, std::string(objection));
  for (const std::string& service : request.services)
    if (auto allowed = access_.require(caller, kToServeInMesh, lower_cased(service)); !allowed) return allowed;
  return {};
}

void MeshService::certify(const CallerPtr& caller, CertificateRequest request, Certified done) {
  for (const Result<void>& sound : {check_mesh_login(caller->login), check_mesh_services(request.services),
                                    check_mesh_public_key(request.public_key)})
    if (!sound) return done(fail(sound.error()));
  on_platform(std::move(done), [caller, request = std::move(request)](MeshService& there, Certified answer) mutable {
    there.accept({caller, std::move(request), std::move(answer)});
  });
}

void MeshService::accept(Order order) {
  const bool is_full = catching_up_ + orders_.size() >= kMostWaiting;
  if (is_full || !budgets_.try_emplace(order.caller->login.user, kUserBurst, kUserRefill)
                      .first->second.take(context_.clock.steady())) {
    node_.note_mesh_certificate(false);
    return order.done(fail(Errc::busy, is_full ? "too many certificates wait to be signed; try again"
                                               : "a user gets 100 certificates a second; try again"));
  }
  ++catching_up_;
  context_.service<PlatformService>().catch_up([this, order = std::move(order)](const Result<void>& newest) mutable {
    --catching_up_;
    if (const auto allowed = newest ? check(*order.caller, order.request) : newest; !allowed)
      return order.done(fail(allowed.error()));
    orders_.push_back(std::move(order));
    if (!context_.auth.mesh().all.empty()) return sign_later();
    if (std::exchange(makes_first_ca_, true)) return;
    keeper_.add(false, {}, [this](const Result<void>& made) {
      makes_first_ca_ = false;
      if (made || !context_.auth.mesh().all.empty()) return sign_later();
      for (Order& waiting : std::exchange(orders_, {})) waiting.done(fail(made.error()));
    });
  });
}

void MeshService::sign_later() {
  if (timer_ != 0 || orders_.empty()) return;
  timer_ = context_.clock.call_after(Nanos(0), [this] {
    timer_ = 0;
    if (orders_.empty()) return;
    Order order = std::move(orders_.front());
    orders_.pop_front();
    order.done(sign(order));
    sign_later();
  });
}

Result<MeshCertificate> MeshService::sign(const Order& order) {
  if (auto allowed = check(*order.caller, order.request); !allowed) return fail(allowed.error());
  const MeshCas& cas = context_.auth.mesh();
  const MeshCa* const ca = cas.in(MeshCa::Stage::signing);
  const std::optional<std::string> key = ca != nullptr ? keeper_.usable_key(*ca) : std::nullopt;
  if (ca == nullptr || !key)
    return fail(Errc::not_ready,
                fmt::format("node {} can't sign with the mesh's CA. A new CA takes over within seconds, "
                            "if all nodes have the same auth.key",
                            context_.options.node.value));
  if (signer_id_ != ca->id) {
    auto read = MeshSigner::read(ca->certificate_pem, *key);
    if (!read) return fail(read.error());
    signer_ = std::move(*read);
    signer_id_ = ca->id;
  }
  const WallTime now = context_.cluster_time();
  const WallTime expiry = std::chrono::ceil<std::chrono::seconds>(now + certificate_lifetime());
  auto pem = signer_.sign(order.request.public_key, spiffe_id_of(cas.domain, order.caller->login.user),
                          order.request.services, {now - kMeshBackdating, expiry});
  if (!pem) return fail(pem.error());
  node_.note_mesh_certificate(true);
  return MeshCertificate{std::move(*pem), ca->id, certificate_lifetime(), expiry};
}

}  // namespace sluice::broker
