// The rows with one prefix in the topic NAME.problems, which all gateways of a set share (definitions/kept_problems.h).
//
// Invariants: a change holds in this gateway at once, and is sent again until the topic has it. So an outage of the broker
// delays only the sharing. Thread safety: the loop's thread. Owner: Outcomes or Alerter.
#pragma once

#include <map>

#include "client/gateway/base/own_topic.h"

namespace sluice::gateway {

class Board {
 public:
  using Rows = std::map<std::string, std::string>;

  /// `hear` gets the announcements of all gateways from now on.
  Board(const Context& context, const Client& client, std::string prefix,
        std::function<void(std::string_view)> hear = {});

  /// Whether it has read the records that the topic had at the start. Until then, rows() has only its own changes.
  bool is_loaded() const { return is_loaded_; }
  /// The keys lack the prefix.
  const Rows& rows() const { return rows_; }
  /// An empty value removes the row.
  void set(const std::string& key, const std::string& value);
  /// Tells the gateways that are running. An announcement may get lost.
  void announce(std::string_view text) { topic_.send(prefix_, text); }

 private:
  void take(const Record& record);
  void send_again();

  const std::string prefix_, run_;
  const std::function<void(std::string_view)> hear_;
  OwnTopic topic_;
  Rows rows_, loading_;
  Rows unconfirmed_;  ///< own changes that have not come back from the topic
  bool is_loaded_ = false;
  Deadline next_try_;
};

}  // namespace sluice::gateway
