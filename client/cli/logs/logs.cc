// `sluice logs`: shows the lines of services. The topic is the only index, so each filter reads the chosen services and time.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstring>
#include <memory>

#include "client/cli/logs/log_reading.h"
#include "client/cli/traces/trace_search.h"
#include "client/cli/verbs.h"
#include "client/telemetry/severity.h"
#include "client/telemetry/topics.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kUsualLines = 200, kMostNewestLines = 1'000'000;
constexpr char kHowToLog[] = "`sluice service run NAME --logs -- PROGRAM` keeps a program's output";

struct LogsOptions {
  std::vector<std::string> services;
  LogFilter filter;
  std::optional<std::string> level, trace;
  PeriodFlags times;
  std::optional<std::int64_t> count;
  bool all = false, follow = false;
  std::string output = "text";
};

std::optional<LogFilter> log_filter_of(const Session& session, const LogsOptions& given) {
  const auto misused = [&](const std::string& problem, std::string_view advice) {
    session.misused(visible(problem), advice);
    return std::nullopt;
  };
  LogFilter filter = given.filter;
  for (const std::string& name : given.services) filter.services.insert(telemetry::service_label(name));
  filter.least_severity = telemetry::severity_named(given.level.value_or("")).value_or(0);
  if (const auto trace = telemetry::typed_trace_id(given.trace.value_or(""))) filter.traces = {*trace};
  if (given.level && filter.least_severity == 0)
    return misused(fmt::format("--level is trace, debug, info, warn, error or fatal, not '{}'", *given.level),
                   "for example --level warn");
  if (given.trace && filter.traces.empty())
    return misused(fmt::format("--trace takes up to 32 hexadecimal digits, not '{}'", *given.trace),
                   "`sluice trace` lists traces");
  if (given.count && given.all) return misused("--count and --all exclude each other", "choose one");
  if (given.count && (*given.count < (given.follow ? 0 : 1) || *given.count > kMostNewestLines))
    return misused("--count is 1 to 1,000,000, or 0 with --follow", "--all shows all lines");
  if (given.follow && given.times.until) return misused("--follow and --until exclude each other", "choose one");
  for (const std::string& name : given.services)
    if (name.empty() || name.find_first_of("*>,") != std::string::npos)
      return misused(fmt::format("'{}' is no name of a service", name),
                     "put blanks between the names, or name none for all services");
  return filter;
}

class LogSearch {
 public:
  LogSearch(Session& session, const LogsOptions& given, Client client, Period period)
      : session_(session), given_(given), lookup_{std::move(client), session.timeout()}, period_(period) {
    for (const std::string& service : given.services) topics_.insert(telemetry::log_topic(service));
  }

  int run(LogFilter filter) {
    const int status = topics_.empty() ? find_readable_topics() : find_named_topics();
    if (status != kDone && partitions_.empty()) return status;
    if (!filter.traces.empty()) narrow_to_trace(filter.traces);
    auto stretches = stretches_in(lookup_, partitions_, period_);
    if (!stretches) return session_.complain("cannot read the logs", stretches.error());
    const LogForm for_people = session_.terminal.colour_out ? LogForm::coloured : LogForm::plain;
    LinePicker picker(filter, given_.output == "json" ? LogForm::json : for_people);
    if (given_.count != 0 && write_stored_lines(*stretches, picker) != kDone) return kFailed;
    return given_.follow ? std::max(status, follow_lines(session_, lookup_.client, topics_, *stretches, picker))
                         : status;
  }

 private:
  /// A list of topics also has those that the user may only describe or write. A subscription leaves these out.
  Result<std::vector<TopicPartition>> readable_partitions() const {
    const auto all =
        lookup_.client
            .subscribe({.topics = {kAllLogTopics}, .on_notice = [](const SubscriptionNotice&) {}}, lookup_.timeout)
            .get();
    if (!all) return all.error();
    std::vector<TopicPartition> found;
    for (const PartitionPosition& at : all->positions()) found.push_back(at.partition);
    return found;
  }

  int find_readable_topics() {
    const auto all = readable_partitions();
    if (!all) return session_.complain("cannot read the logs", all.error());
    partitions_ = *all;
    if (partitions_.empty()) session_.note(fmt::format("no service has logs that you may read; {}", kHowToLog));
    return kDone;
  }

  /// A service with a changed name may also have lines in the topic of its former label. Returns whether the user may read
  /// that topic, and then has added the readable partitions of both.
  bool add_with_former_topic(const std::string& topic, const std::string& service) {
    const std::string former = std::string(telemetry::kLogTopics).append(telemetry::without_hash(service));
    if (former == topic) return false;
    const auto all = readable_partitions();
    if (!all || std::ranges::count(*all, former, &TopicPartition::topic) == 0) return false;
    const bool is_new = topics_.insert(former).second;
    for (const TopicPartition& one : *all)
      if (one.topic == topic || (is_new && one.topic == former)) partitions_.push_back(one);
    return true;
  }

  /// A script may still name a service by its former label.
  void note_newer_topics(const std::string& topic) const {
    if (topic.find('_', telemetry::kLogTopics.size()) == std::string::npos) return;
    const auto all = lookup_.client.admin().list_topics({kAllLogTopics}, lookup_.timeout).get();
    if (!all) return;
    for (const TopicInfo& one : *all)
      if (!topics_.contains(one.name) && telemetry::without_hash(one.name) == topic)
        session_.note(fmt::format("a service with a similar name has its own topic; `sluice logs {}` shows it",
                                  one.name.substr(telemetry::kLogTopics.size())));
  }

  int find_named_topics() {
    int status = kDone;
    for (const std::set<std::string> named = topics_; const std::string& topic : named) {
      const std::string service = topic.substr(telemetry::kLogTopics.size());
      note_newer_topics(topic);
      if (add_with_former_topic(topic, service)) continue;
      if (const auto found = partitions_of_topic(lookup_, topic))
        partitions_.insert(partitions_.end(), found->begin(), found->end());
      else if (found.error().code != ErrorCode::unknown_topic)
        status = session_.complain(fmt::format("cannot read the logs of '{}'", service), found.error());
      else if (given_.follow)
        session_.note(fmt::format("the service '{}' has no logs yet; waiting for them", service));
      else
        status =
            session_.complain(ErrorCode::not_found, fmt::format("the service '{}' has no logs", service),
                              fmt::format("`sluice topic list '{}'` shows the services; {}", kAllLogTopics, kHowToLog));
    }
    return status;
  }

  /// Names, times and --follow go before what the spans say, because a service may write lines and no spans.
  /// `traces` has the one trace, and gets those that link to it.
  void narrow_to_trace(std::set<std::string>& traces) {
    const auto found = find_trace(lookup_, *traces.begin());
    if (found)
      for (const Span& span : found->spans) traces.insert(span.trace);
    if (period_.since_ms) return;
    if (!found || found->spans.empty()) {
      const bool has_none = found || found.error().code == ErrorCode::unknown_topic;
      session_.note(
          fmt::format("{}, so one hour is searched; --since changes that",
                      has_none ? "the trace has no spans" : "the spans can't be read (" + found.error().message + ")"));
      period_.since_ms = period_.until_ms.value_or(wall_ms()) - kHourMs;
      return;
    }
    period_.since_ms = std::max<std::int64_t>(0, found->first_ms - kMinuteMs);
    if (!topics_.empty() || given_.follow) return;
    if (const std::int64_t end_ms = found->last_ms + (5 * kMinuteMs); !period_.until_ms && end_ms < wall_ms())
      period_.until_ms = end_ms;
    std::set<std::string, std::less<>> with_spans, with_logs, unread;
    for (const TopicPartition& one : partitions_) with_logs.insert(one.topic.substr(telemetry::kLogTopics.size()));
    for (const std::string& service : found->services) {
      const std::string former(telemetry::without_hash(service));
      with_spans.insert({service, former});
      if (!with_logs.contains(service) && !with_logs.contains(former)) unread.insert(service);
    }
    const auto has_no_span = [&](const TopicPartition& one) {
      return !with_spans.contains(one.topic.substr(telemetry::kLogTopics.size()));
    };
    if (!unread.empty())
      session_.note(
          fmt::format("these services have spans, but no logs that you may read: {}", fmt::join(unread, ", ")));
    if (std::erase_if(partitions_, has_no_span) != 0)
      session_.note(fmt::format("only the services with spans are searched: {}; with --since all are",
                                fmt::join(found->services, ", ")));
  }

  int write_stored_lines(std::vector<Stretch>& stretches, LinePicker& picker) const {
    Output output;
    const auto count = static_cast<std::size_t>(given_.count.value_or(kUsualLines));
    const auto written = given_.all ? write_all_lines(lookup_, stretches, picker, output)
                                    : write_newest_lines(lookup_, stretches, picker, count, output);
    output.flush();
    if (!written) return session_.complain("cannot read the logs", written.error());
    if (output.failure() != 0)
      return session_.complain(fmt::format("cannot write to standard output: {}", std::strerror(output.failure())),
                               "look at where it goes");
    if (output.closed() || stretches.empty()) return kDone;
    for (const std::string& gap : gaps_in(stretches, picker.unreadable())) session_.note(gap);
    std::set<std::string> read;
    for (const Stretch& stretch : stretches) read.insert(stretch.partition.topic);
    const std::string lines = count_of(written->count, "line"), services = count_of(read.size(), "service");
    const std::optional<std::int64_t> cut_at_ms = written->cut_at_ms;
    session_.note(
        cut_at_ms
            ? fmt::format(
                  "the limit of {} has cut the result; looked at {} back to {}; --count or --all shows older lines",
                  lines, services, moment_text(*cut_at_ms))
            : fmt::format("{}; looked at {} {}", lines, services, reach_text(stretches, period_)));
    return kDone;
  }

  Session& session_;
  const LogsOptions& given_;
  const Lookup lookup_;
  Period period_;
  std::set<std::string> topics_;  ///< of the named services
  std::vector<TopicPartition> partitions_;
};

int run_logs(Session& session, const LogsOptions& given) {
  const auto filter = log_filter_of(session, given);
  if (!filter) return kUsage;
  const auto period = given.times.period(session);
  if (!period) return kUsage;
  auto client = session.connect();
  return client ? LogSearch(session, given, std::move(*client), *period).run(*filter) : kFailed;
}

}  // namespace

Command logs_verb(Session& session) {
  auto given = std::make_shared<LogsOptions>();
  LogFilter& filter = given->filter;
  Command verb;
  verb.name = "logs";
  verb.also = {"log"};
  verb.summary = "show the output of services";
  verb.details = {
      "Lines come from `sluice service run --logs`, and from OpenTelemetry's SDKs through `sluice-gateway --otlp`. A "
      "line "
      "has its time, level, service[instance], message and attributes. A line without a level counts as info.",
      "Lines are sorted by their own time, among those that have arrived within 10 seconds of each other. With "
      "--follow "
      "that is 1 second. Standard error says how far back the search has looked, and what is left out.",
      R"(json is one object a line: {"time_ms", "arrival_ms", "service", "instance", "host", "version", "level", )"
      R"("event", "message", "trace_id", "span_id", "attributes", "scope", "resource"}.)"};
  verb.arguments = {{"SERVICE", "names of services [all that you may read]", &given->services, false, Completes::logs}};
  verb.flags = {
      {"--follow,-f", "", "go on with the lines that come, also those of new services", &given->follow},
      {"--since", "TIME", "only lines that have arrived since 5m, 2h or 1d ago, or since a time", &given->times.since},
      {"--until", "TIME", "only lines that have arrived until then", &given->times.until},
      {"--level", "LEVEL", "only this level and higher ones: trace, debug, info, warn, error or fatal", &given->level},
      {"--grep", "TEXT", "only lines with this text in their message or attributes; it is no pattern", &filter.text},
      {"--ignore-case,-i", "", "--grep takes letters in either case", &filter.ignore_case},
      {"--version", "VERSION", "only lines of this version", &filter.version},
      {"--instance", "ID", "only lines of this instance, or of this host", &filter.instance},
      {"--trace", "ID", "only lines of this trace", &given->trace},
      known_as("-n,--tail,--lines,--limit", {"--count", "N", "the newest so many lines [200]", &given->count}),
      {"--all", "", "all lines that pass the filters", &given->all},
      known_as("--format,-o", {"--output", "FORMAT", "text or json [text]", &given->output, {"text", "json"}})};
  verb.examples = {{"sluice logs orders billing -f", "two services, as they write"},
                   {"sluice logs --level error --since 1h", "the recent errors of all services"},
                   {"sluice logs --trace 99a56e16726ca9d8b346b385c287dd0c", "the lines of one request"}};
  verb.run = [given, &session] { return run_logs(session, *given); };
  return verb;
}

}  // namespace sluice::cli
