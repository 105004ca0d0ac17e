// The controller's side of the archive. It runs one round after the other:
//
// 1. It looks at the series. A manifest that the row does not know shows a clone, or that this cluster is an old copy.
//    The cluster then begins a new series, because it must neither continue nor delete another history.
// 2. It notes the round in the row, and takes the leaders through it.
// 3. It puts the manifest, and names it in the row. Only a named manifest is continued.
//
// Owner: ArchiveService, for one term of the controller. Thread safety: the first shard's thread.
#pragma once

#include "broker/core/archive/archive_row.pb.h"
#include "broker/service/archive/archive_seams.h"
#include "broker/service/archive/round.h"
#include "broker/service/archive/sweeper.h"

namespace sluice::broker {

class Archivist {
 public:
  Archivist(ServiceContext& context, ArchiveSeams& seams);

  /// Call this once a second, and when the row has changed.
  void look();
  /// nullptr: no leader uploads.
  const Round* round() const { return round_.get(); }

 private:
  struct Survey {
    std::string series;
    pb::ArchiveManifest last = {};
    std::vector<std::string> others = {};
  };

  static Result<Survey> survey(archive::Site& site, const pb::ArchiveRow& row, const std::string& cluster_id,
                               WallTime now);
  Nanos first_delay() const;
  void begin();
  void note_round(Survey found);
  void ask_leaders();
  void put_manifest();
  void name_manifest(const archive::ManifestName& name, const std::string& obstacle, bool gained);
  void failed(const Error& why);
  void note_obstacle(const std::string& obstacle, std::uint32_t failures);
  void rest(Nanos time);
  /// Runs a job, and passes its value on. An error ends the round.
  template <class Job, class Then>
  void at_store(Job job, Then then);

  ServiceContext& context_;
  ArchiveSeams& seams_;
  Sweeper sweeper_{context_, *seams_.workers};
  pb::ArchiveRow row_;            ///< as the present or last round has noted it
  pb::ArchiveManifest manifest_;  ///< the last one, and then the new one
  std::unique_ptr<Round> round_;
  bool is_busy_ = false;
  SteadyTime began_{0};
  std::optional<SteadyTime> at_store_since_;
  unsigned futile_rounds_ = 0;  ///< in a row
  Deadline next_round_{context_.clock, [this] { begin(); }};
  Lifetime life_;
};

}  // namespace sluice::broker
