// Keeps replies private. An inbox needs no right, so its name says whose it is:
//
//   _INBOX~USER.NAME         a client's inbox NAME, as its servers see it on a guarded broker
//   _INBOX.~GATEWAY.TOKEN    the gateway's own, for the reply to one job or native request
//
// Thread safety: the loop's thread. Owner: Port.
#pragma once

#include <unordered_map>

#include "client/gateway/nats/connection.h"
#include "client/gateway/nats/envelope.h"

namespace sluice::gateway::nats {

/// Returns the reply subject that servers get. A marked one stays, because servers forward it.
std::string_view marked(std::string_view inbox, const User& user, std::string& buffer);
/// Removes a mark from `inbox`, and returns the id of the only user who may get the message.
std::uint64_t take_owner(std::string_view& inbox, std::uint64_t sender);

/// Something that a client has to answer.
class Duty : public RosterEntry {
 public:
  virtual ~Duty() = default;
  /// Returns false if the client only asks for more time.
  virtual bool on_reply(const Envelope& reply) = 0;
  virtual bool is_job() const { return false; }
  virtual void on_silence() = 0;
  virtual void on_connection_end() = 0;

 private:
  friend class Inboxes;
  std::uint64_t token_ = 0, user_ = 0;
  Nanos patience_{0};
  std::optional<Deadline> end_;
};

class Inboxes {
 public:
  explicit Inboxes(Hub& hub);

  /// Keeps the duty until its end, and returns its reply subject.
  std::string open(std::unique_ptr<Duty> duty, Connection& connection, Nanos patience);
  void end_duties_of(Connection& connection);

  bool is_own(std::string_view subject) const { return subject.starts_with(prefix_); }
  /// Returns false if the duty has ended, or is another user's.
  bool take(const Envelope& reply);

 private:
  Hub& hub_;
  const std::string prefix_;
  std::unordered_map<std::uint64_t, std::unique_ptr<Duty>> duties_;
};

}  // namespace sluice::gateway::nats
