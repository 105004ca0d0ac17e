// Simulated nodes with the bucket `oci`, whose chunks are tiny, and the facts that its users note for the checks.
// Thread safety: one thread. Owner: a world or a test.
#pragma once

#include <set>

#include "client/images/collector.h"
#include "client/images/store.h"
#include "tests/sim/client/premises.h"

namespace sluice::images::sim {

using namespace std::chrono_literals;
using client::sim::OwnerId;

/// Whether a fault of the nodes or the network explains the error.
bool is_outage(const Error& error);
/// The content of a file or blob. Its size depends on the number, and only 0 is empty.
std::string content_of(std::uint64_t number);

class Yard final : public client::sim::Premises {
 public:
  Yard(std::uint64_t seed, std::size_t node_count);

  template <class Call>
  auto await(Call call) {
    return await_through(call, is_outage);
  }
  /// The same for a call that takes a Done<T>.
  template <class T, class Call>
  Result<T> await_done(Call call) {
    return await([&] {
      Pending<T> pending;
      call(pending.finisher());
      return pending;
    });
  }
  /// Runs a whole collection as the operator, whose clock is `ahead`.
  CollectedImages collect(const CollectorOptions& chosen, Millis ahead = {});

  BucketOptions options;
  Bucket bucket;  ///< the operator's

  std::map<std::string, std::string> acknowledged;  ///< the digests of manifests and immutable tags, by their keys
  std::set<std::string> doomed;                     ///< the keys that somebody has ever tried to remove
  std::map<std::string, std::uint64_t> files;       ///< the numbers of contents, by digest
  std::map<std::string, std::int64_t> revisions;    ///< the highest acknowledged one of each file's name
  std::set<std::int64_t> replaced;                  ///< revisions that a conditional put has replaced
  std::set<std::string> refused, stored;            ///< digests of files
  std::vector<std::string> paused;                  ///< the ids of uploads
};

}  // namespace sluice::images::sim
