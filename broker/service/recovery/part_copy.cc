#include "broker/service/recovery/part_copy.h"

#include <fmt/format.h>

#include "broker/archive/series.h"
#include "broker/shard/restarts.h"
#include "broker/shard/shard.h"
#include "storage/io/file_trees.h"

namespace sluice::broker {
namespace {

constexpr Millis kCopyRestsAfterError{1'000}, kCopyRestsAfterLoss{5'000};

}  // namespace

PartCopy::PartCopy(ServiceContext& context, archive::Workers& workers, RaftGroupId group, GroupRestart restart)
    : context_(context),
      workers_(workers),
      group_(group),
      restart_(std::move(restart)),
      directory_(context.shard->restarts().incoming_directory(group)) {
  step();
}

void PartCopy::step_later(Nanos delay) {
  context_.clock.call_after(delay, life_.guard([this] { step(); }));
}

template <class Job>
void PartCopy::run(Job job, UniqueFunction<void()> then) {
  workers_.run(archive::Workers::Lane::data, std::move(job),
               life_.guard([this, then = std::move(then)](const Result<void>& done) mutable {
                 obstacle_ = done ? "" : done.error().message;
                 if (!done) return step_later(kCopyRestsAfterError);
                 then();
                 step();
               }));
}

void PartCopy::step() {
  if (stage_ >= Stage::whole) return;
  // The node's other groups need the rest of the disk.
  if (context_.shard->disk_full()) {
    obstacle_ = "its disk is full; make room on it";
    return step_later(kCopyRestsAfterError);
  }
  if (stage_ == Stage::opening) return open();
  if (stage_ == Stage::fetching) {
    while (next_ < fill_->objects() && !losses_.empty() && !fill_->is_lost(next_)) ++next_;
    if (next_ < fill_->objects())
      return run([fill = fill_, nth = next_](archive::Site& site) { return fill->fetch(site, nth); },
                 [this] {
                   done_bytes_ += fill_->is_lost(next_) ? 0 : fill_->object(next_).size_bytes;
                   ++next_;
                 });
    next_ = 0;
    losses_ = fill_->losses(context_.view);
    if (!losses_.empty() && !accepts_losses_) return step_later(kCopyRestsAfterLoss);
    if (!losses_.empty() && context_.shard->replica(group_) != nullptr) return give_up();
    stage_ = Stage::read;
    return;
  }
  if (next_ == fill_->partitions()) return write_checkpoint();
  run([fill = fill_, nth = next_](archive::Site& site) { return fill->seal(site, nth); }, [this] { ++next_; });
}

void PartCopy::seal() {
  stage_ = Stage::sealing;
  step();
}

void PartCopy::give_up() {
  run([directory = directory_](archive::Site& site) { return storage::remove_file_tree(site.disk, directory); },
      [this] {
        stage_ = Stage::given_up;
        fill_.reset();
        if (context_.shard->replica(group_) != nullptr)
          losses_ = {fmt::format("Group {} begins again from its replica on node {}, because the archive is damaged.",
                                 group_.value, context_.options.node.value)};
      });
}

void PartCopy::open() {
  pb::PartSummary part;
  if (!part.ParseFromString(restart_.part)) part.Clear();
  const auto job = [folder = archive::GroupFolder{restart_.series, group_}, part,
                    directory = directory_](archive::Site& site) {
    auto fill = storage::remove_file_tree(site.disk, directory)
                    .and_then([&] { return site.disk.make_dirs(directory); })
                    .and_then([&] {
                      return archive::GroupFill::open(site, folder, archive::object_of(part.object()), directory);
                    });
    // With a wrong key or folder, each object would look lost.
    if (!fill && archive::is_loss(fill.error()))
      if (const auto own = archive::check_marker(site, folder.series); !own) fill = fail(own.error());
    return fill;
  };
  workers_.run(archive::Workers::Lane::data, job,
               life_.guard([this](const Result<std::shared_ptr<archive::GroupFill>>& fill) {
                 const bool is_lost = !fill && archive::is_loss(fill.error());
                 obstacle_ = fill || is_lost ? "" : fill.error().message;
                 losses_.clear();
                 if (is_lost) losses_ = {archive::lost_group_text(context_.view, group_, fill.error().message)};
                 if (is_lost && accepts_losses_) return give_up();
                 if (!fill) return step_later(kCopyRestsAfterError);
                 fill_ = *fill;
                 stage_ = Stage::fetching;
                 step();
               }));
}

void PartCopy::write_checkpoint() {
  Checkpoint& checkpoint = fill_->checkpoint();
  CheckpointHeader header = context_.shard->restarts().first_header(group_, restart_.term);
  header.snapshot.last_index = header.snapshot.configuration_index = checkpoint.snapshot.last_index;
  header.group_time_ms = checkpoint.group_time_ms;
  static_cast<CheckpointHeader&>(checkpoint) = std::move(header);
  run([fill = fill_, directory = directory_](
          archive::Site& site) { return archive::write_checkpoint(site.disk, directory, fill->checkpoint()); },
      [this] {
        stage_ = Stage::whole;
        fill_.reset();
      });
}

}  // namespace sluice::broker
