// The images in the bucket `oci`. The gateway and the command line read and change them through this class.
//
// Invariants: each call first catches up with the index, so it sees what other gateways have acknowledged. It reads only
// the rows of its repository. A push plans again after a conflict. The caller checks the rights.
// A missing bucket counts as empty. The note of a blob's upload is its repository.
// Thread safety: any thread. Copies share the bucket. A call needs no Store once it has begun.
#pragma once

#include <sluice/objects.h>

#include "client/images/fault.h"
#include "client/images/references.h"
#include "client/images/removal.h"

namespace sluice::images {

struct ReferrersQuery {
  std::string repository = {}, subject = {};
  std::string artifact_type = {};  ///< empty: all
  std::string after = {};          ///< the `next_after` of the page before
  std::size_t most = 1'000;
};

struct ReferrersPage {
  std::string index = {};       ///< the JSON of an OCI index, of about 4 MiB at most
  std::string next_after = {};  ///< empty: this is the last page
};

/// Returns the version of each registered instance of the repository's service.
void find_running(const Admin& admin, std::string_view repository, Done<std::vector<std::string>> done);

class Store {
 public:
  explicit Store(Bucket bucket) : bucket_(std::move(bucket)) {}

  /// Fault: blob_unknown.
  void find_blob(std::string repository, std::string digest, Done<LinkedBlob> done) const;
  /// Ends an upload whose bytes have this digest, and links the blob. The upload is dropped if the blob is readable.
  void link(std::string repository, std::string digest, Upload upload, Done<void> done) const;
  /// Links a blob of the repository `from`. Fault: blob_unknown.
  void mount(std::string repository, std::string digest, std::string from, Done<void> done) const;

  /// Checks and stores a manifest, and sets its tags in the same write. It hashes and parses on the caller's thread, and
  /// may refuse there. Faults: *_invalid, manifest_too_large, manifest_blob_unknown, tag_immutable.
  void put_manifest(ManifestPush push, Done<StoredManifest> done) const;
  /// Fault: manifest_unknown.
  void find_manifest(std::string repository, std::string reference, Done<StoredManifest> done) const;
  /// Carries out plan_delete(). Faults: name_unknown, manifest_unknown, manifest_in_use, image_running.
  void delete_manifest(std::string repository, std::string reference, const RunningTags& running,
                       Done<void> done) const;

  /// An unknown repository or subject has an empty page.
  void referrers(ReferrersQuery query, Done<ReferrersPage> done) const;
  /// Returns the tags behind `after`, sorted by their bytes. `most` may be 0 for all. Fault: name_unknown.
  void tags(std::string repository, std::string after, std::size_t most, Done<std::vector<std::string>> done) const;
  /// Those with manifests, sorted by their bytes.
  void repositories(Done<std::vector<std::string>> done) const;
  /// Fault: name_unknown.
  void repository(std::string name, Done<Repository> done) const;
  /// Carries out a plan. Error: conflict (an image has changed since the plan; earlier writes of it are done).
  /// Fault: image_running.
  void remove(Removal plan, const RunningTags& running, Done<void> done) const;

 private:
  Bucket bucket_;
};

}  // namespace sluice::images
