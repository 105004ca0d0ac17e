#include "client/gateway/otlp/export_call.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <set>

#include "client/gateway/targets/held_body.h"
#include "client/telemetry/topics.h"
#include "protocol/base/shell_word.h"
#include "protocol/transport/web/grpc_frame.h"

namespace sluice::gateway::otlp {
namespace {

constexpr Refusal kNoLogin{401, refusals::kLoginRequired.reason,
                           "Send a valid secret or token: OTEL_EXPORTER_OTLP_HEADERS=Authorization=Bearer%20SECRET"},
    kNotStored{503, refusals::kUnavailable.reason,
               "The broker has not confirmed the records. Try again. `sluice gateway status` has the cause."},
    kNoRoom{503, "disk_nearly_full", "A disk of the broker is nearly full, so it takes no telemetry. Try again later."},
    kBusy{503, refusals::kOverloaded.reason, "The gateway holds as many export requests as it may. Try again."};
constexpr Millis kStoredWithin = kPatience + Millis(500);  // the producer's own error comes first, and says more

/// The reason for a rejection, with the command that grants the right.
std::string lacks_right_for(const Caller& caller, std::string_view service) {
  return fmt::format("{0} may not send for the service {1}. `sluice auth allow {2} --produce {3}{1}` grants that.",
                     caller.principal, service, shell_word(caller.principal.substr(broker::kUserPrefix.size())),
                     telemetry::kLogTopics);
}

}  // namespace

/// The side thread has it alone during the call's turn.
struct ExportCall::Cargo {
  std::optional<Budget::Share> body_memory;  ///< none: the body had no room, or is decoded
  Budget::Share memory;
  std::string request = {};  ///< the body, and later the result of decode()
  Split split = {};
};

/// Gathers the outcomes of the records on the library's thread, so that the loop hears of them only once.
struct ExportCall::Delivery {
  struct Failure {
    Error example;
    std::vector<const RecordPlan*> records = {};
  };

  /// Returns true for the last outcome.
  bool note(const RecordPlan& plan, const Result<Published>& outcome) {
    const std::lock_guard lock(mutex);
    if (outcome)
      stored_items += plan.items;
    else
      failures.try_emplace(outcome.error().code, Failure{outcome.error()}).first->second.records.push_back(&plan);
    return --missing == 0;
  }

  std::shared_ptr<const Cargo> cargo;
  UniqueFunction<void(std::shared_ptr<Delivery>)> tell;
  std::mutex mutex;
  std::size_t missing = 0, stored_items = 0;
  std::map<ErrorCode, Failure> failures;
};

ExportCall::ExportCall(Receiver& receiver, web::Exchange& exchange, OtlpFigures& figures)
    : receiver_(receiver),
      exchange_(exchange),
      figures_(figures),
      cargo_(std::make_shared<Cargo>(Cargo{Budget::Share(receiver.bodies_), Budget::Share(receiver.decoded_)})),
      deadline_(receiver.context_.clock, [this] { refuse(when_late_, "the request was not stored in time"); }) {}

void ExportCall::begin() {
  ++figures_.requests;
  const auto form = form_of(exchange_.request());
  if (!form) return refuse(form.error());
  form_ = *form;
  is_export_ = true;
  const auto sender = receiver_.senders_.identify(exchange_, kNoLogin);
  if (!sender) return refuse(sender.error().refusal, sender.error().cause);
  if (exchange_.request().length.value_or(0) > most_body_bytes()) return refuse_as_large();
  deadline_.set(std::chrono::seconds(30));
  read();
}

std::size_t ExportCall::most_body_bytes() const {
  return receiver_.limits_.request_bytes + (form_.encoding == Encoding::grpc ? web::kGrpcPrefixBytes : 0);
}

void ExportCall::read() {
  exchange_.pull([this](const base::Result<web::Piece>& piece) {
    if (cargo_) piece ? take(*piece) : refuse(refusal_of_body(piece.error()), piece.error().message);
  });
}

void ExportCall::refuse_as_large() { refuse({413, refusals::kLargeBody.reason, receiver_.limits_.too_large()}); }

/// A body takes its memory as its bytes arrive, so a mere Content-Length takes none. Without room, it is read and dropped.
void ExportCall::hold(const web::Piece& piece) {
  if (!cargo_->body_memory) return;
  std::string& body = cargo_->request;
  if (body_bytes_ > room_) {
    std::size_t room = piece.last ? body_bytes_ : exchange_.request().length.value_or(most_body_bytes());
    while (room / 4 >= body_bytes_) room /= 4;
    std::string larger;  // a string that has bytes would double its size
    if (!cargo_->body_memory->take(room - room_)) {
      body.swap(larger);
      return cargo_->body_memory.reset();
    }
    room_ = room;
    larger.reserve(room);
    body.swap(larger.append(body));
  }
  body += piece.bytes;
}

void ExportCall::take(const web::Piece& piece) {
  body_bytes_ += piece.bytes.size();
  if (body_bytes_ > most_body_bytes()) return refuse_as_large();
  hold(piece);
  if (!cargo_->body_memory) when_late_ = kBusy;
  figures_.bytes += piece.bytes.size();
  if (!piece.last) return read();
  // These come behind the body, because some exporters take an earlier answer for a broken connection.
  if (!cargo_->body_memory) return refuse(kBusy);
  if (receiver_.broker_away_.is_raised()) return refuse(kNotStored, "the gateway does not reach its broker");
  if (receiver_.disks_.is_nearly_full()) return refuse(kNoRoom);
  when_late_ = kBusy;
  deadline_.set(kPatience);
  receiver_.awaiting_thread_.push_back(*this);
  receiver_.decode_next();
}

UniqueFunction<void()> ExportCall::take_turn() {
  unlink();
  deadline_.clear();
  const auto tell =
      receiver_.context_.on_loop(life_, [this](const base::Result<void>& decoded) { on_decoded(decoded); });
  return [cargo = cargo_, form = form_, limits = receiver_.limits_, tell] {
    const auto split_request = [&](std::string request) {
      cargo->request = std::move(request);
      return split(form.signal, cargo->request, limits).map([&](Split made) { cargo->split = std::move(made); });
    };
    // OTLP ignores unknown fields. So any object of JSON is a valid request, and its sender may only get a warning.
    const bool seems_filled = form.encoding == Encoding::json && std::ranges::count(cargo->request, '"') > 2;
    const auto decoded = decode(form, std::move(cargo->request), limits).and_then(split_request);
    if (decoded && seems_filled && cargo->split.records.empty() && cargo->split.rejections.items == 0)
      cargo->split.rejections.add(
          0, "The request has no items of this path's signal. Compare its fields with OTLP 1.0 or later.");
    tell(decoded);
  };
}

void ExportCall::on_decoded(const base::Result<void>& decoded) {
  if (!decoded) {
    const Refusal& kind = decoded.error().code == Errc::too_large ? refusals::kLargeBody : refusals::kBadRequest;
    return refuse({kind.status, kind.reason, decoded.error().message});
  }
  const Split& made = cargo_->split;
  const std::size_t window_bytes = std::min(made.record_bytes, receiver_.limits_.window_bytes());
  if (!cargo_->memory.take(cargo_->request.capacity() + made.plan_bytes + window_bytes)) return refuse(kBusy);
  cargo_->body_memory.reset();
  // The login may have ended while the body came.
  const auto sender = receiver_.senders_.identify(exchange_, kNoLogin);
  if (!sender) return refuse(sender.error().refusal, sender.error().cause);
  rejections_ = made.rejections;
  admit_records(*sender);
  when_late_ = kNotStored;
  deadline_.set(kStoredWithin);
  store();
}

void ExportCall::admit_records(const BrokerLogin& sender) {
  const broker::Access& rights = *sender.access;
  const bool may_send_all = form_.signal == Signal::metrics && rights.allows_below(kToProduce, telemetry::kLogTopics);
  std::map<std::string_view, std::string_view> staying;
  std::map<std::string_view, std::string> denied;
  for (const auto& [label, former] : cargo_->split.services) {
    const bool stays = receiver_.former_labels_.stays(receiver_.desk_.logins.view(), rights, label, former);
    if (!may_send_all && !may_send_for(rights, stays ? former : label))
      denied.emplace(label, lacks_right_for(*sender.caller, label));
    else if (stays)
      staying.emplace(label, former);
  }
  for (RecordPlan& plan : cargo_->split.records) {
    if (const auto found = staying.find(plan.service); found != staying.end()) plan.service = found->second;
    unstored_.push_back(&plan);
  }
  reject_services(denied);
}

void ExportCall::reject_services(const std::map<std::string_view, std::string>& reasons) {
  std::erase_if(unstored_, [&](const RecordPlan* plan) {
    const auto found = reasons.find(plan->service);
    if (found != reasons.end()) rejections_.add(plan->items, found->second);
    return found != reasons.end();
  });
}

void ExportCall::store() {
  unlink();
  std::set<std::string_view> services;
  for (const RecordPlan* plan : unstored_) services.insert(plan->service);
  std::map<std::string_view, std::string> refused;
  bool must_wait = false;
  for (const std::string_view service : services) {
    const std::string topic = topic_of(form_.signal, service);
    const TopicKeeper::State state = receiver_.topics_.want(topic);
    if (state == TopicKeeper::State::unavailable)
      return refuse(kNotStored, "the gateway can't create the topic " + topic);
    if (state == TopicKeeper::State::refused)
      refused[service] =
          fmt::format("The gateway may not create the topic {}. `sluice gateway status` has the remedy.", topic);
    must_wait |= state == TopicKeeper::State::wanted;
  }
  reject_services(refused);
  if (must_wait) return receiver_.awaiting_topics_.push_back(*this);
  unstored_.empty() ? succeed() : publish();
}

void ExportCall::publish() {
  std::vector<const RecordPlan*> window;
  for (std::size_t bytes = 0; !unstored_.empty(); unstored_.pop_front()) {
    bytes += unstored_.front()->written_bytes();
    if (bytes > receiver_.limits_.window_bytes()) break;
    window.push_back(unstored_.front());
  }
  const auto delivery = std::make_shared<Delivery>();
  delivery->cargo = cargo_;
  delivery->missing = window.size();
  delivery->tell =
      receiver_.context_.on_loop(life_, [this](const std::shared_ptr<Delivery>& done) { on_delivery(*done); });
  for (const RecordPlan* plan : window)
    receiver_.producer().publish(topic_of(form_.signal, plan->service), receiver_.writer_.write(form_.signal, *plan),
                                 [delivery, plan](const Result<Published>& outcome) {
                                   if (delivery->note(*plan, outcome)) delivery->tell(delivery);
                                 });
}

void ExportCall::on_delivery(const Delivery& delivery) {
  figures_.stored += delivery.stored_items;
  if (delivery.failures.empty()) receiver_.cannot_publish_.clear();
  bool lacks_topic = false;
  for (const auto& [code, failure] : delivery.failures) {
    if (code == ErrorCode::unknown_topic || code == ErrorCode::unknown_topic_id) {
      for (const RecordPlan* plan : failure.records) receiver_.topics_.forget(topic_of(form_.signal, plan->service));
      lacks_topic = true;
      unstored_.insert(unstored_.begin(), failure.records.begin(), failure.records.end());
    } else if (code == ErrorCode::too_large || code == ErrorCode::invalid_record) {
      const std::string why = fmt::format("The topic's settings refuse a record: {}.", failure.example.message);
      for (const RecordPlan* plan : failure.records) rejections_.add(plan->items, why);
    } else {
      receiver_.cannot_publish_.raise("the gateway can't store telemetry", failure.example.with_grant(kGatewaysRight));
      return refuse(kNotStored, failure.example.message);
    }
  }
  if (lacks_topic) return std::exchange(has_retried_, true) ? refuse(kNotStored, "a topic was deleted") : store();
  if (unstored_.empty()) return succeed();
  has_retried_ = false;
  deadline_.set(kStoredWithin);
  publish();
}

void ExportCall::succeed() {
  figures_.rejected += rejections_.items;
  if (!rejections_.reasons.empty()) note_error(rejections_.reasons, rejections_.items != 0);
  answer_success(exchange_, form_, rejections_);
  end();
}

void ExportCall::refuse(const Refusal& refusal, std::string_view cause) {
  ++figures_.refusals[std::string(refusal.reason)];
  // The other causes of a 503 have their own problems.
  note_error(cause.empty() ? refusal.detail : cause, refusal.status != 503 || refusal.reason == kBusy.reason);
  answer_refusal(exchange_, refusal);
  end();
}

void ExportCall::note_error(std::string_view text, bool is_problem) {
  constexpr std::size_t kMostBytes = 1'000;
  figures_.last_error = fmt::format("from {}: {}", exchange_.peer().address_text, text.substr(0, kMostBytes));
  figures_.last_error_ms = receiver_.context_.clock.wall().count();
  if (is_problem && is_export_ && form_.signal != Signal::metrics) receiver_.report_refusal(figures_.last_error);
}

/// The exchange lasts until the exporter has read the answer.
void ExportCall::end() {
  unlink();
  deadline_.clear();
  life_.renew();
  unstored_ = std::deque<const RecordPlan*>();
  cargo_.reset();
}

}  // namespace sluice::gateway::otlp
