// A program's registration. A second start of the same program takes it over, and often ends at once because its port is
// in use. The first program then registers again.
//
// Invariants: at most one question is under way. Each new registration gets the last wish, which is up() or drain().
// Owner: the verb's thread.
#pragma once

#include <sluice/client.h>
#include <sluice/discovery.h>

#include <atomic>
#include <memory>

#include "client/agent/notes.h"

namespace sluice::agent {

class KeptRegistration {
 public:
  enum class Waits : std::uint8_t { no, yes };

  /// `who` is the subject of notes, such as `copy 3`. The first step() registers.
  KeptRegistration(const Notes& notes, Client client, RegisterOptions options, std::string who)
      : notes_(notes), client_(std::move(client)), options_(std::move(options)), who_(std::move(who)) {}
  ~KeptRegistration() { forgo(); }
  KeptRegistration(const KeptRegistration&) = delete;
  KeptRegistration& operator=(const KeptRegistration&) = delete;

  /// Asks the broker if that is due, and takes its answers. `limit` is for each question.
  /// Returns the error of a failed registration. A later step tries again.
  Result<void> step(std::chrono::milliseconds limit, Waits waits);
  void up();
  Pending<void> drain(std::chrono::milliseconds limit = {});
  /// A new process has to pass the check anew. So a new registration takes the old one over, and is `starting`.
  void begin_again();
  /// Sets an entry of the metadata (agent_marks.h), also for later registrations. An empty text removes it.
  void mark(const std::string& name, std::string_view text);
  /// The program has no instance from now on. An existing one is removed.
  void forgo();

  std::string key() const { return registration_.key(); }
  std::string id() const { return registration_.id(); }
  bool is_asking() const { return making_ || listing_; }
  /// Whether the first registration is made, or forgone.
  bool is_settled() const { return fate_ != nullptr || is_forgone_; }
  /// Whether somebody else has ended it.
  bool has_ended() const { return fate_ && (*fate_ == Fate::taken_over || *fate_ == Fate::removed); }
  /// Whether the broker has it as up. An operator's drain or removal hides the check's result, and counts too.
  bool has_come_up() const;

 private:
  using Clock = std::chrono::steady_clock;
  enum class Fate : std::uint8_t { held, replaced, taken_over, removed };

  void look_if_free(std::chrono::milliseconds limit);
  void send_marks();
  void make(std::chrono::milliseconds limit);
  Result<void> adopt(Result<Registration> made);

  const Notes& notes_;
  const Client client_;
  RegisterOptions options_;
  const std::string who_;
  Registration registration_;
  std::optional<Pending<Registration>> making_;
  std::optional<Pending<Catalog>> listing_;
  std::shared_ptr<std::atomic<Fate>> fate_, next_fate_;  ///< of `registration_` and of `making_`
  InstanceState wish_ = InstanceState::starting;
  bool needs_new_ = true, is_forgone_ = false;
  std::map<std::string, std::string> unsent_marks_;  ///< the changes since the last make()
  Clock::time_point ask_at_;
};

}  // namespace sluice::agent
