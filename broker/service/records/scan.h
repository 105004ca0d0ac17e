// Shows the records of some ranges of one topic to a visitor, in order, without holding up the thread or the disk.
//
// It reads 256 KiB at a time, and asks for the next bytes while it looks at the last ones. After a read that took more
// than 1 ms it pauses for as long, so that the journal keeps half of the disk. A turn unpacks about 64 KiB.
// Owner: its reads and timers. Thread safety: one thread.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "broker/service/records/batch_reads.h"
#include "protocol/base/record_stream.h"

namespace sluice::broker {

/// A thread's services, for work that may outlive them. It ends without a callback then.
struct SearchThread {
  ServiceContext& context;
  std::weak_ptr<const void> alive;

  /// Returns a callback that does nothing once the services have ended.
  template <class Work>
  auto while_alive(Work work) const {
    return [alive = alive, work = std::move(work)]<class... Results>(Results&&... results) mutable {
      if (!alive.expired()) work(std::forward<Results>(results)...);
    };
  }
};

struct ScanRange {
  std::int32_t partition = 0;
  std::int64_t from = 0, to = 0;
};

struct ScanVisitor {
  /// Returns false to end the scan behind this record.
  UniqueFunction<bool(std::int32_t partition, const RecordView&, Visibility)> record;
  /// The same for offsets that can't be read.
  UniqueFunction<bool(const ScanRange& offsets, std::int64_t time_ms, const Error& why)> unreadable;
};

struct ScanEnd {
  std::optional<Error> error;   ///< another try may succeed
  std::vector<ScanRange> rest;  ///< that was not visited
  std::uint64_t records = 0, bytes = 0;
};

class Scan : public std::enable_shared_from_this<Scan> {
 public:
  /// After `until` the scan ends with its batch. `done` is never called inside this call.
  static void begin(SearchThread thread, TopicId topic, std::vector<ScanRange> ranges, SteadyTime until,
                    ScanVisitor visitor, UniqueFunction<void(ScanEnd)> done);

  Scan(SearchThread thread, TopicId topic, std::vector<ScanRange> ranges, SteadyTime until, ScanVisitor visitor,
       UniqueFunction<void(ScanEnd)> done);

 private:
  /// A batch, or the end of a range.
  struct Item {
    SharedBytes batch = {};
    BatchHeader header = {};
    Visibility visibility = Visibility::committed;
    std::optional<Error> error = {};
  };

  void read();
  void take(BatchesRead read, Nanos took);
  void later(Nanos delay, void (Scan::*step)());
  void work();
  /// These two return false if the scan is to end.
  bool begin_item();
  bool visit_some(RecordStream& stream);
  void end(std::optional<Error> error = {});

  const SearchThread thread_;
  const TopicId topic_;
  std::deque<ScanRange> unvisited_, unread_;
  const SteadyTime until_;
  ScanVisitor visitor_;
  UniqueFunction<void(ScanEnd)> done_;  ///< empty: the scan has ended
  std::deque<Item> items_;
  std::optional<RecordStream> stream_;
  Visibility visibility_ = Visibility::committed;  ///< of that batch
  SteadyTime next_read_{0};
  std::uint64_t records_ = 0, bytes_ = 0, turn_ends_at_bytes_ = 0;
  bool reading_ = false, working_ = false, moved_ = false;
};

}  // namespace sluice::broker
