#include "broker/service/access/node_access.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr Nanos kDenialLoggedEvery = std::chrono::minutes(1);

std::string unlogged_text(std::uint64_t count) {
  return count == 0 ? "" : fmt::format(" (and {} more that are not logged)", count);
}

}  // namespace

std::shared_ptr<UserBudget> NodeAccess::budget_of(const std::string& user) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<UserBudget>& budget = budgets_[user];
  if (!budget) budget = std::make_shared<UserBudget>();
  return budget;
}

std::shared_ptr<UserBudget> NodeAccess::budget_of_subject(const std::string& name) {
  const std::lock_guard lock(subjects_->mutex);
  std::weak_ptr<UserBudget>& known = subjects_->by_name[name];
  if (auto shared = known.lock()) return shared;
  std::shared_ptr<UserBudget> made(new UserBudget, [subjects = subjects_, name](const UserBudget* budget) {
    delete budget;
    const std::lock_guard last(subjects->mutex);
    // The subject may have logged in again meanwhile.
    if (const auto found = subjects->by_name.find(name); found != subjects->by_name.end() && found->second.expired())
      subjects->by_name.erase(found);
  });
  known = made;
  return made;
}

void NodeAccess::forget_user(std::string_view user) {
  const std::lock_guard lock(mutex_);
  if (const auto found = budgets_.find(user); found != budgets_.end()) budgets_.erase(found);
}

void NodeAccess::limit_changed(std::string_view user) {
  const std::lock_guard lock(mutex_);
  const auto [first, end] =
      user == kEveryName ? std::pair(budgets_.begin(), budgets_.end()) : budgets_.equal_range(user);
  for (auto at = first; at != end; ++at) at->second->forgive();
  if (user != kEveryName) return;
  std::vector<std::shared_ptr<UserBudget>> held;  // the last holder of a budget takes the lock, so this ends after it
  const std::lock_guard of_subjects(subjects_->mutex);
  for (const auto& [name, budget] : subjects_->by_name)
    if (held.emplace_back(budget.lock())) held.back()->forgive();
}

void NodeAccess::note_failed_login(std::string_view mechanism, std::string_view address, std::string_view reason,
                                   SteadyTime now) {
  std::unique_lock lock(mutex_);
  ++stats_.failed_logins[mechanism];
  const auto left_out = login_lines_.take(now);
  lock.unlock();
  if (left_out) log_warn("a login by {} from {} failed: {}{}", mechanism, address, reason, unlogged_text(*left_out));
}

void NodeAccess::note_denial(const Denial& denial, std::string_view address, const Clock& clock) {
  const std::string_view operation = operation_name(denial.right.operation);
  std::string key =
      fmt::format("{} {} {} {}", denial.principal, operation, resource_name(denial.right.resource), denial.name);
  std::unique_lock lock(mutex_);
  ++stats_.denials[operation];
  SeenDenial& seen = denials_.touch(std::move(key));
  seen.counted = {denial, seen.counted.count + 1, clock.wall().count()};
  if (seen.logged_at && clock.steady() - *seen.logged_at < kDenialLoggedEvery) return;
  const auto left_out = denial_lines_.take(clock.steady());
  if (!left_out) return;
  seen.logged_at = clock.steady();
  lock.unlock();
  log_warn("a request from {} is denied: {}{}", address, denial.error().message, unlogged_text(*left_out));
}

void NodeAccess::note_client(ExposedClient client, std::weak_ptr<const void> connection) {
  std::string key =
      fmt::format("{} {} {} {} {}", client.host, client.protocol, client.plaintext, client.principal, client.client_id);
  const std::lock_guard lock(mutex_);
  SeenClient& seen = clients_.touch(std::move(key));
  seen.client = std::move(client);
  if (seen.connection.expired()) seen.connection = std::move(connection);
}

void drop_guessed_denials(std::vector<CountedDenial>& denials) {
  const auto is_for = [](const CountedDenial& one, Operation operation) {
    return one.denial.right.resource == Resource::topic && one.denial.right.operation == operation;
  };
  std::map<std::pair<std::string, std::string>, std::int64_t> creations;
  for (const CountedDenial& one : denials)
    if (is_for(one, Operation::create)) creations[{one.denial.principal, one.denial.name}] = one.last_ms;
  std::erase_if(denials, [&](const CountedDenial& one) {
    const auto creation = creations.find({one.denial.principal, one.denial.name});
    return is_for(one, Operation::describe) && creation != creations.end() && creation->second >= one.last_ms;
  });
}

AccessReport NodeAccess::report(std::int64_t now_ms) const {
  const std::int64_t since_ms = now_ms - kRememberedFor.count();
  AccessReport report;
  const std::lock_guard lock(mutex_);
  for (const auto& [key, seen] : clients_.entries()) {
    const std::int64_t last_ms = seen.connection.expired() ? seen.client.last_ms : now_ms;
    if (last_ms >= since_ms) report.clients.emplace_back(seen.client).last_ms = last_ms;
  }
  std::ranges::sort(report.clients, std::greater<>(), &ExposedClient::last_ms);
  for (const auto& [key, seen] : denials_.entries())
    if (seen.counted.last_ms >= since_ms) report.denials.push_back(seen.counted);
  drop_guessed_denials(report.denials);
  return report;
}

void NodeAccess::note_mesh_certificate(bool is_signed) {
  const std::lock_guard lock(mutex_);
  ++(is_signed ? stats_.mesh_certificates : stats_.mesh_certificates_deferred);
}

AccessStats NodeAccess::stats() const {
  const std::lock_guard lock(mutex_);
  return stats_;
}

}  // namespace sluice::broker
