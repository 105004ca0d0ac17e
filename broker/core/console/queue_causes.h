// Says why the jobs of a queue don't move, and what to do. `sluice queue describe`, the console and the problems of
// `sluice status` all use these words. They never name a record's key. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/core/console/queue_figures.h"

namespace sluice::broker {

struct QueueCause {
  std::string code;          ///< for programs; it never changes. docs/operate/queue-alerts.md lists them
  bool is_warning = false;   ///< it does not pass by itself
  std::string text, advice;  ///< whole sentences in UTF-8. `text` may have any characters of a user
  std::string job = {};      ///< the id of the job that the text names
  bool is_problem = false;   ///< `sluice status` shows it, too
};

/// The warnings come first. The list is empty if jobs move, or if there are none. `jobs` are those that the reader may see.
std::vector<QueueCause> causes_of(const QueueFigures& queue, const JobSums& jobs);
std::vector<QueueCause> causes_of(const DescribedQueue& described);

}  // namespace sluice::broker
