// The latest changes of the cluster, from the feeds of its tables.
//
// The earlier value of a row may be years old. So the first question reads the feeds from their starts, and later ones
// read only what is new. Everything is forgotten after ten minutes without a question.
// Invariant: it keeps the latest kMostKept changes of each feed. Owner: SearchService. Thread safety: its thread.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "broker/api/console_api.h"
#include "broker/service/records/scan.h"

namespace sluice::broker {

class ChangeLog {
 public:
  static constexpr std::size_t kMostKept = 5'000, kMostWaiting = 256;

  explicit ChangeLog(SearchThread thread) : thread_(std::move(thread)) {}
  /// The page has all changes that were made before the call, unless it says otherwise. Errors: busy.
  void ask(ChangeQuery query, UniqueFunction<void(Result<ChangePage>)> done);

 private:
  struct Feed {
    std::string_view table;
    ChangeReader reader{table};
    std::deque<Change> changes = {};
    std::int64_t next = 0;
    bool is_current = false;
  };
  struct Waiting {
    ChangeQuery query;
    UniqueFunction<void(Result<ChangePage>)> done;
  };

  void begin_round();
  void read_feed(std::size_t nth);
  void scan_feed(std::size_t nth, const TopicId& topic, std::int64_t end);
  void end_round();
  ChangePage page_of(const ChangeQuery& query) const;

  const SearchThread thread_;
  std::deque<Feed> feeds_;                ///< empty: nobody has asked for a while
  std::vector<Waiting> in_round_, next_;  ///< a round answers the questions that came before it
  SteadyTime round_ends_{0};
  Clock::TimerId forget_timer_ = 0;
};

}  // namespace sluice::broker
