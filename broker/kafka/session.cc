#include "broker/kafka/session.h"

#include <algorithm>
#include <utility>

#include "broker/connection/login_review.h"
#include "broker/kafka/handlers.h"
#include "broker/kafka/large_request.h"
#include "broker/kafka/long_requests.h"
#include "broker/kafka/share/share_sessions.h"
#include "protocol/base/log.h"

namespace sluice::broker {

namespace {

/// Names a request whose header can't be read, as far as possible.
std::string name_of(ByteSpan frame) {
  ByteReader reader(frame);
  const auto api = reader.be<std::int16_t>();
  const auto version = reader.be<std::int16_t>();
  // Other numbers are not the beginning of a request, and may be part of a password.
  constexpr std::int16_t kMostApi = 100;
  if (reader.failed() || api < 0 || api > kMostApi) return "no request of Kafka's protocol";
  return call_name(kafka::ApiKey{api}, version);
}

/// A decoded request takes this many times its bytes. Batches stay in the frame, but lists of names and numbers grow.
constexpr std::size_t kListsGrow = 16;

constexpr std::uint32_t kMostLargeFrame = 1'000'000'000;  // librdkafka's largest message.max.bytes

/// The size of a partition in a Metadata reply.
constexpr std::size_t kPartitionInReply = 40;

/// The API that the frame names, whether it is served or not.
kafka::ApiKey api_of(const SharedBytes& frame) {
  return kafka::ApiKey{frame.size() < sizeof(std::int16_t) ? std::int16_t{-1} : load_be<std::int16_t>(frame.data())};
}
/// For an API that is not served. Its request is refused, whatever this says.
constexpr kafka::ApiInfo kUnknownApi{};
const kafka::ApiInfo& info_of(kafka::ApiKey api) {
  const kafka::ApiInfo* const known = kafka::find_api(api);
  return known ? *known : kUnknownApi;
}
const kafka::ApiInfo& info_of(const SharedBytes& frame) { return info_of(api_of(frame)); }

/// Whether clients take the reply as the place for their next requests.
bool names_leaders(kafka::ApiKey api) {
  return api == kafka::ApiKey::metadata || api == kafka::ApiKey::find_coordinator ||
         api == kafka::ApiKey::describe_cluster || api == kafka::ApiKey::describe_topic_partitions;
}

std::size_t cost_of(const kafka::ApiInfo& api, std::size_t frame_bytes) {
  return api.request == kafka::RequestBody::batches ? frame_bytes : kListsGrow * frame_bytes;
}

}  // namespace

KafkaSession::KafkaSession(std::unique_ptr<Stream> stream, std::shared_ptr<const CallContext> context,
                           UniqueFunction<void(Connection&)> closed)
    : Connection("Kafka", {std::move(stream), context->clock, context->memory, std::move(closed)},
                 kafka::FrameReader(context->settings.max_request_bytes), context->settings.limits, *context->stats),
      context_(std::move(context)) {
  if (access().view().policy().login) require_login();
  if (needs_reserve(access().view())) spare_reserve();
}

void KafkaSession::ended() {
  context_->memory->resume(*this);
  context_->fetch_sessions->disconnect(context_->connection, clock().steady());
  if (known_there_) context_->long_requests->disconnect(context_->connection);
  share_sessions_.reset();
}

std::shared_ptr<ShareSessions> KafkaSession::share_sessions() {
  if (!share_sessions_) share_sessions_ = std::make_shared<ShareSessions>(ShareSessions{context_});
  return share_sessions_;
}

void KafkaSession::tell_growth() {
  has_outdated_nodes_ = true;
  if (is_java_) drain();
}

// ---- Requests in ----

bool KafkaSession::may_start(const SharedBytes& frame) {
  if (offloaded_ || changes_under_way_ > 0) return false;
  if (sasl_ && (sasl_->failed || sasl_->awaits_key)) return false;
  if (sasl_ && sasl_->bare) return true;
  if (large_ && large_->reader.has_ended() && appends_under_way_ > 0) return false;
  const kafka::ApiInfo& api = large_ ? info_of(kafka::ApiKey::produce) : info_of(frame);
  const bool reads_records = api.reply == kafka::ReplySize::records;
  // A new connection waits for its user's debt, too. The frame does not wait while others need its memory.
  if (caller_ && caller_->login.budget && (reads_records || api.request == kafka::RequestBody::batches) &&
      !memory().anybody_waits_to_send() && throttle(reads_records ? Traffic::fetch : Traffic::produce))
    return false;
  if (appends_under_way_ > 0 && api.effect != kafka::Effect::appends) return false;
  const KafkaSettings& settings = context_->settings;
  // The connection's own work comes first: when it ends, may_start() is called again.
  if (!slots_.empty() || output_bytes() > 0) {
    if (slots_.size() >= settings.max_requests_in_progress || output_bytes() >= settings.max_output_bytes) return false;
    if (bytes_in_progress_ > 0 && bytes_in_progress_ + frame.size() > settings.max_bytes_in_progress) return false;
    if (fetches_in_progress_ > 0 && reads_records) return false;
    if (names_leaders(api.key) && !std::ranges::all_of(slots_, &Slot::finished)) return false;
    if (!slots_.empty() && memory().full()) return false;
  }
  if (api.reply != kafka::ReplySize::small && !reads_records && !may_answer()) return false;
  const std::size_t more = cost_of(api, frame.size()) - frame.size();
  return more <= ConnectionMemory::kSmallBuffer || memory().may_grow(*this, more, false);
}

/// A length above the largest that Kafka's clients can be set to send is no request.
bool KafkaSession::begin_large_frame(const std::byte* field) {
  const auto size = load_be<std::uint32_t>(field);
  if (size > kMostLargeFrame || awaits_login() || (sasl_ && sasl_->bare)) return false;
  const auto refused = kafka::frame_length(field, context_->settings.max_request_bytes);
  large_ = std::make_shared<LargeRequest>(LargeRequest{kafka::LargeProduce(size, context_->settings.max_request_bytes),
                                                       refused ? "" : refused.error().message});
  return true;
}

Result<std::optional<SharedBytes>> KafkaSession::next_of_large_frame(FrameReader& frames) {
  auto piece = large_->reader.next(frames);
  if (!piece) return fail(Errc::too_large, large_->refusal);
  // A long list counts as its reply. It can't wait for memory, because such requests would wait for each other.
  if (const std::size_t bytes = large_->held_bytes(); bytes > LargeRequest::kMostUncounted) {
    expect_output(bytes);
    if (memory().short_of_replies()) return fail(Errc::too_large, large_->refusal);
  }
  return piece;
}

void KafkaSession::start_frame(SharedBytes frame) {
  if (sasl_ && sasl_->bare) return with_key_for(as_text(frame), [this, frame] { take_bare_message(frame); });
  SharedBytes batch;
  if (large_ && !large_->reader.has_ended()) batch = std::exchange(frame, large_->reader.request_of_batch());
  const Result<kafka::Request> request = kafka::parse_request(frame);
  if (!request) return Connection::refuse(name_of(frame) + ": " + request.error().message);
  const kafka::RequestHeader& header = request->header;
  caller_ = caller_named(std::move(caller_), header.client_id.value_or(std::string_view()), peer(), while_open(),
                         connected_at_);
  if (!admitted_ && !admits(header.api_key)) return;
  if (header.api_key == kafka::ApiKey::metadata) has_outdated_nodes_ = false;
  if (header.api_key == kafka::ApiKey::add_offsets_to_txn) caller_ = caller_adding_offsets(*caller_, clock().steady());
  // Such a request is that of KafkaJS. It never repeats an EndTxn, so none is late, and it would not survive a refusal.
  if (header.api_key == kafka::ApiKey::end_txn && header.api_version == 1 && software_.empty()) {
    Caller renewed = *caller_;
    renewed.connected_at = clock().steady();
    caller_ = std::make_shared<const Caller>(std::move(renewed));
  }
  // After an error, the requests behind this one would overtake it.
  if (has_outdated_nodes_ && header.api_key == kafka::ApiKey::produce) {
    drain();
    if (!large_) return;
  }
  const std::uint64_t sequence = first_sequence_ + slots_.size();
  context_->stats->started(header.api_key);
  Slot& slot = slots_.emplace_back();
  const kafka::ApiInfo& api = info_of(header.api_key);
  slot.api = header.api_key;
  slot.effect = api.effect;
  slot.request_bytes = frame.size() + batch.size();
  slot.fetch = api.reply == kafka::ReplySize::records;
  bytes_in_progress_ += slot.request_bytes;
  fetches_in_progress_ += slot.fetch ? 1 : 0;
  appends_under_way_ += slot.effect == kafka::Effect::appends ? 1 : 0;
  changes_under_way_ += slot.effect == kafka::Effect::changes ? 1 : 0;
  auto charge = memory().charge(*this, cost_of(api, slot.request_bytes));
  auto call =
      std::make_unique<KafkaCall>(shared(), sequence, context_, caller_, std::move(frame), *request, std::move(charge),
                                  slot.fetch ? standing() : ConnectionMemory::Standing::unproven);
  if (large_) {
    if (!large_->reader.has_ended()) return handle_batch_of_large_produce(std::move(call), batch, large_);
    end_large_frame();
    expect_output(0);
    return handle_end_of_large_produce(*call, *std::exchange(large_, nullptr));
  }
  const Handler handler = find_handler(header.api_key, header.api_version);
  if (!handler)
    return call->refuse(fmt::format(
        "this API and version is not served here, only v{} to v{}. The client {:?} is too {}; see "
        "docs/reference/clients.md",
        api.min, api.max, header.client_id.value_or("").substr(0, 100), header.api_version < api.min ? "old" : "new"));
  handler(std::move(call));
  // The client would keep asking this node while it has a connection. It gets a moment to learn of the others.
  if (api.key == kafka::ApiKey::metadata && context_->broker.cluster(caller_).is_sidelined(context_->broker.self()))
    clock().call_after(Millis(500), [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->drain();
    });
  if (caller_->login.budget && api.key == kafka::ApiKey::produce) throttle(Traffic::produce);
}

void KafkaSession::offload(std::uint64_t sequence, CallerPtr caller, SharedBytes frame, ConnectionMemory::Charge charge,
                           ConnectionMemory::Standing standing) {
  offloaded_ = true;
  LongRequest request{sequence, std::move(caller), std::move(frame), std::move(charge), standing};
  // A long request reaches the shards by another way than the requests before it, and might overtake them.
  if (!earlier_in_effect(sequence)) {
    to_pass_on_ = std::move(request);
  } else {
    pass_on(std::move(request));
  }
}

/// Whether all earlier requests that append or change have their answers. Nothing was started behind this request.
bool KafkaSession::earlier_in_effect(std::uint64_t sequence) const {
  const Slot& slot = slots_[sequence - first_sequence_];
  const bool itself = slot.effect != kafka::Effect::looks && !slot.finished;
  return appends_under_way_ + changes_under_way_ == (itself ? 1U : 0U);
}

void KafkaSession::pass_on(LongRequest request) {
  known_there_ = true;
  // The whole reply is there before the client takes any of it. Room
  // is reserved for it; otherwise many replies would be made at once.
  const kafka::ReplySize reply = info_of(request.frame).reply;
  expect_output(request.frame.size() +
                (reply == kafka::ReplySize::cluster
                     ? context_->broker.cluster(request.caller).partition_count() * kPartitionInReply
                     : 0));
  // A fetch counts as waiting for as long as that thread has it.
  // A fetch that does not wait is there only for a short time.
  if (reply == kafka::ReplySize::records) context_->memory->park(*this, request.charge.bytes(), clock().steady());
  context_->long_requests->serve(
      std::move(request.caller), std::move(request.frame), context_->connection, request.standing,
      [weak = std::weak_ptr(shared()), sequence = request.sequence,
       charge = std::move(request.charge)](LongRequestOutcome outcome) mutable {
        const auto self = weak.lock();
        charge = {};
        if (!self || self->is_closed()) return;
        self->context_->memory->resume(*self);
        self->offloaded_ = false;
        self->expect_output(0);
        if (outcome.kind == LongRequestOutcome::Kind::refused) return self->refuse(sequence, outcome.reason);
        if (outcome.kind == LongRequestOutcome::Kind::hung_up) return self->hang_up(sequence, outcome.reason);
        self->complete(sequence, std::move(outcome.reply));
        self->output_changed();  // later requests may start, even if this reply has to wait for its turn
      });
}

void KafkaSession::end_early() { context_->long_requests->hurry(context_->connection); }

// ---- Replies out ----

void KafkaSession::complete(std::uint64_t sequence, kafka::EncodedFrame frame) {
  if (is_closed()) return;
  CHECK(sequence >= first_sequence_ && sequence - first_sequence_ < slots_.size(), "a request is answered once");
  Slot& slot = slots_[sequence - first_sequence_];
  CHECK(!slot.finished, "a request is answered once");
  slot.finished = true;
  context_->stats->answered(slot.api, frame);
  produced(frame.size_bytes);
  slot.reply = std::move(frame);
  has_effect(slot);
  if (caller_->login.budget && (slot.fetch || slot.api == kafka::ApiKey::produce))
    throttle(slot.fetch ? Traffic::fetch : Traffic::produce);
  const bool first = sequence == first_sequence_;
  if (to_pass_on_ && earlier_in_effect(to_pass_on_->sequence)) pass_on(*std::exchange(to_pass_on_, std::nullopt));
  if (first && appends_under_way_ > 0)
    output_changes_soon();
  else if (first || appends_under_way_ + changes_under_way_ == 0)
    output_changed();
}

void KafkaSession::has_effect(const Slot& slot) {
  appends_under_way_ -= slot.effect == kafka::Effect::appends ? 1 : 0;
  changes_under_way_ -= slot.effect == kafka::Effect::changes ? 1 : 0;
}

void KafkaSession::refuse(std::uint64_t, const std::string& reason) { Connection::refuse(reason); }

void KafkaSession::hang_up(std::uint64_t sequence, const std::string& reason) {
  if (is_closed() || slots_[sequence - first_sequence_].api != kafka::ApiKey::produce)
    return Connection::hang_up(reason);
  // A Produce with acks=0 expects no reply, so the other requests under way can still get theirs in order.
  ++context_->stats->connections_failed;
  log_failure(LogLevel::info, reason);
  drain();
  complete(sequence, {});
}

std::vector<SharedBytes> KafkaSession::take_output() {
  std::vector<SharedBytes> pieces;
  while (!slots_.empty() && slots_.front().finished) {
    Slot& slot = slots_.front();
    if (pieces.empty())
      pieces = std::move(slot.reply.pieces);
    else
      std::move(slot.reply.pieces.begin(), slot.reply.pieces.end(), std::back_inserter(pieces));
    bytes_in_progress_ -= slot.request_bytes;
    fetches_in_progress_ -= slot.fetch ? 1 : 0;
    slots_.pop_front();
    ++first_sequence_;
  }
  return pieces;
}

void KafkaSession::own_waiting_output() {
  for (Slot& slot : slots_)
    for (SharedBytes& piece : slot.reply.pieces)
      if (piece.charge() > piece.size()) piece = SharedBytes::copy_of(piece);
}

}  // namespace sluice::broker
