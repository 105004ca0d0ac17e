#include "client/gateway/otlp/disk_watch.h"

#include <sluice/inspection.h>

#include <set>

namespace sluice::gateway::otlp {
namespace {
constexpr std::size_t kNodesThatSpareOne = 3;
}

bool DiskWatch::is_nearly_full() {
  if (!is_asking_ && !answer_ages_.is_set()) ask();
  return problem_.is_raised();
}

void DiskWatch::ask() {
  is_asking_ = true;
  context_.clients.control.admin().problems().then(context_.on_loop(life_, [this](const Result<ProblemReport>& report) {
    if (!report) return take(is_outage(report.error()) && problem_.is_raised());
    std::set<std::int32_t> lacking;
    for (const ClusterProblem& one : report->problems)
      if (one.code == "disk_nearly_full" || one.code == "disk_full") lacking.insert(one.node);
    if (lacking.size() != 1) return take(!lacking.empty());
    context_.clients.control.admin().cluster().then(context_.on_loop(life_, [this](const Result<ClusterInfo>& cluster) {
      take(cluster ? cluster->nodes.size() < kNodesThatSpareOne : problem_.is_raised());
    }));
  }));
}

void DiskWatch::take(bool lacks_room) {
  is_asking_ = false;
  answer_ages_.set(kAskAgainAfter);
  if (!lacks_room) return problem_.clear();
  problem_.raise({"otlp_paused", "the gateway takes no telemetry, because a disk of the broker is nearly full",
                  "Make room on the disk that `sluice status` names", false});
}

}  // namespace sluice::gateway::otlp
