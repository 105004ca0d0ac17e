// Frames as text: vectors.txt, and the transcripts in
// docs/internals/protocol-transcripts.md. foreign/generate.py describes the format.
#pragma once

#include <string>
#include <vector>

#include "protocol/native/frame.h"

namespace sluice::native {

struct TextFrame {
  std::string who;  ///< the client of this connection
  bool from_client = true;
  std::string kind;  ///< its name
  std::uint32_t id = 0;
  std::vector<std::byte> prefix, header, payload;

  std::vector<std::byte> bytes() const;
  /// The frame as a FrameReader returns it.
  Frame parsed() const;
};

/// The text of a file. `path_from_root` is relative to the project's root.
std::string read_text(const std::string& path_from_root);
std::vector<TextFrame> parse_frames(const std::string& text);
/// One frame of every kind, written by foreign code.
const std::vector<TextFrame>& foreign_vectors();
/// The file names of the transcripts.
const std::vector<std::string>& transcript_files();

}  // namespace sluice::native
