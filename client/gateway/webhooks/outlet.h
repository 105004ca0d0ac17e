// The way out that all webhooks share: the CAs, the guard of addresses, and the memory for records.
//
// Invariants: each post goes to an address that has passed check_receiver(), unless the operator trusts a proxy.
// Thread safety: the loop's thread. Owner: Webhooks.
#pragma once

#include <map>
#include <set>

#include "client/gateway/base/context.h"
#include "client/gateway/targets/budget.h"
#include "protocol/transport/web/fetch.h"

namespace sluice::gateway {

class Outlet {
 public:
  explicit Outlet(const Context& context);

  /// Learns the brokers' addresses, and reads the CAs for https. `done` may run inside this call.
  void prepare(const web::Url& url, std::function<void(const Result<void>&)> done);
  /// Only after prepare(). The answer has no body.
  web::FetchHandle post(const web::Url& url, web::Fields fields, std::string_view body, web::FetchDone done);
  /// Returns the memory for a record, if there is room. A small record needs none, so large ones can't hold it up.
  std::optional<Budget::Share> reserve(std::size_t bytes) const;

 private:
  void look_up(const ClusterInfo& cluster, std::function<void(const Result<void>&)> done);
  base::Result<void> check(bool https, const web::IpAddress& address);

  const Context& context_;
  std::shared_ptr<const broker::TlsClient> tls_;
  std::map<std::int32_t, std::vector<std::string>> brokers_;  ///< the last known addresses, by node
  SteadyTime brokers_fresh_until_{0};
  std::set<web::IpAddress> passed_;  ///< for https, since `brokers_` was renewed. A check takes system calls
  Budget memory_;
  Lifetime life_;
};

}  // namespace sluice::gateway
