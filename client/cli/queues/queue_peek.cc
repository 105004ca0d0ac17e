// `sluice queue peek`: shows jobs, and takes none.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>

#include "client/cli/base/figures.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/queues/queue.h"
#include "client/cli/records/record_json.h"
#include "client/cli/verbs.h"
#include "protocol/base/rounded_wait.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {
namespace {

constexpr std::array kPeekedStates = {"ready", "running", "waiting", "blocked", "dead"};
constexpr std::int64_t kJobsAPage = 1'000;
constexpr std::size_t kJobCellBytes = 60;

struct QueuePeekOptions {
  std::string name, output = "table";
  std::optional<std::string> job;
  std::array<bool, kPeekedStates.size()> states{};
  std::int64_t count = 100;
};

void write_job_json(const JobInfo& job, std::string& into) {
  const auto text = [&into](std::string_view name, std::string_view value) {
    write_json_bytes(name, value.empty() ? std::nullopt : std::optional(value), into);
    into += ',';
  };
  into += '{';
  text("id", job.id);
  text("state", job.state);
  into += fmt::format(R"("attempts":{},"time_ms":{},)", job.attempts,
                      job.time_ms < 0 ? "null" : std::to_string(job.time_ms));
  text("reason", job.reason);
  text("worker", job.worker);
  into += fmt::format(R"("shortened":{},"record":{})", job.shortened, job.record ? "" : "null");
  if (job.record) write_json(*job.record, into);
  into += '}';
}

std::string job_time_text(const JobInfo& job) {
  if (job.time_ms < 0) return "-";
  const std::int64_t ahead = job.time_ms - wall_ms();
  if (std::abs(ahead) < 1'000) return "now";
  return ahead > 0 ? "in " + age_text(rounded_wait(ahead)) : age_text(-ahead) + " ago";
}

std::string job_cell_text(std::optional<std::string_view> bytes) {
  if (!bytes) return "-";
  if (bytes->empty()) return R"("")";
  std::size_t size = 0;
  while (size < std::min(bytes->size(), kJobCellBytes))
    size += std::max<std::size_t>(utf8_sequence(bytes->substr(size)), 1);
  return visible(bytes->substr(0, size)) + (size < bytes->size() ? "..." : "");
}

std::vector<std::string> job_row(const JobInfo& job) {
  const Record record = job.record ? *job.record : Record();
  return {job.id,
          job.state,
          std::to_string(job.attempts),
          job_time_text(job),
          text_or_dash(job.reason),
          job_cell_text(record.key),
          job_cell_text(record.value)};
}

std::string jobs_table(std::vector<std::vector<std::string>> rows, const Terminal& terminal) {
  return table({{"JOB"},
                {"STATE"},
                {"ATTEMPTS", true},
                {"TIME"},
                {"LAST ERROR", false, Cut::middle, 20},
                {"KEY", false, Cut::end, 8},
                {"VALUE", false, Cut::end, 12}},
               std::move(rows), terminal.colour_out, terminal.out ? terminal.columns_out : SIZE_MAX);
}

std::string job_details_text(const JobInfo& job) {
  std::string text;
  const auto line = [&text](std::string_view label, std::string_view value) {
    if (!value.empty()) text += fmt::format("{:<12}{}\n", label, visible(value));
  };
  line("job", job.id);
  line("state", job.state == "finished" ? "finished: it is done, purged or lost" : job.state);
  if (job.state != "finished") line("attempts", std::to_string(job.attempts));
  if (job.time_ms >= 0)
    line(job.state == "waiting" ? "due" : "since",
         fmt::format("{} ({})", moment_text(job.time_ms), job_time_text(job)));
  line("worker", job.worker);
  line("last error", job.reason);
  if (!job.record && job.state == "unread") line("value", "the topic has no record at this offset");
  if (!job.record) return text;
  line("published", moment_text(job.record->timestamp_ms));
  for (const Header& header : job.record->headers())
    line("header", fmt::format("{}={}", header.key, header.value.value_or("")));
  line("key", job.record->key.value_or(""));
  line(job.shortened ? "value (cut)" : "value", job.record->value.value_or(""));
  return text;
}

/// It prints while it reads, so that any number of jobs needs little memory.
int print_job_pages(const Session& session, const Admin& admin, const QueuePeekOptions& given, PeekOptions options) {
  const bool as_json = given.output == "json";
  std::vector<std::vector<std::string>> rows;
  Output reader;
  std::int64_t shown = 0;
  for (bool goes_on = true; goes_on && !reader.closed(); reader.look()) {
    options.limit = static_cast<std::uint32_t>(std::min(given.count - shown, kJobsAPage));
    const auto page = admin.peek_jobs(given.name, options, session.timeout()).get();
    if (!page) return complain_of_queue(session, "look into", given.name, page.error());
    std::string text;
    for (const JobInfo& job : page->jobs) {
      if (as_json)
        write_job_json(job, text += shown == 0 ? "[\n" : ",\n");
      else if (given.job)
        text += job_details_text(job);
      else
        rows.push_back(job_row(job));
      ++shown;
    }
    options.cursor = page->cursor;
    goes_on = !options.cursor.empty() && shown < given.count;
    if (as_json && !goes_on) text += shown == 0 ? "[]\n" : "\n]\n";
    if (std::ssize(rows) >= (goes_on ? 10 * kJobsAPage : 1))
      text += jobs_table(std::exchange(rows, {}), session.terminal);
    if (session.print(text) != kDone) return kFailed;
  }
  if (shown == 0 && !as_json)
    session.note(fmt::format("'{}' has no {} jobs", visible(given.name),
                             options.state.empty() ? "unfinished or dead" : options.state));
  if (shown >= given.count && !options.cursor.empty())
    session.note("more jobs may follow; a higher --count shows them");
  return kDone;
}

int peek_queue(Session& session, const QueuePeekOptions& given) {
  if (const int wrong = check_job_flag(session, given.job); wrong != kDone) return wrong;
  if (given.count < 1) return session.misused("--count is a number from 1 on", "for example --count 1000");
  if (std::ranges::count(given.states, true) > 1)
    return session.misused("the flags of the states exclude each other", "choose one, or none for all states");
  PeekOptions options{.job = given.job.value_or("")};
  for (std::size_t at = 0; at < kPeekedStates.size(); ++at)
    if (given.states[at]) options.state = kPeekedStates[at];
  const auto client = session.connect();
  return client ? print_job_pages(session, client->admin(), given, std::move(options)) : kFailed;
}

}  // namespace

Command queue_peek_verb(Session& session) {
  auto given = std::make_shared<QueuePeekOptions>();
  Command verb;
  verb.name = "peek";
  verb.also = {"jobs"};
  verb.summary = "show jobs with their attempts, last errors and records; it takes none";
  verb.details = {
      "TIME says when a waiting job is due, a running one began, or a dead one died. A record that the queue has not "
      "read counts as ready. With --job its state is unread.",
      "json is [{\"id\", \"state\", \"attempts\", \"time_ms\", \"reason\", \"worker\", \"shortened\", \"record\"}]. "
      "The "
      "record is as `sluice consume` writes it."};
  verb.arguments = {queue_argument(given->name)};
  for (std::size_t at = 0; at < kPeekedStates.size(); ++at)
    verb.flags.push_back({fmt::format("--{}", kPeekedStates[at]), "",
                          fmt::format("only the {} jobs", kPeekedStates[at]), &given->states[at]});
  verb.flags.push_back({"--job", "ID", "all about this job, whatever its state is", &given->job});
  verb.flags.push_back(known_as("-n,--limit", {"--count", "N", "at most so many jobs [100]", &given->count}));
  verb.flags.push_back(output_flag(given->output));
  verb.examples = {{"sluice queue peek mailer --dead", "the jobs that have failed for good"},
                   {"sluice queue peek mailer --job mail/0/17", "what has become of one job"}};
  verb.run = [given, &session] { return peek_queue(session, *given); };
  return verb;
}

}  // namespace sluice::cli
