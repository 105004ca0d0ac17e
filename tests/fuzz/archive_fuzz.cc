// Fuzzes the names in an archive's listings, which anybody may have put there, and the decoder of parts.
// Input: one text, which each parser gets.
#include <cstdint>

#include "broker/archive/part.h"
#include "protocol/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace archive = sluice::broker::archive;
  const std::string_view text = sluice::as_text(std::as_bytes(std::span(data, size)));
  const auto round = archive::round_of(text);
  if (const auto name = archive::ManifestName::parse(text)) CHECK(round.value_or(name->round) == name->round);
  if (const auto part = archive::decode_part(text)) {
    const auto again = archive::decode_part(archive::encode_part(*part));
    CHECK(again && again->disk_bytes() == part->disk_bytes());
  }
  return 0;
}
