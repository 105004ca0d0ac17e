// See service_call.h.
#include "client/core/service_call.h"

#include <algorithm>

namespace sluice {
namespace {

constexpr Nanos kOtherNodeConnectsWithin = std::chrono::seconds(1);
constexpr Nanos kLeastAskPause = std::chrono::milliseconds(20), kMostAskPause = std::chrono::milliseconds(250);

struct ServiceCall : std::enable_shared_from_this<ServiceCall> {
  void ask_any_node() {
    core->cluster.connect(NodeId(0), deadline, [self = shared_from_this()](const Result<ConnectionPtr>& connection) {
      if (!connection) return self->done(connection.error());
      self->send(**connection, [self, node = (*connection)->node()](Result<native::Frame> answer) {
        if (answer || answer.error().code != ErrorCode::no_responders) return self->done(std::move(answer));
        self->choose_others(node);
        self->ask_other_node(answer.error());
      });
    });
  }

  /// A node that has just returned has no services yet. The lowest and the highest id rarely return together with it.
  void choose_others(NodeId asked) {
    others = core->cluster.nodes();
    std::erase(others, asked);
    if (others.size() > 2) others = {others.front(), others.back()};
  }

  void ask_other_node(const Error& refusal) {
    if (others.empty()) return wait_for_services(refusal);
    const NodeId node = others.back();
    others.pop_back();
    const SteadyTime now = core->runtime->clock().steady();
    auto connected = [self = shared_from_this(), node, refusal](const Result<ConnectionPtr>& connection) {
      if (!connection || (*connection)->node() != node) return self->ask_other_node(refusal);
      self->send(**connection, [self, refusal](Result<native::Frame> answer) {
        const bool is_refused = !answer && (answer.error().code == ErrorCode::no_responders ||
                                            answer.error().code == ErrorCode::shutting_down);
        is_refused ? self->ask_other_node(refusal) : self->done(std::move(answer));
      });
    };
    core->cluster.connect(node, now + std::min<Nanos>(kOtherNodeConnectsWithin, (deadline - now) / 2),
                          std::move(connected));
  }

  /// Begins again while those who served the subject may still be on their way back.
  void wait_for_services(const Error& refusal) {
    Clock& clock = core->runtime->clock();
    if (!core->cluster.services_may_return() || clock.steady() + pause >= deadline) return done(refusal);
    clock.call_after(pause, [self = shared_from_this()] { self->ask_any_node(); });
    pause = std::min(2 * pause, kMostAskPause);
  }

  void send(Connection& connection, Answer then) const {
    if (!question->versions().empty() && (connection.welcome().features() & native::kFeatureDiscovery) == 0)
      return then(too_old_for(native::kFeatureDiscovery));
    const auto left = std::chrono::duration_cast<Millis>(deadline - core->runtime->clock().steady());
    question->set_timeout_ms(static_cast<std::uint32_t>(std::clamp<std::int64_t>(left.count(), 1, 3'600'000)));
    connection.ask(native::FrameKind::request, *question, std::span(&body, 1), deadline, std::move(then));
  }

  std::shared_ptr<Core> core;
  std::shared_ptr<native::pb::Request> question;
  SharedBytes body;
  SteadyTime deadline{0};
  Answer done;
  Nanos pause = kLeastAskPause;
  std::vector<NodeId> others;  ///< that are still to be asked
};

}  // namespace

void ask_service(std::shared_ptr<Core> core, std::shared_ptr<native::pb::Request> question, SharedBytes body,
                 SteadyTime deadline, Answer done) {
  const auto call = std::make_shared<ServiceCall>();
  call->core = std::move(core);
  call->question = std::move(question);
  call->body = std::move(body);
  call->deadline = deadline;
  call->done = std::move(done);
  call->ask_any_node();
}

}  // namespace sluice
