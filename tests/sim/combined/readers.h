// The programs that read a Topic with the library: the members of a consumer group, a key-value view, or the workers of
// a queue (queue_reader.h). Each is a process that may only consume. A program whose handle has ended opens a new one,
// but only a revoked right or a deleted topic may end a handle. Owner: World. Thread safety: one thread.
#pragma once

#include <sluice/key_value.h>

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/combined/topic.h"

namespace sluice::client::sim::combined {

class Reader {
 public:
  Reader(Scene& scene, Topic& read, const std::string& kind)
      : topic(read), name(read.name + "-" + kind), scene_(scene) {}
  virtual ~Reader() = default;

  void step();
  /// Ends the process. A new one starts after this time.
  void restart_after(Nanos time);
  /// Names some work that the reader has not done; empty: there is none. It may run the world.
  virtual std::string waiting_work(const Contents& contents) = 0;

  Topic& topic;
  const std::string name;

 protected:
  /// Keeps a handle open, and returns whether it can be used.
  template <class Handle, class Open>
  bool keep_open(std::optional<Handle>& handle, Open open) {
    if (handle && handle->failure()) judge_end(*std::exchange(handle, std::nullopt)->failure());
    if (handle || opens_ || scene_.now() < opens_at_) return handle.has_value();
    opens_ = true;
    scene_.when(open(*client_), [this, &handle, life = lives_](const Result<Handle>& opened) {
      if (life != lives_) return;
      opens_ = false;
      if (opened) handle = *opened;
      if (!opened && !is_passing(opened.error())) judge_end(opened.error());
    });
    return false;
  }

  Scene& scene_;

 private:
  virtual void work() = 0;
  virtual void drop_handles() = 0;
  void judge_end(const Error& error);

  std::optional<Client> client_;
  SteadyTime opens_at_{0};
  std::uint32_t lives_ = 0;
  bool opens_ = false;
};

/// The group must get each record that stays in the topic.
class GroupReader final : public Reader {
 public:
  GroupReader(Scene& scene, Topic& read) : Reader(scene, read, "group"), members_(1 + scene.below(2)) {}
  std::string waiting_work(const Contents& contents) override;

 private:
  void work() override;
  void drop_handles() override;

  std::vector<std::optional<Subscriber>> members_;
  std::set<std::size_t> seen_;
};

/// The view must equal its topic.
class ViewReader final : public Reader {
 public:
  ViewReader(Scene& scene, Topic& read) : Reader(scene, read, "view") {}
  std::string waiting_work(const Contents& contents) override;

 private:
  void work() override;
  void drop_handles() override { view_.reset(); }

  std::optional<KeyValue> view_;
};

}  // namespace sluice::client::sim::combined
