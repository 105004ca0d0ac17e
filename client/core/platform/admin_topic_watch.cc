// A TopicWatch lists the topics after each change of the layout. Its node first catches up with the controller,
// because a topic must not vanish from the list when the client turns to a node that lags.
#include "client/core/platform/admin.h"

namespace sluice {

struct Admin::TopicWatch::Impl final : ClusterObserver, std::enable_shared_from_this<Impl> {
  static constexpr Millis kPatience{5'000}, kRest{20}, kRestAfterError{500};

  Impl(std::shared_ptr<Core> on, Callback<void(const std::vector<TopicInfo>&)> to)
      : core(std::move(on)), changed(std::move(to)) {}

  void start() {
    core->cluster.observe_layout(this);
    core->cluster.follow_nodes();
    cluster_changed();
  }
  void let_go() {
    muted = true;
    core->post([self = shared_from_this()] {
      self->core->cluster.forget(self.get());
      self->changed = nullptr;
    });
  }

  void cluster_changed() override {
    if (is_busy || muted || core->cluster.closed() || look == core->cluster.looks()) return;
    is_busy = true;
    look = core->cluster.looks();
    core->cluster.connect(
        {}, core->deadline(kPatience), [self = shared_from_this()](const Result<ConnectionPtr>& node) {
          if (!node) return self->take(node.error());
          (*node)->ask(
              native::FrameKind::catch_up, native::pb::CatchUp(), {}, self->core->deadline(kPatience),
              [self, node](const Result<native::Frame>& done) { done ? self->list(**node) : self->take(done); });
        });
  }

  void list(Connection& node) {
    native::pb::Layout question;
    question.set_all(true);
    node.ask(native::FrameKind::layout, question, {}, core->deadline(kPatience),
             [self = shared_from_this()](const Result<native::Frame>& answer) { self->take(answer); });
  }

  void take(const Result<native::Frame>& answer) {
    if (muted || core->cluster.closed()) return;
    native::pb::LayoutReply reply;
    if (answer && parse_header(*answer, reply))
      call_program("a TopicWatch", [self = shared_from_this(), to = changed, topics = topics_of(reply)] {
        if (!self->muted) to(topics);
      });
    else
      look.reset();
    // Many topics take long to list, and the changes of that time need only one further list.
    const Millis rest = look ? kRest + Millis(reply.topics_size() / 50) : kRestAfterError;
    core->runtime->clock().call_after(rest, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) {
        self->is_busy = false;
        self->cluster_changed();
      }
    });
  }

  const std::shared_ptr<Core> core;
  std::atomic<bool> muted = false;
  Callback<void(const std::vector<TopicInfo>&)> changed;  ///< this and the next belong to the loop's thread
  std::optional<std::uint64_t> look;                      ///< Cluster::looks() before the last list
  bool is_busy = false;
};

Admin::TopicWatch Admin::follow_topics(Callback<void(const std::vector<TopicInfo>&)> changed) const {
  if (!impl_ || impl_->core->runtime->inherited()) return {};
  const auto follower = std::make_shared<TopicWatch::Impl>(impl_->core, std::move(changed));
  impl_->core->post([follower] { follower->start(); });
  return TopicWatch(handle_of(*impl_->core, follower));
}

}  // namespace sluice
