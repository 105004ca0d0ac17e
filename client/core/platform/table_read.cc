#include "client/core/platform/table_read.h"

#include <fmt/format.h>

#include <utility>

#include "protocol/platform/setting_name.h"

namespace sluice {
namespace {

constexpr Nanos kReadAgain = std::chrono::seconds(1);

}  // namespace

ConfigEntry entry_of(const native::pb::Config::Entry& told) {
  const native::pb::Row& row = told.row();
  // The name is the end of the key. The node's spelling has lost each `/` between brackets.
  const std::string_view key = row.key();
  return {setting_name(key.substr(key.size() - std::min(key.size(), told.name().size()))),
          row.value(),
          row.key(),
          row.revision(),
          row.changed_time_ms(),
          row.by(),
          row.from(),
          row.comment(),
          row.flags(),
          row.ephemeral()};
}

void TableRead::start(std::optional<SteadyTime> deadline) {
  if (core_->cluster.closed()) return fail(make_error(ErrorCode::closed, "the client was closed"));
  core_->reads.push_back(shared_from_this());
  core_->cluster.observe(this);
  if (!core_->options.cache_dir.empty() && !question_.cache_name.empty()) cache_.emplace(*core_, question_.cache_name);
  if (deadline)
    deadline_ = core_->runtime->clock().call_at(*deadline, [this] {
      deadline_ = 0;
      if (start_from_cache()) return;
      fail(connection_ ? make_error(ErrorCode::timed_out, fmt::format("the {} were not read in time", what()), true)
                       : caused_by(core_->cluster.last_error(), ErrorCode::not_connected, true));
    });
  const auto self = shared_from_this();
  ask();
  if (!connection_ && !start_from_cache() && cache_ && !ended_)
    core_->cluster.log(LogLevel::warn,
                       fmt::format("these {} are not in the cache, so the client waits for the broker", what()));
}

bool TableRead::start_from_cache() {
  const std::optional<ChangedRows> rows = cache_ && !has_rows_ && !ended_ ? cache_->load() : std::nullopt;
  if (!rows) return false;
  const auto self = shared_from_this();
  has_rows_ = true;
  if (deadline_ != 0) core_->runtime->clock().cancel(std::exchange(deadline_, 0));
  core_->cluster.log(LogLevel::warn, fmt::format("the broker does not answer, so the {} come from the cache", what()));
  warned_ = true;
  if (!question_.follow) end();
  events_.synced(*rows, true);
  return true;
}

void TableRead::end() {
  if (std::exchange(ended_, true)) return;
  const auto self = shared_from_this();
  for (const Clock::TimerId timer : {deadline_, again_})
    if (timer != 0) core_->runtime->clock().cancel(timer);
  if (connection_ && connection_->ready()) connection_->send(native::FrameKind::unfollow, id_, native::pb::Unfollow());
  drop_connection();
  if (cache_) cache_->flush();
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
    if (!start_from_cache()) events_.interrupted();
  }
  if (!connection_ && again_ == 0) ask();
}

void TableRead::ask() {
  if (ended_) return;
  const ConnectionPtr connection = core_->cluster.connection(NodeId(0));
  if (!connection) return;
  if ((connection->welcome().features() & question_.feature) == 0) return refuse(too_old_for(question_.feature));
  if (events_.refused && (connection->welcome().features() & native::kFeatureIssuers) == 0)
    return refuse(
        make_error(ErrorCode::unsupported, "this broker is too old to have its keys followed; upgrade the broker"));
  if (const auto refused = connection->too_large(question_.kind, *question_.header, {})) return refuse(*refused);
  const std::string& cluster_id = connection->welcome().cluster_id();
  if (const std::string known = std::exchange(cluster_id_, cluster_id); !known.empty() && known != cluster_id)
    core_->cluster.log(LogLevel::warn,
                       fmt::format("the broker has another data directory, so all {} are replaced by its own", what()));
  connection_ = connection;
  id_ = connection_->new_id();
  connection_->listen(id_, [self = shared_from_this()](const native::Frame& frame) { self->take(frame); });
  connection_->send(question_.kind, id_, *question_.header);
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
  if (!events_.refused && ((!has_rows_ && !error.retriable) || error.code == ErrorCode::unauthorized))
    return fail(error);
  const auto self = shared_from_this();
  again_ = core_->runtime->clock().call_after(kReadAgain, [this] {
    again_ = 0;
    ask();
  });
  if (std::exchange(logged_error_, error.message) != error.message)
    core_->cluster.log(LogLevel::warn, fmt::format("the {} can't be read at the moment: {}", what(), error.message));
  warned_ = true;
  events_.interrupted();
  if (events_.refused) error.retriable ? void(start_from_cache()) : events_.refused(error);
}

template <class Page>
void TableRead::take_page(const native::Frame& frame) {
  Page page;
  if (const auto parsed = parse_header(frame, page); !parsed) {
    connection_->send(native::FrameKind::unfollow, id_, native::pb::Unfollow());
    drop_connection();
    return refuse(to_public(parsed.error()));
  }
  if (page.whole()) changed_ = {{}, true, 0, {}};
  add(page);
  if (!page.synced()) return;
  if (deadline_ != 0) core_->runtime->clock().cancel(std::exchange(deadline_, 0));
  ChangedRows changed = std::exchange(changed_, {});
  changed.revision = page.revision();
  has_rows_ = true;
  logged_error_.clear();
  if (std::exchange(warned_, false))
    core_->cluster.log(LogLevel::warn, fmt::format("the {} come from the broker again", what()));
  if (cache_) cache_->take(changed);
  if (!question_.follow) {
    drop_connection();  // the node has ended the read
    end();
  }
  events_.synced(changed, false);
}

void TableRead::add(const native::pb::Rows& page) {
  for (const native::pb::Row& row : page.rows()) *changed_.by_key[row.key()].mutable_row() = row;
}

void TableRead::add(const native::pb::Config& page) {
  changed_.profile = page.profile();
  for (const native::pb::Config::Entry& told : page.entries()) changed_.by_key[told.row().key()] = told;
}

}  // namespace sluice
