// One export request, from its head to its answer.
//
//   login -> body -> turn on the side thread -> rights -> topics -> records -> answer
//                                                            ^---------' once more, if a topic was deleted
//
// The producer gets the records of a large request in several windows.
//
// Invariants: a success means that each item is durable or counted as rejected. The request's memory counts for as long as
// the side thread or the producer has it, even if the exporter leaves. Thread safety: the loop's thread. Owner: the exchange.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include "client/gateway/otlp/protocol.h"
#include "client/gateway/otlp/receiver.h"

namespace sluice::gateway::otlp {

class ExportCall final : public web::Task, public RosterEntry {
 public:
  ExportCall(Receiver& receiver, web::Exchange& exchange, OtlpFigures& figures);

  void begin();
  // Each of these takes the call out of its roster.
  /// Returns the job for the side thread.
  UniqueFunction<void()> take_turn();
  /// Publishes the records, or waits for their topics.
  void store();
  /// Only the operator sees `cause`.
  void refuse(const Refusal& refusal, std::string_view cause = {});

 private:
  struct Cargo;
  struct Delivery;

  std::size_t most_body_bytes() const;
  void read();
  void take(const web::Piece& piece);
  void hold(const web::Piece& piece);
  void refuse_as_large();
  void on_decoded(const base::Result<void>& decoded);
  void admit_records(const BrokerLogin& sender);
  void reject_services(const std::map<std::string_view, std::string>& reasons);
  void publish();
  void on_delivery(const Delivery& delivery);
  void succeed();
  void note_error(std::string_view text, bool is_problem);
  void end();

  Receiver& receiver_;
  web::Exchange& exchange_;
  OtlpFigures& figures_;
  Form form_;
  std::shared_ptr<Cargo> cargo_;  ///< null after the answer
  std::size_t body_bytes_ = 0;    ///< that have arrived
  std::size_t room_ = 0;          ///< for the body; the cargo's share covers it
  std::deque<const RecordPlan*> unstored_;
  Rejections rejections_;
  bool is_export_ = false, has_retried_ = false;
  Refusal when_late_ = refusals::kSlowBody;
  Deadline deadline_;
  Lifetime life_;
};

}  // namespace sluice::gateway::otlp
