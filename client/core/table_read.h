// One READ_ROWS or READ_CONFIG. It collects the pages, and passes them on when the node says that they are complete.
// After a lost connection it reads all rows again, so the node may have any data directory by then.
// Thread safety: the loop's thread. Owner: Core, from start() to end().
#pragma once

#include <sluice/config.h>

#include <map>

#include "client/core/core.h"
#include "protocol/native/rows.pb.h"

namespace sluice {

/// The rows that have changed since the rows were last complete.
struct ChangedRows {
  struct Row {
    ConfigEntry entry;
    std::uint32_t layer = 0;
    bool removed = false;
  };
  std::map<std::string, Row> by_key;
  bool whole = false;  ///< all other rows are gone
  std::uint64_t revision = 0;
  std::string profile;
};

class TableRead final : public ClusterObserver, public std::enable_shared_from_this<TableRead> {
 public:
  struct Events {
    UniqueFunction<void(ChangedRows)> synced;
    UniqueFunction<void()> interrupted;        ///< changes may be missed until the next `synced`
    UniqueFunction<void(const Error&)> ended;  ///< by an error, or because the client closes
  };

  TableRead(std::shared_ptr<Core> core, native::FrameKind kind, std::unique_ptr<ProtoMessage> question, bool follow,
            Events events)
      : core_(std::move(core)),
        kind_(kind),
        question_(std::move(question)),
        follow_(follow),
        events_(std::move(events)) {}

  /// The deadline applies until the first `synced`.
  void start(SteadyTime deadline);
  /// No event comes after this call.
  void end();
  void fail(const Error& why);
  void cluster_changed() override;

 private:
  void ask();
  void take(const native::Frame& frame);
  void take_error(const Error& error);
  template <class Page>
  void take_page(const native::Frame& frame);
  void add(const native::pb::Rows& page);
  void add(const native::pb::Config& page);
  void drop_connection();

  const std::shared_ptr<Core> core_;
  const native::FrameKind kind_;
  const std::unique_ptr<ProtoMessage> question_;
  const bool follow_;
  Events events_;
  ConnectionPtr connection_;
  std::uint32_t id_ = 0;
  std::string cluster_id_;  ///< of the last connection
  ChangedRows changed_;
  Clock::TimerId deadline_ = 0, again_ = 0;
  bool ended_ = false;
};

}  // namespace sluice
