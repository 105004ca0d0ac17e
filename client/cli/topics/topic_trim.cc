// `sluice topic trim`: deletes the oldest records of a topic, up to an offset or a time.
#include "client/cli/topics/topic_trim.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/output.h"
#include "client/cli/base/ranges.h"
#include "client/cli/base/record_count.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/objects/bucket_facts.h"
#include "client/cli/queues/topic_queues.h"
#include "client/cli/topics/topic_transactions.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

constexpr std::size_t kPartitionsAtOnce = 500;  ///< this many partitions with the longest names fit into one request

/// The records to delete of a partition: from `start` to just before `new_start`.
struct Piece {
  std::int32_t partition = 0;
  std::int64_t start = 0, new_start = 0;
  std::uint64_t records() const { return static_cast<std::uint64_t>(new_start - start); }
};
using Pieces = std::vector<Piece>;

std::uint64_t records_of(const Pieces& pieces) {
  std::uint64_t records = 0;
  for (const Piece& piece : pieces) records += piece.records();
  return records;
}

class Trimming {
 public:
  Trimming(Session& session, const TrimOptions& given) : session_(session), given_(given) {}
  int run();

 private:
  Result<std::map<std::int32_t, std::int64_t>> new_starts(Client& client, const Ranges& ranges, From before) const;
  int find_pieces(Client& client, From before);
  int remove(const Admin& admin);
  int report(bool done) const;

  Session& session_;
  const TrimOptions& given_;
  const std::string attempt_ = fmt::format("cannot trim the topic '{}'", given_.name);
  Pieces pieces_;      ///< one for each requested partition
  std::string bound_;  ///< the words before a count of records
};

/// `ranges` include open transactions. Their records count for a time, but are not among the last N yet.
Result<std::map<std::int32_t, std::int64_t>> Trimming::new_starts(Client& client, const Ranges& ranges,
                                                                  From before) const {
  if (before.at != From::At::before_end)
    return places_in(client.admin(), given_.name, ranges, before, session_.timeout(), true);
  std::vector<std::int32_t> partitions;
  for (const auto& [partition, range] : ranges) partitions.push_back(partition);
  const auto readable = ranges_of(client.admin(), given_.name, partitions, session_.timeout());
  if (!readable) return readable.error();
  return counted_places(client, {.topic = given_.name, .count = before.value, .timeout = session_.timeout()},
                        *readable);
}

int Trimming::find_pieces(Client& client, From before) {
  auto told = client.admin().describe_topic(given_.name, session_.timeout()).get();
  if (!told) return session_.complain(attempt_, told.error());
  // The broker refuses this, too. But it advises a policy that would delete the files.
  if (suits_bucket(told->topic))
    return session_.complain(bucket_risk(told->topic),
                             "remove objects or images; `sluice bucket describe` shows the garbage");
  const auto count = static_cast<std::int64_t>(told->partitions.size());
  if (given_.partition && (*given_.partition < 0 || *given_.partition >= count))
    return session_.complain(fmt::format("'{}' has no partition {}", given_.name, *given_.partition),
                             fmt::format("its partitions are 0 to {}", count - 1));
  Ranges ranges;
  for (std::int32_t partition = 0; partition < count; ++partition) {
    if (given_.partition && *given_.partition != partition) continue;
    const PartitionDescription& one = told->partitions[static_cast<std::size_t>(partition)];
    if (one.error) return session_.complain(attempt_, *one.error);
    if (before.at == From::At::offset && before.value > one.end_offset)
      return session_.complain(fmt::format("offset {} is behind the end of '{}' partition {}, which is {}",
                                           before.value, given_.name, partition, one.end_offset),
                               "choose one with --partition, or delete all records with --before end; `sluice topic "
                               "describe TOPIC` shows the offsets");
    ranges[partition] = {one.start_offset, one.end_offset};
  }
  bound_ = at_most_if(has_gaps(*told));
  const auto places = new_starts(client, ranges, before);
  if (!places) return session_.complain(attempt_, places.error());
  for (const auto& [partition, range] : ranges)
    pieces_.push_back({partition, range.start, std::clamp(places->at(partition), range.start, range.end)});
  if (retention_of(*told).compacts && records_of(pieces_) != 0)
    session_.note(
        fmt::format("warning: '{}' is compacted, and a trim also deletes the current values of keys", given_.name));
  return kDone;
}

int Trimming::remove(const Admin& admin) {
  std::vector<DeleteBefore> parts;
  for (const Piece& piece : pieces_)
    if (piece.records() != 0) parts.push_back({{given_.name, piece.partition}, piece.new_start});
  for (std::size_t at = 0; at < parts.size(); at += kPartitionsAtOnce) {
    const auto from = parts.begin() + static_cast<std::ptrdiff_t>(at);
    const auto size = static_cast<std::ptrdiff_t>(std::min(kPartitionsAtOnce, parts.size() - at));
    auto answers = admin.delete_records({from, from + size}, session_.timeout()).get();
    if (!answers) return session_.complain(attempt_, answers.error());
    for (const RecordsDeleted& answer : *answers)
      if (answer.error)
        return session_.complain(
            fmt::format("cannot trim '{}' partition {}; others may be done", given_.name, answer.partition.partition),
            *answer.error);
  }
  return kDone;
}

int Trimming::report(bool done) const {
  if (given_.output == "json") {
    ordered_json partitions = ordered_json::array();
    for (const Piece& piece : pieces_)
      partitions.push_back({{"partition", piece.partition},
                            {"start", piece.start},
                            {"new_start", piece.new_start},
                            {"records", piece.records()}});
    ordered_json all = {{"topic", given_.name},
                        {"deleted", done},
                        {"records", records_of(pieces_)},
                        {"partitions", std::move(partitions)}};
    if (!bound_.empty()) all["has_gaps"] = true;
    return session_.print(all.dump(2) + "\n");
  }
  if (!given_.dry_run) {
    if (session_.terminal.err)
      session_.note(fmt::format("{} of '{}' {} deleted", bound_ + count_of(records_of(pieces_), "record"), given_.name,
                                records_of(pieces_) == 1 ? "is" : "are"));
    return kDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const Piece& piece : pieces_)
    rows.push_back({std::to_string(piece.partition), std::to_string(piece.start), std::to_string(piece.new_start),
                    (piece.records() == 0 ? "" : bound_) + count_text(piece.records())});
  return session_.print(table({{"PARTITION", true}, {"START", true}, {"NEW START", true}, {"RECORDS TO DELETE", true}},
                              std::move(rows), session_.terminal.colour_out));
}

int Trimming::run() {
  if (given_.before.empty())
    return session_.misused("--before is missing: it says which records go", "for example --before @-7d, or an offset");
  const auto before = parse_from(given_.before, wall_ms());
  if (!before) return session_.misused(before.error().message, "for example --before @-7d, or an offset");
  auto client = session_.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  if (const int wrong = find_pieces(*client, *before); wrong != kDone) return wrong;
  const std::uint64_t records = records_of(pieces_);
  DeletedBelow deleted;
  for (const Piece& piece : pieces_)
    if (piece.records() != 0) deleted[piece.partition] = piece.new_start;
  const bool has_transaction = warn_of_open_transactions(session_, admin, given_.name, deleted);
  if (records != 0)
    warn_of_unfinished_jobs(session_, admin, given_.name, "those of the deleted records can be lost", has_transaction);
  if (given_.dry_run) return report(false);
  if (records != 0) {
    const std::string question =
        fmt::format("Delete {} of '{}'{}?", bound_ + count_of(records, "record"), given_.name,
                    before->at == From::At::time ? fmt::format(" from before {}", moment_text(before->value)) : "");
    if (!session_.may_destroy(given_.yes, question)) return kFailed;
    if (const int wrong = remove(admin); wrong != kDone) return wrong;
  }
  return report(true);
}

}  // namespace

Command topic_trim_verb(Session& session) {
  auto given = std::make_shared<TrimOptions>();
  Command verb;
  verb.name = "trim";
  verb.also = {"trim-prefix", "purge"};
  verb.summary = "delete a topic's oldest records, up to an offset or a time";
  verb.details = {
      "With a time, a partition loses everything before its first record of that time or later. The records that are "
      "left keep their offsets.",
      "The broker frees disk space by whole segments. The last segment of a partition, of up to 1 GiB by default, is "
      "freed once all of its records are deleted, as with --before end. On a full disk, the broker also frees the "
      "trimmed part of a segment if the rest fits the free space.",
      "json is {\"topic\", \"deleted\", \"records\", \"partitions\": [{\"partition\", \"start\", \"new_start\", "
      "\"records\"}]}. \"deleted\" is false with --dry-run.",
      "--damaged gives up the records that damage has taken from all replicas, so that their partition is served "
      "again. "
      "Its json is {\"topic\", \"deleted\", \"offsets\", \"lost\": [{\"partition\", \"first\", \"last\"}]}."};
  verb.arguments = {topic_argument("its name", &given->name)};
  Flag output = output_flag(given->output);
  output.also = "--format";  // -o is rpk's --offset here
  verb.flags = {
      known_as("--offset,-o",
               {"--before", "WHERE",
                "the first record to keep: an offset, @TIME as for `sluice consume`, -N to keep the last N of "
                "each partition, or end to delete all",
                &given->before}),
      known_as("-p,--partitions", {"--partition", "N", "this one alone [all]", &given->partition}),
      {"--damaged", "", "give up the records that no replica can read", &given->damaged},
      {"--dry-run", "", "only show what would be deleted", &given->dry_run},
      known_as("-y,--no-confirm", {"--yes", "", "do not ask", &given->yes}),
      std::move(output)};
  verb.examples = {{"sluice topic trim orders --before @-7d", "delete what is older than a week; asks first"},
                   {"sluice topic trim orders --before 5000 --partition 0 --yes", "keep offset 5000 and what follows"},
                   {"sluice topic trim orders --before end --dry-run", "how many records there are to delete"}};
  verb.run = [given, &session] {
    return given->damaged ? trim_damaged(session, *given) : Trimming(session, *given).run();
  };
  return verb;
}

}  // namespace sluice::cli
