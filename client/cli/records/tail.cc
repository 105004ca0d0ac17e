// `sluice tail`: shows new records of topics, by name or pattern, as they arrive, for people who watch.
#include <fmt/core.h>

#include <algorithm>
#include <memory>

#include "client/cli/base/moment.h"
#include "client/cli/records/reading.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct TailOptions {
  std::vector<std::string> patterns;
  std::string from = "end";
  std::optional<std::string> since, format;
  std::optional<std::int64_t> count;
  bool uncommitted = false;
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

Result<Position> position_of(const TailOptions& given) {
  const std::string& text = given.from;
  auto from = given.since ? parse_since(*given.since, wall_ms()) : parse_from(text, wall_ms());
  if (!from) return from.error();
  if (const auto place = place_in_all(*from)) return *place;
  return Error{ErrorCode::invalid_argument, fmt::format("'{}' is a place in one partition, and tail reads many", text),
               false, 0};
}

int tail(Session& session, const TailOptions& given) {
  std::optional<RecordFormat> format;
  if (given.format) {
    auto parsed = RecordFormat::parse(*given.format);
    if (!parsed) return session.misused(parsed.error().message, "for example --format '%t %v\\n', or json");
    format = std::move(*parsed);
  }
  if (given.since && given.from != "end") return session.misused("--from and --since exclude each other", "choose one");
  auto from = position_of(given);
  if (!from) return session.misused(from.error().message, "--from takes start, end or @TIME, for example @-5m");
  if (given.count && *given.count <= 0) return session.misused("--count is a number from 1 on", "leave it out for all");
  auto client = session.connect();
  if (!client) return kFailed;
  Reading reading(session, "cannot read the topics",
                  {.by_itself = false,
                   .counted = given.count.has_value(),
                   .with_a_topic = std::ranges::none_of(given.patterns, is_pattern)});
  SubscribeOptions options;
  options.topics = given.patterns;
  options.from = *from;
  options.uncommitted = given.uncommitted;
  if (!reading.start(*client, std::move(options))) return kFailed;
  if (session.terminal.err && reading.positions().empty()) session.note("no topic is named so yet; waiting for one");
  std::int64_t left = given.count.value_or(-1);
  while (left != 0 && reading.goes_on()) {
    const Batch* batch = reading.next();
    if (!batch) continue;
    for (const Record& record : *batch) {
      if (format) {
        reading.write(*format, record);
      } else {
        write_for_people(record, session.terminal, reading.output().buffer());
        reading.output().written();
        reading.count(record);
      }
      if (left > 0 && --left == 0) break;
    }
  }
  return reading.finish();
}

}  // namespace

Command tail_verb(Session& session) {
  auto given = std::make_shared<TailOptions>();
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
      {"--since", "TIME", "5m, 2h or 1d ago, or a time", &given->since},
      known_as("-n,-c,--num", {"--count", "N", "end after so many records", &given->count}),
      {"--uncommitted", "", "also the records of open and aborted transactions", &given->uncommitted},
      known_as("--output",
               {"--format", "F", "what to write of each record, as for `sluice consume`, or json", &given->format})};
  verb.aliases = {{"-f", ""}};  // tail always follows
  verb.foreign = {{"--last", "`sluice consume TOPIC --from -1 --follow` begins with the last record of each partition"},
                  {"--all", "--from start begins with the oldest record"}};
  verb.examples = {
      {"sluice tail 'orders.>'", "everything below orders, also topics that come later"},
      {"sluice tail orders payments --from @-1m --format json", "two topics as JSON, from a minute ago on"}};
  verb.run = [given, &session] { return tail(session, *given); };
  return verb;
}

}  // namespace sluice::cli
