// `sluice tail`: shows new records of topics, by name or pattern, as they arrive, for people who watch.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>

#include "client/cli/base/moment.h"
#include "client/cli/base/ranges.h"
#include "client/cli/records/read_flags.h"
#include "client/cli/records/reading.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

/// The value of --format while it is not given. No argument can contain this byte.
constexpr std::string_view kForPeople("\0", 1);

struct TailOptions : ReadFlags {
  std::vector<std::string> patterns;
};

bool is_pattern(const std::string& text) { return text.find_first_of("*>") != std::string::npos; }

/// `2026-11-24T12:00:00.000Z orders[0]@17 key value`. On a terminal, control characters are escaped.
void write_for_people(const Record& record, const Terminal& terminal, std::string& into) {
  const auto bytes = [&](std::string_view text) { return terminal.out ? visible(text) : std::string(text); };
  const bool colour = terminal.colour_out;
  into += fmt::format("{}{}{} {}{}{}[{}]@{}", colour ? "\x1b[2m" : "", moment_text(record.timestamp_ms),
                      colour ? "\x1b[0m" : "", colour ? "\x1b[36m" : "", record.topic, colour ? "\x1b[0m" : "",
                      record.partition, record.offset);
  if (record.key) into += fmt::format(" {}{}{}", colour ? "\x1b[33m" : "", bytes(*record.key), colour ? "\x1b[0m" : "");
  into += ' ';
  into += record.value ? bytes(*record.value) : "(no value)";
  into += '\n';
}

/// Ends the reading for --until. When that time has come, each partition is read up to its first later record.
class TailEnd {
 public:
  TailEnd(const Session& session, Admin admin, std::int64_t end_ms, bool uncommitted)
      : session_(session), admin_(std::move(admin)), end_ms_(end_ms), uncommitted_(uncommitted) {}

  /// Call it after each turn, with its batch or null.
  bool is_reached(Reading& reading, const Batch* batch) {
    if (wall_ms() < end_ms_) return false;
    const bool is_first = !std::exchange(knows_ends_, true);
    if (is_first)
      if (const auto found = find_ends(reading); !found) reading.fail(found.error());
    if (is_first || batch == nullptr) {
      keep_unread(reading);
    } else if (const auto extent = batch->extent()) {
      const Partition partition(extent->topic, extent->partition);
      if (is_read(partition, extent->to)) {
        ends_.erase(partition);
        reading.leave({partition.first, partition.second});  // its later records would hold up the others
      }
    }
    return ends_.empty();
  }

 private:
  using Partition = std::pair<std::string, std::int32_t>;

  bool is_read(const Partition& partition, std::int64_t position) const {
    const auto end = ends_.find(partition);
    return end == ends_.end() || position >= end->second;
  }
  /// This also forgets the partitions of deleted topics.
  void keep_unread(const Reading& reading) {
    std::map<Partition, std::int64_t> unread;
    for (const PartitionPosition& one : reading.positions())
      if (const Partition partition(one.partition.topic, one.partition.partition); !is_read(partition, one.position))
        unread.insert(ends_.extract(partition));
    ends_ = std::move(unread);
  }
  Result<void> find_ends(const Reading& reading) {
    std::map<std::string, std::vector<std::int32_t>> topics;
    for (const PartitionPosition& one : reading.positions())
      topics[one.partition.topic].push_back(one.partition.partition);
    for (const auto& [topic, partitions] : topics) {
      const auto ranges = readable_ranges(session_, admin_, topic, partitions, uncommitted_);
      const auto places =
          ranges ? places_in(admin_, topic, *ranges, {From::At::time, end_ms_}, session_.timeout(), uncommitted_)
                 : ranges.error();
      if (!places) return places.error();
      for (const auto& [partition, place] : *places) ends_[{topic, partition}] = place;
    }
    return {};
  }

  const Session& session_;
  const Admin admin_;
  const std::int64_t end_ms_;
  const bool uncommitted_;
  bool knows_ends_ = false;
  std::map<Partition, std::int64_t> ends_;  ///< of the partitions that have unread records
};

/// `left` counts down for --count, and is negative without it.
void write_tail(Reading& reading, const Batch& batch, const Terminal& terminal, const TailOptions& given,
                const ReadChoice& choice, std::int64_t& left) {
  for (const Record& record : batch) {
    if ((choice.end_ms && record.timestamp_ms >= *choice.end_ms) || !given.filter.takes(record)) continue;
    if (given.format != kForPeople) {
      reading.write(choice.format, record);
    } else {
      write_for_people(record, terminal, reading.output().buffer());
      reading.output().written();
      reading.count(record);
    }
    if (left <= 0) continue;
    if (--left == 0) return;
  }
}

int tail(Session& session, const TailOptions& given, const ReadChoice& choice) {
  if (given.times.since && given.from.value_or("end") != "end")
    return session.misused("--from and --since exclude each other", "choose one");
  const bool is_over = choice.end_ms && *choice.end_ms - 1 <= wall_ms();
  const auto from = place_in_all(choice.from.value_or(From{is_over ? From::At::start : From::At::end}));
  if (!from)
    return session.misused(
        fmt::format("'{}' is a place in one partition, and tail reads many", given.from.value_or("")),
        "--from takes start, end or @TIME, for example @-5m");
  auto client = session.connect();
  if (!client) return kFailed;
  Reading reading(session, "cannot read the topics",
                  {.by_itself = is_over,
                   .counted = given.count || choice.end_ms,
                   .with_a_topic = std::ranges::none_of(given.patterns, is_pattern)});
  SubscribeOptions options;
  options.topics = given.patterns;
  options.from = *from;
  options.uncommitted = given.uncommitted;
  if (!reading.start(*client, std::move(options))) return kFailed;
  if ((is_over || session.terminal.err) && reading.positions().empty())
    session.note(is_over ? "no topic matches" : "no topic is named so yet; waiting for one");
  std::optional<TailEnd> end;
  if (choice.end_ms) end.emplace(session, client->admin(), *choice.end_ms, given.uncommitted);
  std::int64_t left = given.count.value_or(-1);
  while (left != 0 && reading.goes_on()) {
    const Batch* batch = reading.next();
    if (batch) write_tail(reading, *batch, session.terminal, given, choice, left);
    if (end && end->is_reached(reading, batch)) break;
  }
  return reading.finish();
}

}  // namespace

Command tail_verb(Session& session) {
  auto given = std::make_shared<TailOptions>();
  given->format = kForPeople;
  Command verb;
  verb.name = "tail";
  verb.also = {"sub", "subscribe"};
  verb.summary = "show what comes into topics, by name or pattern, as it comes";
  verb.details = {
      "A pattern picks topics by the tokens between the dots of their names: `*` is one token, `>` one or more at the "
      "end. Topics "
      "that are made later and match join by themselves, from their start.",
      "A line is the time (in this machine's time zone), topic[partition]@offset, the key if there is one, and the "
      "value. On a terminal control "
      "characters and "
      "what is not UTF-8 are shown as \\xHH. --format writes the bytes as they are, as for `sluice consume`."};
  verb.arguments = {{"PATTERN", "names or patterns of topics", &given->patterns, true, Completes::topics}};
  verb.flags = {
      known_as("--offset,-o", {"--from", "WHERE", "end, start, or @TIME as for `sluice consume` [end]", &given->from}),
      {"--since", "TIME", "5m, 2h or 1d ago, or a time", &given->times.since},
      {"--until", "TIME", "end after this time. With now or a past time, --from is start by default",
       &given->times.until},
      known_as("-n,-c,--num", {"--count", "N", "end after so many records", &given->count}),
      {"--uncommitted", "", "also the records of open and aborted transactions", &given->uncommitted},
      known_as("--output",
               {"--format", "F", "what to write of each record, as for `sluice consume`, or json", &given->format})};
  given->add_filter_flags(verb);
  verb.aliases = {{"-f", ""}, {"--follow", ""}};  // tail always follows
  verb.foreign = {{"--last", "`sluice consume TOPIC --from -1 --follow` begins with the last record of each partition"},
                  {"--all", "--from start begins with the oldest record"}};
  verb.examples = {{"sluice tail 'orders.>'", "everything below orders, also topics that come later"},
                   {"sluice tail 'shop.>' --until now --grep 4711", "search the stored records of many topics"},
                   {"sluice tail orders payments --from @-1m --json", "two topics as JSON, from a minute ago on"}};
  verb.run = [given, &session] {
    return given->run(session, [&](const ReadChoice& choice) { return tail(session, *given, choice); });
  };
  return verb;
}

}  // namespace sluice::cli
