#include "client/core/part_errors.h"

#include <algorithm>

#include "protocol/native/layout.pb.h"
#include "protocol/native/topics.pb.h"

namespace sluice {

namespace {

template <class Reply, class Parts>
bool has_part_without_leader(const native::Frame& frame, Parts parts_of) {
  Reply reply;
  return parse_header(frame, reply) && std::ranges::any_of(parts_of(reply), [](const auto& part) {
           if (!part.has_error()) return false;
           const ErrorCode code = to_public(part.error()).code;
           return code == ErrorCode::not_leader || code == ErrorCode::leadership_lost || code == ErrorCode::not_ready ||
                  code == ErrorCode::offset_not_available;
         });
}

/// A question without topics may be one for the coordinators.
bool lacks_a_needed_leader(const native::pb::LayoutReply& told) {
  if (std::ranges::count(told.group_leaders(), 0) == 0) return false;
  if (told.group_leaders(0) == 0 || (told.topics_size() == 0 && !told.coordinators_ready())) return true;
  return std::ranges::any_of(told.topics(), [](const auto& topic) {
    return std::ranges::any_of(topic.partitions(), [](const auto& partition) { return partition.leader_node() == 0; });
  });
}

}  // namespace

bool lacks_a_leader(native::FrameKind question, const native::Frame& frame) {
  using enum native::FrameKind;
  namespace pb = native::pb;
  const auto parts = [](const auto& told) -> const auto& { return told.parts(); };
  const auto partitions = [](const auto& told) -> const auto& { return told.partitions(); };
  const auto topics = [](const auto& told) -> const auto& { return told.topics(); };
  const auto is_being_created = [](const pb::Error& error) { return to_public(error).code == ErrorCode::not_ready; };
  if (pb::LayoutReply told; question == layout)
    return parse_header(frame, told) &&
           (lacks_a_needed_leader(told) || std::ranges::any_of(told.errors(), is_being_created));
  return (question == offsets && has_part_without_leader<pb::OffsetsReply>(frame, parts)) ||
         (question == delete_records && has_part_without_leader<pb::RecordsDeleted>(frame, parts)) ||
         (question == describe_topic && has_part_without_leader<pb::TopicDescription>(frame, partitions)) ||
         (question == topic_usage && has_part_without_leader<pb::TopicUsageReply>(frame, topics));
}

}  // namespace sluice
