// The subscriptions of one native connection. Frames become calls of Subscription, and its events become frames.
// Invariants: an id stands for one subscription, from SUBSCRIBE until UNSUBSCRIBED or
// ERROR; after these nothing of it is sent. Frames with unknown ids are dropped, because
// the client may have sent them before it heard of the end. Owner: NativeSession.
#pragma once

#include <cstdint>
#include <memory>
#include <unordered_map>

#include "broker/api/subscription_api.h"
#include "broker/native/call.h"

namespace sluice::broker {

class NativeSession;

class NativeSubscriptions {
 public:
  explicit NativeSubscriptions(NativeSession& session);
  ~NativeSubscriptions();

  void subscribe(NativeCallPtr call);
  // Errors: malformed, invalid_argument; the connection can't go on then.
  Result<void> unsubscribe(const native::Frame& frame);
  Result<void> claim(const native::Frame& frame);
  Result<void> credit(const native::Frame& frame);
  Result<void> seek(const native::Frame& frame);
  Result<void> pause(const native::Frame& frame);
  Result<void> resume(const native::Frame& frame);

  void room_grew();
  void end();
  std::size_t count() const { return entries_.size(); }

 private:
  class Entry;
  void subscribed(NativeCallPtr call, const std::shared_ptr<Entry>& entry, Result<SubscribeResult> result);
  Entry* find(std::uint32_t id);

  NativeSession& session_;
  std::unordered_map<std::uint32_t, std::shared_ptr<Entry>> entries_;
};

}  // namespace sluice::broker
