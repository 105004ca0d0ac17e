// The Store's list of referrers. Their annotations are in no row, so it reads their manifests.
#include <fmt/format.h>

#include <algorithm>

#include "client/images/store.h"

namespace sluice::images {

namespace {

constexpr std::size_t kReferrersOfAPage = 1'000;
/// Clients refuse an index that is larger than a manifest.
constexpr std::size_t kListedBytesOfAPage = kMostManifestBytes - 1'024, kReadBytesOfAPage = 4 * kMostManifestBytes;

std::string descriptor_of(const StoredManifest& stored, const Manifest& manifest) {
  std::string json = fmt::format(R"({{"mediaType":"{}","digest":"{}","size":{})", manifest.media_type, stored.digest,
                                 stored.row.size_bytes);
  if (!manifest.artifact_type.empty()) json += fmt::format(R"(,"artifactType":"{}")", manifest.artifact_type);
  if (!manifest.annotations.empty()) json.append(R"(,"annotations":)").append(manifest.annotations);
  return json + "}";
}

class ReferrerList : public std::enable_shared_from_this<ReferrerList> {
 public:
  ReferrerList(Bucket bucket, ViewedIndex index, ReferrersQuery query, Done<ReferrersPage> done)
      : bucket_(std::move(bucket)), index_(std::move(index)), query_(std::move(query)), done_(std::move(done)) {}

  void read_next() {
    const auto next = next_referrer();
    if (!next) return finish("");
    if (count_ == std::clamp<std::size_t>(query_.most, 1, kReferrersOfAPage) || read_bytes_ >= kReadBytesOfAPage)
      return finish(query_.after);
    read_bytes_ += next->row.size_bytes;
    bucket_.get(next->digest, {.catch_up = false}, kMostManifestBytes)
        .then([self = shared_from_this(), next](Result<std::string> bytes) { self->add(*next, bytes); });
  }

 private:
  std::optional<StoredManifest> next_referrer() const {
    if (query_.subject.empty()) return std::nullopt;
    const std::string prefix = anchor_key(query_.repository, query_.subject, "");
    for (ObjectQuery page{prefix, prefix + query_.after, 1};;) {
      const auto anchors = bucket_.rows(page);
      if (anchors.empty()) return std::nullopt;
      page.after = anchors.front().key;
      const auto found = read_manifest(index_, query_.repository, page.after.substr(prefix.size()));
      if (found && (query_.artifact_type.empty() || found->row.artifact_type == query_.artifact_type)) return *found;
    }
  }

  /// It skips a manifest that was deleted meanwhile.
  void add(const StoredManifest& stored, const Result<std::string>& bytes) {
    const auto manifest = bytes ? parse_manifest(*bytes, stored.row.media_type) : bytes.error();
    if (!manifest && manifest.error().code != ErrorCode::not_found) return done_(manifest.error());
    if (manifest) {
      const std::string descriptor = descriptor_of(stored, *manifest);
      if (count_ > 0 && listed_.size() + descriptor.size() > kListedBytesOfAPage) return finish(query_.after);
      listed_.append(count_++ > 0 ? "," : "").append(descriptor);
    }
    query_.after = stored.digest;
    read_next();
  }

  void finish(const std::string& next_after) {
    done_(ReferrersPage{fmt::format(R"({{"schemaVersion":2,"mediaType":"{}","manifests":[{}]}})", kOciIndex, listed_),
                        next_after});
  }

  const Bucket bucket_;
  const ViewedIndex index_;
  ReferrersQuery query_;  ///< `after` advances
  const Done<ReferrersPage> done_;
  std::string listed_;
  std::size_t count_ = 0, read_bytes_ = 0;
};

}  // namespace

void Store::referrers(ReferrersQuery query, Done<ReferrersPage> done) const {
  catch_up(bucket_, [bucket = bucket_, query, done](Result<ViewedIndex> index) {
    if (!index) return done(index.error());
    std::make_shared<ReferrerList>(bucket, *index, query, done)->read_next();
  });
}

}  // namespace sluice::images
