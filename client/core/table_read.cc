#include "client/core/table_read.h"

#include <fmt/core.h>

#include <utility>

namespace sluice {
namespace {

constexpr Nanos kReadAgain = std::chrono::seconds(1);

ChangedRows::Row changed_row(const native::pb::Row& row) {
  return {{{},
           row.value(),
           row.key(),
           row.revision(),
           row.changed_time_ms(),
           row.by(),
           row.from(),
           row.comment(),
           row.flags()},
          0,
          row.removed()};
}

}  // namespace

void TableRead::start(SteadyTime deadline) {
  if (core_->cluster.closed()) return fail(make_error(ErrorCode::closed, "the client was closed"));
  core_->reads.push_back(shared_from_this());
  core_->cluster.observe(this);
  deadline_ = core_->runtime->clock().call_at(deadline, [this] {
    deadline_ = 0;
    fail(connection_ ? make_error(ErrorCode::timed_out, "the configuration was not read in time", true)
                     : make_error(ErrorCode::not_connected, core_->cluster.last_error().message, true));
  });
  ask();
}

void TableRead::end() {
  if (std::exchange(ended_, true)) return;
  const auto self = shared_from_this();
  for (const Clock::TimerId timer : {deadline_, again_})
    if (timer != 0) core_->runtime->clock().cancel(timer);
  if (connection_ && connection_->ready()) connection_->send(native::FrameKind::unfollow, id_, native::pb::Unfollow());
  drop_connection();
  core_->cluster.forget(this);
  Core::drop(core_->reads, this);
}

void TableRead::fail(const Error& why) {
  if (ended_) return;
  const auto self = shared_from_this();
  end();
  events_.ended(why);
}

void TableRead::drop_connection() {
  if (connection_) std::exchange(connection_, nullptr)->unlisten(id_);
  changed_ = {};
}

void TableRead::cluster_changed() {
  if (connection_ && !connection_->ready()) {
    drop_connection();
    events_.interrupted();
  }
  if (!connection_ && again_ == 0) ask();
}

void TableRead::ask() {
  if (ended_) return;
  const ConnectionPtr connection = core_->cluster.connection(NodeId(0));
  if (!connection) return;
  if ((connection->welcome().features() & native::kFeatureConfig) == 0)
    return fail(make_error(ErrorCode::unsupported, "this broker is too old to keep configuration; upgrade the broker"));
  if (const auto refused = connection->too_large(kind_, *question_, {})) return fail(*refused);
  const std::string& cluster_id = connection->welcome().cluster_id();
  if (const std::string known = std::exchange(cluster_id_, cluster_id); !known.empty() && known != cluster_id)
    core_->cluster.log(LogLevel::warn,
                       "the broker has another data directory, so all settings are replaced by its own");
  connection_ = connection;
  id_ = connection_->new_id();
  connection_->listen(id_, [self = shared_from_this()](const native::Frame& frame) { self->take(frame); });
  connection_->send(kind_, id_, *question_);
}

void TableRead::take(const native::Frame& frame) {
  if (frame.kind == native::FrameKind::rows) return take_page<native::pb::Rows>(frame);
  if (frame.kind == native::FrameKind::config) return take_page<native::pb::Config>(frame);
  native::pb::Error told;
  if (frame.kind == native::FrameKind::error && parse_header(frame, told)) take_error(to_public(told));
}

/// A read that was complete once keeps trying. The node may be at a limit only because all its clients return at once.
void TableRead::take_error(const Error& error) {
  drop_connection();
  if (deadline_ != 0 && !error.retriable) return fail(error);
  core_->cluster.log(LogLevel::warn, fmt::format("the configuration can't be read at the moment: {}", error.message));
  events_.interrupted();
  again_ = core_->runtime->clock().call_after(kReadAgain, [this] {
    again_ = 0;
    ask();
  });
}

template <class Page>
void TableRead::take_page(const native::Frame& frame) {
  Page page;
  if (const auto parsed = parse_header(frame, page); !parsed) return fail(to_public(parsed.error()));
  if (page.whole()) changed_ = {{}, true, 0, {}};
  add(page);
  if (!page.synced()) return;
  if (deadline_ != 0) core_->runtime->clock().cancel(std::exchange(deadline_, 0));
  ChangedRows changed = std::exchange(changed_, {});
  changed.revision = page.revision();
  if (!follow_) {
    drop_connection();  // the node has ended the read
    end();
  }
  events_.synced(std::move(changed));
}

void TableRead::add(const native::pb::Rows& page) {
  for (const native::pb::Row& row : page.rows()) changed_.by_key[row.key()] = changed_row(row);
}

void TableRead::add(const native::pb::Config& page) {
  changed_.profile = page.profile();
  for (const native::pb::Config::Entry& told : page.entries()) {
    ChangedRows::Row& row = changed_.by_key[told.row().key()] = changed_row(told.row());
    row.entry.name = told.name();
    row.layer = told.layer();
  }
}

}  // namespace sluice
