#include "broker/app/node_certificates.h"

#include <fmt/format.h>
#include <pthread.h>

#include <utility>

#include "protocol/base/log.h"
#include "protocol/base/start_thread.h"

namespace sluice::broker {
namespace {

constexpr Nanos kAskForCertificateAfter = std::chrono::milliseconds(5), kDescribeLimit = std::chrono::seconds(10);

}  // namespace

NodeCertificates::NodeCertificates(Settings settings, std::uint64_t memory_bytes, Nanos check_interval)
    : TlsNode(memory_bytes / 8 / kConnectionBytes), settings_(std::move(settings)), check_interval_(check_interval) {}

Result<void> NodeCertificates::start() {
  auto loaded = read_operator_files(settings_);
  if (!loaded) return fail(loaded.error());
  if (!loaded->identity) return {};
  {
    const std::lock_guard lock(mutex_);
    loaded_ = std::make_shared<LoadedCertificate>(std::move(*loaded));
  }
  return current().map([](const auto&) {});
}

void NodeCertificates::stop() {
  std::unique_lock lock(mutex_);
  stopped_ = true;
  std::thread thread = std::move(thread_);
  lock.unlock();
  changed_.notify_one();
  if (thread.joinable()) thread.join();
}

void NodeCertificates::check_soon() {
  const std::lock_guard lock(mutex_);
  due_ = true;
  changed_.notify_one();
}

std::optional<WallTime> NodeCertificates::expiry() const {
  const std::lock_guard lock(mutex_);
  return loaded_ ? std::optional(loaded_->info.expires) : std::nullopt;
}

CertificateFaults NodeCertificates::faults() const {
  const std::lock_guard lock(mutex_);
  return {.failure = failure_ ? failure_->message : "",
          .missing_names = loaded_ ? loaded_->missing_names : "",
          .not_yet_valid = loaded_ && loaded_->valid_from > certificate_time(),
          .ca_is_in_doubt = ca_is_in_doubt_};
}

HeldCa NodeCertificates::own_ca() const {
  const std::lock_guard lock(mutex_);
  return ca_;
}

void NodeCertificates::take_ca(const HeldCa& ca) {
  const std::lock_guard lock(mutex_);
  ca_is_in_doubt_ = ca.is_new;
  if (ca.text == ca_.text && ca.is_new == ca_.is_new) return;
  next_ca_ = ca;
  due_ = true;
  changed_.notify_one();
}

bool NodeCertificates::changes_ca() const {
  const std::lock_guard lock(mutex_);
  return !next_ca_.text.empty();
}

void NodeCertificates::doubt_ca() {
  const std::lock_guard lock(mutex_);
  ca_is_in_doubt_ = true;
}

Result<std::shared_ptr<const LoadedCertificate>> NodeCertificates::current() {
  const std::lock_guard lock(mutex_);
  if (stopped_) return fail(Errc::shutting_down, "the node ends");
  if (!thread_.joinable()) {
    auto started = start_thread([this] { run(); });
    if (!started) return fail(started.error());
    thread_ = std::move(*started);
  }
  if (loaded_) return loaded_;
  return fail(failure_.value_or(Error{Errc::not_ready, "the node's certificate is being made"}));
}

Result<std::shared_ptr<const TlsIdentity>> NodeCertificates::identity() {
  return current().map([](const auto& loaded) { return loaded->identity; });
}

Result<CertificateInfo> NodeCertificates::ensure() {
  if (!offers_tls()) return CertificateInfo{};
  // After a failure, current() returns it, and starts the thread that tries again.
  if (!expiry()) (void)refresh();
  return current().map([](const auto& loaded) { return loaded->info; });
}

void NodeCertificates::describe(Clock& clock, UniqueFunction<void(Result<CertificateInfo>)> done) {
  describe_until(clock, clock.steady() + kDescribeLimit, Nanos(0), std::move(done));
}

/// The caller's own timer asks again, so nothing is posted to a loop that may be gone.
void NodeCertificates::describe_until(Clock& clock, SteadyTime limit, Nanos delay,
                                      UniqueFunction<void(Result<CertificateInfo>)> done) {
  clock.call_after(delay, [self = shared_from_this(), &clock, limit, done = std::move(done)]() mutable {
    if (!self->offers_tls()) return done(CertificateInfo{});
    const auto loaded = self->current();
    if (loaded) return done((*loaded)->info);
    if (loaded.error().code != Errc::not_ready) return done(fail(loaded.error()));
    if (clock.steady() >= limit) return done(fail(Errc::busy, loaded.error().message + "; ask again"));
    self->describe_until(clock, limit, kAskForCertificateAfter, std::move(done));
  });
}

void NodeCertificates::run() {
  ::pthread_setname_np(::pthread_self(), "certificates");
  for (;;) {
    (void)refresh();  // it logs its failure
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, check_interval_, [this] { return due_ || stopped_; });
    if (stopped_) return;
    due_ = false;
  }
}

Result<LoadedCertificate> NodeCertificates::refresh_own(WallTime now, const HeldCa& next_ca) {
  if (!next_ca.text.empty())
    if (auto replaced = own_->replace_authority(next_ca); !replaced) return fail(replaced.error());
  return own_->refresh(now);
}

Result<void> NodeCertificates::refresh() {
  const std::lock_guard files(files_mutex_);
  const WallTime now = certificate_time();
  if (settings_.tls_cert.empty() && !own_) own_.emplace(settings_.data_dir, certificate_names(settings_));
  std::unique_lock lock(mutex_);
  const HeldCa next_ca = next_ca_;
  lock.unlock();
  auto loaded = own_ ? refresh_own(now, next_ca) : read_operator_files(settings_);
  // The CA in memory still works, but the next start would be without TLS.
  const Result<void> stored = own_ && loaded ? own_->check() : Result<void>();
  lock.lock();
  if (next_ca_.text == next_ca.text && next_ca_.is_new == next_ca.is_new) next_ca_ = {};
  if (own_ && loaded) ca_ = own_->authority();
  std::string warning;
  if (loaded && !own_) {
    warning = why_untimely(settings_, *loaded, now);
    if (!warning.empty() && loaded_ && why_untimely(settings_, *loaded_, now).empty())
      loaded = fail(Errc::config, warning);
    else if (warning.empty())
      warning = why_unfit(settings_, *loaded);
  } else if (loaded && loaded->info.expires <= now) {
    warning = fmt::format(
        "the node's CA has expired. Correct the clock, or stop all nodes, remove {}/tls on each, and start them",
        settings_.data_dir);
  }
  failure_.reset();
  if (!loaded || !stored) {
    failure_ = loaded ? stored.error() : loaded.error();
    warning = fmt::format("{}. {}", failure_->message, loaded_ ? "The old certificate stays in use" : "TLS is refused");
  }
  if (std::exchange(warned_, warning) != warning && !warning.empty()) log_warn("{}", warning);
  if (!loaded) return fail(loaded.error());
  // Each shard sets up a new context for another identity, so an equal one must not replace it.
  if (loaded_ && loaded_->identity->chain_pem == loaded->identity->chain_pem) return {};
  if (loaded_ && !own_) log_info("new connections get the new certificate in {}", settings_.tls_cert);
  loaded_ = std::make_shared<LoadedCertificate>(std::move(*loaded));
  return {};
}

}  // namespace sluice::broker
