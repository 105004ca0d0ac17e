#include "client/cli/topics/topic_transactions.h"

#include <fmt/format.h>
#include <sluice/inspection.h>

#include <algorithm>
#include <span>
#include <vector>

#include "client/cli/base/ranges.h"
#include "protocol/base/plain_text.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostDescribedTransactions = 20;

/// Returns ` ('a', 'b')`, or nothing. It looks only at the oldest transactions.
std::string cut_transactions_text(const Session& session, const Admin& admin, const std::string& topic,
                                  const DeletedBelow& deleted) {
  const auto open = admin.list_transactions({}, session.timeout()).get();
  if (!open) return {};
  const auto is_cut = [&](const TransactionInfo::Partition& part) {
    const auto below = deleted.find(part.partition);
    return part.topic == topic && below != deleted.end() && part.first_offset >= 0 && part.first_offset < below->second;
  };
  std::string ids;
  for (const TransactionInfo& one :
       std::span(open->transactions).first(std::min(open->transactions.size(), kMostDescribedTransactions))) {
    const auto told = admin.describe_transaction(one.id, session.timeout()).get();
    if (!told) break;
    if (std::ranges::any_of(told->partitions, is_cut))
      ids += fmt::format("{}'{}'", ids.empty() ? "" : ", ", visible(one.id));
  }
  return ids.empty() ? ids : " (" + ids + ")";
}

}  // namespace

bool warn_of_open_transactions(const Session& session, const Admin& admin, const std::string& topic,
                               const DeletedBelow& deleted) {
  if (deleted.empty()) return false;
  std::vector<std::int32_t> partitions;
  for (const auto& [partition, below] : deleted) partitions.push_back(partition);
  const auto stable = ranges_of(admin, topic, partitions, session.timeout());
  if (!stable) session.note("cannot look for open transactions: " + visible(stable.error().message));
  if (!stable || std::ranges::none_of(*stable, [&](const auto& one) { return one.second.end < deleted.at(one.first); }))
    return false;
  session.note(fmt::format(
      "warning: an open transaction{} loses records in '{}', so readers get only a part of it if it commits; "
      "wait for it, or run `sluice transaction abort ID`",
      cut_transactions_text(session, admin, topic, deleted), topic));
  return true;
}

}  // namespace sluice::cli
