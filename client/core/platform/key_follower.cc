// A KeyFollower passes on the rows of a read that never gives up. A silent read proves nothing, so it also asks the
// read's node each second whether that node has all writes. See sluice/config_types.h.
#include <fmt/format.h>

#include <atomic>

#include "client/core/mutex.h"
#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/base/crc32c.h"
#include "protocol/base/utf8.h"

namespace sluice_config {

using namespace sluice;

namespace {

constexpr NoHandle kNoKeyFollower{"KeyFollower", "Admin::follow_config()"};
constexpr Nanos kConfirmEvery = std::chrono::seconds(1), kCurrentFor = std::chrono::seconds(3);
/// Within this time the connection notices a node that hangs.
constexpr Nanos kConfirmedWithin = std::chrono::seconds(30);

}  // namespace

struct KeyFollower::Impl : std::enable_shared_from_this<KeyFollower::Impl> {
  Impl(std::shared_ptr<Core> on, Callback<void(const KeyChanges&)> to) : core(std::move(on)), changed(std::move(to)) {}
  void let_go() {
    muted = true;
    core->post([self = shared_from_this()] { self->end(); });
  }

  // On the loop's thread.
  void start(TableRead::Question question);
  void take(const ChangedRows& rows, bool cached);
  void confirm_later();
  void ask_node(TableRead& reading);
  void confirmed(SteadyTime at);
  void set_failure(std::optional<Error> why);
  void end();

  const std::shared_ptr<Core> core;
  std::atomic<bool> muted = false;    ///< the application has closed it, and end() is on its way
  std::atomic<bool> follows = false;  ///< a node sends the changes
  /// By Runtime::any_steady(); min(): there are no rows.
  std::atomic<SteadyTime> current_at = SteadyTime::min();

  Callback<void(const KeyChanges&)> changed;  ///< this and the next belong to the loop's thread
  std::weak_ptr<TableRead> read;
  Clock::TimerId timer = 0;
  SteadyTime began{0};
  std::weak_ptr<Connection> asked;  ///< its answer is due

  mutable Mutex mutex;
  std::optional<Error> failure GUARDED_BY(mutex);
};

void KeyFollower::Impl::start(TableRead::Question question) {
  const auto self = shared_from_this();
  TableRead::Events events{[self](const ChangedRows& rows, bool cached) { self->take(rows, cached); },
                           [self] { self->follows = false; }, [self](const Error&) { self->end(); },
                           [self](const Error& why) { self->set_failure(why); }};
  const auto reading = std::make_shared<TableRead>(core, std::move(question), std::move(events));
  read = reading;
  began = core->runtime->any_steady();
  confirm_later();
  reading->start(std::nullopt);
}

void KeyFollower::Impl::take(const ChangedRows& rows, bool cached) {
  if (cached) {
    current_at = core->runtime->any_steady() - read.lock()->cache()->age();
  } else if (rows.whole) {
    confirmed(core->runtime->any_steady());
    follows = true;
    set_failure(std::nullopt);
  }
  KeyChanges changes{rows.whole};
  for (const auto& [key, told] : rows.by_key) {
    if (!told.row().removed())
      changes.changed.push_back(entry_of(told));
    else if (!rows.whole)
      changes.removed.push_back(key);
  }
  if (rows.whole || !rows.by_key.empty())
    call_program("a KeyFollower", [self = shared_from_this(), to = changed, changes = std::move(changes)] {
      if (!self->muted) to(changes);
    });
}

void KeyFollower::Impl::confirm_later() {
  timer = core->runtime->clock().call_after(kConfirmEvery, [self = shared_from_this()] {
    self->confirm_later();
    if (const auto reading = self->read.lock()) self->ask_node(*reading);
  });
}

void KeyFollower::Impl::ask_node(TableRead& reading) {
  const ConnectionPtr source = reading.connection();
  const SteadyTime now = core->runtime->any_steady();
  if (!source) {
    const Error& last = core->cluster.last_error();
    if (last.code == ErrorCode::unauthenticated && core->cluster.connections().empty()) set_failure(last);
    return;
  }
  if (asked.lock() != source) {
    asked = source;
    source->ask(native::FrameKind::catch_up, native::pb::CatchUp(), {},
                core->runtime->clock().steady() + kConfirmedWithin,
                [self = shared_from_this(), on = source.get(), now](const Result<native::Frame>& answer) {
                  if (self->asked.lock().get() != on) return;
                  self->asked.reset();
                  if (answer && self->follows) self->confirmed(now);
                });
  }
  if (now - began >= kCurrentFor) reading.start_from_cache();
}

void KeyFollower::Impl::confirmed(SteadyTime at) {
  current_at = std::max(current_at.load(), at);
  if (const auto reading = read.lock(); reading && reading->cache() != nullptr)
    reading->cache()->note_current(core->runtime->any_steady() - at);
}

void KeyFollower::Impl::set_failure(std::optional<Error> why) {
  const MutexLock lock(mutex);
  failure = std::move(why);
}

void KeyFollower::Impl::end() {
  follows = false;
  if (timer != 0) core->runtime->clock().cancel(std::exchange(timer, 0));
  if (const auto reading = read.lock()) reading->end();
  set_failure(std::nullopt);
  changed = nullptr;
}

// ---- The handle ----

std::chrono::milliseconds KeyFollower::stale_for() const {
  const SteadyTime at = impl_ ? impl_->current_at.load() : SteadyTime::min();
  if (at == SteadyTime::min()) return Millis::max();
  const Nanos age = impl_->core->runtime->any_steady() - at;
  return impl_->follows && age < kCurrentFor ? Millis(0) : std::max(std::chrono::ceil<Millis>(age), Millis(1));
}

std::optional<Error> KeyFollower::failure() const {
  if (!impl_) return kNoKeyFollower.error();
  if (impl_->core->runtime->inherited()) return inherited_error();
  const MutexLock lock(impl_->mutex);
  return impl_->failure;
}

Pending<void> KeyFollower::close() const {
  if (!impl_) return kNoKeyFollower;
  auto pending = impl_->core->pending<void>();
  if (impl_->core->runtime->inherited()) return pending;
  impl_->let_go();
  impl_->core->post([done = pending.finisher()] { done(Result<void>()); });
  return pending;
}

}  // namespace sluice_config

namespace sluice {
namespace {

KeyFollower follow_table(const Admin::Impl* admin, bool of_auth, std::vector<std::string> prefixes,
                         Callback<void(const KeyChanges&)> changed) {
  if (admin == nullptr) return {};
  auto header = std::make_unique<native::pb::ReadRows>();
  header->set_table(of_auth ? "_auth" : "_config");
  header->set_follow(true);
  header->set_with_hashes(of_auth);
  header->set_only_current(true);
  if (prefixes.empty()) prefixes.emplace_back();
  std::ranges::sort(prefixes);
  for (const std::string& prefix : prefixes) header->add_prefixes(to_utf8(prefix));
  std::string cache_name = of_auth ? "auth" : fmt::format("keys-{:08x}", crc32c(as_bytes(header->SerializeAsString())));
  TableRead::Question question{native::FrameKind::read_rows, std::move(header),
                               of_auth ? native::kFeatureAuth : native::kFeatureConfig, true, std::move(cache_name)};
  auto impl = std::make_shared<KeyFollower::Impl>(admin->core, std::move(changed));
  if (!admin->core->runtime->inherited())
    admin->core->post([impl, question = std::move(question)]() mutable { impl->start(std::move(question)); });
  return KeyFollower(handle_of(*admin->core, std::move(impl)));
}

}  // namespace

KeyFollower Admin::follow_config(std::vector<std::string> prefixes, Callback<void(const KeyChanges&)> changed) const {
  return follow_table(impl_.get(), false, std::move(prefixes), std::move(changed));
}

KeyFollower Admin::follow_auth(Callback<void(const KeyChanges&)> changed) const {
  return follow_table(impl_.get(), true, {}, std::move(changed));
}

}  // namespace sluice
