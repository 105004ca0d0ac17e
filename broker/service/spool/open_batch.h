// Opens the batches whose records are jobs. A batch that is too large for SplitBatch is read on the thread of long
// requests, and only a part of it comes back. So its size does not decide the memory that a queue needs.
#pragma once

#include <memory>
#include <optional>

#include "broker/service/service_context.h"
#include "broker/service/subscriptions/split_batch.h"

namespace sluice::broker {

/// A batch that unpacks to more is unreadable.
inline constexpr std::uint64_t kMostJobBatchBytes = 256U << 20;

using OpenedBatch = std::shared_ptr<const SplitBatch>;

/// A large batch with a single record goes to its worker as it is stored. A large record among others is compressed again,
/// as a part of its own. So these values need not stay in memory.
enum class LoneValue : std::uint8_t { kept, dropped };

/// The result has all records from `from` up to its end(), which lies behind `from`. The end() of a large batch's part is
/// before the batch's end: open the batch again from there. `from` is below the batch's end.
///
/// `done` is called on this thread, and inside this call unless the batch is large or damaged. An error means that the
/// batch is unreadable from `from` on. Its text is the reason of the dead job.
void open_batch(ServiceContext& context, SharedBytes batch, Offset from, UniqueFunction<void(Result<OpenedBatch>)> done,
                LoneValue lone = LoneValue::kept);

/// As SplitBatch::cut(), but the piece also has the append time of the `stored` batch.
std::optional<SplitBatch::Piece> cut_jobs(const SharedBytes& stored, const SplitBatch& records,
                                          const OffsetRange& range, std::int64_t most);

}  // namespace sluice::broker
