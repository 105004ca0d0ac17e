#include "client/gateway/targets/held_body.h"

#include "client/gateway/visits/passed_fields.h"
#include "protocol/base/words.h"

namespace sluice::gateway {

std::vector<OwnedHeader> headers_of(Visit& visit) {
  static constexpr std::string_view kAlways[] = {"content-type", "content-encoding", "idempotency-key", "tracestate"};
  const auto& listed = visit.route->given.headers;
  std::vector<OwnedHeader> headers;
  headers.reserve(8);
  headers.push_back({"sluice-principal", std::string(visit.principal())});
  headers.push_back({std::string(kTraceparent), std::string(visit.trace.parent())});
  web::Fields passed = passed_request_fields(visit);
  passed.add_checked({"host", visit.request().fields.get("host").value_or("")});
  passed.add_checked({"x-forwarded-for", visit.remote.address_text});
  for (const auto [name, value] : passed)
    if (find_word(kAlways, name) != std::end(kAlways) || find_word(listed, name) != listed.end())
      headers.push_back({lower_cased(name), std::string(value)});
  return headers;
}

HeldBody::HeldBody(Visit& visit, Targets& targets)
    : SlowCall(targets.slow_bodies),
      visit_(visit),
      targets_(targets),
      memory_(targets.held_bytes),
      deadline_(visit.desk.context.clock, [this] { refuse(refusals::kSlowBody, {}); }) {}

void HeldBody::read() {
  visit_.exchange.pull([this](const base::Result<web::Piece>& piece) {
    piece ? take(*piece) : refuse(refusal_of_body(piece.error()), piece.error().message);
  });
  if (memory_ && !deadline_.is_set()) deadline_.set(std::chrono::seconds(30));
}

bool HeldBody::take_memory(std::size_t bytes) {
  while (!memory_->take(bytes))
    if (!targets_.slow_bodies.make_room(visit_.remote.address, bytes)) return false;
  return true;
}

bool HeldBody::hold_answer(std::size_t bytes) {
  memory_.emplace(targets_.held_bytes);
  if (!take_memory(bytes)) return false;
  await_caller(visit_.remote.address, bytes);
  return true;
}

void HeldBody::take(const web::Piece& piece) {
  const std::uint64_t most = visit_.route->given.most_body_bytes(), size = body_.size() + piece.bytes.size();
  if (size > most) return refuse(refusals::kLargeBody, "--max-body raises the limit");
  if (size > room_) {
    const std::uint64_t room = piece.last ? size : std::min(2 * size, visit_.request().length.value_or(most));
    if (!take_memory(room - room_)) return refuse(refusals::kOverloaded, "the gateway holds as many bodies as it may");
    room_ = room;
    std::string larger;  // a string that has bytes would double its size
    larger.reserve(room);
    body_.swap(larger.append(body_));
  }
  body_ += piece.bytes;
  visit_.count_input(piece.bytes.size());
  if (!piece.last) {
    await_caller(visit_.remote.address, room_);
    return read();
  }
  end_wait();
  if (visit_.is_revoked()) return refuse(refusals::kLoginRequired, Visit::kRevoked);
  deadline_.clear();
  visit_.has_reached_target = true;
  on_body(std::move(body_), *std::exchange(memory_, std::nullopt));
}

void HeldBody::refuse(const Refusal& refusal, std::string detail) {
  deadline_.clear();
  end_wait();
  std::string().swap(body_);
  memory_.reset();
  visit_.refuse(refusal, std::move(detail));
}

}  // namespace sluice::gateway
