#include "broker/service/transactions/markers.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/on_shard.h"
#include "broker/service/groups/group_service.h"
#include "broker/service/records/verification.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

constexpr Millis kFirstMarkerPause{5}, kMostMarkerPause{200}, kMarkerCatchUpLimit{10'000};

/// The questions and timers under way keep it alive.
class MarkerDelivery : public std::enable_shared_from_this<MarkerDelivery> {
 public:
  using Targets = std::vector<PartitionId>;

  MarkerDelivery(ServiceContext& context, std::weak_ptr<const void> sender, const Marker& marker,
                 std::size_t partitions, UniqueFunction<void()> done)
      : context_(context),
        sender_(std::move(sender)),
        batch_(as_text(encode_marker(marker, 0))),
        missing_(partitions),
        done_(std::move(done)) {}

  void send(const Targets& partitions) {
    std::map<RaftGroupId, Targets> by_group;
    Targets unknown;
    for (const PartitionId& partition : partitions) {
      const auto route = context_.route({{}, partition.topic}, partition.index);
      (route ? by_group[route->group] : unknown).push_back(partition);
    }
    if (!unknown.empty() || by_group.empty()) drop_deleted(std::move(unknown));
    for (auto& [group, its] : by_group) ask(group, std::move(its));
  }

 private:
  void ask(RaftGroupId group, Targets partitions) {
    pb::Question question;
    question.mutable_markers()->set_group(group.value);
    question.mutable_markers()->set_batch(batch_);
    store_partitions(partitions, *question.mutable_markers());
    ask_any_leader(context_, group, std::move(question),
                   [self = shared_from_this(), asked = std::move(partitions)](const pb::Answer& answer) {
                     Targets again;
                     for (const std::uint32_t nth : answer.lacking())
                       if (nth < asked.size()) again.push_back(asked[nth]);
                     self->settle(asked.size(), answer.error().empty() ? again : asked);
                   });
  }

  /// The answer of the controller's shard comes behind the rows that it has sent to this one.
  void drop_deleted(Targets partitions) {
    UniqueFunction<void(Result<void>)> judge = [self = shared_from_this(),
                                                again = std::move(partitions)](const Result<void>& caught_up) mutable {
      if (self->sender_.expired()) return;
      const ClusterView& view = self->context_.view;
      const std::size_t asked = again.size();
      // A view that lacks the coordinator's own topic is still being filled.
      if (caught_up && view.leadership(kControllerGroup).ready && view.find(kTransactionsTopic) != nullptr)
        std::erase_if(again, [&](const PartitionId& partition) {
          const TopicInfo* const topic = view.find(partition.topic);
          return topic == nullptr || topic->phase == TopicPhase::deleting;
        });
      self->settle(asked, std::move(again));
    };
    on_shard_of(context_, kControllerGroup, kMarkerCatchUpLimit, std::move(judge),
                [](ServiceContext& there, auto answer) { there.service<Leaders>().catch_up(std::move(answer)); });
  }

  void settle(std::size_t asked, Targets again) {
    if (sender_.expired()) return;
    missing_ -= asked - again.size();
    if (missing_ == 0) return done_();
    if (again.empty()) return;
    context_.clock.call_after(pause_, [self = shared_from_this(), again = std::move(again)] {
      if (!self->sender_.expired()) self->send(again);
    });
    pause_ = std::min(2 * pause_, kMostMarkerPause);
  }

  ServiceContext& context_;
  const std::weak_ptr<const void> sender_;
  const std::string batch_;
  std::size_t missing_;
  UniqueFunction<void()> done_;
  Millis pause_ = kFirstMarkerPause;
};

/// A coordinator that begins later trusts no older connection anyway.
void tell_groups_of_abort(ServiceContext& context, ProducerId writer, const std::vector<PartitionId>& partitions) {
  for (const PartitionId& partition : partitions)
    if (partition.topic == *coordinator_topic_id(kGroupsTopic))
      if (const auto coordinator = context.service<GroupService>().coordinator(partition.index))
        (*coordinator)->note_abort(writer);
}

void write_markers(ServiceContext& context, const pb::Question::Markers& question, QuestionHandlers::Reply done) {
  const auto marker = parse_marker(as_bytes(question.batch()));
  const auto partitions = load_partitions(question);
  if (!marker || marker->producer.value < 0 || marker->producer_epoch < 0 || !partitions || partitions->empty())
    return done(refusing_answer({Errc::malformed, "another node's markers can't be read"}));
  struct Writing {
    std::size_t left;
    QuestionHandlers::Reply done;
    pb::Answer answer = {};
  };
  const auto writing = std::make_shared<Writing>(Writing{partitions->size(), std::move(done)});
  Replica& replica = *context.shard->replica(RaftGroupId(question.group()));
  // Before its barrier, a leader may not know that a partition is in memory.
  if (!replica.ready()) return writing->done(refusing_answer({Errc::not_ready, "the leader is starting"}));
  if (marker->decision == Decision::abort) tell_groups_of_abort(context, marker->producer, *partitions);
  for (std::uint32_t nth = 0; nth < partitions->size(); ++nth)
    replica.append_marker((*partitions)[nth], *marker, [writing, nth](const Result<void>& written) {
      if (!written) writing->answer.add_lacking(nth);
      if (--writing->left == 0) writing->done(std::move(writing->answer));
    });
}

}  // namespace

void deliver_markers(ServiceContext& context, std::weak_ptr<const void> sender, const Marker& marker,
                     const std::vector<PartitionId>& partitions, UniqueFunction<void()> done) {
  std::make_shared<MarkerDelivery>(context, std::move(sender), marker, partitions.size(), std::move(done))
      ->send(partitions);
}

void add_marker_handler(ServiceContext& context) {
  context.service<QuestionHandlers>().add_for_leader(
      [](const pb::Question& question) { return group_if(question.has_markers(), question.markers().group()); },
      [&context](const pb::Question& question, QuestionHandlers::Reply done) {
        write_markers(context, question.markers(), std::move(done));
      });
}

}  // namespace sluice::broker
