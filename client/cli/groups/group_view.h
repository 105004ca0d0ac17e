// A consumer group as a table and as JSON. Pure.
#pragma once

#include <sluice/admin.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sluice::cli {

/// The command line finds these facts about a partition itself.
struct GroupProgress {
  std::int64_t next_ms = -1;        ///< the time of the next record to process; -1 = unknown, or there is none
  std::optional<double> rate = {};  ///< processed records a second, since the last look
};
struct GroupView {
  std::string name;
  GroupDescription told;
  std::vector<GroupProgress> progress;  ///< of each of told.partitions
  std::int64_t now_ms = 0;
  std::optional<std::uint64_t> backlog = {};
};

/// The records behind a position; none if the group has no position, or the end is unknown.
std::optional<std::uint64_t> lag_of(const GroupPartition& partition);
/// The sum of all partitions; none if the lag of one is unknown, or if the group has no partition.
std::optional<std::uint64_t> lag_of(const GroupDescription& told);
/// `12,345`, or `?`
std::string lag_text(std::optional<std::uint64_t> lag);

/// A short name for each member, with the end of its id if others have the same name.
std::vector<std::string> member_names(const std::vector<GroupMember>& members);
/// Whether the member only keeps its place, without a connection.
bool is_absent(const GroupMember& member);

/// A fact that the lag does not show.
struct GroupNote {
  std::string word, text;
};
/// Readers always wait for some young transaction, so one needs `least_age_ms` for a note.
std::vector<GroupNote> notes_of(const GroupDescription& told, std::int64_t least_age_ms = 5'000);

std::string group_table(const GroupView& view, bool colour);
/// `indent` as for nlohmann's dump(): -1 is one line.
std::string group_json(const GroupView& view, int indent);

}  // namespace sluice::cli
