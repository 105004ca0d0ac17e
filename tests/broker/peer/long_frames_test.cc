#include "broker/peer/long_frames.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace sluice::broker {
namespace {

std::string with_length(const std::string& frame) {
  ByteWriter out;
  out.le(static_cast<std::uint32_t>(frame.size()));
  return std::string(as_text(out.span())) + frame;
}

TEST(LongFrames, JoinsPiecesOfAnySize) {
  const std::vector<std::string> sent = {std::string(20, 'a'), std::string(300, 'b'), std::string(21, 'c')};
  const std::string stream = with_length(sent[0]) + with_length(sent[1]) + with_length(sent[2]);
  for (std::size_t size = 1; size <= stream.size(); ++size) {
    LongFrames frames;
    std::vector<std::string> got;
    for (std::size_t at = 0; at < stream.size(); at += size)
      for (ByteSpan piece = as_bytes(std::string_view(stream).substr(at, size)); !piece.empty();)
        if (const auto frame = frames.take(piece, 300).value()) got.emplace_back(as_text(*frame));
    ASSERT_EQ(got, sent) << size;
  }
}

TEST(LongFrames, RefusesALengthBeforeItTakesMemory) {
  for (const auto& [size, code] : {std::pair(301, Errc::too_large), std::pair(0, Errc::malformed)}) {
    const std::string stream = with_length(std::string(static_cast<std::size_t>(size), 'a'));
    ByteSpan piece = as_bytes(stream).first(4);
    EXPECT_EQ(LongFrames().take(piece, 300).error().code, code);
  }
}

}  // namespace
}  // namespace sluice::broker
