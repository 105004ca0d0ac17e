// Questions that the controller puts to a whole node, whose shards each answer for their own groups.
// Thread safety: the first shard's thread.
#pragma once

#include <functional>

#include "broker/service/cluster/question_handlers.h"

namespace sluice::broker {

/// The node may be this one. `done` gets no bytes if the question is lost, and is never called inside this call.
void ask_whole_node(ServiceContext& context, NodeId node, const pb::Question& question,
                    UniqueFunction<void(std::string_view)> done);

/// Calls `answer` on each shard, and joins the encoded messages, which merges their lists. It leaves out a shard that hangs.
void answer_with_all_shards(ServiceContext& context, const std::function<std::string(ServiceContext&)>& answer,
                            QuestionHandlers::RawReply reply);

}  // namespace sluice::broker
