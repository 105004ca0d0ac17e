// Which errors of single partitions make the library ask again.
#include "client/core/part_errors.h"

#include <gtest/gtest.h>

#include "protocol/native/error_codes.h"
#include "protocol/native/topics.pb.h"

namespace sluice {
namespace {

bool asks_again_after(Errc error) {
  native::pb::OffsetsReply reply;
  reply.add_parts()->set_offset(7);
  native::fill_error(*reply.add_parts()->mutable_error(), {error, "why"});
  const std::string header = reply.SerializeAsString();
  return lacks_a_leader(native::FrameKind::offsets, {native::FrameKind::offsets_reply, 1, as_bytes(header), {}, {}});
}

TEST(PartErrors, EachStepOfAFailoverIsWaitedFor) {
  for (const Errc error : {Errc::leadership_lost, Errc::not_leader, Errc::not_ready, Errc::offset_not_available})
    EXPECT_TRUE(asks_again_after(error)) << errc_name(error);
}

TEST(PartErrors, LastingErrorsGoToTheCaller) {
  for (const Errc error : {Errc::unknown_topic, Errc::io_error, Errc::topic_unauthorized})
    EXPECT_FALSE(asks_again_after(error)) << errc_name(error);
}

}  // namespace
}  // namespace sluice
