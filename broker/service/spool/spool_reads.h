// Reads the jobs of a spool, and the records of open jobs. Each callback is guarded by the site, and comes in a later step.
// The board may have changed by then. Errors: those of Replica::read(); not_ready (the log's start has passed the jobs,
// or they were lost, and are given up now).
#pragma once

#include <span>
#include <vector>

#include "broker/service/spool/open_batch.h"
#include "broker/service/spool/spool_site.h"

namespace sluice::broker {

struct SpoolPage {
  std::vector<SharedBytes> batches;
  std::vector<SpooledJob> jobs;  ///< not empty; their places follow each other

  /// nullptr: the page does not have the place.
  const SpooledJob* find(Offset place) const;
};

/// The jobs from `first` to `last`, as far as they lie in `bytes` or in one batch.
struct PageRange {
  Offset first, last;
  std::size_t bytes = 1;
};
using PageRead = UniqueFunction<void(Result<SpoolPage>)>;

void read_page(SpoolSite& site, const PageRange& range, PageRead done);
void read_whole_run(SpoolSite& site, const SpoolRun& run, PageRead done);
/// Reads several pages at a time. It returns only the first ones if they have some megabytes. `ranges` is not empty.
void read_pages(SpoolSite& site, std::vector<PageRange> ranges,
                UniqueFunction<void(Result<std::vector<SpoolPage>>)> done);

/// Reads batches of the queue's own partition.
void read_topic(SpoolSite& site, Offset from, std::size_t bytes, Isolation isolation,
                UniqueFunction<void(Result<ReadResult>)> done);

/// An open job as it was on the board.
struct SeenJob {
  Offset offset;
  OpenJob job;
};
struct JobsRecord {
  const RecordView* record = nullptr;  ///< nullptr: it is gone or unreadable
  LeaderEpoch epoch = {};
  bool compacted = false;
  const SpooledJob* spooled = nullptr;  ///< if it comes from the spool
  const SharedBytes* stored = nullptr;  ///< otherwise its batch in the topic
  const OpenedBatch* opened = nullptr;  ///< and the owner of `record`
};
/// Shows the record of each job to `visit`, until that returns false or `most_bytes` were read. It shows at least one.
/// `jobs` must live as long as `done`. Neighbours in the list share their reads.
void read_records(SpoolSite& site, std::span<const SeenJob> jobs, std::size_t most_bytes,
                  UniqueFunction<bool(const SeenJob&, const JobsRecord&)> visit,
                  UniqueFunction<void(Result<void>)> done);

}  // namespace sluice::broker
