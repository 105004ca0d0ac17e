#include "client/core/producer/sequencer.h"

namespace sluice {

void ProducerSequencer::ask() {
  if (context_.transaction || std::exchange(asking_, true)) return;
  auto question = std::make_shared<native::pb::InitProducer>();
  if (identity_) {
    question->set_producer_id(identity_->id.value);
    question->set_producer_epoch(identity_->epoch);
  }
  context_.core->cluster.ask(
      native::FrameKind::init_producer, question, true, context_.now() + ProducerContext::kMostPublishTime,
      [this, owner = context_.shared_from_this()](const Result<native::Frame>& answer) { answered(answer); });
}

void ProducerSequencer::answered(const Result<native::Frame>& answer) {
  asking_ = false;
  if (native::pb::Producer told; answer && parse_header(*answer, told)) {
    assume(ProducerId(told.producer_id()), static_cast<std::int16_t>(told.producer_epoch()));
  } else if (!answer && answer.error().code == ErrorCode::unauthorized) {
    // The user may write to no topic. Later messages ask again.
    refusal_ = answer.error();
    context_.pump();
    refusal_.reset();
  } else if (!answer && !answer.error().retriable) {
    identity_.reset();  // the next question asks for a new id
  }
  if (!context_.abandoned) context_.wake_at(context_.now() + (answer ? Nanos(0) : ProducerContext::kLeastPause));
}

void ProducerSequencer::give_back(const ProducerBuffer& buffer, UniqueFunction<void()> done) {
  constexpr Nanos kGiveBackTime = std::chrono::seconds(1);
  const auto identity = std::exchange(identity_, std::nullopt);
  const auto is_in_doubt = [&](const SendWindow* one) { return one->must_renew && one->counts_under(*identity); };
  const bool known = identity && !asking_ && buffer.is_settled() && std::ranges::none_of(buffer.windows(), is_in_doubt);
  const ConnectionPtr connection = known ? context_.core->cluster.connection(NodeId(0)) : nullptr;
  if (!connection) return done();
  native::pb::EndProducer question;
  question.set_producer_id(identity->id.value);
  question.set_producer_epoch(identity->epoch);
  connection->ask(native::FrameKind::end_producer, question, {}, context_.now() + kGiveBackTime,
                  [done = std::move(done)](const Result<native::Frame>&) mutable { done(); });
}

/// A topic that was created again needs sequences from 0, because a new leader refuses others for a while. A batch that
/// may be stored there already keeps its sequence.
void ProducerSequencer::follow_topic_id(SendWindow& window, const TopicId& id) const {
  if (window.counted_in == id || window.outstanding != 0 ||
      std::ranges::any_of(window.in_flight, &OutgoingBatch::ambiguous))
    return;
  if (std::exchange(window.counted_in, id) && !context_.transaction) window.must_renew = true;
}

bool ProducerSequencer::prepare(SendWindow& window, const TopicId& topic) {
  if (!context_.idempotent) return true;
  follow_topic_id(window, topic);
  if (!identity_ || (window.must_renew && window.counts_under(*identity_))) {
    ask();
    return false;
  }
  if (window.counts_under(*identity_)) return true;
  if (window.outstanding != 0) return false;
  if (!window.must_renew && !window.in_flight.empty()) return true;  // these are first settled under their own epoch
  window.producer = identity_->id;
  window.epoch = identity_->epoch;
  window.next_sequence = 0;
  window.must_renew = window.is_proven = false;
  for (const OutgoingBatchPtr& batch : window.in_flight) batch->reseal(number(window, *batch));
  return true;
}

OutgoingBatch::Identity ProducerSequencer::number(SendWindow& window, const OutgoingBatch& batch) const {
  if (!context_.idempotent) return {};
  const std::int32_t first = window.next_sequence;
  window.next_sequence = static_cast<std::int32_t>((std::int64_t{first} + batch.count()) & 0x7fffffff);  // wraps to 0
  return {window.producer, window.epoch, first, context_.transaction.has_value()};
}

}  // namespace sluice
