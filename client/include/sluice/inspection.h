// The answers of Admin::subjects(), connections(), schemas(), list_transactions(), problems() and backlog().
// Only tools for operators need them.
#pragma once

#include <sluice/client.h>
#include <sluice/inspection_types.h>

namespace sluice {
using sluice_inspection::Backlog;
using sluice_inspection::ClientConnection, sluice_inspection::ConnectionPage;
using sluice_inspection::ClusterProblem, sluice_inspection::ProblemReport;
using sluice_inspection::SubjectFigures, sluice_inspection::SubjectReport;
using sluice_inspection::TopicSchema;
using sluice_inspection::TransactionInfo, sluice_inspection::TransactionReport;
}  // namespace sluice
