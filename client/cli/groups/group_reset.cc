// `sluice group reset`: sets the positions of a consumer group.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/ranges.h"
#include "client/cli/base/record_count.h"
#include "client/cli/groups/group_view.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

constexpr std::size_t kResetsAtOnce = 500;  ///< this many partitions with the longest names fit into one request
constexpr const char* kWhileItRuns = "name the partitions with --topic TOPIC:PARTITION, or stop the members first";

struct ResetOptions {
  std::string group, to, output = "table";
  std::vector<std::string> topics;
  std::optional<std::int64_t> shift_by;
  bool dry_run = false, execute = false;
  bool changes() const { return !dry_run || execute; }
};

/// The partitions of a topic to reset. None are named: all of them.
using Chosen = std::map<std::string, std::set<std::int32_t>>;

struct Move {
  TopicPartition partition;
  std::int64_t old_position = -1, position = 0;
};

/// Reads `orders`, `orders:3` and `orders:0,1`. Returns false if it is none of these.
bool choose(const std::string& text, Chosen& into) {
  const std::size_t colon = text.find(':');
  if (colon == 0 || text.empty()) return false;
  auto& partitions = into[text.substr(0, colon)];
  for (std::size_t at = colon; at != std::string::npos;) {
    const std::size_t end = text.find(',', ++at);
    const std::string number = text.substr(at, end == std::string::npos ? end : end - at);
    std::int32_t partition = -1;
    const auto read = std::from_chars(number.data(), number.data() + number.size(), partition);
    if (read.ec != std::errc() || read.ptr != number.data() + number.size() || partition < 0) return false;
    partitions.insert(partition);
    at = end;
  }
  return true;
}

class Resetting {
 public:
  Resetting(Session& session, const ResetOptions& given) : session_(session), given_(given) {}
  int run();

 private:
  int check_flags();
  int check_place();
  /// Whether the members of the partitions may lose their places.
  bool may_interrupt() const;
  void note_members() const;
  std::int64_t position_in(const std::string& topic, std::int32_t partition) const;
  Result<std::map<std::int32_t, std::int64_t>> new_positions(Client& client, const std::string& topic,
                                                             Ranges ranges) const;
  int find_moves(Client& client, const std::string& topic, const std::set<std::int32_t>& partitions);
  int set(const Admin& admin);
  std::optional<Error> missing_rights(const Admin& admin) const;
  int report() const;

  Session& session_;
  const ResetOptions& given_;
  const std::string attempt_ = fmt::format("cannot reset the group '{}'", given_.group);
  From to_;
  std::optional<std::int64_t> shift_;  ///< from the present position; it replaces `to_`
  bool names_partitions_ = true;       ///< the flags name each partition that moves
  Chosen chosen_;
  GroupDescription told_;
  std::vector<Move> moves_;
};

int Resetting::check_place() {
  constexpr const char* kPlaces = "for example --to end, --to @-2h, --to +1, or an offset with --topic";
  shift_ = given_.shift_by;
  if (shift_)
    return given_.to.empty() ? kDone : session_.misused("--to and --shift-by exclude each other", "leave one out");
  if (given_.to.starts_with('+')) {
    const auto count = parse_from(std::string_view(given_.to).substr(1), 0);
    if (!count || count->at != From::At::offset)
      return session_.misused(fmt::format("'{}' is no number of records to skip", given_.to), kPlaces);
    shift_ = count->value;
    return kDone;
  }
  if (given_.to.empty()) return session_.misused("--to is missing: it says where the group goes on", kPlaces);
  const auto to = parse_from(given_.to, wall_ms());
  if (!to) return session_.misused(to.error().message, kPlaces);
  to_ = *to;
  return kDone;
}

int Resetting::check_flags() {
  if (const int wrong = check_place(); wrong != kDone) return wrong;
  for (const std::string& text : given_.topics)
    if (!choose(text, chosen_))
      return session_.misused(fmt::format("--topic takes TOPIC or TOPIC:PARTITION, not '{}'", text),
                              "for example --topic orders, or --topic orders:0,1");
  if (to_.at == From::At::offset && chosen_.empty())
    return session_.misused("an offset needs --topic, since it means another record in each topic",
                            "for example --topic orders:0 --to " + given_.to);
  return kDone;
}

/// -1: the group has none there.
std::int64_t Resetting::position_in(const std::string& topic, std::int32_t partition) const {
  for (const GroupPartition& known : told_.partitions)
    if (known.partition.partition == partition && known.partition.topic == topic) return known.position;
  return -1;
}

Result<std::map<std::int32_t, std::int64_t>> Resetting::new_positions(Client& client, const std::string& topic,
                                                                      Ranges ranges) const {
  if (!shift_ && to_.at != From::At::before_end)
    return places_in(client.admin(), topic, ranges, to_, session_.timeout());
  WantedRecords wanted{.topic = topic, .count = to_.value, .timeout = session_.timeout()};
  if (shift_) {
    wanted.count = std::abs(std::max<std::int64_t>(*shift_, -INT64_MAX));
    wanted.from_start = *shift_ > 0;
    for (auto& [partition, range] : ranges)
      (wanted.from_start ? range.start : range.end) = std::clamp(position_in(topic, partition), range.start, range.end);
  }
  return counted_places(client, wanted, ranges);
}

int Resetting::find_moves(Client& client, const std::string& topic, const std::set<std::int32_t>& partitions) {
  const Admin admin = client.admin();
  const auto found = admin.list_topics({topic}, session_.timeout()).get();
  if (!found) return session_.complain(attempt_, found.error());
  if (found->size() != 1 || found->front().name != topic)
    return session_.misused(fmt::format("'{}' is a pattern, and --topic takes names", topic),
                            "name each topic with a --topic of its own");
  const auto count = static_cast<std::int32_t>(found->front().partitions.size());
  std::vector<std::int32_t> wanted(partitions.begin(), partitions.end());
  if (!wanted.empty() && wanted.back() >= count)
    return session_.complain(fmt::format("'{}' has no partition {}", topic, wanted.back()),
                             fmt::format("its partitions are 0 to {}", count - 1));
  for (std::int32_t partition = 0; partitions.empty() && partition < count; ++partition) wanted.push_back(partition);
  if (given_.topics.empty() && wanted.size() < static_cast<std::size_t>(count))
    session_.note(fmt::format("partitions without a position are left out; --topic {} sets all", topic));
  const bool is_named =
      given_.topics.empty() ? shift_ && told_.partitions.size() == 1 : !partitions.empty() || count == 1;
  names_partitions_ &= is_named;
  const auto ranges = ranges_of(admin, topic, wanted, session_.timeout());
  if (!ranges) return session_.complain(attempt_, ranges.error());
  const auto places = new_positions(client, topic, *ranges);
  if (!places) return session_.complain(attempt_, places.error());
  for (const auto& [partition, range] : *ranges) {
    const std::int64_t place = places->at(partition);
    if (place > range.end)
      return session_.complain(fmt::format("offset {} is behind the end of '{}' partition {}, which is {}", place,
                                           topic, partition, range.end),
                               fmt::format("choose the partitions with --topic {}:PARTITION, or use --to end", topic));
    Move move{{topic, partition}, position_in(topic, partition), std::max(place, range.start)};
    // Its consumer may have begun at the end, so a count from the start could repeat the whole partition.
    if (shift_ && move.old_position < 0 && !is_named) {
      if (range.end > range.start)
        session_.note(fmt::format("{0}:{1} has no position, and is left out; --topic {0}:{1} counts from its start",
                                  topic, partition));
      continue;
    }
    moves_.push_back(std::move(move));
  }
  return kDone;
}

bool Resetting::may_interrupt() const {
  return names_partitions_ || (!told_.members.empty() && std::ranges::all_of(told_.members, is_absent));
}

void Resetting::note_members() const {
  if (told_.members.empty()) return;
  if (!may_interrupt())
    return session_.note(fmt::format("the group runs, so this reset would be refused: {}", kWhileItRuns));
  std::set<std::pair<std::string, std::int32_t>> moved;
  for (const Move& move : moves_) moved.emplace(move.partition.topic, move.partition.partition);
  std::set<std::size_t> readers;
  for (const GroupPartition& one : told_.partitions)
    if (one.member && moved.contains({one.partition.topic, one.partition.partition})) readers.insert(*one.member);
  const std::vector<std::string> names = member_names(told_.members);
  for (const std::size_t reader : readers)
    session_.note(
        fmt::format("the member '{}' {} to join again; the group repeats the records that it has not committed",
                    names[reader], given_.changes() ? "has" : "would have"));
}

/// A broker of an earlier release can't tell. It refuses the reset itself.
std::optional<Error> Resetting::missing_rights(const Admin& admin) const {
  std::vector<std::string> topics;
  for (const auto& [topic, partitions] : chosen_)
    if (topics.size() < kResetsAtOnce) topics.push_back(topic);
  const auto allowed = admin.check_group_rights(given_.group, topics, session_.timeout()).get();
  if (allowed || allowed.error().code != ErrorCode::unauthorized) return std::nullopt;
  return allowed.error();
}

int Resetting::set(const Admin& admin) {
  std::vector<GroupPosition> positions;
  for (const Move& move : moves_) positions.push_back({move.partition, move.position});
  for (std::size_t at = 0; at < positions.size(); at += kResetsAtOnce) {
    const auto from = positions.begin() + static_cast<std::ptrdiff_t>(at);
    const auto size = static_cast<std::ptrdiff_t>(std::min(kResetsAtOnce, positions.size() - at));
    // Brokers of earlier releases know only the first call.
    auto done = admin.set_group_positions(given_.group, {from, from + size}, session_.timeout()).get();
    if (!done && done.error().code == ErrorCode::group_not_empty && may_interrupt())
      done = admin.move_group_positions(given_.group, {from, from + size}, session_.timeout()).get();
    if (!done) return session_.complain(at == 0 ? attempt_ : attempt_ + " further; some are done", done.error());
  }
  return kDone;
}

int Resetting::report() const {
  const auto known = [](std::int64_t offset) { return offset < 0 ? ordered_json(nullptr) : ordered_json(offset); };
  if (given_.output == "json") {
    ordered_json partitions = ordered_json::array();
    for (const Move& move : moves_)
      partitions.push_back({{"topic", move.partition.topic},
                            {"partition", move.partition.partition},
                            {"old_position", known(move.old_position)},
                            {"position", move.position}});
    const ordered_json all = {
        {"group", given_.group}, {"reset", given_.changes()}, {"partitions", std::move(partitions)}};
    return session_.print(all.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n");
  }
  std::vector<std::vector<std::string>> rows;
  for (const Move& move : moves_)
    rows.push_back({move.partition.topic, std::to_string(move.partition.partition),
                    move.old_position < 0 ? "-" : std::to_string(move.old_position), std::to_string(move.position)});
  return session_.print(table({{"TOPIC"}, {"PARTITION", true}, {"OLD POSITION", true}, {"NEW POSITION", true}},
                              std::move(rows), session_.terminal.colour_out));
}

int Resetting::run() {
  if (const int wrong = check_flags(); wrong != kDone) return wrong;
  auto client = session_.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  auto told = admin.describe_group(given_.group, session_.timeout()).get();
  if (!told && told.error().code == ErrorCode::unauthorized)
    return session_.complain(attempt_, missing_rights(admin).value_or(told.error()));
  // A group may get positions before its first member comes.
  if (!told && (told.error().code != ErrorCode::unknown_group || chosen_.empty()))
    return session_.complain(attempt_, told.error());
  const bool is_new = !told;
  if (told) told_ = std::move(*told);
  names_partitions_ = !chosen_.empty() || !told_.partitions.empty();
  if (chosen_.empty())
    for (const GroupPartition& partition : told_.partitions)
      chosen_[partition.partition.topic].insert(partition.partition.partition);
  const std::optional<Error> missing = missing_rights(admin);
  if (missing && given_.changes()) return session_.complain(attempt_, *missing);
  for (const auto& [topic, partitions] : chosen_)
    if (const int wrong = find_moves(*client, topic, partitions); wrong != kDone) return wrong;
  if (given_.changes() && !told_.members.empty() && !may_interrupt())
    return session_.complain(ErrorCode::group_not_empty,
                             fmt::format("{}: it has {}", attempt_, count_of(told_.members.size(), "member")),
                             kWhileItRuns);
  if (given_.changes())
    if (const int wrong = set(admin); wrong != kDone) return wrong;
  const int told_so = report();
  note_members();
  if (missing) session_.note("this reset would be refused: " + missing->message);
  if (!given_.changes())
    session_.note("nothing was changed in this dry run; add --execute to set these positions");
  else if (is_new)
    session_.note(fmt::format("'{}' is a new group", visible(given_.group)));
  return told_so;
}

}  // namespace

Command group_reset_verb(Session& session) {
  auto given = std::make_shared<ResetOptions>();
  Command verb;
  verb.name = "reset";
  verb.also = {"seek"};
  verb.summary = "set where a group goes on";
  verb.details = {
      "Without --topic, it is for all partitions where the group has a position. The old and the new positions are "
      "shown.",
      "While the group runs, name each partition: --topic orders:3. Its member then joins again, and goes on from the "
      "new position. In its other partitions, the group repeats the records that it has not committed.",
      "json is {\"group\", \"reset\", \"partitions\": [{\"topic\", \"partition\", \"old_position\", \"position\"}]}. "
      "\"reset\" is false with --dry-run."};
  verb.arguments = {group_argument("its name", &given->group)};
  verb.flags = {
      known_as(
          "--to-offset",
          {"--to", "WHERE",
           "start, end, @TIME as for `sluice consume`, +N to skip N records, -N for the last N records, or an offset",
           &given->to}),
      {"--shift-by", "N", "move by N records from the present position; -N goes back", &given->shift_by},
      known_as("-t,--topics", {"--topic",
                               "TOPIC[:PARTITION]",
                               "only this topic or partition, as often as needed",
                               &given->topics,
                               {},
                               Completes::topics}),
      {"--dry-run", "", "only show what would change", &given->dry_run},
      {"--execute", "", "change it, although --dry-run is there: Kafka's --reset-offsets means that flag, too",
       &given->execute},
      output_flag(given->output)};
  verb.aliases = {{"--to-earliest", "--to start"}, {"--to-latest", "--to end"}, {"--all-topics", ""}};
  verb.foreign = {{"--to-datetime", "--to @2026-11-24T12:00 goes to a time"},
                  {"--by-duration", "--to @-2h goes back by two hours"},
                  {"--to-current", "the positions stay as they are without a reset"},
                  {"--to-group", "`sluice group describe GROUP` shows the other group's positions for --to"}};
  verb.examples = {
      {"sluice group reset billing --to @-2h --dry-run", "where the group was to go on two hours ago"},
      {"sluice group reset billing --topic orders --to start", "process the whole topic again"},
      {"sluice group reset billing --topic orders:3 --to +1", "skip one record, also while the group runs"},
      {"sluice group reset billing --topic orders:3 --to 1729", "skip to one record"}};
  verb.run = [given, &session] { return Resetting(session, *given).run(); };
  return verb;
}

}  // namespace sluice::cli
