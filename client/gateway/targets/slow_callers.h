// Shares a limit among addresses. It knows the calls that hold a part of the limit while they wait for their callers.
//
// Invariants: a call gives way only while the limit is reached, and only to an address that holds less than half as
// much. So one address may use all of an idle gateway. Thread safety: the loop's thread. Owner: that of the limit.
#pragma once

#include <cstddef>
#include <map>

#include "client/gateway/base/roster.h"
#include "protocol/transport/web/ip_address.h"

namespace sluice::gateway {

class SlowCall;

class SlowCallers {
 public:
  explicit SlowCallers(std::size_t limit) : spared_(limit / 64) {}

  /// Ends the newest call of the address that holds most. Returns false if that address has only its share.
  bool make_room(const web::IpAddress& address, std::size_t wanted);

 private:
  friend class SlowCall;
  struct Entry : RosterEntry {};
  struct Holder {
    std::size_t amount = 0;
    Roster<Entry> calls;
  };
  using Holders = std::map<web::IpAddress, Holder>;

  const std::size_t spared_;  ///< so that a usual overload cuts off nobody's upload
  Holders holders_;
};

class SlowCall : SlowCallers::Entry {
 public:
  explicit SlowCall(SlowCallers& all) : all_(all) {}
  SlowCall(const SlowCall&) = delete;
  SlowCall& operator=(const SlowCall&) = delete;

  /// The call holds `amount` in all, and its caller sets the pace.
  void await_caller(const web::IpAddress& address, std::size_t amount);
  void end_wait();

 protected:
  static constexpr const char* kGaveWay = "the slow calls of this address held more than its share of a limit";

  ~SlowCall() { end_wait(); }
  /// Must end the call, and free its amount.
  virtual void give_way() = 0;

 private:
  friend class SlowCallers;

  SlowCallers& all_;
  SlowCallers::Holders::iterator holder_;
  std::size_t amount_ = 0;
};

}  // namespace sluice::gateway
