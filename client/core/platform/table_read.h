// One READ_ROWS or READ_CONFIG. It collects the pages, and passes them on when the node says that they are complete.
// After a lost connection it reads all rows again, so the node may have any data directory by then.
// Thread safety: the loop's thread. Owner: Core, from start() to end().
#pragma once

#include <sluice/config.h>

#include "client/core/platform/row_cache.h"

namespace sluice {

/// A row of `_config` as programs see it.
ConfigEntry entry_of(const native::pb::Config::Entry& told);

class TableRead final : public ClusterObserver, public std::enable_shared_from_this<TableRead> {
 public:
  struct Events {
    UniqueFunction<void(const ChangedRows&, bool cached)> synced;
    UniqueFunction<void()> interrupted;        ///< changes may be missed until the next `synced`
    UniqueFunction<void(const Error&)> ended;  ///< by an error, or because the client closes
    /// If it is set, no error ends the read. It gets each one that is not retriable, and the read tries again.
    UniqueFunction<void(const Error&)> refused = {};
  };

  struct Question {
    native::FrameKind kind{};
    std::unique_ptr<ProtoMessage> header;
    std::uint64_t feature = 0;  ///< that the node needs for it
    bool follow = false;
    std::string cache_name = {};  ///< empty: the rows are not cached
  };

  TableRead(std::shared_ptr<Core> core, Question question, Events events)
      : core_(std::move(core)), question_(std::move(question)), events_(std::move(events)) {}

  /// The deadline applies until the first `synced`. Without a node, that event has the cached rows if there are some.
  void start(std::optional<SteadyTime> deadline);
  /// No event comes after this call.
  void end();
  void fail(const Error& why);
  void cluster_changed() override;
  /// Passes on the cached rows, unless there were rows already. Returns whether it did.
  bool start_from_cache();
  /// nullptr: no node has the read, or nothing is cached.
  const ConnectionPtr& connection() const { return connection_; }
  RowCache* cache() { return cache_ ? &*cache_ : nullptr; }

 private:
  std::string_view what() const {
    if (question_.feature == native::kFeatureAuth) return "users and rules";
    return question_.feature == native::kFeatureConfig ? "settings" : "instances";
  }
  void ask();
  void take(const native::Frame& frame);
  void take_error(const Error& error);
  /// For an error that another attempt would meet again.
  void refuse(const Error& why) { events_.refused ? take_error(why) : fail(why); }
  template <class Page>
  void take_page(const native::Frame& frame);
  void add(const native::pb::Rows& page);
  void add(const native::pb::Config& page);
  void drop_connection();

  const std::shared_ptr<Core> core_;
  const Question question_;
  std::optional<RowCache> cache_;
  Events events_;
  ConnectionPtr connection_;
  std::uint32_t id_ = 0;
  std::string cluster_id_;    ///< of the last connection
  std::string logged_error_;  ///< since the rows were last complete
  ChangedRows changed_;
  Clock::TimerId deadline_ = 0, again_ = 0;
  bool has_rows_ = false, ended_ = false;
  bool warned_ = false;  ///< the log says that the rows are outdated
};

}  // namespace sluice
