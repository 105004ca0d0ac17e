#include "broker/service/access/password_checks.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "protocol/sasl/scram.h"

namespace sluice::broker {
namespace {

/// It counts stretches of kMinScramIterations, which take about 2 ms each.
struct StretchBudget {
  Millis refill;
  int burst;
};
constexpr std::array<StretchBudget, 3> kStretchBudgets = {{{Millis(250), 20}, {Millis(50), 40}, {Millis(25), 60}}};
constexpr std::size_t kStretchSlots = 4096, kMostProvenPasswords = 100'000;

std::array<std::size_t, 3> stretch_slots(std::string_view host, std::string_view user) {
  const std::hash<std::string_view> hash;
  return {(hash(host) ^ hash(user)) % kStretchSlots, hash(host) % kStretchSlots, 0};
}

}  // namespace

bool PasswordChecks::is_proven(const std::string& mark) const {
  const std::lock_guard lock(mutex_);
  return proven_.contains(mark);
}

void PasswordChecks::note_proven(std::string mark) {
  const std::lock_guard lock(mutex_);
  if (proven_.size() == kMostProvenPasswords) proven_.clear();
  proven_.insert(std::move(mark));
}

bool PasswordChecks::may_stretch(std::string_view host, std::string_view user, SteadyTime now) const {
  const auto slots = stretch_slots(host, user);
  const std::lock_guard lock(mutex_);
  for (std::size_t nth = 0; nth < slots.size(); ++nth)
    if (const auto found = full_at_[nth].find(slots[nth]);
        found != full_at_[nth].end() && found->second - now >= kStretchBudgets[nth].refill * kStretchBudgets[nth].burst)
      return false;
  return true;
}

void PasswordChecks::note_wrong(std::string_view host, std::string_view user, std::uint32_t iterations,
                                SteadyTime now) {
  const auto slots = stretch_slots(host, user);
  const std::lock_guard lock(mutex_);
  for (std::size_t nth = 0; nth < slots.size(); ++nth) {
    SteadyTime& full_at = full_at_[nth][slots[nth]];
    full_at = std::max(full_at, now) + kStretchBudgets[nth].refill * iterations / sasl::kMinScramIterations;
  }
}

}  // namespace sluice::broker
