// The write of a run (run_book.h). It takes whole blocks past the page cache, as a large spill does, but it is durable
// when it ends:
//
//   choose -> open -> lead: the old bytes of the first block -> blocks -> sync of what earlier spills left, and of names
#pragma once

#include "storage/log/write/log_writer.h"

namespace sluice::storage {

/// See PartitionLog::write_run().
void write_next_run(LogParts& log, LogWriter& writer, Offset upto, std::size_t most_bytes, IoDone done);

}  // namespace sluice::storage
