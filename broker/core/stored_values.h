// Converts between the core's values and the Protobuf messages that store them. Internal to broker/core: only
// its .cc files include this. The input is untrusted: a value out of its range is an error, never a CHECK.
#pragma once

#include <string>
#include <string_view>

#include "broker/core/topics/topic_settings.h"
#include "protocol/base/check.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/proto_message.h"

namespace sluice::broker::pb {
class TopicSettings;
}

namespace sluice::broker {

void store_settings(const TopicSettings& settings, pb::TopicSettings& into);
/// Errors: malformed.
Result<TopicSettings> load_settings(const pb::TopicSettings& from);

std::string store_topic_id(const TopicId& id);
/// Errors: malformed (not 16 bytes, all zero).
Result<TopicId> load_topic_id(std::string_view bytes);

/// Returns the message's bytes. Its size must stay below Protobuf's limit of 2 GiB.
inline std::string serialized(const ProtoMessage& message) {
  CHECK(message.ByteSizeLong() <= 0x7fffffff);
  return message.SerializeAsString();
}

}  // namespace sluice::broker
