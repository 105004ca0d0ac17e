// `sluice cluster recover`, on the first shard of any node. It watches the cluster until it is sure which groups have lost
// their majority. One write then removes the lost nodes and closes these groups, and the Restarter does the rest.
#pragma once

#include "broker/api/node_status.h"
#include "broker/core/tables/row_attributes.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// `done` gets all closed groups with their likely sources. The call can be repeated. Errors: not_found; invalid_argument,
/// which says what to do; not_ready.
void recover_groups(ServiceContext& context, RecoverOrder order, RowAttributes author,
                    UniqueFunction<void(Result<std::vector<PlannedRestart>>)> done);

}  // namespace sluice::broker
