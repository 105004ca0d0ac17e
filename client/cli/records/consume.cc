// `sluice consume`: reads a topic from a given position to the end that it had at the start, or further with --follow.
#include "client/cli/records/consume.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <span>

#include "client/cli/base/moment.h"
#include "client/cli/base/ranges.h"
#include "client/cli/base/record_count.h"
#include "client/cli/records/reading.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

/// The records of a partition that are read.
struct Reach {
  std::int64_t from = 0, to = 0;  ///< offsets; `to` itself is not read
  bool done = false;              ///< all of them have been read
  bool left = false;              ///< the broker sends no more of the partition
};

class Consuming {
 public:
  Consuming(Session& session, const ConsumeOptions& given, const ReadChoice& choice)
      : session_(session), given_(given), format_(choice.format), from_(choice.from.value_or(From())) {
    if (choice.end_ms) to_ = From{From::At::time, *choice.end_ms};
  }
  int run();

 private:
  int check_flags();
  int find_reaches(Client& client);
  Result<FoundRecords> offsets_of(Client& client, const Ranges& ranges, From place) const;
  int check_place(const Ranges& ranges);
  Result<void> limit(Client& client, const Ranges& ranges);
  /// Whether only a signal or --count ends the reading.
  bool endless() const { return given_.follow && !to_; }
  std::size_t most_named() const { return most_named_partitions(given_.topic); }
  SubscribeOptions subscription();
  void read(Reading& reading, const Admin& admin);
  void write(Reading& reading, std::span<const Record> records, Reach* reach);
  void write_found(Reading& reading);
  void take(Reading& reading, const Batch& batch);
  void look_at_positions(const Reading& reading);
  void look_at_clock(Reading& reading, const Admin& admin);
  bool done() const { return (!endless() && open_ == 0) || (given_.count && left_ == 0); }
  void reached(std::int32_t partition);

  Session& session_;
  const ConsumeOptions& given_;
  RecordFormat format_;
  From from_;
  std::optional<From> to_;
  std::optional<std::int64_t> until_ms_;  ///< the time of --to with --follow, until its offsets are known
  std::map<std::int32_t, Reach> reaches_;
  FoundRecords found_;          ///< at --from
  std::size_t open_ = 0;        ///< the number of partitions that have not reached their end
  std::size_t subscribed_ = 0;  ///< those of them that are being read
  std::int64_t left_ = 0;
};

int Consuming::check_flags() {
  if (to_ && given_.to) return session_.misused("--to and --until exclude each other", "choose one");
  if (given_.to) {
    const auto to = parse_from(*given_.to, wall_ms());
    if (!to) return session_.misused(to.error().message, "for example --to @-5m, or an offset");
    to_ = *to;
    if (to_->at == from_.at && (to_->at == From::At::offset || to_->at == From::At::time) && to_->value < from_.value)
      return session_.misused("--to is before the place where reading begins", "reading goes from --from up to --to");
  }
  left_ = given_.count.value_or(0);
  return kDone;
}

Result<FoundRecords> Consuming::offsets_of(Client& client, const Ranges& ranges, From place) const {
  if (place.at == From::At::before_end)
    return find_last_records(client, {given_.topic, place.value, given_.uncommitted, session_.timeout()}, ranges);
  auto places = places_in(client.admin(), given_.topic, ranges, place, session_.timeout(), given_.uncommitted);
  if (!places) return places.error();
  return FoundRecords{std::move(*places)};
}

int Consuming::find_reaches(Client& client) {
  const Admin admin = client.admin();
  const std::string attempt = fmt::format("cannot consume '{}'", given_.topic);
  auto topics = admin.list_topics({given_.topic}, session_.timeout()).get();
  if (!topics) return session_.complain(attempt, topics.error());
  if (topics->size() != 1 || topics->front().name != given_.topic)
    return session_.misused(fmt::format("'{}' is a pattern, and consume reads one topic", given_.topic),
                            "`sluice tail` takes patterns; with --until now, it reads the stored records and ends");
  const auto count = static_cast<std::int64_t>(topics->front().partitions.size());
  if (given_.partition && (*given_.partition < 0 || *given_.partition >= count))
    return session_.complain(fmt::format("'{}' has no partition {}", given_.topic, *given_.partition),
                             fmt::format("its partitions are 0 to {}", count - 1));
  std::vector<std::int32_t> partitions;
  for (std::int32_t partition = 0; partition < count; ++partition)
    if (!given_.partition || partition == *given_.partition) partitions.push_back(partition);
  const auto ranges = given_.follow ? ranges_of(admin, given_.topic, partitions, session_.timeout(), given_.uncommitted)
                                    : readable_ranges(session_, admin, given_.topic, partitions, given_.uncommitted);
  if (!ranges) return session_.complain(attempt, ranges.error());
  auto found = offsets_of(client, *ranges, from_);
  if (!found) return session_.complain(attempt, found.error());
  found_ = std::move(*found);
  for (const auto& [partition, range] : *ranges) reaches_[partition] = {found_.places.at(partition), range.end};
  if (const int wrong = check_place(*ranges); wrong != kDone) return wrong;
  if (const auto limited = limit(client, *ranges); !limited) return session_.complain(attempt, limited.error());
  for (auto& [partition, reach] : reaches_) {
    reach.done = reach.from >= reach.to;
    open_ += reach.done ? 0U : 1U;
  }
  return kDone;
}

/// An offset has to exist in one of the partitions. Tells the user if records are already gone.
int Consuming::check_place(const Ranges& ranges) {
  if (from_.at == From::At::offset) {
    std::int64_t most = 0;
    for (const auto& [partition, range] : ranges) most = std::max(most, range.end);
    if (from_.value > most)
      return session_.complain(
          fmt::format("offset {} is behind the end of '{}'{}, which is {}", from_.value, given_.topic,
                      given_.partition ? fmt::format(" partition {}", *given_.partition) : "", most),
          "--from end begins there; `sluice topic describe TOPIC` shows all offsets");
    for (const auto& [partition, range] : ranges) {
      if (from_.value < range.start)
        session_.note(fmt::format("'{}' partition {} begins at offset {}: what was before it is gone", given_.topic,
                                  partition, range.start));
      reaches_[partition].from = std::clamp(from_.value, range.start, range.end);
    }
  }
  if (given_.follow && (to_ || !place_in_all(from_)) && ranges.size() > most_named())
    return session_.complain(
        fmt::format("'{}' has too many partitions to follow each from or to an offset of its own", given_.topic),
        "begin at start, end or @TIME without --to, or follow one --partition");
  return kDone;
}

/// Applies --to. Without --follow, reading also ends at the present ends of the partitions.
Result<void> Consuming::limit(Client& client, const Ranges& ranges) {
  if (!to_) return {};
  if (given_.follow && to_->at == From::At::time) {
    until_ms_ = to_->value;
    for (auto& [partition, reach] : reaches_) reach.to = std::numeric_limits<std::int64_t>::max();
    return {};
  }
  const auto found = offsets_of(client, ranges, *to_);
  if (!found) return found.error();
  for (auto& [partition, reach] : reaches_)
    reach.to = given_.follow ? found->places.at(partition) : std::min(reach.to, found->places.at(partition));
  return {};
}

/// Subscribes to as many partitions as may be named. The others are read after these have reached their ends.
SubscribeOptions Consuming::subscription() {
  SubscribeOptions options{.uncommitted = given_.uncommitted};
  // Subscribe to the topic, to include partitions that it gets later.
  if (endless() && !given_.partition) options.topics = {given_.topic};
  const auto all = place_in_all(from_);
  if (all && !options.topics.empty()) {
    options.from = *all;
    return options;
  }
  for (const auto& [partition, reach] : reaches_)
    if ((endless() || !reach.done) && options.partitions.size() < most_named())
      options.partitions.push_back({{given_.topic, partition}, Position::offset(reach.from)});
  subscribed_ = options.partitions.size();
  return options;
}

void Consuming::reached(std::int32_t partition) {
  if (std::exchange(reaches_[partition].done, true)) return;
  --open_;
  --subscribed_;
}

void Consuming::write(Reading& reading, std::span<const Record> records, Reach* reach) {
  for (const Record& record : records) {
    if (reach && until_ms_ && record.timestamp_ms >= *until_ms_) reach->to = std::min(reach->to, record.offset);
    if (reach && record.offset >= reach->to) return;
    if (!given_.filter.takes(record)) continue;
    reading.write(format_, record);
    if (given_.count && --left_ == 0) return;
  }
}

/// The search for --from has read these records already.
void Consuming::write_found(Reading& reading) {
  const FoundRecords found = std::move(found_);
  subscribed_ = open_;
  for (const auto& [partition, records] : found.first) {
    if (done() || !reading.goes_on()) return;
    Reach& reach = reaches_[partition];
    write(reading, records, endless() ? nullptr : &reach);
    reach.from = records.back().offset + 1;
    if (reach.from >= reach.to) reached(partition);
  }
}

void Consuming::take(Reading& reading, const Batch& batch) {
  const std::optional<Batch::Extent> extent = batch.extent();
  if (!extent) return;
  const std::int32_t partition = extent->partition;
  Reach* const reach = endless() ? nullptr : &reaches_[partition];
  // Stop this partition: if it keeps growing behind its limit, it would hold up the others.
  if (reach && reach->done && !std::exchange(reach->left, true)) reading.leave({given_.topic, partition});
  write(reading, batch.records(), reach);
  if (reach && extent->to >= reach->to) reached(partition);
}

/// Fillers, and records that retention or damage removed, count as read.
void Consuming::look_at_positions(const Reading& reading) {
  if (endless()) return;
  for (const PartitionPosition& position : reading.positions()) {
    const auto found = reaches_.find(position.partition.partition);
    if (found != reaches_.end() && position.position >= found->second.to) reached(found->first);
  }
}

/// After the time of --to has come, a partition without a record of that time or later ends at its present position.
/// Open transactions count, so that the reading waits for their outcomes.
void Consuming::look_at_clock(Reading& reading, const Admin& admin) {
  if (!until_ms_ || wall_ms() < *until_ms_) return;
  std::vector<std::int32_t> open;
  for (const auto& [partition, reach] : reaches_)
    if (!reach.done) open.push_back(partition);
  const auto ranges = ranges_of(admin, given_.topic, open, session_.timeout(), true);
  if (!ranges) return reading.fail(ranges.error());
  const auto places = places_in(admin, given_.topic, *ranges, *to_, session_.timeout(), true);
  if (!places) return reading.fail(places.error());
  for (const auto& [partition, place] : *places) reaches_[partition].to = place;
  until_ms_.reset();
}

void Consuming::read(Reading& reading, const Admin& admin) {
  while (!done() && (endless() || subscribed_ != 0) && reading.goes_on()) {
    look_at_clock(reading, admin);
    const Batch* batch = reading.next();
    if (batch)
      take(reading, *batch);
    else
      look_at_positions(reading);
  }
}

int Consuming::run() {
  if (const int wrong = check_flags(); wrong != kDone) return wrong;
  auto client = session_.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  if (const int wrong = find_reaches(*client); wrong != kDone) return wrong;
  if (done()) {
    if (from_.at == From::At::end && !given_.follow)
      session_.note("nothing is behind the end yet; --follow waits for what comes");
    return kDone;
  }
  Reading reading(session_, fmt::format("cannot consume '{}'", given_.topic),
                  {.by_itself = !given_.follow, .counted = given_.count || to_});
  write_found(reading);
  while (!done() && reading.goes_on()) {
    if (!reading.start(*client, subscription())) return kFailed;
    read(reading, admin);
  }
  return reading.finish();
}

}  // namespace

Command consume_verb(Session& session) {
  auto given = std::make_shared<ConsumeOptions>();
  given->format = "%v\\n";
  Command verb;
  verb.name = "consume";
  verb.summary = "write the records of a topic to standard output";
  verb.details = {
      "Reads to the end that each partition had when it began; with --follow it goes on until it is interrupted. "
      "Partitions "
      "are read at the same time, some thousands at once: the order of records is kept within each of them.",
      "A date or time without a zone is in this machine's time zone, and %D writes times in it: 2026-11-24T12:00:00Z "
      "is "
      "UTC, 2026-11-24T13:00:00+01:00 names its zone.",
      "A format takes %t topic, %p partition, %o offset, %T time (milliseconds since 1970), %D the same as a date, %k "
      "key, %K its size, %v value, %S its size, %h headers as name=value, %%, and \\n \\r \\t \\0 \\\\ \\xHH. "
      "Bytes are written as they are; a key or value that is not there is empty, and its size -1.",
      "json is one object a line: {\"topic\", \"partition\", \"offset\", \"timestamp_ms\", \"key\", \"value\", "
      "\"headers\": "
      "[{\"name\", \"value\"}]}. What is not there is null; bytes that are not UTF-8 stand in base64 as "
      "\"key_base64\", "
      "\"value_base64\" and \"name_base64\" instead, so that `sluice produce --format json` makes a record "
      "with the same content. Its key chooses the partition.",
      "A condition compares key, value, value.FIELD of JSON or header.NAME by = != < <= > >= or ~, which finds a "
      "regular expression. Join conditions with `and`, `or` and brackets.",
      "With --group, the members of the group share the partitions, and Kafka's clients can be among them. A record "
      "counts as processed once it is written. The next run continues behind it. Without --follow, reading ends when "
      "the group has processed all that was there at the start. `sluice group --help` shows and sets the positions."};
  verb.arguments = {topic_argument("what to read; with --group, several names or patterns", &given->topics)};
  verb.flags = {
      known_as("--offset,-o",
               {"--from", "WHERE",
                "start, end, an offset, -N for the last N of each partition, or @TIME: @2026-11-24T12:00, @1764000000 "
                "(seconds, or ms), @-5m [start]",
                &given->from}),
      {"--from-beginning", "", "the default, as Kafka's tool calls it", &given->from_beginning},
      {"--since", "TIME", "5m, 2h or 1d ago, or a time as in --from", &given->times.since},
      {"--to", "WHERE",
       "stop before this place: an offset, @TIME or others as in --from. With --follow it may be in the future",
       &given->to},
      {"--until", "TIME", "the last time to read, as for --since; or now", &given->times.until},
      known_as("-p", {"--partition", "N", "this one alone [all]", &given->partition}),
      known_as("-n,-c,--num,--max-messages", {"--count", "N", "end after so many records were written", &given->count}),
      {"--follow", "", "go on behind the end", &given->follow},
      {"--uncommitted", "", "also the records of open and aborted transactions", &given->uncommitted},
      known_as("-g",
               {"--group",
                "GROUP",
                "read as a member of this consumer group, from its positions on; --from is for partitions without one",
                &given->group,
                {},
                Completes::groups}),
      known_as("--output,-f", {"--format", "F", "what to write of each record, or json ['%v\\n']", &given->format})};
  given->add_filter_flags(verb);
  verb.aliases = {{"-e", ""}, {"-q", ""}, {"-u", ""}, {"-J", "--format json"}};
  verb.foreign = {{"--isolation-level", "only committed records are read, unless --uncommitted is given"},
                  {"-f", "-f takes the next word as a format here; --follow waits for new records"},
                  {"--last", "--from -1 reads the last record of each partition"},
                  {"-Z", "--format json writes null for a missing key or value"},
                  {"-K", "--format '%k:%v\\n' writes the keys, too"},
                  {"-D", "--format says what stands behind each record: '%v\\n'"},
                  {"--property", "--format says what is written: '%k %v\\n'"},
                  {"--regex", "`sluice tail` takes patterns of topics: 'orders.>'"}};
  verb.examples = {
      {"sluice consume orders", "all values, a line each"},
      {"sluice consume orders --from -10 --format '%D %k %v\\n'", "the last ten of each partition, with time and key"},
      {"sluice consume orders --since 2h --until 1h --key 17", "what happened to one order within an hour"},
      {"sluice consume orders --grep 'not found' -i --count 3", "the first three with that text, in any case"},
      {"sluice consume orders --where 'value.total < 0 or value.state = failed'", "by fields of their JSON"},
      {"sluice consume orders --group billing --follow", "go on where the group 'billing' was"},
      {"sluice consume orders --from @-5m --follow --json | jq .value", "from five minutes ago on, as JSON"}};
  verb.run = [given, &session] {
    given->topic = given->topics.front();
    if (given->topics.size() > 1 && !given->group)
      return session.misused(fmt::format("'{}' is a second topic, and consume reads one", given->topics[1]),
                             "add --group GROUP, or use `sluice tail`");
    if (given->times.since && given->from.value_or("start") != "start")
      return session.misused("--from and --since exclude each other", "choose one");
    return given->run(session, [&](const ReadChoice& choice) {
      return given->group ? consume_in_group(session, *given, choice) : Consuming(session, *given, choice).run();
    });
  };
  return verb;
}

}  // namespace sluice::cli
