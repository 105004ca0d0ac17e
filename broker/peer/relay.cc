#include "broker/peer/relay.h"

#include <algorithm>

#include "protocol/peer/kinds.h"

namespace sluice::broker {

Relay::Relay(std::unique_ptr<Stream> caller, const Clock& clock) : clock_(clock) {
  sides_[0].stream = std::move(caller);
  for (Side& side : sides_) side.heard = clock.steady();
}

Relay::~Relay() {
  if (give_up_ && !sides_[1].stream && !failed_) give_up_();
}

void Relay::begin(Result<std::unique_ptr<Stream>> called, std::vector<SharedBytes> hello) {
  failed_ = !called;
  if (failed_) return;
  sides_[1].stream = std::move(*called);
  write(sides_[0], sides_[1], std::move(hello));
  read(sides_[1], sides_[0]);
}

bool Relay::is_over(Nanos silence) const {
  return failed_ || clock_.steady() - std::min(sides_[0].heard, sides_[1].heard) > silence;
}

void Relay::read(Side& from, Side& to) {
  from.piece.resize(peer::kPieceBytes);
  from.stream->read_some(from.piece, [this, &from, &to](const Result<std::size_t>& size) {
    failed_ |= size.value_or(0) == 0;
    from.heard = clock_.steady();
    if (!failed_) write(from, to, {SharedBytes::copy_of(ByteSpan(from.piece).first(*size))});
  });
}

void Relay::write(Side& from, Side& to, std::vector<SharedBytes> bytes) {
  to.stream->write(std::move(bytes), [this, &from, &to](const Result<void>& written) {
    failed_ |= !written;
    if (!failed_) read(from, to);
  });
}

}  // namespace sluice::broker
