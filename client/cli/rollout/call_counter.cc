#include "client/cli/rollout/call_counter.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <utility>

#include "client/gateway/definitions/figures.h"
#include "client/telemetry/otlp_reader.h"
#include "client/telemetry/topics.h"
#include "protocol/base/words.h"
#include "protocol/platform/check_trace.h"

namespace sluice::cli::rollout {
namespace {

template <class Value>
Value value_in(simdjson::simdjson_result<simdjson::dom::element> json) {
  Value value{};
  return json.get(value) == simdjson::SUCCESS ? value : Value{};
}

/// The beginnings of the user agents of probes and scrapers.
constexpr std::string_view kProbeAgents[] = {"Consul Health Check", "kube-probe/", "Envoy/HC",
                                             "ELB-HealthChecker/",  "GoogleHC/",   "Prometheus/"};

/// Returns nothing for a health check, and for a preflight that has succeeded. The attributes have the present and the
/// earlier names of OpenTelemetry.
std::optional<Tally> tally_of_span(std::string_view item) {
  using namespace otlp;
  if (is_trace_of_check(bytes_in(item, span::kTrace)) ||
      bytes_in(item, span::kName).find("grpc.health.v1.Health") != std::string_view::npos)
    return std::nullopt;
  bool refused = false, is_preflight = false;
  for (const std::string_view pair : all_in(item, span::kAttributes)) {
    const std::string_view key = bytes_in(pair, otlp::kKey);
    const auto text = [&] {
      std::string written;
      write_value_text(bytes_in(pair, otlp::kValue), written);
      return written;
    };
    if ((key == "user_agent.original" || key == "http.user_agent") &&
        std::ranges::any_of(kProbeAgents, [told = text()](std::string_view one) { return told.starts_with(one); }))
      return std::nullopt;
    if (key == "http.request.method" || key == "http.method") is_preflight = text() == "OPTIONS";
    if (key == "http.response.status_code" || key == "http.status_code") refused |= text().starts_with('4');
    if (key == "rpc.grpc.status_code" || key == "rpc.response.status_code") refused |= text() != "0" && text() != "OK";
  }
  const bool failed = number_in(bytes_in(item, span::kStatus), span::kStatusCode) == span::kErrorStatus;
  if (is_preflight && !failed && !refused) return std::nullopt;
  return Tally{.calls = 1, .failed = failed ? 1U : 0U, .refused = refused && !failed ? 1U : 0U};
}

}  // namespace

struct CallCounter::Parser : simdjson::dom::parser {};

CallCounter::CallCounter(std::string service, std::string version)
    : service_(std::move(service)),
      version_(std::move(version)),
      label_(telemetry::service_label(service_)),
      parser_(std::make_unique<Parser>()) {}
CallCounter::~CallCounter() = default;

void CallCounter::add(const std::string& source, std::string_view version, const Tally& more) {
  if (version == version_ ? !begun_ : left_out_.contains(version)) return;
  Tally& tally = version == version_ ? findings_[source].fresh : findings_[source].old;
  tally.calls += more.calls;
  tally.failed += more.failed;
  tally.slow += more.slow;
  tally.refused += more.refused;
}

/// A call that hung in an earlier rollout may end in this one.
bool CallCounter::began_too_early(double age_ms, SteadyTime now) const {
  return !begun_ || std::chrono::duration<double, std::milli>(age_ms) > now - *begun_;
}

void CallCounter::take_access(const std::string& topic, std::int64_t offset, std::string_view json, SteadyTime now) {
  const auto call = parser_->parse(json.data(), json.size());
  const auto text = [&](const char* name) { return value_in<std::string_view>(call[name]); };
  // The gateway's own refusals have reached no instance.
  if (!same_word(text("service"), service_) || (text("instance").empty() && text("version").empty())) return;
  if (is_trace_of_check(text("trace_id"))) return;  // the check of another service has called this one
  const auto took_ms = value_in<double>(call["ms"]);
  const auto count = [&](std::string_view version, bool failed, bool refused, const auto& condition) {
    if (version == version_ && began_too_early(took_ms, now)) return;
    add(topic, version, {1, failed ? 1U : 0U, took_ms >= gateway::kUnansweredAfterMs ? 1U : 0U, 0, refused ? 1U : 0U});
    if ((failed || refused) && version == version_ && !commands_.contains({topic, refused}))
      commands_[{topic, refused}] = fmt::format(R"(sluice consume {} --from {} --where 'value.service = "{}" and {}')",
                                                topic, offset, text("service"), condition());
  };
  if (simdjson::dom::array attempts; call["retried_from"].get(attempts) == simdjson::SUCCESS) {
    std::size_t nth = 0;
    for (const simdjson::dom::element attempt : attempts) {
      count(value_in<std::string_view>(attempt["version"]), true, false,
            [&] { return fmt::format(R"(value.retried_from[{}].version = "{}")", nth, version_); });
      ++nth;
    }
  }
  // A version that hangs loses its callers before the gateway's deadline. An answer that is cut off keeps its status.
  const std::string_view reason = text("reason");
  const auto status = value_in<std::int64_t>(call["status"]);
  const bool has_failed = status >= 500 || reason == "caller_left" || reason == "bad_answer" || reason == "timed_out";
  // A framework answers the preflights of CORS, however broken the handlers are.
  if (text("method") == "OPTIONS" && !has_failed && status < 400) return;
  count(text("version"), has_failed, !has_failed && status >= 400, [&] {
    return fmt::format(R"(value.version = "{}" and value.{})", version_,
                       status >= 500 ? "status >= 500"
                       : has_failed  ? fmt::format("reason = {}", reason)
                                     : "status >= 400");
  });
}

void CallCounter::take_figures(const std::string& access_topic, std::string_view json, SteadyTime now) {
  const auto figures = gateway::decode_figures(json);
  if (!figures) return;
  Waits& waits = waits_[{access_topic, figures->gateway}] = {now};
  for (const gateway::UnansweredCalls& some : figures->unanswered) {
    if (!same_word(some.service, service_)) continue;
    if (some.version != version_)
      waits.old += some.calls;
    else if (!began_too_early(static_cast<double>(some.waited_ms), now))
      waits.fresh += some.calls;
  }
}

void CallCounter::take_spans(std::string_view request) {
  using namespace otlp;
  const std::string source(telemetry::kSpanTopic);
  read_items(request, [&](const Origin& origin, std::string_view item) {
    if (number_in(item, span::kKind) != span::kServerKind || telemetry::service_label(origin.service) != label_) return;
    if (const auto tally = tally_of_span(item)) add(source, origin.version, *tally);
  });
}

void CallCounter::take_requests(const SubjectReport& report) {
  // The totals jump when a node leaves or returns, and fall when it restarts.
  const bool has_same_nodes = std::exchange(missing_nodes_, report.missing_nodes) == report.missing_nodes;
  std::map<TwoNames, Tally> before = std::exchange(totals_, {});
  for (const SubjectFigures& one : report.subjects) {
    const Tally& last = before[{one.subject, one.version}];
    const Tally& total = totals_[{one.subject, one.version}] = {one.total_requests, one.total_errors};
    if (!has_same_nodes || total.calls <= last.calls || total.failed < last.failed ||
        (one.version.empty() && one.servers == 0))
      continue;
    // A subject that was quiet returns to the report with its earlier totals. So the last minute is the limit.
    const std::uint64_t calls = std::min(total.calls - last.calls, one.requests);
    add(kRequestSource, one.version, {calls, std::min({total.failed - last.failed, one.errors, calls})});
  }
}

Findings CallCounter::findings(SteadyTime now) {
  std::erase_if(waits_,
                [&](const auto& one) { return now - one.second.told_at > Millis(2 * gateway::kFiguresEveryMs); });
  Findings all = findings_;
  for (const auto& [names, waits] : waits_) {
    all[names.first].fresh.unanswered += waits.fresh;
    all[names.first].old.unanswered += waits.old;
  }
  return all;
}

std::string CallCounter::command_for(const std::string& source, bool of_refusals) const {
  if (of_refusals && source == telemetry::kSpanTopic)
    return fmt::format("sluice trace --service {} --version {}", service_, version_);
  // A trace tells more than the other sources.
  if (const auto spans = findings_.find(std::string(telemetry::kSpanTopic));
      !of_refusals && spans != findings_.end() && spans->second.fresh.failed != 0)
    return fmt::format("sluice trace --service {} --version {} --errors", service_, version_);
  const auto found = commands_.find({source, of_refusals});
  return found != commands_.end() ? found->second : "sluice service requests " + service_;
}

}  // namespace sluice::cli::rollout
