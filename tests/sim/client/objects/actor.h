// A simulated program that does one job after another with the bucket. It can crash, stall, and have a wrong clock.
// Thread safety: one thread. Owner: ObjectWorld.
#pragma once

#include "tests/sim/client/objects/yard.h"

namespace sluice::images::sim {

class Actor {
 public:
  explicit Actor(Yard& yard) : yard_(yard) { boot(); }
  virtual ~Actor() = default;

  /// Begins a job, unless one is under way.
  void step();
  bool is_idle() const { return idle_; }
  OwnerId owner() const { return runtime_->owner(); }
  void crash();
  void set_clock_wrong();

 protected:
  using Step = std::function<void()>;
  /// The errors that a call may have besides outages, with the events that they count as.
  using Excuses = std::map<ErrorCode, std::string>;

  virtual void begin_job() = 0;
  void end_job(const std::string& event);
  void fail_job(const Error& why, const Excuses& excuses);
  /// Holds back the requests that follow in a moment, so that a planned write meets newer rows.
  void maybe_lag();

  /// Returns a callback that ends with this life of the program.
  template <class T>
  Done<T> in_life(std::function<void(const Result<T>&)> next) {
    return [life = std::weak_ptr(life_), next](Result<T> outcome) {
      if (!life.expired()) next(outcome);
    };
  }
  /// The same, but an error ends the job.
  template <class T>
  Done<T> on_success(const Excuses& excuses, std::function<void(const Result<T>&)> next) {
    return in_life<T>(
        [=, this](const Result<T>& outcome) { outcome ? next(outcome) : fail_job(outcome.error(), excuses); });
  }
  bool one_in(std::uint64_t n) { return yard_.random.one_in(n); }
  std::uint64_t below(std::uint64_t n) { return yard_.random.below(n); }
  std::string any_repository() { return one_in(3) ? "shop" : "shop/orders"; }
  Store store() const { return Store(bucket_); }

  static inline const Excuses kLostUpload = {{ErrorCode::not_found, "uploads that ended under their writers"}};
  Yard& yard_;
  client::sim::SimRuntime* runtime_ = nullptr;
  Client client_;
  Bucket bucket_;

 private:
  void boot();

  bool idle_ = true;
  std::shared_ptr<int> life_;
};

using ActorPtr = std::unique_ptr<Actor>;
/// It puts, resumes, reads and removes files.
ActorPtr make_writer(Yard& yard);
/// It pushes images, indexes and referrers, as a gateway does for its clients.
ActorPtr make_pusher(Yard& yard);
/// It pulls, deletes, removes and prunes images.
ActorPtr make_remover(Yard& yard);
ActorPtr make_collector(Yard& yard);

}  // namespace sluice::images::sim
