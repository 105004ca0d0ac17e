// Finds out whether a stored blob can be read. A pusher skips each blob that HEAD or a mount confirms, so a damaged one must
// count as absent there. The push then repairs it.
//
// Invariants: a verdict is about one stored copy, so a repair at another gateway voids it. Without a verdict in time, a blob
// counts as sound. Thread safety: the loop's thread. Owner: Registry.
#pragma once

#include <map>

#include "client/gateway/base/recent.h"
#include "client/gateway/registry/upkeep.h"

namespace sluice::gateway::registry {

class BlobChecks {
 public:
  using Answer = UniqueFunction<void(bool is_sound)>;

  BlobChecks(const Context& context, Bucket bucket, Upkeep& upkeep)
      : context_(context), bucket_(std::move(bucket)), upkeep_(upkeep) {}

  /// Reads the blob, unless it has a recent verdict. It may answer inside this call.
  void check(const std::string& digest, Answer answer);
  /// Takes the verdict of a transfer.
  void note(const std::string& digest, bool is_sound);

 private:
  struct Copy {
    std::string digest = {};
    std::uint64_t id = 0, size_bytes = 0;
  };
  struct Verdict {
    bool is_sound = false;
    SteadyTime until{0};
  };
  struct Reading {
    explicit Reading(Clock& clock) : patience(clock, [this] { answer(true); }) {}
    void answer(bool is_sound);

    std::vector<Answer> waiting;
    Deadline patience;
  };
  Copy copy_of(const std::string& digest) const;
  void remember(const Copy& copy, bool is_sound);
  void end(const Copy& copy, const Result<void>& read);

  const Context& context_;
  const Bucket bucket_;
  Upkeep& upkeep_;
  Recent<Verdict> verdicts_{10'000};
  std::map<std::uint64_t, Reading> readings_;
  Lifetime life_;
};

}  // namespace sluice::gateway::registry
