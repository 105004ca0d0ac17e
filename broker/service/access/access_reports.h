// The exposed clients and the denials of a whole cluster. Each node remembers its own (node_access.h), so the node that
// is asked collects those of the others. Thread safety: the thread of `context`.
#pragma once

#include <optional>
#include <string>

#include "broker/api/access_api.h"
#include "broker/service/questions.pb.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// With `only_of`, the report has only the denials of that principal. A single node calls `done` inside this call.
void collect_access_reports(ServiceContext& context, const std::optional<std::string>& only_of,
                            UniqueFunction<void(AccessReport)> done);
pb::Answer answer_access_question(ServiceContext& context, const pb::Question::Access& question);

}  // namespace sluice::broker
