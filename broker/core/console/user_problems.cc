#include "broker/core/console/user_problems.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "broker/core/access/rows.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {
namespace {

struct LimitWords {
  const char* code;
  AmountLimit limit;
  std::string_view things, refused, remedy;
  std::string (*amount)(std::uint64_t) = [](std::uint64_t count) { return std::to_string(count); };
};

/// The subject of an outside issuer has only the default limits.
std::string limit_command(const std::string& user, const AmountLimit& limit) {
  const bool is_subject = user.find(':') != std::string::npos;
  return fmt::format("`sluice auth limit {} --{} N`", shell_word(is_subject ? kEveryName : std::string_view(user)),
                     limit.word);
}

void add_fullest_user(const std::vector<UserAmount>& users, const LimitWords& words, std::vector<Problem>& problems) {
  const auto fullness = [](const UserAmount& one) {
    return one.limit == 0 ? 0 : static_cast<double>(one.used) / static_cast<double>(one.limit);
  };
  const auto count = std::ranges::count_if(users, [&](const UserAmount& one) { return fullness(one) >= 0.9; });
  if (count == 0) return;
  const UserAmount& first = *std::ranges::max_element(users, {}, fullness);
  const bool is_reached = std::cmp_greater_equal(first.used, first.limit);
  std::string text = fmt::format("user '{}' has {} of its {} {}", first.user, words.amount(first.used),
                                 words.amount(static_cast<std::uint64_t>(first.limit)), words.things);
  if (is_reached) text += fmt::format(", so {} are refused", words.refused);
  if (count > 1) text += fmt::format(". {} users are at or near this limit", count);
  problems.push_back(
      {words.code, is_reached ? Problem::Severity::warning : Problem::Severity::notice, std::move(text),
       fmt::format("{}, or raise the limit with {}", words.remedy, limit_command(first.user, words.limit))});
}

}  // namespace

std::vector<Problem> problems_of_users(const UserAmounts& users) {
  std::vector<Problem> problems;
  add_fullest_user(users.connections,
                   {"user_connections_used_up", kLimitOfConnections, "connections", "its logins",
                    "find its programs with `sluice client list`"},
                   problems);
  add_fullest_user(
      users.partitions,
      {"user_partitions_used_up", kLimitOfPartitions, "partitions", "its new topics", "delete some of its topics"},
      problems);
  add_fullest_user(users.stored_bytes,
                   {"user_storage_used_up", kLimitOfStorage, "of storage", "its records",
                    "delete topics or old records (`sluice topic delete`, `sluice topic trim`)",
                    [](std::uint64_t bytes) { return size_text(bytes); }},
                   problems);
  return problems;
}

void name_most_connected(const UserAmounts& users, Problem& problem) {
  if (users.connections.empty()) return;
  const UserAmount& first = *std::ranges::max_element(users.connections, {}, &UserAmount::used);
  if (first.user.empty()) {
    problem.text += fmt::format(" unless their user holds few. Clients without a login have the most: {}", first.used);
    return;
  }
  problem.text += fmt::format(" unless their user holds few. User '{}' has the most: {}", first.user, first.used);
  problem.advice = fmt::format("`sluice client list` shows its programs, and {} bounds it. If all are needed, {}",
                               limit_command(first.user, kLimitOfConnections), problem.advice);
}

}  // namespace sluice::broker
