// Decompresses one piece at a time, for callers that read much data and keep little
// of it: the memory needed does not grow with the data. It supports every codec of
// Kafka's record batches; snappy data may be raw or have xerial's framing.
//
// Invariant: a reader holds its codec's window and one piece. A window has at most kMostWindow
// bytes. Data that needs a larger one is refused with too_large, and never read in part.
// Thread safety: one thread. Owner: RecordTimes or RecordStream.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/record_batch.h"

namespace sluice {

/// The window that RFC 8878 requires every zstd decoder to support. All encoders of snappy and lz4 stay below it.
inline constexpr std::size_t kMostWindow = std::size_t{8} << 20;

class PieceReader {
 public:
  virtual ~PieceReader() = default;
  /// Returns the next bytes, at most 64 KiB if they were compressed. An empty result means
  /// the end. The bytes are valid until the next call. Errors: corrupt, too_large (needs a
  /// larger window), internal (out of memory). After an error the reader cannot continue.
  virtual base::Result<ByteSpan> next() = 0;
};

/// `compressed` has to outlive the reader. Errors: unsupported (codec).
base::Result<std::unique_ptr<PieceReader>> read_in_pieces(Codec codec, ByteSpan compressed);
/// The decoders' error for bytes that no encoder wrote.
inline tl::unexpected<base::Error> corrupt_data(const char* codec, std::string_view why) {
  return fail(Errc::corrupt, std::string(codec) + ": " + std::string(why));
}
/// Whether `bytes` begin with xerial's framing of snappy, whose header has this size.
bool opens_xerial(ByteSpan bytes);
inline constexpr std::size_t kXerialHeaderSize = 16;
/// Reads one raw snappy block, or blocks in xerial's framing (snappy_pieces.cc).
std::unique_ptr<PieceReader> read_snappy_in_pieces(ByteSpan compressed);

}  // namespace sluice
