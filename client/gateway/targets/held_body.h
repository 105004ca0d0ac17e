// The base of the calls that need a whole body: --publish and --request.
//
// Invariants: a body takes its memory from the gateway's budget as its bytes arrive, so a mere Content-Length takes none.
// Thread safety: the loop's thread. Owner: the visit.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/gateway/targets/targets.h"
#include "client/gateway/visits/visit.h"

namespace sluice::gateway {

/// For an error of Exchange::pull().
inline Refusal refusal_of_body(const base::Error& error) {
  return error.code == Errc::timed_out ? refusals::kSlowBody : refusals::kBadRequest;
}

/// The headers that each record and each request of the gateway has, and those of --header. Their names are in lower case.
std::vector<OwnedHeader> headers_of(Visit& visit);

class HeldBody : public web::Task, SlowCall {
 public:
  HeldBody(Visit& visit, Targets& targets);
  /// Reads the body and calls on_body(), or refuses the visit.
  void read();

 protected:
  /// Keep `memory` for as long as anybody has a copy of the body.
  virtual void on_body(std::string body, Budget::Share memory) = 0;
  /// Counts the memory of an answer until the visit ends. Returns false if there is none.
  bool hold_answer(std::size_t bytes);

  Visit& visit_;
  Lifetime life_;

 private:
  bool take_memory(std::size_t bytes);
  void give_way() override { refuse(refusals::kOverloaded, kGaveWay); }
  void take(const web::Piece& piece);
  void refuse(const Refusal& refusal, std::string detail);

  Targets& targets_;
  std::string body_;
  std::size_t room_ = 0;  ///< that `memory_` covers
  std::optional<Budget::Share> memory_;
  Deadline deadline_;
};

}  // namespace sluice::gateway
