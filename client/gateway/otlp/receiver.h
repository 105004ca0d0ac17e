// Serves the ports of --otlp. It holds the parts that all export calls share.
//
// Invariants: one request at a time is decoded, and the next one begins only when the last one's memory is counted.
// Thread safety: the loop's thread. All calls end before it. Owner: Gateway.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "client/gateway/base/side_thread.h"
#include "client/gateway/exports/split.h"
#include "client/gateway/otlp/disk_watch.h"
#include "client/gateway/otlp/former_labels.h"
#include "client/gateway/otlp/topic_keeper.h"
#include "client/gateway/routing/broker_logins.h"
#include "client/gateway/targets/budget.h"

namespace sluice::gateway::otlp {

class ExportCall;

class Receiver {
 public:
  /// `broker_away` is raised while the gateway does not reach its broker.
  Receiver(Desk& desk, Admission& admission, const FollowedKeys& auth, const ProblemSlot& broker_away);

  void serve(web::Exchange& exchange);
  const std::map<std::string, OtlpFigures>& figures() const { return figures_; }

 private:
  friend class ExportCall;

  void decode_next();
  void resume_calls();
  /// The problem lasts for a while, because the next success may be another sender's, and brings nothing back.
  void report_refusal(const std::string& last_error);
  /// A producer takes a place at the broker, so the first record makes it.
  const Producer& producer();

  const Context& context_;
  const Desk& desk_;
  BrokerLogins senders_;
  FormerLabels former_labels_;
  const ProblemSlot& broker_away_;
  const Limits limits_{context_.options.bounds.otlp_request_bytes};
  /// Bodies have their own budget, so they never keep a decoded request from being stored.
  const Budget bodies_{limits_.all_bodies_bytes()}, decoded_{limits_.all_decoded_bytes()};
  Roster<RosterEntry> awaiting_thread_, awaiting_topics_;  ///< of ExportCall
  bool is_decoding_ = false;
  TopicKeeper topics_{context_, [this] { resume_calls(); }};
  DiskWatch disks_{context_};
  RecordWriter writer_;
  std::optional<Producer> producer_;
  ProblemSlot cannot_publish_{context_.problems};
  ProblemSlot refusing_{context_.problems};
  Deadline refusing_ends_{context_.clock, [this] { refusing_.clear(); }};
  std::map<std::string, OtlpFigures> figures_;
  Lifetime life_;
  SideThread thread_;
};

}  // namespace sluice::gateway::otlp
