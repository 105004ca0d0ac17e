// The archive on one shard. It answers the controller's questions, and has an Archivist while this node is the controller.
// Without an archive it has no timer and no state. docs/internals/archive.md describes the whole.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <memory>

#include "broker/core/archive/archive_status.h"
#include "broker/service/archive/archive_seams.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class Archivist;
class Uploads;
namespace pb {
class RoundAnswer;
class RoundQuestion;
}  // namespace pb

/// The status as the row tells it, on any thread.
ArchiveStatus known_archive_status(const ServiceContext& context);
/// The same with the progress of the uploads, if the controller answers.
void ask_archive_status(ServiceContext& context, UniqueFunction<void(ArchiveStatus)> done);
/// Asks for a point, on the first shard. `done` gets the least round that fulfils the wish. Errors: invalid_argument (there
/// is no archive), those of a write.
void wish_for_point(ServiceContext& context, bool in_new_series, UniqueFunction<void(Result<std::uint64_t>)> done);

class ArchiveService {
 public:
  static constexpr ServiceName kName = ServiceName::archive;

  explicit ArchiveService(ServiceContext& context);
  ~ArchiveService();

  void connect(ArchiveSeams seams);
  /// nullptr: the node has no archive.
  archive::Workers* workers() const { return seams_.workers.get(); }
  /// Call this once a second, and between turns when the archive's row or the controller has changed.
  void look();

 private:
  void refuse_wish();
  pb::RoundAnswer answer_for_shard(const pb::RoundQuestion& question);

  ServiceContext& context_;
  ArchiveSeams seams_;
  std::unique_ptr<Uploads> uploads_;
  std::unique_ptr<Archivist> archivist_;
  Term term_;  ///< of the archivist
};

}  // namespace sluice::broker
