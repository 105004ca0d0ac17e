// The instances of one service, for all routes that lead there.
//
// Invariants: service().pick() does not block while is_ready(). Thread safety: the loop's thread. Owner: those routes.
#pragma once

#include <sluice/discovery.h>

#include <string>

#include "client/gateway/base/context.h"

namespace sluice::gateway {

class Backend {
 public:
  Backend(const Context& context, std::string name);

  const Service& service() const { return service_; }
  bool is_ready() const { return is_ready_; }
  /// A call has found no instance, or one with a refused address. The problem lasts for some seconds.
  void report(Problem problem);

  std::size_t calls_under_way = 0;

 private:
  void look();
  void report(const Error& failure) { following_.raise("the gateway can't call the service " + name_, failure); }

  const Context& context_;
  const std::string name_;
  Service service_;
  bool is_ready_ = false;
  ProblemSlot following_, calling_;
  web::Deadline next_look_, calls_work_;
  web::Lifetime life_;
};

}  // namespace sluice::gateway
