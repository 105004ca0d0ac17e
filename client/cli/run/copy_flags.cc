// Checks the flags of `sluice service run --instances`.
#include <fmt/format.h>

#include <charconv>
#include <random>
#include <set>

#include "client/cli/base/moment.h"
#include "client/cli/run/run_flags.h"

namespace sluice::cli {
namespace {

using agent::CopyPlan, agent::ScalingRules;

constexpr std::string_view kScalingExample = "for example --instances 0..8 --backlog mailer --per 10";

std::optional<int> count_of_copies(std::string_view text) {
  unsigned count = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), count);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size() || count > CopyPlan::kMostCopies)
    return std::nullopt;
  return static_cast<int>(count);
}

int read_copy_range(const Session& session, const RunFlags& given, ScalingRules& rules) {
  if (!given.instances && (given.backlog || given.grace))
    return session.misused(fmt::format("{} needs --instances", given.backlog ? "--backlog" : "--grace"),
                           kScalingExample);
  if (!given.backlog && (given.per || given.scale_up_every || given.scale_down_every))
    return session.misused("--per, --scale-up-every and --scale-down-every need --backlog", kScalingExample);
  const std::string range = given.instances.value_or("1");
  const std::size_t dots = range.find("..");
  const bool scales = dots != std::string::npos;
  const auto least = count_of_copies(range.substr(0, dots));
  const auto most = scales ? count_of_copies(range.substr(dots + 2)) : least;
  if (!least || !most || *most == 0 || *least > *most)
    return session.misused(fmt::format("--instances is 1 to {}, or a range MIN..MAX up to that, and not '{}'",
                                       CopyPlan::kMostCopies, visible(range)),
                           "for example --instances 4, or --instances 0..8 --backlog mailer");
  if (scales && given.backlog.value_or("").empty())
    return session.misused("a range of --instances needs --backlog with a queue or a group", kScalingExample);
  if (!scales && given.backlog) return session.misused("--backlog needs a range of --instances", kScalingExample);
  if (given.per.value_or(1) < 1) return session.misused("--per is at least 1", kScalingExample);
  rules = {.least = *least, .most = *most, .per_copy = static_cast<std::uint64_t>(given.per.value_or(1))};
  return kDone;
}

/// A bare number is seconds, as with the verb's other flags.
int read_copy_time(const Session& session, std::string_view flag, const std::optional<std::string>& text,
                   std::int64_t least_ms, std::chrono::milliseconds& time) {
  constexpr std::chrono::duration<double, std::milli> kLongest = std::chrono::days(365);
  if (!text) return kDone;
  double seconds = -1, ms = -1;
  if (const char* const end = text->data() + text->size(); std::from_chars(text->data(), end, seconds).ptr == end)
    ms = seconds * 1000;
  else if (const auto with_unit = parse_duration(*text))
    ms = static_cast<double>(*with_unit);
  if (!(ms >= static_cast<double>(least_ms) && ms <= kLongest.count()))
    return session.misused(fmt::format("{} takes a time from {}ms to 365d", flag, least_ms),
                           fmt::format("for example {} 90s", flag));
  time = std::chrono::milliseconds(static_cast<std::int64_t>(ms));
  return kDone;
}

int check_copy_ports(const Session& session, const RegisterOptions& first, const agent::MeshPlan& mesh, int copies) {
  std::set<int> ports{first.port, mesh.mesh_port, mesh.metrics_port,
                      port_number(agent::port_in_check(first.check_path)).value_or(0)};
  for (const Endpoint& endpoint : first.endpoints) ports.insert(endpoint.port);
  ports.erase(0);
  for (const int port : ports) {
    const int last = port + copies - 1;
    const std::string need = fmt::format("{} copies need the ports {} to {}", copies, port, last);
    if (last > UINT16_MAX) return session.misused(need + ", and ports end at 65535", "begin with a lower port");
    if (const auto next = ports.upper_bound(port); next != ports.end() && *next <= last)
      return session.misused(
          fmt::format("{}, and another flag names {}", need, *next),
          fmt::format("keep the ports of {} {} apart",
                      mesh.mode == agent::Mode::envoy ? "all flags" : "--port, --endpoint and --check", copies));
    for (const auto& upstream : mesh.upstreams)
      if (upstream.port > port && upstream.port <= last)
        return session.misused(fmt::format("{}, and --upstream names {}", need, upstream.port),
                               "choose a port outside that range");
  }
  return kDone;
}

}  // namespace

std::optional<CopyPlan> plan_copies(const Session& session, const RunFlags& given, const agent::MeshPlan& mesh,
                                    RegisterOptions first) {
  constexpr std::int64_t kFastestPaceMs = 100;
  CopyPlan plan;
  ScalingRules& rules = plan.rules;
  if (read_copy_range(session, given, rules) != kDone || check_copy_ports(session, first, mesh, rules.most) != kDone ||
      read_copy_time(session, "--grace", given.grace, 0, plan.grace) != kDone ||
      read_copy_time(session, "--scale-up-every", given.scale_up_every, kFastestPaceMs, rules.up_every) != kDone ||
      read_copy_time(session, "--scale-down-every", given.scale_down_every, kFastestPaceMs, rules.down_every) != kDone)
    return std::nullopt;
  plan.in_foreground = !given.instances;
  plan.has_random_ids = !plan.in_foreground && first.id.empty() && first.port == 0 && first.endpoints.empty();
  if (plan.has_random_ids) first.id = fmt::format("{}-{:08x}", first.name, std::random_device()());
  plan.first = std::move(first);
  return plan;
}

}  // namespace sluice::cli
