// Older releases can't read the data of some features. So the first use of such a feature shuts these releases out: a cluster
// must have its level, and a single node marks its directory. Any thread with a ServiceContext may call these functions.
#pragma once

#include <string_view>

#include "broker/core/cluster/levels.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

struct StoredFormats {
  StoredKind kind;
  std::uint32_t level;
  constexpr std::uint32_t mark() const { return 1U << static_cast<unsigned>(kind); }
};
/// Compacted logs, fillers, markers and conditional appends.
inline constexpr StoredFormats kTransactionFormats{StoredKind::transactions, kLevelOfTransactions};
inline constexpr StoredFormats kPolicyFormats{StoredKind::catalog, kLevelOfCatalog};
/// Repaired segments have generations, fillers and markers, too.
inline constexpr StoredFormats kRepairFormats{StoredKind::transactions, kLevelOfRepairs};
/// Only for the check. Older releases ignore the rows of these CAs, but their nodes could not renew a certificate.
inline constexpr StoredFormats kMeshCaFormats{StoredKind::auth, kLevelOfMeshCas};
inline constexpr StoredFormats kQueueFormats{StoredKind::queues, kLevelOfQueues};
/// The runs of spools that run_set.h marks with level 3.
inline constexpr StoredFormats kSpoolFormats{StoredKind::spools, kLevelOfSpooledKeys};
inline constexpr StoredFormats kIssuerFormats{StoredKind::issuers, kLevelOfIssuers};
inline constexpr StoredFormats kWideIssuerFormats{StoredKind::wide_issuers, kLevelOfWideIssuers};
/// The rows of `_cluster` for the archive and for recoveries.
inline constexpr StoredFormats kArchiveFormats{StoredKind::archive, kLevelOfArchive};
/// The journal's entries of direct writes.
inline constexpr StoredFormats kRunFormats{StoredKind::runs, kLevelOfRuns};

/// Whether allow_formats() has nothing left to do. It is cheap enough for the path of a record.
inline bool has_formats(const ServiceContext& context, StoredFormats formats) {
  return (context.marked_formats & formats.mark()) != 0 || context.view.level() >= formats.level;
}

/// The check alone. Only a shard's thread can tell a cluster that starts from a single node. `what` names the feature, such
/// as "compacted topics". Errors: `refusal`, with a text that says how to finish the upgrade; not_ready.
Result<void> check_formats(const ServiceContext& context, StoredFormats formats, Errc refusal, std::string_view what);

/// Checks and marks. `done` is called on this thread, never inside the call. `what` must be a literal.
/// Errors: those of the check and of the disk.
void allow_formats(ServiceContext& context, StoredFormats formats, Errc refusal, std::string_view what,
                   UniqueFunction<void(Result<void>)> done);

/// A member of a cluster has got such data. Its mark stays when `sluiced recover` makes a single node of it.
void mark_member(ServiceContext& context, StoredFormats formats);

}  // namespace sluice::broker
