// `sluice topic trim --damaged`: gives up the records that no replica can read any more.
#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>

#include "client/cli/base/output.h"
#include "client/cli/base/ranges.h"
#include "client/cli/queues/topic_queues.h"
#include "client/cli/topics/topic_trim.h"

namespace sluice::cli {
namespace {

using Losses = std::map<std::int32_t, std::vector<PartitionDamage::Lost>>;  ///< by partition

std::uint64_t offsets_in(PartitionDamage::Lost lost) { return static_cast<std::uint64_t>(lost.last - lost.first) + 1; }

std::uint64_t offsets_in(const Losses& losses) {
  std::uint64_t offsets = 0;
  for (const auto& [partition, ranges] : losses)
    for (const PartitionDamage::Lost lost : ranges) offsets += offsets_in(lost);
  return offsets;
}

class DamageTrim {
 public:
  DamageTrim(Session& session, const TrimOptions& given, Admin admin)
      : session_(session), given_(given), admin_(std::move(admin)) {}
  int run(std::optional<std::int64_t> before);

 private:
  int choose_partitions();
  int delete_before(std::int64_t offset);
  int find_losses(Losses& into);
  int report(const Losses& losses) const;
  int complain(std::int32_t partition, const Error& why) const {
    return session_.complain(fmt::format("cannot trim the damage of '{}' partition {}", given_.name, partition), why);
  }

  Session& session_;
  const TrimOptions& given_;
  const Admin admin_;
  std::vector<std::int32_t> partitions_;
  std::uint64_t spooled_jobs_ = 0;  ///< that the last find_losses() has found
};

int DamageTrim::choose_partitions() {
  const auto told = admin_.describe_topic(given_.name, session_.timeout()).get();
  if (!told) return session_.complain(fmt::format("cannot trim the topic '{}'", given_.name), told.error());
  for (std::int32_t partition = 0; partition < std::ssize(told->partitions); ++partition)
    if (given_.partition.value_or(partition) == partition) partitions_.push_back(partition);
  if (!partitions_.empty()) return kDone;
  return session_.complain(fmt::format("'{}' has no partition {}", given_.name, given_.partition.value_or(0)),
                           fmt::format("its partitions are 0 to {}", told->partitions.size() - 1));
}

/// A stopped partition does not tell its offsets, so the records can't be counted.
int DamageTrim::delete_before(std::int64_t offset) {
  const std::int32_t partition = partitions_.front();
  warn_of_unfinished_jobs(session_, admin_, given_.name, "those of the deleted records can be lost");
  if (!session_.may_destroy(given_.yes, fmt::format("Delete all records of '{}' partition {} before offset {}?",
                                                    given_.name, partition, offset)))
    return kFailed;
  const auto answers = admin_.delete_records({{{given_.name, partition}, offset}}, session_.timeout()).get();
  if (!answers) return complain(partition, answers.error());
  for (const RecordsDeleted& answer : *answers)
    if (answer.error) return complain(partition, *answer.error);
  return kDone;
}

/// Waits for the checks, repairs and trims that are under way.
int DamageTrim::find_losses(Losses& into) {
  const Interrupt interrupt;
  spooled_jobs_ = 0;
  for (const std::int32_t partition : partitions_) {
    const auto deadline = std::chrono::steady_clock::now() + session_.timeout();
    for (;;) {
      const auto damage = admin_.trim_damaged({given_.name, partition}, true, session_.timeout()).get();
      if (!damage) return complain(partition, damage.error());
      if (damage->state == PartitionDamage::State::needs_trim) {
        into[partition] = damage->lost;
        spooled_jobs_ += damage->spooled_jobs;
      }
      if (damage->state != PartitionDamage::State::healing) break;
      if (std::chrono::steady_clock::now() >= deadline)
        return session_.complain(
            fmt::format("the broker still checks or repairs '{}' partition {}", given_.name, partition),
            "it goes on by itself; run the command again, or with a longer --timeout");
      if (!interrupt.sleep(std::chrono::milliseconds(200))) return kInterrupted;
    }
  }
  return kDone;
}

int DamageTrim::report(const Losses& losses) const {
  nlohmann::ordered_json ranges = nlohmann::ordered_json::array();
  std::vector<std::vector<std::string>> rows;
  for (const auto& [partition, some] : losses)
    for (const PartitionDamage::Lost lost : some) {
      ranges.push_back({{"partition", partition}, {"first", lost.first}, {"last", lost.last}});
      rows.push_back({std::to_string(partition), std::to_string(lost.first), std::to_string(lost.last),
                      count_text(offsets_in(lost))});
    }
  if (given_.output == "json") {
    nlohmann::ordered_json all = {{"topic", given_.name},
                                  {"deleted", !given_.dry_run},
                                  {"offsets", offsets_in(losses)},
                                  {"lost", std::move(ranges)}};
    if (spooled_jobs_ != 0) all["spooled_jobs"] = spooled_jobs_;
    return session_.print(all.dump(2) + "\n");
  }
  if (!rows.empty())
    return session_.print(table({{"PARTITION", true}, {"FIRST", true}, {"LAST", true}, {"LOST OFFSETS", true}},
                                std::move(rows), session_.terminal.colour_out));
  session_.note(fmt::format(
      "the broker knows of no lost records in '{}'{}", given_.name,
      losses.empty() ? ""
                     : "; a trim rewrites the damaged files, and gives up the damaged jobs in the spools of queues"));
  return kDone;
}

int DamageTrim::run(std::optional<std::int64_t> before) {
  constexpr int kMostRounds = 64;  // an answer has only the first ranges
  if (const int wrong = choose_partitions(); wrong != kDone) return wrong;
  if (const int wrong = before ? delete_before(*before) : kDone; wrong != kDone) return wrong;
  Losses trimmed;
  for (int round = 0; round < kMostRounds; ++round) {
    Losses found;
    if (const int wrong = find_losses(found); wrong != kDone) return wrong;
    if (round == 0 && !found.empty())
      warn_of_unfinished_jobs(session_, admin_, given_.name, "the damaged ones count as lost");
    if (spooled_jobs_ != 0)
      session_.note(
          fmt::format("warning: the trim gives up {} in the spools of queues", count_of(spooled_jobs_, "job")));
    if (given_.dry_run || found.empty()) return report(given_.dry_run ? found : trimmed);
    const std::string what = offsets_in(found) == 0 ? "the damaged data" : count_of(offsets_in(found), "lost offset");
    if (!session_.may_destroy(given_.yes, fmt::format("Give up {} of '{}' for good?", what, given_.name)))
      return kFailed;
    for (const auto& [partition, ranges] : found) {
      const auto damage = admin_.trim_damaged({given_.name, partition}, false, session_.timeout()).get();
      if (!damage) return complain(partition, damage.error());
      // A new leader lists the ranges of an unfinished trim again.
      auto& all = trimmed[partition];
      for (const PartitionDamage::Lost lost : damage->lost)
        if (std::ranges::count(all, lost.first, &PartitionDamage::Lost::first) == 0) all.push_back(lost);
    }
  }
  return session_.complain(fmt::format("'{}' has more damage", given_.name),
                           "look at the disks, and run the command again");
}

}  // namespace

int trim_damaged(Session& session, const TrimOptions& given) {
  std::optional<std::int64_t> before;
  if (!given.before.empty()) {
    const auto place = parse_from(given.before, wall_ms());
    if (!place || place->at != From::At::offset || !given.partition || given.dry_run)
      return session.misused("with --damaged, --before needs an offset and --partition, and has no dry run",
                             "for example --damaged --partition 0 --before 5000");
    before = place->value;
  }
  auto client = session.connect();
  return client ? DamageTrim(session, given, client->admin()).run(before) : kFailed;
}

}  // namespace sluice::cli
