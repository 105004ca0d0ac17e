#include "client/gateway/otlp/disk_watch.h"

#include <sluice/inspection.h>

#include <algorithm>

namespace sluice::gateway::otlp {

bool DiskWatch::is_nearly_full() {
  if (!is_asking_ && !answer_ages_.is_set()) ask();
  return problem_.is_raised();
}

void DiskWatch::ask() {
  is_asking_ = true;
  context_.clients.control.admin().problems().then(context_.on_loop(life_, [this](const Result<ProblemReport>& report) {
    is_asking_ = false;
    answer_ages_.set(kAskAgainAfter);
    if (!report && is_outage(report.error())) return;
    const auto lacks_room = [](const ClusterProblem& one) {
      return one.code == "disk_nearly_full" || one.code == "disk_full";
    };
    if (!report || std::ranges::none_of(report->problems, lacks_room)) return problem_.clear();
    problem_.raise({"otlp_paused", "the gateway takes no telemetry, because a disk of the broker is nearly full",
                    "Make room on the disk that `sluice status` names", false});
  }));
}

}  // namespace sluice::gateway::otlp
