#include "broker/service/cluster/node_questions.h"

#include "broker/service/cluster/peers.h"
#include "broker/service/gather.h"

namespace sluice::broker {

void ask_whole_node(ServiceContext& context, NodeId node, const pb::Question& question,
                    UniqueFunction<void(std::string_view)> done) {
  const SharedBytes bytes = SharedBytes::copy_of(as_bytes(question.SerializeAsString()));
  auto take = [done = std::move(done)](const Result<SharedBytes>& answer) mutable {
    done(answer ? as_text(*answer) : "");
  };
  if (node == context.options.node || context.nodes == nullptr)
    return context.service<QuestionHandlers>().answer(bytes, std::move(take));
  context.nodes->ask(node, kControllerGroup, bytes, std::move(take));
}

void answer_with_all_shards(ServiceContext& context, const std::function<std::string(ServiceContext&)>& answer,
                            QuestionHandlers::RawReply reply) {
  struct Encoded {
    std::string bytes = {};
    std::optional<Error> error = {};
  };
  const auto gather = Gather<Encoded>::begin(context.clock, context.shard_count, std::chrono::seconds(2),
                                             [reply = std::move(reply)](const std::vector<Encoded>& shards) mutable {
                                               std::string all;
                                               for (const Encoded& shard : shards) all += shard.bytes;
                                               reply(SharedBytes::copy_of(as_bytes(all)));
                                             });
  for (ShardId shard(0); shard.value < context.shard_count; shard = shard.next())
    context.post(shard, [gather, answer, shard, origin = context.id](ServiceContext& there) {
      there.post(origin,
                 [gather, shard, bytes = answer(there)](ServiceContext&) { gather->take(shard.value, {bytes}); });
    });
}

}  // namespace sluice::broker
