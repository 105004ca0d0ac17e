// Creates the bucket `oci`, collects its garbage, and keeps the registry's problems.
//
// Invariants: it creates the bucket only at the start. So an operator can delete the bucket, and then restore it.
// Thread safety: the loop's thread. Owner: Registry.
#pragma once

#include <set>

#include "client/gateway/base/context.h"
#include "client/images/collector.h"

namespace sluice::gateway::registry {

class Upkeep {
 public:
  /// `started` is called when has_started() becomes true.
  Upkeep(const Context& context, Bucket bucket, UniqueFunction<void()> started);

  /// Whether the first attempt to open the bucket has ended, or takes long.
  bool has_started() const { return !started_; }
  std::uint64_t collections() const { return collections_; }
  /// A call has failed, and only the operator can help.
  void report(const Error& error);
  /// The problem stays until this blob can be read, or is gone.
  void note_damage(const std::string& digest);
  /// The same for a blob that the gateway may not read. One such blob stands for all.
  void note_denied_read(const std::string& digest);
  /// The problem stays until a blob of this size fits, or a push is stored.
  void note_refused_size(std::uint64_t bytes);
  /// A push was stored, so the bucket has room and the gateway has its rights.
  void note_push();

 private:
  struct Damage {
    std::string upload;  ///< of the stored copy
    Error error;
    SteadyTime read_again_at;
  };
  void open();
  void end_start();
  void review_failure();
  void try_upload();
  void collect();
  void on_collected(const Result<images::CollectedImages>& collected);

  const Context& context_;
  const Bucket bucket_;
  UniqueFunction<void()> started_;
  bool is_open_ = false, has_met_damage_ = false, is_reading_ = false;
  std::optional<Damage> last_damage_;
  std::optional<images::Collector> collector_;
  std::set<std::string> damaged_;
  std::uint64_t collections_ = 0, refused_bytes_ = 0;
  ProblemSlot own_problem_{context_.problems}, failed_call_{context_.problems};
  Deadline start_ends_{context_.clock, [this] { end_start(); }};
  Deadline next_step_{context_.clock, [this] { is_open_ ? collect() : open(); }};
  Deadline next_review_{context_.clock, [this] { review_failure(); }};
  Lifetime life_;
};

}  // namespace sluice::gateway::registry
