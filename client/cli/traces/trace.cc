// `sluice trace`: shows one trace and why spans are missing in it, or lists traces.
#include <fmt/format.h>

#include <memory>

#include "client/cli/traces/record_search.h"
#include "client/cli/traces/trace_search.h"
#include "client/cli/traces/trace_view.h"
#include "client/cli/verbs.h"
#include "client/telemetry/topics.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kUsualListedTraces = 20, kMostListedTraces = 10'000;
constexpr char kNoSpansYet[] =
    "no span has arrived yet; `sluice-gateway --otlp 127.0.0.1` takes them from OpenTelemetry's SDKs";

struct TraceOptions {
  std::optional<std::string> id, record, slower;
  TraceFilter filter;
  PeriodFlags times;
  std::optional<std::int64_t> count;
  std::string output = "table";

  bool filters() const {
    return filter.service || filter.version || filter.errors || slower || times.since || times.until || count;
  }
};

int print_story(const Session& session, const TraceOptions& given, const TraceStory& story) {
  const int status =
      session.print(given.output == "json" ? trace_json(story) : waterfall_text(story, session.terminal.colour_out));
  for (const std::string& gap : story.gaps) session.note(visible(gap));
  return status;
}

/// `record` may be empty. Otherwise its readers are worth showing even without a span.
int show_trace(const Session& session, const Lookup& lookup, const TraceOptions& given, const std::string& trace,
               const std::string& record) {
  auto found = find_trace(lookup, trace);
  TraceStory story{trace};
  if (found) story = {trace, trace_rows(trace, std::move(found->spans)), {}, found->gaps};
  const bool has_failed = !found && found.error().code != ErrorCode::unknown_topic;
  const std::string reach = found ? "looked " + found->reach : kNoSpansYet;
  int status = kDone;
  if (!story.rows.empty() || !record.empty()) {
    add_records(lookup, story, record);
    status = print_story(session, given, story);
  } else if (!has_failed) {
    for (const std::string& gap : story.gaps) session.note(gap);
    return session.complain(
        ErrorCode::not_found, fmt::format("the trace {} has no spans; {}", trace, reach),
        fmt::format("SDKs send spans up to 5 seconds after their end, and only sampled ones; `sluice logs "
                    "--trace {}` needs no spans",
                    trace));
  }
  if (has_failed) return session.complain("cannot read the spans of " + trace, found.error());
  session.note(fmt::format("the trace {} has {}; {}", trace, count_of(story.rows.size(), "span"), reach));
  return status;
}

int show_record(const Session& session, const Lookup& lookup, const TraceOptions& given, const JobIdParts& id) {
  const std::string record = fmt::format("{}/{}/{}", visible(id.topic), id.partition, id.offset);
  const auto looked = look_at_record(lookup, id);
  if (!looked) return session.complain("cannot read the record " + record, looked.error());
  const StoredRecord& stored = *looked;
  if (stored.refusal) return session.complain("cannot read the record " + record, *stored.refusal);
  if (stored.state == StoredRecord::State::missing)
    return session.complain(ErrorCode::not_found, "there is no record " + record,
                            "`sluice topic describe TOPIC` shows the offsets");
  if (stored.context) return show_trace(session, lookup, given, stored.context->trace, record);
  TraceStory story;
  add_records(lookup, story, record);
  print_story(session, given, story);
  if (stored.state == StoredRecord::State::deleted)
    return session.complain(fmt::format("the record {} is deleted, so its trace is unknown", record),
                            "`sluice trace --service NAME` lists the traces of its producer");
  return session.complain(fmt::format("the record {} has no trace, because it has no valid header traceparent", record),
                          "let its producer use OpenTelemetry; `sluice produce` sends the variable TRACEPARENT");
}

int show_traces(Session& session, const TraceOptions& given) {
  TraceFilter filter = given.filter;
  if (filter.service) filter.service = telemetry::service_label(*filter.service);
  if (given.slower) {
    const auto slower_ms = parse_duration(*given.slower);
    if (!slower_ms)
      return session.misused("--slower: " + visible(slower_ms.error().message), "for example --slower 500ms");
    filter.slower_ms = *slower_ms;
  }
  const std::int64_t count = given.count.value_or(kUsualListedTraces);
  if (count < 1 || count > kMostListedTraces)
    return session.misused("--count is 1 to 10,000", "--until shows older traces");
  auto period = given.times.period(session);
  if (!period) return kUsage;
  if (!period->since_ms) period->since_ms = period->until_ms.value_or(wall_ms()) - kHourMs;
  const auto client = session.connect();
  if (!client) return kFailed;
  auto list = list_traces({*client, session.timeout()}, filter, *period, static_cast<std::size_t>(count));
  if (!list && list.error().code == ErrorCode::unknown_topic) list = TraceList{{}, {kNoSpansYet}};
  if (!list) return session.complain("cannot read the spans", list.error());
  const int status =
      session.print(given.output == "json" ? trace_list_json(list->traces)
                                           : trace_list_table(list->traces, session.terminal.colour_out));
  for (const std::string& note : list->notes) session.note(note);
  return status;
}

int run_trace(Session& session, const TraceOptions& given) {
  if (!given.id && !given.record) return show_traces(session, given);
  if ((given.id && given.record) || given.filters())
    return session.misused("an id, --record and the filters of the list exclude each other", "choose one");
  const auto record = split_job_id(given.record.value_or(""));
  const auto trace = telemetry::typed_trace_id(given.id.value_or(""));
  if (given.record && !record)
    return session.misused(fmt::format("--record takes TOPIC/PARTITION/OFFSET, not '{}'", visible(*given.record)),
                           "for example --record orders.paid/0/17");
  if (given.id && !trace)
    return session.misused(
        fmt::format("'{}' is no id of a trace, which has up to 32 hexadecimal digits and is not 0", visible(*given.id)),
        "`sluice trace --service NAME` lists traces, and --record TOPIC/PARTITION/OFFSET finds that of a record");
  const auto client = session.connect();
  if (!client) return kFailed;
  const Lookup lookup{*client, session.timeout()};
  return record ? show_record(session, lookup, given, *record)
                : show_trace(session, lookup, given, trace.value_or(""), "");
}

}  // namespace

Command trace_verb(Session& session) {
  auto given = std::make_shared<TraceOptions>();
  Command verb;
  verb.name = "trace";
  verb.also = {"traces"};
  verb.summary = "follow a request through services, topics and queues, or list traces";
  verb.details = {
      "A row has a span's service, name, start and duration. Below a record, each group without a span and each queue "
      "has a line. It says where the record is, and why.",
      "Without an id it lists the newest traces. The spans of one service must meet all filters. Standard error says "
      "how "
      "far back the search has looked, and what is left out.",
      R"(json is {"trace_id", "spans", "records", "gaps"} for one trace, and an array for the list.)"};
  verb.arguments = {{"ID", "the id of a trace, or a whole traceparent", &given->id, false}};
  verb.flags = {
      known_as("--job", {"--record", "ID", "the trace of a record or a job: TOPIC/PARTITION/OFFSET", &given->record}),
      {"--service", "NAME", "only traces with a span of this service", &given->filter.service},
      {"--version", "VERSION", "only with a span of this version", &given->filter.version},
      {"--errors", "", "only with a span that has failed", &given->filter.errors},
      {"--slower", "DURATION", "only with a span that took longer, such as 500ms", &given->slower},
      {"--since", "TIME", "only spans that have arrived since 5m, 2h or 1d ago, or since a time [1h]",
       &given->times.since},
      {"--until", "TIME", "only spans that have arrived until then", &given->times.until},
      known_as("-n,--limit", {"--count", "N", "list so many traces [20]", &given->count}),
      output_flag(given->output)};
  verb.examples = {{"sluice trace --service shop --errors --since 1h", "the traces in which shop has failed"},
                   {"sluice trace 99a56e16726ca9d8b346b385c287dd0c", "one trace, and where its records are"},
                   {"sluice trace --record orders.paid/0/17", "the trace of a record or a job"}};
  verb.run = [given, &session] { return run_trace(session, *given); };
  return verb;
}

}  // namespace sluice::cli
