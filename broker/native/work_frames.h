// The frames of workers as the terms of WorkApi, and back. Pure. Owner: NativeWorkers.
#pragma once

#include <vector>

#include "broker/api/work_api.h"
#include "broker/native/call.h"
#include "protocol/native/work.pb.h"

namespace sluice::broker {

/// Errors: invalid_argument, malformed, too_large.
Result<WorkRequest> read_work(const native::pb::Work& work, ByteSpan payload);
/// Errors: invalid_argument.
Result<std::vector<Settlement>> read_outcomes(const proto::Repeated<native::pb::JobOutcome>& outcomes);

template <class Answer>
void fill_refused(const NativeCall& call, const Settled& settled, Answer& into) {
  for (std::size_t nth = 0; nth < settled.size(); ++nth) {
    if (!settled[nth]) continue;
    native::pb::RefusedOutcome& refused = *into.add_refused();
    refused.set_index(static_cast<std::uint32_t>(nth));
    call.fill(*refused.mutable_error(), *settled[nth]);
  }
}

/// Adds the parts to a JOBS whose payload may have `most_bytes`. Returns the outcomes for the jobs that don't fit.
std::vector<Settlement> fill_jobs(const NativeCall& call, const TakenJobs& taken, std::size_t most_bytes,
                                  native::pb::Jobs& into, std::vector<SharedBytes>& payload);

}  // namespace sluice::broker
