// The records that a leader needs next. A batch is read and opened once, for the reader and for all its jobs. The batches
// of one read are a *window*, and the leaders of a shard share the memory for their windows.
//
// Invariants: a leader has one load at a time. A window holds no buffer of the journal, because a lease needs those to be
// committed. Owner: QueueLeader; QueueLeaders has the JobCache. Thread safety: the shard's thread.
#pragma once

#include <array>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/service/spool/open_batch.h"
#include "broker/service/spool/spool_host.h"

namespace sluice::broker {

class JobRecords;
class Spool;
struct ReadResult;

struct JobBatch {
  /// A large batch is opened in parts.
  struct Part {
    OffsetRange range;
    OpenedBatch records = {};  ///< nullptr: the part has no jobs, or is unreadable
    JobReason unreadable = {};
  };
  SharedBytes stored;
  OffsetRange range;
  bool aborted = false;        ///< as far as its window knows
  Part part = {}, other = {};  ///< the first one has the offset that was asked for last
};

class JobCache {
 public:
  explicit JobCache(ServiceContext& context) : context_(context) {}
  ~JobCache();

 private:
  friend class JobRecords;
  struct Window {
    JobRecords* owner = nullptr;
    bool spooled = false;
    std::vector<JobBatch> batches = {};
    std::size_t bytes = 0;
    SteadyTime used{0};
    Offset asked = {};          ///< by the last find()
    bool knows_aborts = false;  ///< its `aborted` flags are complete
    bool opening = false;       ///< it must stay
  };
  using Place = std::list<Window>::iterator;

  void touch(Place window);
  /// Shrinks or drops other windows if the memory does not suffice.
  void resize(Place window, std::size_t bytes);
  void drop(Place window);
  void sweep();
  void wake_waiting();

  ServiceContext& context_;
  std::list<Window> windows_;  ///< the least recently used one is first
  std::size_t bytes_ = 0, readers_ = 0, loads_ = 0;
  std::size_t holders_ = 0;                        ///< readers that have windows of their topics
  std::deque<std::weak_ptr<JobRecords>> waiting_;  ///< for a free load
  Clock::TimerId sweep_timer_ = 0, load_timer_ = 0;
};

class JobRecords : public std::enable_shared_from_this<JobRecords> {
 public:
  /// `loaded` is called when is_loading() has become false, and never inside a call of this object.
  JobRecords(JobCache& cache, SpoolHost& leader, UniqueFunction<void()> loaded);
  ~JobRecords();

  enum class Load : std::uint8_t { nothing, little, much };
  /// Returns the opened batch of the topic that has this offset. It is valid until the next call.
  /// nullptr: a load is necessary, or has failed.
  const JobBatch* find(Offset offset, Load load);
  /// Removes and returns the batch of a job in the spool, if it is loaded and no larger than `most_bytes`.
  std::optional<SharedBytes> take_spooled(Offset job, std::size_t most_bytes);
  bool has_spooled(Offset job) const { return windows_[1].contains(job.next()); }
  void load_spooled(Spool& spool, std::vector<Offset> places);
  bool is_loading() const { return loading_ || waits_; }

  /// The error of the last load from the topic or the spool. No other load from there begins until forget_errors().
  const std::optional<Error>& error(bool spooled) const { return errors_[spooled ? 1 : 0]; }
  void forget_errors() { errors_ = {}; }
  /// Drops the window of the topic that ends here, if there is one.
  void passed(Offset end);
  /// Drops all windows of the topic, and the result of a load that is under way.
  void clear();

 private:
  friend class JobCache;
  std::optional<JobCache::Place> window_of(Offset offset) const;
  bool begin_load(bool spooled);
  /// Runs `start(callback)`, where the callback passes its result to `take` and ends the load.
  template <class Start, class Take>
  void load(Start start, Take take);
  void read(Offset offset, Load how_much);
  void add_read(Offset offset, Offset until, Isolation isolation, const ReadResult& read);
  void add_window(bool spooled, std::vector<JobBatch> batches, std::size_t bytes);
  void shrink(JobCache::Place window, std::size_t most_bytes);
  void open(JobCache::Place window, JobBatch& batch, Offset offset);

  JobCache& cache_;
  SpoolHost& leader_;
  UniqueFunction<void()> loaded_;
  std::array<std::map<Offset, JobCache::Place>, 2> windows_;  ///< by their ends; of the topic and of the spool
  std::array<std::optional<Error>, 2> errors_;
  bool loading_ = false, starting_ = false, waits_ = false, discards_ = false;
};

}  // namespace sluice::broker
