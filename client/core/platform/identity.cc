// Identity::Impl, its side towards the broker. See identity.h.
#include "client/core/platform/identity.h"

#include <fmt/format.h>

#include <utility>

namespace sluice_mesh {

using namespace sluice;

namespace {
/// The wall clock may jump, so the identity looks at it this often.
constexpr Millis kLookAtClockEvery = std::chrono::seconds(1);
constexpr Nanos kFollowAgain = std::chrono::milliseconds(500), kCertifiedWithin = std::chrono::seconds(5);
constexpr Nanos kLeastRenewalPause = std::chrono::milliseconds(100), kMostRenewalPause = std::chrono::seconds(1);
constexpr Nanos kReportRenewalAfter = std::chrono::seconds(2), kReportRenewalEvery = std::chrono::minutes(1);
}  // namespace

CertificateTimes::Now Identity::Impl::now() const {
  return {core->runtime->clock().steady(), WallTime(core->runtime->wall_ms())};
}

void Identity::Impl::start(SteadyTime deadline, Callback<void(Result<void>)> started) {
  deadline_ = deadline;
  started_ = std::move(started);
  if (core->cluster.closed()) return end(make_error(ErrorCode::closed, "the client was closed"));
  core->identities.push_back(shared_from_this());
  core->cluster.observe_layout(this);
  if (!core->options.cache_dir.empty()) cache_.emplace(*core, services_);
  step();
}

void Identity::Impl::end(const Error& why) {
  if (std::exchange(ended_, true)) return;
  const auto self = shared_from_this();
  if (timer_ != 0) core->runtime->clock().cancel(std::exchange(timer_, 0));
  unfollow();
  store();
  watchers_.clear();
  core->cluster.forget(this);
  Core::drop(core->identities, this);
  std::exchange(started_, nullptr)(why);
}

void Identity::Impl::cluster_changed() {
  if (!connection_ || !connection_->ready()) step();
}

/// The log's function and the watchers may close the client, which ends the identity.
void Identity::Impl::step() {
  const auto self = shared_from_this();
  if (!ended_) follow();
  if (!ended_ && started_) finish_start();
  if (!ended_ && !started_) show();
  if (!ended_ && !started_) report_late_renewal();
  if (is_current_ && question_ == 0 && now().steady >= ask_at_ && needs_certificate()) ask_for_certificate();
  if (ended_) return;
  const auto time = now();
  // The watchers hear of a revocation before the thread waits for the disk.
  SteadyTime next = time.steady + (is_unstored_ ? Millis(1) : kLookAtClockEvery);
  for (const SteadyTime due : {follow_at_, ask_at_, deadline_, time.steady + times_.until_renewal(time)})
    if (due > time.steady) next = std::min(next, due);
  if (timer_ != 0) core->runtime->clock().cancel(timer_);
  timer_ = core->runtime->clock().call_at(next, [self] {
    self->timer_ = 0;
    self->store();
    self->step();
  });
}

// ---- The bundle and the callers ----

void Identity::Impl::follow() {
  if (connection_ && !connection_->ready()) unfollow();
  if (connection_) return;
  if (const std::optional<Error>& refused = core->cluster.login_refusal(); refused && !refusal_) refuse(*refused);
  if (now().steady < follow_at_) return;
  const ConnectionPtr connection = core->cluster.connection(NodeId(0));
  if (!connection || ended_) return obstacle_.reset();
  if ((connection->welcome().features() & native::kFeatureMesh) == 0) {
    obstacle_ = make_error(ErrorCode::unsupported, "this broker is too old to have a mesh; upgrade the broker");
    return;
  }
  native::pb::FollowMesh question;
  for (const std::string& service : services_) question.add_services(service);
  connection_ = connection;
  id_ = connection->new_id();
  connection->listen(id_, [self = shared_from_this()](const native::Frame& frame) { self->take(frame); });
  connection->send(native::FrameKind::follow_mesh, id_, question);
}

void Identity::Impl::unfollow() {
  is_current_ = false;
  stale = true;
  question_ = 0;
  const ConnectionPtr connection = std::exchange(connection_, nullptr);
  if (!connection) return;
  if (connection->ready()) connection->send(native::FrameKind::unfollow, id_, native::pb::Unfollow());
  connection->unlisten(id_);
}

void Identity::Impl::take(const native::Frame& frame) {
  const auto self = shared_from_this();
  if (native::pb::MeshNews news; frame.kind == native::FrameKind::mesh_news && parse_header(frame, news)) {
    mesh_ = news.mesh();
    is_current_ = is_unstored_ = is_unshown_ = true;
    refusal_.reset();
    obstacle_.reset();
    ask_at_ = SteadyTime(0);
    return step();
  }
  native::pb::Error told;
  const Error why = frame.kind == native::FrameKind::error && parse_header(frame, told)
                        ? to_public(told)
                        : make_error(ErrorCode::malformed, "the broker's list of callers can't be read");
  unfollow();
  follow_at_ = now().steady + kFollowAgain;
  obstacle_ = why;
  if (!why.retriable) refuse(why);
  step();
}

void Identity::Impl::refuse(const Error& why) {
  if (refusal_ && refusal_->message == why.message) return;
  refusal_ = why;
  mesh_.clear_callers();
  for (const std::string& service : services_) {
    native::pb::MeshDescription::Callers& emptied = *mesh_.add_callers();
    emptied.set_service(service);
    emptied.set_refusal(why.message);
  }
  is_unstored_ = is_unshown_ = true;
}

// ---- The certificate ----

/// A user that may no longer serve one service keeps its other services, and can still call.
std::vector<std::string> Identity::Impl::served() const {
  std::vector<std::string> names;
  for (const auto& callers : mesh_.callers())
    if (callers.refusal().empty()) names.push_back(callers.service());
  return names;
}

bool Identity::Impl::trusts(const native::pb::Certified& certificate) const {
  return std::any_of(mesh_.authorities().begin(), mesh_.authorities().end(),
                     [&](const auto& ca) { return ca.id() == certificate.authority_id(); });
}

bool Identity::Impl::needs_certificate() const {
  if (times_.until_renewal(now()) == Millis(0)) return true;
  if (!is_current_) return false;
  const bool is_of_signer = std::any_of(mesh_.authorities().begin(), mesh_.authorities().end(), [&](const auto& ca) {
    return ca.id() == certificate_.authority_id() &&
           ca.stage() == static_cast<std::uint32_t>(MeshAuthority::Stage::signing);
  });
  return !is_of_signer || connection_->welcome().principal() != "User:" + certificate_.user() ||
         !std::ranges::includes(certified_, served());
}

void Identity::Impl::ask_for_certificate() {
  const std::vector<std::string> services = served();
  native::pb::Certify question;
  question.set_public_key(key_.public_key);
  for (const std::string& service : services) question.add_services(service);
  question_ = ++last_question_;
  const auto asked = now();
  connection_->ask(
      native::FrameKind::certify, question, {}, asked.steady + kCertifiedWithin,
      [this, self = shared_from_this(), number = question_, services, asked](const Result<native::Frame>& answer) {
        if (question_ != number) return;
        question_ = 0;
        native::pb::Certified told;
        if (!answer) return renewal_failed(answer.error());
        if (const auto parsed = parse_header(*answer, told); !parsed) return renewal_failed(to_public(parsed.error()));
        const Millis lifetime(std::min<std::uint64_t>(told.lifetime_ms(), kLongest.count()));
        certificate_ = std::move(told);
        certified_ = services;
        times_ = {asked, lifetime, core->runtime->random().next()};
        pause_ = Nanos(0);
        ask_at_ = now().steady + kLeastRenewalPause;  // the news of its CA may come later
        obstacle_.reset();
        is_unstored_ = is_unshown_ = true;
        step();
      });
}

void Identity::Impl::renewal_failed(const Error& why) {
  // The cluster is in the middle of closing the connection, and tells its observers afterwards.
  if (connection_->closed()) return;
  obstacle_ = why;
  pause_ = std::clamp(2 * pause_, kLeastRenewalPause, kMostRenewalPause);
  ask_at_ = now().steady + pause_ / 2 + pause_ * static_cast<std::int64_t>(core->runtime->random().below(50)) / 100;
  step();
}

void Identity::Impl::report_late_renewal() {
  const auto time = now();
  if (!needs_certificate()) {
    report_at_.reset();
    if (std::exchange(reported_, false))
      core->cluster.log(LogLevel::warn, "the certificate of the mesh is renewed again");
    return;
  }
  const SteadyTime due = report_at_.value_or(time.steady + kReportRenewalAfter);
  report_at_ = time.steady < due ? due : time.steady + kReportRenewalEvery;
  if (time.steady < due) return;
  reported_ = true;
  const auto left_s = std::chrono::ceil<std::chrono::seconds>(times_.left(time)).count();
  const std::string why = obstacle_     ? obstacle_->message
                          : connection_ ? "the broker does not answer"
                                        : core->cluster.last_error().message;
  core->cluster.log(left_s > 0 ? LogLevel::warn : LogLevel::error,
                    fmt::format("the certificate of the mesh was not renewed, and {}: {}",
                                left_s == 0    ? "has expired"
                                : left_s < 120 ? fmt::format("expires in {} s", left_s)
                                               : fmt::format("expires in {} minutes", left_s / 60),
                                why));
}

}  // namespace sluice_mesh
