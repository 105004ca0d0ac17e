// The common code of `consume` and `tail`: a subscription that is read until a signal comes, the reader
// of the output goes away, or it fails. It includes the output, the progress, and the exit status.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>

#include "client/cli/base/output.h"
#include "client/cli/base/ranges.h"
#include "client/cli/base/session.h"
#include "client/cli/records/record_format.h"

namespace sluice::cli {

/// The ranges that can be read without waiting. Tells the user if an open transaction holds records back.
Result<Ranges> readable_ranges(const Session& session, const Admin& admin, const std::string& topic,
                               const std::vector<std::int32_t>& partitions, bool uncommitted);

class Reading {
 public:
  struct Ends {
    bool by_itself = true;     ///< it ends without a signal, so it gives up if the connection is lost for --timeout
    bool counted = false;      ///< it ends after a number of records, so an earlier signal leaves it incomplete
    bool with_a_topic = true;  ///< it fails if one of its partitions is deleted
    bool in_group = false;     ///< records count as processed once they are written
  };
  /// `attempt` describes the operation in errors.
  Reading(Session& session, std::string attempt, Ends ends);

  /// Reads these topics instead of the previous ones. If it cannot, it reports the reason and returns false.
  bool start(Client& client, SubscribeOptions options);
  bool goes_on() const;
  /// Returns the next batch, which is valid until the next call. Returns nullptr if nothing came for a moment.
  const Batch* next();
  void write(const RecordFormat& format, const Record& record);
  Output& output() { return output_; }
  void count(const Record& record);
  /// Stops reading this partition.
  void leave(const TopicPartition& partition) const { subscriber_.pause({partition}).forget(); }
  /// In a group: of the present batch, only the records before this offset count as processed.
  void processed_before(std::int64_t offset);
  /// In a group: commits what was written. Returns false if others read the partitions now.
  bool commit();
  /// Ends the reading with an error.
  void fail(Error error) { failure_ = std::move(error); }
  std::vector<PartitionPosition> positions() const { return subscriber_.positions(); }
  /// Ends the reading. Returns the exit status.
  int finish();

 private:
  struct Events {
    std::mutex mutex;
    std::vector<std::string> lines;
    std::optional<Error> gone;
    std::optional<Error> set_back;  ///< a partition continues at a lower offset, so it may never reach its old end
    std::uint64_t missing = 0;      ///< the number of gaps in the records
    std::uint64_t new_leaders = 0;  ///< of memory topics
    bool suspended = false;
    void tell(const SubscriptionNotice& notice);
  };
  void tell_events();
  void let_go();

  Session& session_;
  const std::string attempt_;
  const Ends ends_;
  const bool tells_;  ///< shows progress; false if a program behind a pipe may write to the same terminal
  Output output_;
  Progress progress_;
  Interrupt interrupt_;
  Subscriber subscriber_;
  Batch batch_;
  const std::shared_ptr<Events> events_ = std::make_shared<Events>();
  std::optional<Error> failure_;
  std::uint64_t records_ = 0, bytes_ = 0, missing_ = 0;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point last_connected_;
};

}  // namespace sluice::cli
