// Reads the records of a batch one at a time. A compressed batch is unpacked in pieces, so the memory is that of the
// largest record and not that of the batch. Thread safety: one thread.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "protocol/base/pieces.h"
#include "protocol/base/record_batch.h"

namespace sluice {

class RecordStream {
 public:
  static constexpr std::size_t kMostRecordBytes = 64U << 20;

  /// `batch` is one whole batch with this header.
  RecordStream(SharedBytes batch, const BatchHeader& header) : batch_(std::move(batch)), header_(header) {}

  /// Reads the next record into `record`, whose views are valid until the next call. Returns false at the end. After an
  /// error the stream is useless. Errors: malformed, corrupt, unsupported, too_large.
  base::Result<bool> next(RecordView& record);
  const BatchHeader& header() const { return header_; }
  /// The size of the records that were read, without compression.
  std::uint64_t unpacked_bytes() const { return unpacked_bytes_; }

 private:
  base::Result<void> open();
  /// Unpacks until `rest_` has so many bytes, or the batch has no more.
  base::Result<void> unpack(std::size_t bytes);

  const SharedBytes batch_;
  const BatchHeader header_;
  std::unique_ptr<PieceReader> pieces_;
  std::vector<std::byte> buffer_;
  ByteSpan rest_;  ///< the end of the batch, or of the buffer
  std::int32_t read_ = 0, last_delta_ = -1;
  std::uint64_t unpacked_bytes_ = 0;
};

}  // namespace sluice
