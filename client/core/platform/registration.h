// One registration. It is made again on every connection that follows a lost one, with the state that the program wants.
// A PING every five seconds renews its lease.
//
// Invariants: at most one question is under way. A call of up() or drain() completes when a node has stored its wish, or
// a later one. Thread safety: the loop's thread, except for `state`. Owner: Core, until the registration ends.
#pragma once

#include <atomic>
#include <map>

#include "client/core/platform/discovery.h"

namespace sluice {

Pending<Registration> start_registration(const std::shared_ptr<Core>& core, RegisterOptions options,
                                         std::chrono::milliseconds timeout);
/// Puts the marks of the values that a Config refuses into the metadata of the client's instances. On the loop's thread.
void publish_refusals(Core& core, const void* config, std::vector<std::string> marks);

}  // namespace sluice

struct sluice_discovery::Registration::Impl final : sluice::ClusterObserver, std::enable_shared_from_this<Impl> {
  using Done = sluice::UniqueFunction<void(Result<void>)>;

  Impl(std::shared_ptr<sluice::Core> on, RegisterOptions chosen, sluice::native::pb::Register frame)
      : core(std::move(on)), options_(std::move(chosen)), frame_(std::move(frame)) {}

  void start(sluice::SteadyTime deadline, Done done);
  void cluster_changed() override;
  void wish(sluice::native::pb::InstanceState wanted, sluice::SteadyTime deadline, Done done);
  void set_meta(const std::string& name, const std::string& value);
  void close(sluice::SteadyTime deadline, Done done);
  /// Ends without a word to the node.
  void abandon();
  void let_go();
  /// Sends what the node does not know yet, unless a question is under way.
  void send_next();

  const std::shared_ptr<sluice::Core> core;
  std::string id;                   ///< set before there are handles
  sluice::SteadyTime handed_at{0};  ///< likewise, from Runtime::any_steady()
  std::string key;                  ///< empty until the first REGISTERED; written under the core's mutex
  std::atomic<InstanceState> state = InstanceState::starting;
  std::atomic<bool> muted = false;  ///< the application has ended the registration

 private:
  struct Waiter {
    Done done;
    sluice::Clock::TimerId timer = 0;
  };
  void wait(sluice::SteadyTime deadline, Done done);
  void stored(std::uint64_t wishes);
  void confirm(std::uint64_t wishes);
  void publish_standing();
  void tell_closers();
  void attach();
  void detach();
  void attach_later(const Error& why);
  void take(const sluice::native::Frame& frame);
  void take_event(const sluice::native::pb::InstanceEvent& event);
  void take_state(sluice::native::pb::InstanceState told);
  void send_meta();
  void ping_later();
  void lose(const Error& why);
  void end(const Error& why);

  RegisterOptions options_;
  sluice::native::pb::Register frame_;  ///< it has the state that the program wants
  sluice::ConnectionPtr connection_;
  std::uint32_t id_ = 0;
  std::string sent_refusals_;                ///< the marks in the last REGISTER
  bool amending_ = false;                    ///< that frame has changed only the metadata
  bool has_new_meta_ = false;                ///< in `frame_`, since the last REGISTER
  std::map<std::uint64_t, Waiter> waiters_;  ///< by the number of their wish; the start is the first one
  std::uint64_t wishes_ = 0, sent_ = 0, stored_ = 0;
  std::vector<Done> closers_;
  sluice::Clock::TimerId ping_timer_ = 0, again_timer_ = 0, close_timer_ = 0;
  bool asking_ = false, leaving_ = false, started_ = false, ended_ = false;
  bool warned_ = false;     ///< the log says that the instance is not registered
  bool available_ = false;  ///< the instance is up, as far as the client knows
};
