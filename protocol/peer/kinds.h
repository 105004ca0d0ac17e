// The frames between nodes. They have the prefix of native frames (protocol/native/frame.h), and the headers of
// peer.proto. A receiver ignores kinds and fields that it does not know.
//
// A connection carries two sequences of frames. Urgent frames are sent as they are. The others form a second stream of
// bytes, which is cut into the payloads of PIECE frames. So an urgent frame waits for one piece, not for a long frame.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/native/kinds.h"

namespace sluice::peer {

inline constexpr native::FrameKind kHello{256};  ///< the first frame of each side
inline constexpr native::FrameKind kBeat{257};   ///< every beat; without heartbeats, every fifth
inline constexpr native::FrameKind kRaft{258};   ///< inside pieces if it has entries, or has to stay behind entries
inline constexpr native::FrameKind kAsk{259};    ///< its id is the question's number; inside pieces if it has a payload
inline constexpr native::FrameKind kAnswer{260};  ///< inside pieces, with the id of its question
inline constexpr native::FrameKind kPiece{261};
inline constexpr native::FrameKind kNode{262};  ///< after HELLO, and after each change
/// In place of HELLO, from a node that has no id yet. The answer is another JOIN. Their payloads are `Join` and
/// `Joined` of broker/service/questions.proto.
inline constexpr native::FrameKind kJoin{263};

inline constexpr std::uint32_t kVersion = 1;
inline constexpr std::size_t kMostHelloBytes = 1U << 10;
inline constexpr std::size_t kPieceBytes = 64U << 10;
inline constexpr std::size_t kMostUrgentBytes = 1U << 20;
/// Of a frame inside pieces. The largest entry has 64 MiB + 64 KiB, and smaller ones may stand before it.
inline constexpr std::size_t kMostLongBytes = 80U << 20;

}  // namespace sluice::peer
