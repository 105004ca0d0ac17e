// `sluice image list` and `describe`.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "client/cli/base/figures.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/images/platforms.h"
#include "protocol/platform/object_row.h"

namespace sluice::cli {
namespace {

using images::Repository;
using nlohmann::ordered_json;

struct ImageShowFlags {
  std::optional<std::string> repository;
  std::string image, output = "table";
  bool all = false;
};

/// A tag, or a manifest without one.
struct ListedImage {
  std::string tag, digest;
  const Repository::Entry* manifest;
  images::Pushed pushed;
};

ListedImage listed_image(const Repository& repository, const std::string& digest, const std::string& tag) {
  const Repository::Entry& manifest = repository.manifests.at(digest);
  return {tag, digest, &manifest, tag.empty() ? manifest.row.pushed : repository.tags.at(tag).row.pushed};
}

/// The newest comes first.
std::vector<ListedImage> listed_images(const Repository& repository, bool with_parts) {
  std::vector<ListedImage> all;
  for (const auto& [digest, manifest] : repository.manifests) {
    for (const std::string& tag : manifest.tags) all.push_back(listed_image(repository, digest, tag));
    if (manifest.tags.empty() && (with_parts || (manifest.parents.empty() && !manifest.is_referrer)))
      all.push_back(listed_image(repository, digest, ""));
  }
  std::ranges::sort(all, std::greater(), [](const ListedImage& one) { return std::tie(one.pushed.at_ms, one.tag); });
  return all;
}

/// A digest has the instances of all its tags. None: the caller may not see the service.
std::optional<std::size_t> instance_count(const Result<RunningVersions>& running, const ListedImage& image) {
  if (!running) return std::nullopt;
  const auto of_tag = [&](const std::string& tag) { return running->contains(tag) ? running->at(tag) : 0; };
  if (!image.tag.empty()) return of_tag(image.tag);
  std::size_t count = 0;
  for (const std::string& tag : image.manifest->tags) count += of_tag(tag);
  return count;
}

ordered_json image_json(const Repository& repository, const ListedImage& image, std::optional<std::size_t> running) {
  const auto text = [](const std::string& words) { return words.empty() ? ordered_json() : ordered_json(words); };
  const images::ManifestRow& row = image.manifest->row;
  return {{"repository", repository.name},
          {"name", repository.name + (image.tag.empty() ? "@" + image.digest : ":" + image.tag)},
          {"tag", text(image.tag)},
          {"digest", image.digest},
          {"size", row.image_bytes},
          {"pushed_ms", image.pushed.at_ms},
          {"by", text(image.pushed.user)},
          {"running", running ? ordered_json(*running) : ordered_json()},
          {"media_type", row.media_type},
          {"artifact_type", text(row.artifact_type)},
          {"subject", text(row.subject)}};
}

/// Each manifest and blob counts once.
std::uint64_t repository_bytes(const Bucket& bucket, const Repository& repository) {
  std::uint64_t bytes = 0;
  std::set<std::string_view> blobs;
  for (const auto& [digest, manifest] : repository.manifests) {
    bytes += manifest.row.size_bytes;
    blobs.insert(manifest.row.blobs.begin(), manifest.row.blobs.end());
  }
  for (const std::string_view digest : blobs)
    for (const KeyValueEntry& entry : bucket.rows({.prefix = object_key(digest), .limit = 1}))
      bytes += decode_object_row(entry.value).value_or(ObjectRow()).size();
  return bytes;
}

int list_repositories(const Session& session, const Bucket& bucket, bool as_json) {
  const images::Store store(bucket);
  const auto names = load_repository_names(store);
  if (!names && names.error().code != ErrorCode::unknown_topic)
    return complain_of_images(session, "cannot list the repositories", names.error());
  auto json = ordered_json::array();
  std::vector<std::vector<std::string>> rows;
  for (const std::string& name : names.value_or(std::vector<std::string>())) {
    const auto repository = load_repository(store, name);
    if (!repository && repository.error().code != ErrorCode::not_found)
      return complain_of_images(session, "cannot list the repositories", repository.error());
    if (!repository || repository->manifests.empty()) continue;
    const std::int64_t pushed_ms = listed_images(*repository, true).front().pushed.at_ms;
    const std::size_t tags = repository->tags.size(), manifests = repository->manifests.size();
    const std::uint64_t bytes = repository_bytes(bucket, *repository);
    json.push_back({{"repository", name},
                    {"name", name},
                    {"tags", tags},
                    {"manifests", manifests},
                    {"size", bytes},
                    {"pushed_ms", pushed_ms}});
    rows.push_back(
        {visible(name), count_text(tags), count_text(manifests), size_text(bytes), time_ago_text(pushed_ms)});
  }
  if (as_json) return session.print(config_json(json));
  if (!rows.empty())
    return session.print(table({{"REPOSITORY"}, {"TAGS", true}, {"MANIFESTS", true}, {"SIZE", true}, {"PUSHED"}},
                               std::move(rows), session.terminal.colour_out));
  session.note("there are no images; push one to the address of `sluice-gateway --registry`");
  return kDone;
}

std::string images_table(const Session& session, const std::vector<ListedImage>& all,
                         const Result<RunningVersions>& running) {
  std::vector<std::vector<std::string>> rows;
  for (const ListedImage& image : all) {
    const auto count = instance_count(running, image);
    rows.push_back({text_or_dash(image.tag), short_digest(image.digest), size_text(image.manifest->row.image_bytes),
                    time_ago_text(image.pushed.at_ms), text_or_dash(image.pushed.user),
                    !count        ? "?"
                    : *count == 0 ? "-"
                                  : count_text(*count)});
  }
  return table({{"TAG"}, {"DIGEST"}, {"SIZE", true}, {"PUSHED"}, {"BY"}, {"RUNNING", true}}, std::move(rows),
               session.terminal.colour_out);
}

int list_images(Session& session, const ImageShowFlags& given) {
  if (given.repository && !names_repository(session, *given.repository)) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Bucket bucket = image_bucket(*client);
  if (!given.repository) return list_repositories(session, bucket, given.output == "json");
  const auto repository = load_repository(images::Store(bucket), *given.repository);
  if (!repository) return complain_of_images(session, "cannot list the images", repository.error());
  if (!repository->damaged.empty())
    session.note(fmt::format("warning: the list lacks {}, such as {}",
                             count_of(repository->damaged.size(), "unreadable row"),
                             visible(repository->damaged.front())));
  const auto running = running_versions(*client, repository->name);
  if (!running) session.note("the running instances are unknown: " + visible(running.error().message));
  const std::vector<ListedImage> all = listed_images(*repository, given.all);
  if (given.output != "json") return session.print(images_table(session, all, running));
  auto json = ordered_json::array();
  for (const ListedImage& image : all) json.push_back(image_json(*repository, image, instance_count(running, image)));
  return session.print(config_json(json));
}

std::string image_text(const Repository& repository, const ListedImage& image, std::optional<std::size_t> running,
                       const std::vector<std::string>& platforms) {
  const Repository::Entry& manifest = *image.manifest;
  std::string text = facts_text({{"image", images::image_name(repository.name, image.digest)},
                                 {"type", manifest.row.media_type},
                                 {"artifact", manifest.row.artifact_type},
                                 {"size", size_text(manifest.row.image_bytes)},
                                 {"pushed", moment_text(image.pushed.at_ms)},
                                 {"by", image.pushed.user},
                                 {"running", running ? count_of(*running, "instance") : "unknown"},
                                 {"subject", manifest.row.subject}});
  for (const auto& [name, list] :
       {std::pair("platform", &platforms), std::pair("tag", &manifest.tags), std::pair("in index", &manifest.parents),
        std::pair("child", &manifest.row.children), std::pair("blob", &manifest.row.blobs)})
    for (const std::string& one : *list) text += facts_text({{name, one}});
  for (const std::string& digest : manifest.referrers)
    text += facts_text({{"referrer", digest + "  " + repository.manifests.at(digest).row.artifact_type}});
  return text;
}

int describe_image(Session& session, const ImageShowFlags& given) {
  const auto name = typed_image(session, given.image);
  if (!name) return kUsage;
  const auto client = session.connect();
  if (!client) return kFailed;
  const Bucket bucket = image_bucket(*client);
  const auto repository = load_repository(images::Store(bucket), name->repository);
  const auto reference = repository ? whole_reference(*repository, name->reference) : repository.error();
  const auto digest = reference ? repository->resolve(*reference) : reference;
  if (!digest) return complain_of_images(session, "cannot describe the image", digest.error());
  const ListedImage image = listed_image(*repository, *digest, *reference == *digest ? "" : *reference);
  const auto running = instance_count(running_versions(*client, repository->name), image);
  const auto platforms = platforms_of(bucket, *digest);
  if (!platforms) session.note("the platforms are unknown: " + visible(platforms.error().message));
  if (given.output != "json")
    return session.print(image_text(*repository, image, running, platforms.value_or(std::vector<std::string>())));
  ordered_json json = image_json(*repository, image, running);
  json.update({{"tags", image.manifest->tags},
               {"platforms", platforms ? ordered_json(*platforms) : ordered_json()},
               {"indexes", image.manifest->parents},
               {"children", image.manifest->row.children},
               {"blobs", image.manifest->row.blobs},
               {"referrers", image.manifest->referrers}});
  return session.print(config_json(json));
}

}  // namespace

Command image_list_verb(Session& session) {
  auto given = std::make_shared<ImageShowFlags>();
  return {
      .name = "list",
      .summary = "show the repositories, or the images of one",
      .details = {"The newest image comes first. Its size includes the layers that it shares with others. RUNNING is "
                  "the number of its registered instances."},
      .arguments = {{"REPO", "the repository [list the repositories]", &given->repository, false,
                     Completes::repositories}},
      .flags = {known_as("-a", {"--all", "", "also the children and referrers without a tag", &given->all}),
                output_flag(given->output)},
      .examples = {{"sluice image list", "the repositories"}, {"sluice image list shop/orders", "its tags"}},
      .also = {"tags", "list-tags", "catalog"},
      .run = [given, &session] { return list_images(session, *given); }};
}

Command image_describe_verb(Session& session) {
  auto given = std::make_shared<ImageShowFlags>();
  return {.name = "describe",
          .summary = "show an image's digest, platforms, tags, parts and referrers",
          .details = {"`sluice object get oci/DIGEST` prints the manifest or the blob itself."},
          .arguments = {image_argument(given->image)},
          .flags = {output_flag(given->output)},
          .examples = {{"sluice image describe shop/orders:1.5.0", "the whole digest, and who has pushed it"}},
          .also = {"inspect"},
          .run = [given, &session] { return describe_image(session, *given); }};
}

}  // namespace sluice::cli
