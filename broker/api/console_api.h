// What the console asks of the broker besides BrokerApi. All calls work at any node of a cluster, and check the caller's
// rights. Thread safety: the platform's thread. A callback may come inside its call, and never after the object's end.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/api/broker_api.h"
#include "broker/api/group_api.h"
#include "broker/api/inspection_api.h"
#include "broker/core/console/bucket_listing.h"
#include "broker/core/console/changes.h"
#include "broker/core/console/figures.h"
#include "broker/core/console/found_record.h"
#include "broker/core/console/history.h"

namespace sluice::broker {

struct SearchRequest {
  enum class Kind : std::uint8_t {
    back,  ///< one step back in time
    live,  ///< the newest records behind the cursor; it waits up to a second for some
    one,   ///< the record at `offset`
  };
  Kind kind = Kind::back;
  std::string topic;
  std::optional<std::int32_t> partition = {};
  std::string cursor = {};  ///< of the step before; empty: this is the first
  std::string text = {}, where = {};
  bool ignore_case = false;
  std::optional<std::int64_t> from_ms = {}, to_ms = {};
  std::int64_t offset = 0;
  /// The record that stands in if `offset` is a marker, or compaction has removed it.
  enum class Instead : std::uint8_t { none, next, previous } instead = Instead::none;
  std::size_t limit = 50;
  std::size_t shown_bytes = 512;  ///< keys, values and headers are cut to this size
};

struct SearchStep {
  std::vector<FoundRecord> records;   ///< the newest first
  std::optional<std::string> cursor;  ///< nullopt: the search is over
  /// Everything from this time on has been searched. nullopt: the newest window is not finished.
  std::optional<std::int64_t> searched_from_ms;
  std::uint64_t searched_records = 0, searched_bytes = 0;  ///< in this step
  std::uint64_t without_json = 0;                          ///< records that a path could not look into
  std::uint64_t skipped = 0;                               ///< by the live view
};

struct ChangeQuery {
  std::vector<std::string_view> tables = {};  ///< of kChangeFeeds; empty: all that the caller may read
  std::int64_t from_ms = 0, to_ms = INT64_MAX;
  std::string find = {};                   ///< a part of the text, the author or the comment
  std::vector<std::string> prefixes = {};  ///< of the subject; empty: any
  std::optional<std::uint64_t> revision = {};
  std::size_t offset = 0, limit = 50;
  bool hides_system = false;  ///< see is_system_change()
};
struct ChangePage {
  std::vector<Change> changes;  ///< the newest first
  std::size_t total = 0;
  std::vector<std::string_view> denied = {};  ///< the tables that the caller may not read
  bool complete = true;                       ///< false: a feed is still being read, or can't be read
  std::size_t system_total = 0;               ///< the system changes that match, hidden or not
};

struct TopicClientList {
  std::vector<pb::TopicClient> clients;
  std::vector<NodeId> missing;
};

class ConsoleApi {
 public:
  /// Returns figures that are at most two seconds old, or with `fresh`, newer than the call. They have everything, so a
  /// handler asks for the caller's rights before it returns any part of them. The same holds for history().
  virtual void figures(bool fresh, UniqueFunction<void(FiguresPtr)> done) = 0;
  virtual const History& history(bool recent) const = 0;  ///< `recent`: its Span::hour covers five minutes
  virtual InspectionApi& inspection() = 0;
  /// The figures of a group, with the times of the next records where it lags most. Errors: unknown_group, not_ready.
  virtual void group(const CallerPtr& caller, std::string id, bool fresh,
                     UniqueFunction<void(Result<GroupFigures>)> done) = 0;
  /// Errors: unknown_topic.
  virtual void clients(const CallerPtr& caller, std::string_view topic,
                       UniqueFunction<void(Result<TopicClientList>)> done) = 0;
  /// Errors: unknown_topic, invalid_argument, conflict (the cursor is of another topic), not_found (Kind::one), busy, and
  /// those of a partition without a leader.
  virtual void search(const CallerPtr& caller, SearchRequest request,
                      UniqueFunction<void(Result<SearchStep>)> done) = 0;
  /// Errors: busy.
  virtual void changes(const CallerPtr& caller, ChangeQuery query, UniqueFunction<void(Result<ChangePage>)> done) = 0;
  /// Lists the objects or images of a bucket. Errors: busy, unknown_topic, and those of a partition without a leader.
  virtual void listing(const CallerPtr& caller, ListingQuery query, UniqueFunction<void(Result<ListingPage>)> done) = 0;

  // These have the errors of produce(), GroupApi::change(), GroupApi::remove() and Members::drain().
  virtual void send(const CallerPtr& caller, ProducePart part, UniqueFunction<void(Result<Offset>)> done) = 0;
  virtual void change_group(const CallerPtr& caller, GroupChange request, UniqueFunction<void(Result<void>)> done) = 0;
  virtual void remove_group(const CallerPtr& caller, std::string group, UniqueFunction<void(Result<void>)> done) = 0;
  virtual void drain_node(const CallerPtr& caller, NodeId node, bool drained,
                          UniqueFunction<void(Result<void>)> done) = 0;
  virtual void pause_balance(const CallerPtr& caller, bool paused, UniqueFunction<void(Result<void>)> done) = 0;

 protected:
  ~ConsoleApi() = default;
};

}  // namespace sluice::broker
