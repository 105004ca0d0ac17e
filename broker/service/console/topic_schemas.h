// Reads and writes the schemas of topics (broker/core/topics/schema_rows.h). The broker only keeps their texts, and the browser
// parses them. Both calls run on any thread, and call `done` there. The caller has checked the rights.
#pragma once

#include "broker/core/tables/row_attributes.h"
#include "broker/service/service_context.h"
#include "protocol/native/inspection.pb.h"

namespace sluice::broker {

struct StoredSchemas {
  std::optional<Error> error;
  std::vector<native::pb::TopicSchema> schemas = {};
};

/// As InspectionApi::schemas() and InspectionApi::set_schema().
void read_schemas(ServiceContext& context, const std::string& topic, UniqueFunction<void(StoredSchemas)> done);
void write_schema(ServiceContext& context, const native::pb::TopicSchema& schema, const RowAttributes& attributes,
                  UniqueFunction<void(Result<void>)> done);

}  // namespace sluice::broker
