#include "protocol/transport/net/name_cache.h"

#include <mutex>
#include <utility>

#include "protocol/base/start_thread.h"
#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/resolve.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostCachedNames = 20'000, kMostNameWaiters = 100'000, kMostLookUps = 8, kMostHostAddresses = 16;

/// Nothing can interrupt a look-up, so its thread may outlive this object and the loop.
class SystemLookUps {
 public:
  explicit SystemLookUps(EventLoop& loop) { way_back_->loop = &loop; }
  SystemLookUps(const SystemLookUps&) = delete;
  SystemLookUps& operator=(const SystemLookUps&) = delete;
  ~SystemLookUps() {
    const std::lock_guard lock(way_back_->mutex);
    way_back_->loop = nullptr;
  }

  void start(const std::string& host, NameCache::Done done) const {
    const auto answer = [back = way_back_,
                         done = std::make_shared<NameCache::Done>(std::move(done))](NameCache::Addresses found) {
      const std::lock_guard lock(back->mutex);
      if (back->loop != nullptr) back->loop->post([done, found = std::move(found)] { (*done)(found); });
    };
    auto thread = start_thread([answer, host] { answer(resolve_to_connect(host)); });
    thread ? thread->detach() : answer(fail(thread.error()));
  }

 private:
  struct WayBack {
    std::mutex mutex;
    EventLoop* loop = nullptr;
  };
  const std::shared_ptr<WayBack> way_back_ = std::make_shared<WayBack>();
};

}  // namespace

void NameCache::resolve(const std::string& host, Done done) {
  if (names_.size() >= kMostCachedNames && !names_.contains(host)) {
    if (2 * queued_.size() > kMostCachedNames) return done(fail(Errc::not_ready, "too many names are being looked up"));
    std::erase_if(names_, [](const auto& entry) { return !entry.second.looking; });
  }
  Name& name = names_[host];
  if (!name.looking && clock_.steady() >= name.fresh_until) renew(host, name);
  if (!name.awaited || waiting_ == kMostNameWaiters) return done(name.known);
  ++waiting_;
  name.waiting.push_back(std::move(done));
}

void NameCache::renew(const std::string& host, Name& name) {
  name.looking = true;
  name.awaited = !std::exchange(name.slow, false) || !name.known;
  if (const std::optional<Nanos> limit = name.known ? kRenewalWait : rules_.longest_wait)
    name.timer = clock_.call_after(*limit, [weak = weak_from_this(), &name] {
      const auto self = weak.lock();
      if (!self) return;
      name.timer = 0;
      name.slow = true;
      self->answer(name);
    });
  queued_.push_back(host);
  start_queued();
}

void NameCache::start_queued() {
  for (; !queued_.empty() && under_way_ < kMostLookUps; queued_.pop_front()) {
    ++under_way_;
    look_up_(queued_.front(), [weak = weak_from_this(), host = queued_.front()](Addresses found) {
      if (const auto self = weak.lock()) self->looked_up(host, std::move(found));
    });
  }
}

void NameCache::looked_up(const std::string& host, Addresses found) {
  --under_way_;
  start_queued();
  Name& name = names_.at(host);
  if (found && found->size() > kMostHostAddresses) found->resize(kMostHostAddresses);
  const bool is_final = found || (found.error().code == Errc::config && rules_.forgets_unknown);
  if (is_final || !name.known) name.known = std::move(found);
  name.fresh_until = clock_.steady() + (is_final || name.known ? rules_.fresh_for : kAskAgain);
  name.looking = false;
  if (name.timer != 0) clock_.cancel(std::exchange(name.timer, 0));
  answer(name);
}

void NameCache::answer(Name& name) {
  name.awaited = false;
  waiting_ -= name.waiting.size();
  const Addresses known = name.known;  // a caller may ask again, and so remove the name
  for (Done& done : std::exchange(name.waiting, {})) done(known);
}

NameCache::LookUp system_look_up(EventLoop& loop) {
  return [look_ups = std::make_unique<SystemLookUps>(loop)](const std::string& host, NameCache::Done done) {
    look_ups->start(host, std::move(done));
  };
}

}  // namespace sluice::broker
