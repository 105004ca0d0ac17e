#include "broker/archive/series.h"

#include <fmt/format.h>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker::archive {
namespace {

constexpr std::size_t kMostMarkerBytes = 4096, kMostManifestBytes = 1U << 20;

Result<void> read_message(Site& site, const std::string& name, std::size_t most_bytes, ProtoMessage& into) {
  if (auto got = site.objects.get(name, most_bytes, site.buffer); !got) return got;
  if (into.ParseFromString(as_text(site.buffer.span()))) return {};
  return fail(Errc::corrupt, fmt::format("the archive's object {} can't be read", name));
}

}  // namespace

Result<std::vector<std::string>> list_series(Site& site) {
  auto folders = site.store.folders();
  if (folders) std::erase_if(*folders, [](const std::string& name) { return !is_series_name(name); });
  return folders;
}

Result<std::string> begin_series(Site& site, const std::string& cluster_id, std::int64_t now_ms) {
  pb::ArchiveMarker marker;
  marker.set_cluster_id(cluster_id);
  marker.set_time_ms(now_ms);
  std::string series = new_series_name(site.random);
  return site.objects.put(series + "/marker", as_bytes(marker.SerializeAsString())).map([&] { return series; });
}

Result<pb::ArchiveMarker> read_marker(Site& site, const std::string& series) {
  pb::ArchiveMarker marker;
  return read_message(site, series + "/marker", kMostMarkerBytes, marker).map([&] { return marker; });
}

Result<void> check_marker(Site& site, const std::string& series) {
  const auto marker = read_marker(site, series);
  if (marker) return {};
  if (!is_loss(marker.error())) return fail(marker.error());
  const bool is_missing = marker.error().code == Errc::not_found;
  return fail(Errc::config,
              fmt::format("{} the cluster's series {}; give all nodes the same {}, or begin a new series with `sluice "
                          "archive now --new`",
                          is_missing ? "archive.url lacks" : "archive.key_file does not have the key of", series,
                          is_missing ? "folder or bucket" : "key"));
}

Result<std::vector<ManifestName>> list_manifests(Site& site, const std::string& series) {
  const auto objects = site.store.list(series + "/points/");
  if (!objects) return fail(objects.error());
  std::vector<ManifestName> names;
  for (const storage::ListedObject& object : *objects)
    if (auto name = ManifestName::parse(object.name)) names.push_back(*std::move(name));
  return names;
}

Result<pb::ArchiveManifest> read_manifest(Site& site, const ManifestName& name) {
  pb::ArchiveManifest manifest;
  if (auto read = read_message(site, name.text(), kMostManifestBytes, manifest); !read) return fail(read.error());
  if (manifest.groups().empty() || manifest.groups().size() > static_cast<int>(kMostGroups))
    return fail(Errc::corrupt, fmt::format("the archive's object {} has an impossible number of groups", name.text()));
  return manifest;
}

std::uint64_t restored_bytes(const pb::ArchiveManifest& manifest) {
  std::uint64_t bytes = 0;
  for (const auto& group : manifest.groups()) bytes += group.finished().size_bytes();
  return bytes;
}

std::int64_t oldest_part_ms(const pb::ArchiveManifest& manifest) {
  std::int64_t oldest = INT64_MAX;
  for (const auto& group : manifest.groups()) oldest = std::min(oldest, group.finished().time_ms());
  return oldest;
}

}  // namespace sluice::broker::archive
