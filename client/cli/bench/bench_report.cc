// The figures of `sluice bench`, for people and for programs.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/bench/bench.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct Quantile {
  double share;
  const char *people, *json;
};
constexpr Quantile kQuantiles[] = {{0.5, "p50", "p50"},
                                   {0.9, "p90", "p90"},
                                   {0.99, "p99", "p99"},
                                   {0.999, "p99.9", "p99_9"},
                                   {0.9999, "p99.99", "p99_99"}};

double rounded(double value) { return std::round(value * 1000) / 1000; }

std::string time_text(double us) {
  if (us < 1'000) return fmt::format("{:.1f} us", us);
  if (us < 1'000'000) return fmt::format("{:.2f} ms", us / 1e3);
  return fmt::format("{:.2f} s", us / 1e6);
}

ordered_json times_json(const Latencies& times) {
  ordered_json all = {{"min", rounded(times.least_us())}, {"mean", rounded(times.mean_us())}};
  for (const Quantile& quantile : kQuantiles) all[quantile.json] = rounded(times.quantile_us(quantile.share));
  all["max"] = rounded(times.most_us());
  return all;
}

std::string report_json(const BenchOptions& given, const BenchReport& report, double per_second) {
  ordered_json all = {{"bench", report.kind},
                      {"target", given.target},
                      {"open_loop", given.rate > 0 && report.latencies != nullptr},
                      {"rate_asked", given.rate},
                      {"size", given.size},
                      {"counted", report.counted},
                      {"failed", report.failed},
                      {"seconds", rounded(report.seconds)},
                      {"per_second", rounded(per_second)},
                      {"bytes_per_second", rounded(per_second * static_cast<double>(given.size))},
                      {"interrupted", report.interrupted},
                      {"remarks", report.remarks}};
  if (report.latencies) all["latency_us"] = times_json(*report.latencies);
  if (report.lateness && given.rate > 0) all["load_lateness_us"] = times_json(*report.lateness);
  return all.dump(2) + "\n";
}

std::string report_text(const BenchOptions& given, const BenchReport& report, double per_second, bool colour) {
  const char *bold = colour ? "\x1b[1m" : "", *plain = colour ? "\x1b[0m" : "";
  std::string text = fmt::format("{}{}{}  {}\n", bold, report.kind, plain, report.what);
  text += fmt::format("  {:<10}{} in {:.2f} s{}\n", "counted", count_of(report.counted, report.thing), report.seconds,
                      report.failed != 0 ? fmt::format(", and {} {}", count_text(report.failed), report.failure) : "");
  text += fmt::format(
      "  {:<10}{}/s, {}/s{}\n", "rate", count_of(static_cast<std::uint64_t>(per_second + 0.5), report.thing),
      size_text(static_cast<std::uint64_t>(per_second * static_cast<double>(given.size))),
      given.rate > 0 ? fmt::format(" (asked for {}/s)", count_text(static_cast<std::uint64_t>(given.rate))) : "");
  if (report.latencies) {
    text += fmt::format("  {:<10}{}\n", "latency", report.latency_is);
    const auto line = [&](const char* name, double us) {
      text += fmt::format("    {:<8}{:>12}\n", name, time_text(us));
    };
    line("min", report.latencies->least_us());
    for (const Quantile& quantile : kQuantiles) line(quantile.people, report.latencies->quantile_us(quantile.share));
    line("max", report.latencies->most_us());
    line("mean", report.latencies->mean_us());
    if (report.lateness && given.rate > 0)
      text += fmt::format(
          "  {:<10}p50 {}, p99 {}: how late this program itself was in sending; it is part of the latency\n", "late",
          time_text(report.lateness->quantile_us(0.5)), time_text(report.lateness->quantile_us(0.99)));
  }
  for (const std::string& remark : report.remarks) text += fmt::format("  {:<10}{}\n", "note", remark);
  return text;
}

}  // namespace

int print_report(const Session& session, const BenchOptions& given, BenchReport report) {
  const double per_second = report.seconds > 0 ? static_cast<double>(report.counted) / report.seconds : 0;
  if (given.rate > 0 && report.latencies && !report.interrupted && per_second < 0.98 * given.rate)
    report.remarks.push_back("the rate that was asked for was not reached: the latencies are those of an overload");
  if (given.rate <= 0 && report.latencies)
    report.remarks.push_back(
        "without --rate the load waits for the broker, so that a stall hides what it delayed; latencies that count "
        "come "
        "with --rate");
  if (report.counted == 0) report.remarks.push_back("nothing was measured: it was over before the end of the warm-up");
  const int printed =
      session.print(given.output == "json" ? report_json(given, report, per_second)
                                           : report_text(given, report, per_second, session.terminal.colour_out));
  if (printed != kDone) return printed;
  if (report.failed != 0 || report.counted == 0) return kFailed;
  return report.interrupted ? kInterrupted : kDone;
}

}  // namespace sluice::cli
