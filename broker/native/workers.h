// The workers of one native connection. Frames become calls of WorkSession, and its events become frames.
// Invariants: an id stands for one session, from WORK until END_WORK or ERROR. Each TAKE and SETTLE gets its answer, also
// after the end of its session. Owner: NativeSession.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <unordered_map>

#include "broker/native/call.h"

namespace sluice::broker {

class NativeSession;

class NativeWorkers {
 public:
  static constexpr std::size_t kMost = 10'000;

  explicit NativeWorkers(NativeSession& session) : session_(session) {}

  void open(NativeCallPtr call);
  void take(NativeCallPtr call);
  void settle(NativeCallPtr call);
  void close(NativeCallPtr call);
  void room_grew();
  /// The connection has ended.
  void end();

 private:
  struct Entry;
  struct Taking;
  /// nullptr: no such session is open, and the call has ended.
  std::shared_ptr<Entry> find(NativeCall& call, std::uint32_t id);

  NativeSession& session_;
  std::unordered_map<std::uint32_t, std::shared_ptr<Entry>> entries_;
  std::set<std::uint32_t> starved_;  ///< their TAKE found no room for records, so they await READY
  std::size_t promised_bytes_ = 0;   ///< that the TAKEs under way may bring
};

}  // namespace sluice::broker
