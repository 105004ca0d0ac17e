#include "client/gateway/nats/users.h"

#include <fmt/format.h>

#include "client/gateway/logins/caller.h"
#include "protocol/base/shell_word.h"

namespace sluice::gateway::nats {

void ByteRate::set(std::optional<double> bytes_per_s) {
  if (std::exchange(bytes_per_s_, bytes_per_s) != bytes_per_s) paid_until_ = SteadyTime(0);
}

void ByteRate::charge(std::size_t bytes, SteadyTime now) {
  constexpr double kLongestWaitS = 20;
  if (!bytes_per_s_) return;
  const std::chrono::duration<double> cost(
      std::min(static_cast<double>(bytes) / std::max(*bytes_per_s_, 1.0), kLongestWaitS));
  paid_until_ = std::max(paid_until_, now) + std::chrono::duration_cast<Nanos>(cost);
}

Nanos ByteRate::delay(SteadyTime now) const {
  const Nanos debt = paid_until_ - now - std::chrono::seconds(1);
  return debt <= Nanos(0) ? Nanos(0) : std::clamp<Nanos>(debt, Millis(1), Millis(200));
}

std::string User::lacks(std::string_view option, std::string_view name) const {
  return fmt::format("{} lacks a right. This grants it: sluice auth allow {} {}{}", principal, shell_word(principal),
                     option, name.empty() ? "" : " " + shell_word(std::string(name)));
}

UserPtr Users::get(std::string_view holder) {
  if (const auto known = by_holder_.find(holder); known != by_holder_.end()) return known->second;
  const auto user = std::make_shared<User>();
  user->holder = holder;
  user->principal = holder.empty() ? std::string(broker::kAnonymous)
                                   : std::string(broker::kUserPrefix).append(holder.substr(0, holder.find('\n')));
  user->id = holder.empty() ? 0 : id_of(user->principal);
  read_rows_of(*user);
  return by_holder_[user->holder] = user;
}

void Users::read_rows_of(User& user) const {
  user.access = user.holder.empty() ? view_.access_of(broker::Login()) : view_.access_of(user.holder);
  const broker::UserLimits limits =
      user.holder.empty() ? broker::UserLimits() : view_.limits_of(user.principal.substr(broker::kUserPrefix.size()));
  user.produced.set(limits.produce);
  user.fetched.set(limits.fetch);
  user.most_connections = limits.connections.value_or(INT64_MAX);
}

void Users::review() {
  for (const auto& [holder, user] : by_holder_) read_rows_of(*user);
}

void Users::forget_unused(SteadyTime now) {
  std::erase_if(by_holder_, [before = now - std::chrono::seconds(1)](const auto& one) {
    return one.second.use_count() == 1 &&
           one.second->produced.delay(before) + one.second->fetched.delay(before) == Nanos(0);
  });
}

}  // namespace sluice::gateway::nats
