// A note tells the other gateways about the alerts of this one. It is a text of numbers, and a reader skips unknown lines:
//
//   rank STARTED_MS RUN
//   open MARK...
//   receiver MARK FAILS MARK...       FAILS is 0 or 1. The further marks are the alerts that it has posted there
//   started RECEIVER MARK MS          when such an alert began
//
// Pure. Owner: client/gateway/alerts.
#pragma once

#include <set>
#include <utility>

#include "client/gateway/alerts/alert.h"

namespace sluice::gateway::alerts {

/// The time of a gateway's start, and a random number. The older gateway has the lower rank.
using Rank = std::pair<std::uint64_t, std::uint64_t>;

struct Note {
  struct Posts {
    bool fail = false;
    std::set<Mark> alerts = {};                     ///< this gateway will also post their ends
    std::map<Mark, std::uint64_t> started_ms = {};  ///< release 0.3.0 sends none
    friend bool operator==(const Posts&, const Posts&) = default;
  };
  Rank rank = {};
  std::set<Mark> open = {};
  std::map<Mark, Posts> receivers = {};
  friend bool operator==(const Note&, const Note&) = default;
};

std::string encode_note(const Note& note);
std::optional<Note> decode_note(std::string_view text);

}  // namespace sluice::gateway::alerts
