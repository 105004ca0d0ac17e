// Identity::Impl, its side towards the program and the cache, and the handle. See identity.h.
#include <fmt/format.h>

#include <utility>

#include "client/core/no_handle.h"
#include "client/core/platform/identity.h"
#include "protocol/platform/mesh_names.h"

namespace sluice_mesh {

using namespace sluice;

// ---- The start, and the cache ----

void Identity::Impl::finish_start() {
  if (refusal_) return end(Error(*refusal_));
  for (const auto& callers : mesh_.callers())
    if (!callers.refusal().empty()) return end(make_error(ErrorCode::unauthorized, callers.refusal()));
  if (obstacle_ && !obstacle_->retriable) return end(Error(*obstacle_));
  const bool is_late = now().steady >= deadline_;
  if (!trusts(certificate_) && (!connection_ || is_late || (obstacle_ && obstacle_->code != ErrorCode::busy)))
    start_from_cache();
  if (ended_) return;
  if (trusts(certificate_)) {
    store();
    show();
    return std::exchange(started_, nullptr)({});
  }
  if (!is_late) return;
  if (!connection_ && !obstacle_) return end(caused_by(core->cluster.last_error(), ErrorCode::not_connected, true));
  end(make_error(ErrorCode::timed_out,
                 "the certificate of the mesh did not come in time" + (obstacle_ ? ": " + obstacle_->message : ""),
                 true));
}

void Identity::Impl::start_from_cache() {
  if (!cache_ || std::exchange(tried_cache_, true)) return;
  const auto waits = [this](std::string_view why) {
    core->cluster.log(LogLevel::warn, fmt::format("{}, so the client waits for the broker", why));
  };
  std::optional<CachedIdentity> cached = cache_->load();
  if (!cached) return waits("the cache has no certificate of the mesh for this login and these services");
  auto key = broker::mesh_key_of(cached->key_pem);
  const CertificateTimes times({now().steady, cached->asked_at}, Millis(cached->certificate.lifetime_ms()), 0);
  if (times.left(now()) == Millis(0)) return waits("the certificate of the mesh in the cache has expired");
  const bool has_news = !mesh_.domain().empty();
  if (!key || (has_news && !trusts(cached->certificate)))
    return waits("the certificate of the mesh in the cache is void");
  if (!has_news) mesh_ = std::move(cached->mesh);
  key_ = std::move(*key);
  question_ = 0;  // it has the other key
  certificate_ = std::move(cached->certificate);
  certified_.clear();
  times_ = times;
  is_unshown_ = true;
  core->cluster.log(LogLevel::warn, "the broker does not answer, so the certificate of the mesh comes from the cache");
}

void Identity::Impl::store() {
  if (!std::exchange(is_unstored_, false) || !cache_) return;
  if (!certificate_.certificate_pem().empty())
    return cache_->store({key_.key_pem, certificate_, times_.asked_at(), mesh_});
  // A start that fails has still learnt who may call. The next start must not fall back behind that.
  std::optional<CachedIdentity> cached = ended_ ? cache_->load() : std::nullopt;
  if (!cached) return;
  *cached->mesh.mutable_callers() = mesh_.callers();
  cache_->store(*cached);
}

// ---- To the program ----

std::optional<Error> Identity::Impl::present_failure() const {
  if (refusal_) return refusal_;
  for (const auto& callers : mesh_.callers())
    if (!callers.refusal().empty()) return make_error(ErrorCode::unauthorized, callers.refusal());
  if (times_.left(now()) > Millis(0)) return std::nullopt;
  return make_error(ErrorCode::timed_out, "the certificate has expired, because the broker has not renewed it", true);
}

void Identity::Impl::show() {
  const std::shared_ptr<const Shown> before = shown();
  const std::optional<Error> failure = present_failure();
  const bool fails_anew = failure.value_or(Error()).message != before->failure.value_or(Error()).message;
  if (!std::exchange(is_unshown_, false) && !fails_anew) return;
  const auto after = std::make_shared<Shown>();
  after->failure = failure;
  after->credentials = {key_.key_pem,
                        certificate_.certificate_pem(),
                        {},
                        certificate_.user(),
                        spiffe_id_of(mesh_.domain(), certificate_.user()),
                        mesh_.domain(),
                        certificate_.expiry_time_ms()};
  for (const auto& ca : mesh_.authorities()) after->credentials.bundle_pem += ca.certificate_pem();
  // A broker with a new data directory has no CA for a moment, and some programs take an empty bundle for no check.
  if (after->credentials.bundle_pem.empty()) after->credentials.bundle_pem = before->credentials.bundle_pem;
  for (const auto& callers : mesh_.callers())
    after->callers[callers.service()].assign(callers.users().begin(), callers.users().end());
  {
    const std::lock_guard lock(mutex_);
    shown_ = after;
  }
  stale = !is_current_;
  if (!watchers_.empty() &&
      (fails_anew || after->credentials != before->credentials || after->callers != before->callers))
    call_program("watch()", [self = shared_from_this(), all = watchers_] {
      for (const Callback<void()>& changed : all)
        if (!self->muted_) changed();
    });
  if (fails_anew && !ended_)
    core->cluster.log(failure ? LogLevel::error : LogLevel::warn,
                      failure ? "the identity in the mesh does not work: " + failure->message
                              : "the identity in the mesh works again");
}

void Identity::Impl::watch(const Callback<void()>& changed) {
  if (ended_) return;
  watchers_.push_back(changed);
  call_program("watch()", [self = shared_from_this(), changed] {
    if (!self->muted_) changed();
  });
}

std::shared_ptr<const Identity::Impl::Shown> Identity::Impl::shown() const {
  if (core->runtime->inherited()) return std::make_shared<Shown>(Shown{{}, {}, inherited_error()});
  const std::lock_guard lock(mutex_);
  return shown_;
}

void Identity::Impl::let_go() {
  muted_ = true;
  core->post([self = shared_from_this()] { self->end(make_error(ErrorCode::closed, "the Identity was closed")); });
}

// ---- The handle ----

MeshCredentials Identity::credentials() const { return impl_ ? impl_->shown()->credentials : MeshCredentials(); }

std::vector<MeshCaller> Identity::callers(std::string_view service) const {
  std::vector<MeshCaller> all;
  if (!impl_) return all;
  const auto shown = impl_->shown();
  if (const auto found = shown->callers.find(lower_cased(service)); found != shown->callers.end())
    for (const std::string& name : found->second) all.push_back({name, spiffe_id_of(shown->credentials.domain, name)});
  return all;
}

void Identity::watch(Callback<void()> changed) const {
  if (!impl_ || impl_->core->runtime->inherited()) return;
  impl_->core->post([self = impl_->shared_from_this(), changed = std::move(changed)] { self->watch(changed); });
}

bool Identity::stale() const { return !impl_ || impl_->core->runtime->inherited() || impl_->stale; }

std::optional<Error> Identity::failure() const { return impl_ ? impl_->shown()->failure : std::nullopt; }

Pending<void> Identity::close() const {
  if (!impl_) return NoHandle{"Identity", "Client::identity()"};
  auto pending = impl_->core->pending<void>();
  if (impl_->core->runtime->inherited()) return pending;
  impl_->let_go();
  impl_->core->post([done = pending.finisher()] { done(Result<void>()); });
  return pending;
}

}  // namespace sluice_mesh

sluice::Pending<sluice_mesh::Identity> sluice::start_identity(const std::shared_ptr<Core>& core,
                                                              sluice_mesh::IdentityOptions options,
                                                              std::chrono::milliseconds timeout) {
  using sluice_mesh::Identity;
  auto pending = core->pending<Identity>();
  if (core->runtime->inherited()) return pending;
  std::vector<std::string>& services = options.services;
  for (std::string& service : services) service = lower_cased(service);
  std::ranges::sort(services);
  services.erase(std::unique(services.begin(), services.end()), services.end());
  auto key = check_mesh_services(services).and_then([&] { return broker::mesh_key_of(options.key_pem); });
  if (!key) return core->refuse<Identity>(to_public(key.error()));
  const auto impl = std::make_shared<Identity::Impl>(core, std::move(services), std::move(*key));
  core->post([impl, timeout, done = pending.finisher()] {
    impl->start(impl->core->deadline(timeout), [impl, done](const Result<void>& started) {
      started ? done(Identity(handle_of(*impl->core, impl))) : done(started.error());
    });
  });
  return pending;
}
