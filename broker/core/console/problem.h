// A problem of a node or of the cluster. `sluice status`, the console and the metrics show the same ones. A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/ids.h"

namespace sluice::broker {

struct Problem {
  enum class Severity : std::uint8_t {
    notice,   ///< a forecast or a hint; the node counts as well
    warning,  ///< the node serves, and somebody should look at it
    error,    ///< something is not served
  };
  std::string code;  ///< for programs; a problem's code never changes
  Severity severity = Severity::warning;
  // These two begin in lower case, and have no full stop at their end.
  std::string text;    ///< what is wrong
  std::string advice;  ///< what to do about it

  // problems_of() sets the rest. A node sets only `subject` and `is_planned`.
  bool is_urgent = false;           ///< it comes first among those of its severity
  std::string_view page = {};       ///< of the console, with the details
  std::string subject = {};         ///< on that page: a consumer group, a queue, a service, a node or a user
  std::optional<NodeId> node = {};  ///< nullopt: it is not the problem of one node
  bool is_error_there = false;      ///< it is an error of another node, and so a warning here
  bool is_planned = false;          ///< a restart explains it, so it raises no alert yet

  std::string_view severity_name() const {
    return severity == Severity::error ? "error" : severity == Severity::warning ? "warning" : "notice";
  }
  /// The subject or else the node, but never a user. It tells the problems of one code apart.
  std::string public_subject() const {
    return page == "access" ? "" : subject.empty() && node ? std::to_string(node->value) : subject;
  }
};

enum class ProblemScope : std::uint8_t {
  brief,  ///< for people: 20 problems each of consumer groups, queues and services
  whole,  ///< for alerts: 1,000 problems
};

/// The gaps in a list of problems.
struct ProblemGaps {
  bool is_partial = false;         ///< it is cut, or figures of the cluster are missing
  std::vector<NodeId> nodes = {};  ///< their own problems are unknown
};

}  // namespace sluice::broker
