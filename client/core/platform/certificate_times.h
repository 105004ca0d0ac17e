// When a certificate of the mesh is renewed, and when it ends. The times count from the request, on this machine's two
// clocks. So a wrong clock causes no flood of renewals, and a machine that has slept renews at once. Pure.
#pragma once

#include <algorithm>

#include "protocol/base/clock.h"

namespace sluice {

class CertificateTimes {
 public:
  struct Now {
    SteadyTime steady{0};
    WallTime wall{0};
  };

  /// A certificate that has ended.
  CertificateTimes() = default;
  /// It is renewed after a sixth of its life. `random` makes that up to a tenth earlier, which spreads a fleet.
  CertificateTimes(Now asked, Millis lifetime, std::uint64_t random)
      : asked_(asked),
        lifetime_(lifetime),
        renew_after_(lifetime / 6 - lifetime * static_cast<std::int64_t>(random % 100) / 6'000) {}

  /// 0: the renewal is due. After the wall clock was set back, peers may think that the certificate is not valid yet.
  Millis until_renewal(Now now) const {
    if (now.wall < asked_.wall - std::chrono::minutes(1)) return Millis(0);
    return std::max(renew_after_ - age(now), Millis(0));
  }
  /// 0: it has expired.
  Millis left(Now now) const { return std::max(lifetime_ - age(now), Millis(0)); }
  WallTime asked_at() const { return asked_.wall; }

 private:
  Millis age(Now now) const {
    return std::max<Millis>(std::chrono::duration_cast<Millis>(now.steady - asked_.steady), now.wall - asked_.wall);
  }

  Now asked_ = {};
  Millis lifetime_{0}, renew_after_{0};
};

}  // namespace sluice
