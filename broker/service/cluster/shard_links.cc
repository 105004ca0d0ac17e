#include "broker/service/cluster/shard_links.h"

#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// The bytes of a frame lie in a buffer of their link's thread.
SharedBytes for_other_thread(const SharedBytes& bytes) { return SharedBytes::copy_of(bytes.span()); }

}  // namespace

void name_needed_links(const ServiceContext& context) {
  const ClusterView& view = context.view;
  const auto need_all = [&](RaftGroupId group, const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) context.nodes->need(node, group);
  };
  for (const auto& [group, row] : view.group_rows())
    if (context.shard_of(group) == context.id && row.names(context.options.node)) need_all(group, row.members);
  for (const auto& replica : context.shard->replicas()) {
    const RaftGroupId group = replica->group();
    if (group == kControllerGroup) continue;
    for (const RaftServer& server : replica->log().members()) context.nodes->need(server.id, group);
    // The own configuration may be empty or old.
    need_all(group, view.replicas(group, context.options.node).all);
    if (const GroupRow* const row = view.group_row(group))
      need_all(group, row->members);
    else if (view.level() < kLevelOfGroupRows)
      for (const auto& [node, info] : view.node_rows()) context.nodes->need(node, group);
  }
}

void ask_over_first_link(ServiceContext& context, NodeId node, RaftGroupId group, const SharedBytes& question,
                         UniqueFunction<void(Result<SharedBytes>)> done) {
  context.post(kFirstShard, [node, group, origin = context.id, bytes = for_other_thread(question),
                             done = std::move(done)](ServiceContext& first) mutable {
    first.nodes->ask(node, group, std::move(bytes),
                     [&first, origin, done = std::move(done)](const Result<SharedBytes>& answer) mutable {
                       first.post(origin, [copy = answer.map(for_other_thread),
                                           done = std::move(done)](ServiceContext&) mutable { done(std::move(copy)); });
                     });
  });
}

void answer_on_shard_of(ServiceContext& context, RaftGroupId group, const SharedBytes& question,
                        UniqueFunction<void(SharedBytes)> done) {
  context.post(context.shard_of(group), [origin = context.id, bytes = for_other_thread(question),
                                         done = std::move(done)](ServiceContext& there) mutable {
    there.service<QuestionHandlers>().answer(
        bytes, [&there, origin, done = std::move(done)](SharedBytes answer) mutable {
          there.post(origin, [answer = std::move(answer), done = std::move(done)](ServiceContext&) mutable {
            done(std::move(answer));
          });
        });
  });
}

}  // namespace sluice::broker
