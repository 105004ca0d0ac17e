#include "client/cli/groups/backlog_view.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>
#include <vector>

#include "client/cli/base/terminal.h"
#include "client/cli/base/topic_facts.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli {

bool is_worked_off(const Backlog& now, std::chrono::milliseconds horizon) {
  if (now.finished) return true;
  if (!now.is_queue || now.ready + now.running + now.uncommitted > 0) return false;
  return now.waiting > 0 && std::cmp_greater(now.next_due_in_ms, horizon.count());
}

bool is_at_rest(const Backlog& before, const Backlog& now) {
  return before.done == now.done && before.dead == now.dead && before.waiting == now.waiting;
}

std::string remaining_work_text(const Backlog& now) {
  std::vector<std::string> parts;
  const auto add = [&](std::uint64_t count, std::string_view thing, const std::string& rest = {}) {
    if (count > 0) parts.push_back(count_of(count, thing) + rest);
  };
  if (now.partitions == 0) parts.emplace_back("no topic");
  add(now.lag, "unprocessed record");
  add(now.stuck_partitions, "stuck partition");
  add(now.partitions_without_position, "partition", " without a position");
  add(now.ready, "ready job");
  add(now.running, "running job");
  add(now.waiting, "waiting job",
      fmt::format(" (the next is due in {})", age_text(static_cast<std::int64_t>(now.next_due_in_ms))));
  add(now.blocked, "blocked job");
  add(now.dead, "dead job");
  add(now.uncommitted, "record", " in or behind an open transaction");
  if (now.rebalancing) parts.emplace_back("a rebalance under way");
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string remaining_work_advice(const Backlog& now, std::string_view name) {
  const std::string word = visible(shell_word(name));
  if (now.finished && now.dead > 0) return fmt::format("`sluice queue peek {} --dead` shows the reasons", word);
  if (now.paused) return fmt::format("the queue is paused; `sluice queue resume {}` lets it go on", word);
  if (now.uncommitted > 0) return "`sluice transaction list` shows the open transactions";
  if (now.members == 0)
    return now.is_queue ? "the queue has no worker; start one" : "the group has no member; start one";
  if (now.partitions_without_position > 0)
    return "a member has to commit in each partition with records, also if it begins at the end; a slow one needs a "
           "longer --timeout";
  return fmt::format("`sluice {} describe {}` shows the cause; slow work needs a longer --timeout",
                     now.is_queue ? "queue" : "group", word);
}

}  // namespace sluice::cli
