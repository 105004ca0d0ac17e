// The border between the sections `buckets` and `topics`. Owner: client/cli/apply.
#pragma once

#include "client/cli/objects/bucket_facts.h"
#include "client/cli/owners/owners.h"

namespace sluice::cli::applying {

/// The export leaves out the topics of these buckets. A topic that an owner has applied stays a topic.
std::map<std::string, StoredLimits> exported_buckets(std::vector<TopicInfo> topics, const Owners& owners);

}  // namespace sluice::cli::applying
