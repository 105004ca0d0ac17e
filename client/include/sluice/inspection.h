// The answers of Admin::subjects(), connections() and schemas(). Only tools for operators need this header.
#pragma once

#include <sluice/client.h>
#include <sluice/inspection_types.h>

namespace sluice {
using sluice_inspection::ClientConnection, sluice_inspection::ConnectionPage;
using sluice_inspection::SubjectFigures, sluice_inspection::SubjectReport;
using sluice_inspection::TopicSchema;
}  // namespace sluice
