#include "client/gateway/visits/call_sorter.h"

#include <algorithm>
#include <functional>

#include "client/gateway/visits/refusal.h"

namespace sluice::gateway {
namespace {

constexpr std::size_t kRememberedCalls = 1'024, kRememberedProbers = 32;
/// Between two collections. Each further success costs only its count.
constexpr std::uint32_t kLearnedCalls = 16;
constexpr Nanos kLeastHang = Millis(900), kLeastOverdue = std::chrono::seconds(30);
constexpr int kTimesTheUsualWait = 4;

std::uint64_t hash_with(std::uint64_t hash, std::string_view text) {
  return hash * 0x100000001b3 + std::hash<std::string_view>()(text);
}

/// The method and the path without its ids: `/orders/17` and `/orders/5f3a` have one shape.
std::uint64_t shape_hash(const web::Head& request) {
  std::uint64_t hash = hash_with(1, request.method);
  for (std::string_view rest = request.path(); !rest.empty();) {
    const std::string_view segment = web::take_item(rest, '/');
    const bool is_id = segment.find_first_of("0123456789") != std::string_view::npos &&
                       segment.find_first_not_of("0123456789abcdefABCDEF-") == std::string_view::npos;
    hash = hash_with(hash, is_id ? "0" : segment);
  }
  return hash;
}

std::uint64_t with_credentials(std::uint64_t hash, const web::Head& request) {
  for (const char* const name : {"authorization", "x-api-key", "cookie"})
    hash = hash_with(hash, request.fields.get(name).value_or(""));
  return hash;
}

std::uint64_t habit_hash(const CallSorter::Call& call) {
  return with_credentials(hash_with(shape_hash(call.request), call.caller), call.request);
}

/// A caller whose login fails has no name, so only its credentials tell that it used to succeed.
std::uint64_t login_hash(const web::Head& request) { return with_credentials(3, request); }

/// A GET of the same URL should succeed for other callers, too.
std::uint64_t page_hash(const CallSorter::Call& call) {
  if (call.request.method != "GET") return habit_hash(call);
  return with_credentials(hash_with(2, call.request.target), call.request);
}

}  // namespace

void CallSorter::take(const Call& call, SteadyTime now) {
  if (call.status < 400) {
    if (call.request.method == "OPTIONS") return;  // a preflight succeeds before each failing call of a page
    results_.ends_well = true;
    if (++results_.good <= kLearnedCalls) learn(call);
  } else if (call.reason.empty() || call.reason == refusals::kServiceError.reason) {
    if (call.status < 500) return take_client_error(call, now);
    if (!is_provoked(call, now)) take_failure(std::to_string(call.status));
  } else if (call.reason == refusals::kLoginRequired.reason) {
    if (const std::uint64_t login = login_hash(call.request); login == login_hash({}) || !knows(login)) return;
    ++results_.missed;
    if (results_.failed == 0) results_.reason = call.reason;
  } else if (call.status == 499) {
    if (call.waited >= std::max(kLeastHang, kTimesTheUsualWait * usual_wait_))
      take_failure(std::string(refusals::kTimedOut.reason));
  } else if (call.status >= 500 && call.reason != refusals::kBadRoute.reason &&
             call.reason != refusals::kNoCertificate.reason) {  // these two have problems of their own
    if (call.reason != refusals::kBadAnswer.reason || !is_provoked(call, now)) take_failure(std::string(call.reason));
  }
}

void CallSorter::take_failure(std::string reason) {
  ++results_.failed;
  results_.ends_well = false;
  results_.reason = std::move(reason);
}

bool CallSorter::take_if_overdue(Nanos waited) {
  if (succeeded_.empty() || waited < std::max(kLeastOverdue, kTimesTheUsualWait * usual_wait_)) return false;
  ++results_.missed;
  results_.reason = refusals::kTimedOut.reason;
  return true;
}

void CallSorter::learn(const Call& call) {
  usual_wait_ = succeeded_.empty() ? call.waited : (3 * usual_wait_ + call.waited) / 4;
  succeeded_.resize(kRememberedCalls);
  for (const std::uint64_t hash :
       {shape_hash(call.request), page_hash(call), habit_hash(call), login_hash(call.request)})
    succeeded_[hash % kRememberedCalls] = static_cast<std::uint32_t>(hash >> 32);
}

bool CallSorter::knows(std::uint64_t hash) const {
  return !succeeded_.empty() && succeeded_[hash % kRememberedCalls] == hash >> 32;
}

void CallSorter::take_client_error(const Call& call, SteadyTime now) {
  constexpr int kOfALostPath[] = {401, 403, 404, 405, 410};
  if (std::ranges::count(kOfALostPath, call.status) == 0) return;
  if (knows(habit_hash(call)) || knows(page_hash(call))) {
    ++results_.missed;
    if (results_.failed == 0) results_.reason = std::to_string(call.status);
  } else if (!succeeded_.empty()) {
    const std::uint64_t caller = hash_with(0, call.caller);
    probing_until_.resize(kRememberedProbers);
    probing_until_[caller % kRememberedProbers] = {caller, now + std::chrono::seconds(30)};
  }
}

bool CallSorter::is_provoked(const Call& call, SteadyTime now) const {
  if (knows(shape_hash(call.request))) return false;
  if (call.status == 501 || call.status == 505) return true;
  if (probing_until_.empty()) return false;
  const std::uint64_t caller = hash_with(0, call.caller);
  const auto& [prober, until] = probing_until_[caller % kRememberedProbers];
  return prober == caller && now < until;
}

}  // namespace sluice::gateway
