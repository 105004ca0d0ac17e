// One thread's MeshApi. It checks a request, and passes it to the platform's thread. That thread signs one certificate
// in each turn, so neither records nor the readers of tables wait behind a crowd of renewals.
//
// Invariants: at most kMostWaiting requests wait there. A certificate is signed only after the node has caught up with
// the controller, and has checked the rights again. Owner: AccessService. Thread safety: its thread.
#pragma once

#include <deque>

#include "broker/service/access/mesh_ca_keeper.h"
#include "protocol/transport/net/mesh_certificates.h"

namespace sluice::broker {

class MeshService final : public MeshApi {
 public:
  static constexpr ServiceName kName = ServiceName::mesh;
  static constexpr std::size_t kMostWaiting = 1'024;
  /// A user gets so many certificates at once from a node, and another one after each kUserRefill.
  static constexpr std::uint32_t kUserBurst = 500;
  static constexpr Nanos kUserRefill = std::chrono::milliseconds(10);

  MeshService(ServiceContext& context, AccessApi& access, NodeAccess& node)
      : MeshApi(context.auth), context_(context), access_(access), node_(node) {
    context.offer(*this);
  }
  ~MeshService() { context_.clock.cancel(timer_); }
  MeshService(const MeshService&) = delete;
  MeshService& operator=(const MeshService&) = delete;

  void certify(const CallerPtr& caller, CertificateRequest request, Certified done) override;
  void rotate(const CallerPtr& caller, bool hurries, Done done) override;
  void catch_up(Done done) override;
  Millis certificate_lifetime() const override { return context_.options.mesh_certificate_lifetime; }

  /// The view of `_auth` has changed.
  void rows_changed();

 private:
  struct Order {
    CallerPtr caller;
    CertificateRequest request;
    Certified done;
  };
  /// Calls `work(service, answer)` on the platform's thread. The answer comes behind the rows that this thread lacks.
  template <class T, class Work>
  void on_platform(UniqueFunction<void(Result<T>)> done, Work work);
  Result<void> check(const Caller& caller, const CertificateRequest& request);
  // The rest belongs to the platform's thread.
  void accept(Order order);
  void sign_later();
  Result<MeshCertificate> sign(const Order& order);

  ServiceContext& context_;
  AccessApi& access_;
  NodeAccess& node_;
  MeshCaKeeper keeper_{context_, node_};
  std::map<std::string, LineBudget> budgets_;  ///< by user
  std::size_t catching_up_ = 0;                ///< orders that are not in `orders_` yet
  std::deque<Order> orders_;
  Clock::TimerId timer_ = 0;
  bool makes_first_ca_ = false;
  std::string signer_id_;
  MeshSigner signer_;
};

}  // namespace sluice::broker
