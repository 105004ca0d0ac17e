// The services of one native connection. SERVE, REPLY and UNSERVE become calls of its Responder,
// which in turn sends INVOKEs. handle_request() handles the connection's own REQUESTs.
// Invariants: an id stands for one service, from SERVE until UNSERVED or ERROR. No INVOKE is sent
// before SERVING or after UNSERVED. A NOTICE reports a REPLY that comes too late. Owner: NativeSession.
#pragma once

#include <cstdint>
#include <memory>
#include <unordered_map>

#include "broker/api/request_api.h"
#include "broker/native/call.h"

namespace sluice::broker {

class NativeSession;

class NativeServices final : public ResponderSink {
 public:
  explicit NativeServices(NativeSession& session) : session_(session) {}

  void serve(NativeCallPtr call);
  Result<void> unserve(const native::Frame& frame);
  /// Errors: malformed; the connection can't go on then.
  Result<void> reply(const native::Frame& frame);
  void end();
  std::size_t count() const { return services_.size(); }
  /// The number of INVOKEs that wait for their REPLY.
  std::size_t under_way() const { return responder_ ? responder_->under_way() : 0; }

  // ResponderSink
  Takes takes(std::size_t bytes) override;
  void invoke(Invocation invocation) override;
  void revoked(std::uint32_t service, const Error& why) override;
  const ServerStanding* standing(const std::string& service) const override;

 private:
  void serving(NativeCallPtr call, std::uint64_t serial, const Result<void>& result);

  NativeSession& session_;
  std::unique_ptr<Responder> responder_;
  std::unordered_map<std::uint32_t, std::uint64_t> services_;  ///< by id: the serial number of its SERVE
  std::uint64_t next_serial_ = 1;
};

}  // namespace sluice::broker
