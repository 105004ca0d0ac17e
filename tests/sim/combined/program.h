// A process that may only consume one Topic. If a handle of the library has ended, it opens a new one. But only a
// revoked right may end a handle. Owner: a Reader, whose handles it outlives. Thread safety: one thread.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "tests/sim/combined/topic.h"

namespace sluice::client::sim::combined {

class Program {
 public:
  Program(Scene& scene, const Topic& topic, std::string name) : scene_(scene), topic_(topic), name_(std::move(name)) {}

  /// Keeps a handle open, and returns whether it can be used.
  template <class Handle, class Open>
  bool keep_open(std::optional<Handle>& handle, Open open) {
    if (handle && handle->failure()) judge_end(*std::exchange(handle, std::nullopt)->failure());
    if (handle || opens_ || scene_.now() < opens_at_) return handle.has_value();
    if (!client_) client_ = scene_.log_in(topic_.name);
    opens_ = true;
    scene_.when(open(*client_), [this, &handle, life = lives_](const Result<Handle>& opened) {
      if (life != lives_) return;
      opens_ = false;
      if (opened) handle = *opened;
      if (!opened && !is_passing(opened.error())) judge_refusal(opened.error());
    });
    return false;
  }
  /// Ends the process, whose handles must be gone. A new one starts after this time.
  void restart_after(Nanos time);

 private:
  void judge_refusal(const Error& error);
  void judge_end(const Error& error);

  Scene& scene_;
  const Topic& topic_;
  const std::string name_;
  std::optional<Client> client_;
  SteadyTime opens_at_{0};
  std::uint32_t lives_ = 0;
  bool opens_ = false;
};

}  // namespace sluice::client::sim::combined
