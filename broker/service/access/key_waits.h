// The logins of one thread whose credentials may be newer than its view. Either an outside issuer has just published the
// token's key, or another node has just stored the secret or the signing key.
//
// Invariants: at most kMostWaiting logins wait, each for kMostWait. The thread asks the controller once a second for an
// issuer. Owner: AccessService. Thread safety: its thread.
#pragma once

#include <list>
#include <map>
#include <string>

#include "broker/service/service_context.h"

namespace sluice::broker {

class KeyWaits {
 public:
  static constexpr std::size_t kMostWaiting = 256;
  static constexpr Nanos kMostWait = std::chrono::seconds(2);

  explicit KeyWaits(ServiceContext& context) : context_(context) {}
  ~KeyWaits();
  KeyWaits(const KeyWaits&) = delete;
  KeyWaits& operator=(const KeyWaits&) = delete;

  // As in AccessApi.
  bool lacks_key(std::string_view credential) const;
  void await_key(std::string credential, UniqueFunction<void()> then);
  void ask_for_fetch(const std::string& issuer);
  /// A row of an issuer, or of its keys, has changed.
  void issuers_changed();

 private:
  struct Waiting {
    std::string token;
    UniqueFunction<void()> then;
    Clock::TimerId timer = 0;
  };
  std::string issuer_of(std::string_view token) const;
  void await_controller(UniqueFunction<void()> then);
  void end_after(std::list<Waiting>::iterator waiting, Nanos delay);

  ServiceContext& context_;
  std::list<Waiting> waiting_;  ///< for an issuer
  std::size_t catching_up_ = 0;
  std::map<std::string, SteadyTime> next_question_;  ///< by issuer
};

}  // namespace sluice::broker
