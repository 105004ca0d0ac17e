#include "client/cli/services/subjects.h"

#include <fmt/format.h>
#include <sluice/auth.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/figures.h"
#include "client/cli/base/output.h"
#include "client/cli/services/service.h"

namespace sluice::cli {
namespace {

struct RequestsOptions {
  std::string name, output = "table";
};

std::string request_time_text(std::uint64_t us) {
  return us == 0 ? "-"
                 : fmt::format("{:.{}f} ms", static_cast<double>(us) / 1000,
                               us < 1'000    ? 2
                               : us < 10'000 ? 1
                                             : 0);
}

int show_requests(Session& session, const RequestsOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto report = client->admin().subjects(given.name, session.timeout()).get();
  if (!report) return complain_of_service(session, "cannot list the subjects", report.error());
  note_missing_nodes(session, report->missing_nodes);
  if (given.output == "json") return session.print(subjects_json(report->subjects).dump(2) + "\n");
  if (report->subjects.empty()) {
    const auto who = client->admin().auth_status(false, session.timeout()).get();
    session.note(
        given.name.empty() && who && !who->complete
            ? "you may see no subject that is served; `sluice auth allow USER --monitor` grants the right to see all"
            : "no subject is served; `sluice reply` serves one");
  }
  return session.print(subjects_table(session, report->subjects));
}

}  // namespace

Result<std::vector<SubjectFigures>> served_subjects(const Session& session, const Admin& admin,
                                                    const std::string& service) {
  auto report = admin.subjects(service, session.timeout()).get();
  if (!report && report.error().code == ErrorCode::unsupported) return std::vector<SubjectFigures>();
  if (!report) return report.error();
  std::erase_if(report->subjects, [](const SubjectFigures& one) { return one.only_figures; });
  if (!report->subjects.empty()) note_missing_nodes(session, report->missing_nodes);
  return std::move(report->subjects);
}

nlohmann::ordered_json subjects_json(const std::vector<SubjectFigures>& subjects) {
  using nlohmann::ordered_json;
  const auto time_json = [](std::uint64_t us) { return us == 0 ? ordered_json() : ordered_json(us); };
  ordered_json json = ordered_json::array();
  for (const SubjectFigures& one : subjects)
    json.push_back({{"subject", one.subject},
                    {"version", one.version},
                    {"servers", one.servers},
                    {"requests", one.requests},
                    {"requests_per_second", one.requests_a_second},
                    {"errors", one.errors},
                    {"failures", one.failures},
                    {"p50_us", time_json(one.p50_us)},
                    {"p99_us", time_json(one.p99_us)},
                    {"total_requests", one.total_requests},
                    {"total_errors", one.total_errors}});
  return json;
}

std::string subjects_table(const Session& session, const std::vector<SubjectFigures>& subjects) {
  if (subjects.empty()) return {};
  std::vector<std::vector<std::string>> rows;
  for (const SubjectFigures& one : subjects) {
    std::string failures;
    for (const auto& [outcome, count] : one.failures)
      failures += fmt::format("{}{}={}", failures.empty() ? "" : " ", visible(outcome), count);
    rows.push_back({visible(one.subject), text_or_dash(one.version), count_text(one.servers),
                    request_rate_text(one.requests_a_second), count_text(one.requests), count_text(one.errors),
                    request_time_text(one.p50_us), request_time_text(one.p99_us), failures});
  }
  return table({{"SUBJECT"},
                {"VERSION"},
                {"SERVERS", true},
                {"REQUESTS/S", true},
                {"LAST MINUTE", true},
                {"ERRORS", true},
                {"P50", true},
                {"P99", true},
                {"FAILURES"}},
               std::move(rows), session.terminal.colour_out);
}

Command service_requests_verb(Session& session) {
  auto given = std::make_shared<RequestsOptions>();
  Command verb;
  verb.name = "requests";
  verb.also = {"stats", "subjects"};
  verb.summary = "show the rate, the errors and the latency of each subject and version";
  verb.details = {
      "The figures cover the last minute, over all nodes. Requests that no server got have no version. (unserved) "
      "counts the subjects that nobody has served, and (other) those beyond the limit of series."};
  verb.arguments = {service_argument(&given->name, false)};
  verb.flags = {output_flag(given->output)};
  verb.examples = {{"sluice service requests stock", "whether its calls fail or are slow"}};
  verb.run = [given, &session] { return show_requests(session, *given); };
  return verb;
}

}  // namespace sluice::cli
