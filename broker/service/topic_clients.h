// Remembers the last topics that each connection of one thread has written to or read from, for operators.
//
// A request of the same caller to the same topic as the last one costs two comparisons. Invariants: a caller has at most
// kTopicsACaller entries. Callers whose connections have ended stay until kMostEnded newer ones have ended.
// Owner: ServiceContext. Thread safety: its thread.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/api/caller.h"
#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

class TopicClients {
 public:
  static constexpr std::size_t kTopicsACaller = 8, kMostEnded = 1'000;
  struct Client {
    std::string client_id, principal, address;
    Traffic traffic;
    std::uint64_t bytes;
    std::uint64_t bytes_a_second;
    Nanos idle;
    bool connected;
  };

  void note(const CallerPtr& caller, const TopicId& topic, Traffic traffic, std::size_t bytes, SteadyTime now) {
    if (caller.get() != last_caller_ || last_->topic != topic || last_->traffic != traffic)
      find(caller, topic, traffic, now);
    if (now - last_->window_began >= kWindow) last_->end_window(now);
    last_->bytes += bytes;
    last_->at = now;
  }
  std::vector<Client> of(const TopicId& topic, SteadyTime now) const;

 private:
  static constexpr Nanos kWindow = std::chrono::seconds(2);
  struct Use {
    TopicId topic;
    Traffic traffic;
    SteadyTime at, window_began;
    std::uint64_t bytes = 0, bytes_before_window = 0;
    std::optional<double> rate = {};  ///< of the last whole window

    double rate_in_window(SteadyTime now) const;
    void end_window(SteadyTime now);
  };
  struct Entry {
    std::weak_ptr<const Caller> caller;  ///< it also keeps the key's address from being used again
    std::weak_ptr<const void> connection;
    std::string client_id, principal, address;
    std::vector<Use> uses = {};
  };

  void find(const CallerPtr& caller, const TopicId& topic, Traffic traffic, SteadyTime now);
  void forget_ended();

  std::unordered_map<const Caller*, Entry> entries_;
  const Caller* last_caller_ = nullptr;
  Use* last_ = nullptr;
  std::size_t forget_at_ = 2 * kMostEnded;
};

}  // namespace sluice::broker
