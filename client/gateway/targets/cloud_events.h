// Turns a CloudEvent from its binding for HTTP into that for Kafka (CloudEvents 1.0). Pure. Owner: client/gateway/targets.
#pragma once

#include <sluice/requests.h>

#include <optional>
#include <string>
#include <vector>

#include "protocol/transport/web/fields.h"

namespace sluice::gateway {

bool is_event_batch(const web::Fields& request);
/// Adds each field `ce-NAME` as the header `ce_NAME`, with its decoded value.
void add_event_headers(const web::Fields& request, std::vector<OwnedHeader>& headers);
/// The attribute `partitionkey` of a binary or a structured event.
std::optional<std::string> partition_key_of(const web::Fields& request, std::string_view body);

}  // namespace sluice::gateway
