// Admin: a batch of a backup goes to the leader of its partition. See sluice/admin.h.
#include <fmt/format.h>

#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "protocol/native/layout.pb.h"
#include "protocol/native/publish.pb.h"

namespace sluice {
namespace {

constexpr NoHandle kNoRestoringAdmin{"Admin", "Client::admin()"};

/// One restore_batch() call. The loop's thread.
struct RestoringBatch : std::enable_shared_from_this<RestoringBatch> {
  void find_leader() {
    auto question = std::make_shared<native::pb::Layout>();
    question->add_names(name.topic);
    core->cluster.ask(native::FrameKind::layout, question, true, deadline, then(&RestoringBatch::connect));
  }

  void connect(const native::Frame& answer) {
    native::pb::LayoutReply layout;
    if (auto parsed = parse_header(answer, layout); !parsed) return done(to_public(parsed.error()));
    if (layout.errors_size() != 0) return done(to_public(layout.errors(0)));
    if (layout.topics_size() != 1 || name.partition < 0 || name.partition >= layout.topics(0).partitions_size())
      return done(unknown_partition(fmt::format("'{}' has no partition {}", name.topic, name.partition)));
    // A leader that is down must not take all the time that the caller has for another try.
    constexpr Nanos kLeaderPatience = std::chrono::seconds(3);
    core->cluster.follow_nodes();
    core->cluster.connect(NodeId(layout.topics(0).partitions(name.partition).leader_node()),
                          std::min(deadline, core->runtime->clock().steady() + kLeaderPatience),
                          then(&RestoringBatch::send));
  }

  void send(const ConnectionPtr& leader) {
    if ((leader->welcome().features() & native::kFeatureFillers) == 0)
      return done(
          make_error(ErrorCode::unsupported, "this broker is too old for offsets with gaps; upgrade the broker"));
    native::pb::Publish publish;
    publish.set_restores(true);
    auto& part = *publish.add_parts();
    part.set_topic(name.topic);
    part.set_partition(name.partition);
    part.set_batch_bytes(static_cast<std::uint32_t>(batch.size()));
    leader->ask(native::FrameKind::publish, publish, std::span(&batch, 1), deadline, then(&RestoringBatch::finish));
  }

  void finish(const native::Frame& answer) {
    native::pb::Published told;
    if (!parse_header(answer, told) || told.parts_size() != 1)
      return done(make_error(ErrorCode::malformed, "PUBLISHED does not answer what was asked"));
    done(told.parts(0).has_error() ? Result<void>(to_public(told.parts(0).error())) : Result<void>());
  }

  /// An error ends the call instead of the next step.
  template <class T>
  UniqueFunction<void(Result<T>)> then(void (RestoringBatch::*step)(const T&)) {
    return [self = shared_from_this(), step](const Result<T>& got) {
      got ? (self.get()->*step)(*got) : self->done(got.error());
    };
  }

  std::shared_ptr<Core> core;
  TopicPartition name;
  SharedBytes batch;
  SteadyTime deadline{0};
  UniqueFunction<void(Result<void>)> done;
};

}  // namespace

Pending<void> Admin::restore_batch(TopicPartition partition, std::string_view batch, Timeout timeout) const {
  if (!impl_) return kNoRestoringAdmin;
  auto pending = impl_->core->pending<void>();
  auto call = std::make_shared<RestoringBatch>();
  call->core = impl_->core;
  call->name = std::move(partition);
  call->batch = SharedBytes::copy_of(as_bytes(batch));
  call->done = pending.finisher();
  impl_->core->post([call, timeout] {
    call->deadline = call->core->deadline(timeout);
    call->find_leader();
  });
  return pending;
}

}  // namespace sluice
