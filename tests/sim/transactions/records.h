// The records of the workload as bytes. A header has the record's number, so that a tombstone has one, too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

#include "broker/api/broker_api.h"
#include "broker/api/subscription_api.h"
#include "protocol/base/record_batch.h"
#include "tests/sim/transactions/history.h"

namespace sluice::broker::sim::txn {

void add_record(BatchBuilder& batch, std::int64_t time_ms, RecordNumber number, Change change, std::size_t padding);
/// The number at the start of the text; UINT64_MAX: there is none.
std::uint64_t number_in(std::string_view text);

using RecordVisitor = std::function<void(const RecordView&)>;
/// Reads an answer as Kafka's committed consumer does. Errors: corrupt, also for a filler.
/// `visit` gets each record of the poll.
Result<Poll> poll_of(PartitionNumber partition, Offset from, const FetchPartResult& answer,
                     const RecordVisitor& visit = {});
/// Reads a delivery as the library does. Errors: corrupt, also for a gap, an overlap or a marker.
Result<Poll> poll_of(PartitionNumber partition, Offset from, const Delivery& delivery);

void apply_poll(const Poll& poll, Values& values);

}  // namespace sluice::broker::sim::txn
