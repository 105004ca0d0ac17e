#include "broker/peer/questions.h"

#include <utility>

#include "broker/peer/wire.h"

namespace sluice::broker {
namespace {

/// A shard has a copy, a move and a repair at a time. Each asks again before the answer only if it has given up.
constexpr long kMostCopyAnswers = 12;

}  // namespace

void Questions::ask(const CopyQuestion& question, SteadyTime deadline, CopyAnswered done) {
  asked_.emplace(++last_id_, Asked{deadline, std::move(done)});
  std::erase_if(unsent_, [this](const auto& unsent) { return !asked_.contains(unsent.first); });
  unsent_.emplace_back(last_id_, question);
  channel_.want_to_write();
}

void Questions::ask(const SharedBytes& question, std::optional<RaftGroupId> pass_to, SteadyTime deadline,
                    UniqueFunction<void(Result<SharedBytes>)> done) {
  asked_.emplace(++last_id_, Asked{deadline, [done = std::move(done)](Result<CopyAnswer> answer) mutable {
                                     if (answer && answer->pieces.size() != 1)
                                       answer = fail(Errc::io_error, "the answer is damaged");
                                     answer ? done(std::move(answer->pieces.front()))
                                            : done(fail(std::move(answer.error())));
                                   }});
  peer::pb::Ask header;
  if (pass_to) header.set_group(pass_to->value);
  channel_.send_long(native::encode_frame(peer::kAsk, last_id_, header, std::span(&question, 1)));
}

void Questions::write_urgent(native::FrameWriter& urgent) {
  for (const auto& [id, question] : std::exchange(unsent_, {})) urgent.add(peer::kAsk, id, encode_question(question));
}

void Questions::fail_until(SteadyTime time, const Error& why) {
  while (!asked_.empty() && asked_.begin()->second.deadline <= time)
    asked_.extract(asked_.begin()).mapped().done(fail(why));
}

Result<void> Questions::take_answer(const native::Frame& frame) {
  peer::pb::Answer header;
  if (auto parsed = native::parse_header(frame, header); !parsed) return parsed;
  if (auto asked = asked_.extract(frame.id)) asked.mapped().done(decode_answer(header, frame.share(frame.payload)));
  return {};
}

Result<void> Questions::take_question(const native::Frame& frame) {
  peer::pb::Ask header;
  if (auto parsed = native::parse_header(frame, header); !parsed) return parsed;
  // The other side keeps to its limit, except for questions whose time was over.
  if (copies_.use_count() > kMostCopyAnswers || std::cmp_greater(services_.use_count(), 2 * kMostAsked))
    return fail(Errc::limit_reached, "it asks faster than it takes the answers");
  if (header.has_copy()) {
    const auto question = decode_question(header);
    if (!question) return fail(question.error());
    host_.answer(*question, answerer(frame.id, copies_));
  } else if (service_ == nullptr) {
    answerer(frame.id, services_)(fail(Errc::not_ready, "this shard has no services"));
  } else {
    auto done = [this, alive = std::weak_ptr(alive_),
                 send = answerer(frame.id, services_)](SharedBytes answer) mutable {
      send(CopyAnswer{.checkpoint = {}, .pieces = {std::move(answer)}});
      if (!alive.expired()) answered_();
    };
    if (header.has_group())
      service_->answer_on_shard_of(RaftGroupId(header.group()), frame.share(frame.payload), std::move(done));
    else
      service_->answer(frame.share(frame.payload), std::move(done));
  }
  return {};
}

CopyAnswered Questions::answerer(std::uint32_t id, std::shared_ptr<int> place) {
  return [this, alive = std::weak_ptr(alive_), id, place = std::move(place)](const Result<CopyAnswer>& answer) {
    if (alive.expired()) return;
    auto parts = native::encode_frame(peer::kAnswer, id, encode_answer(answer),
                                      answer ? std::span(answer->pieces) : std::span<const SharedBytes>());
    const SharedBytes last = parts.back();
    parts.back() = {std::shared_ptr<const void>(last.data(), [last, place](const void*) {}), last.span(),
                    last.charge()};
    channel_.send_long(std::move(parts));
  };
}

}  // namespace sluice::broker
