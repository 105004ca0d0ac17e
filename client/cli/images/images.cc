#include "client/cli/images/images.h"

#include <fmt/format.h>

#include "client/cli/base/errors.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kShortDigestDigits = 12;
constexpr char kImageNameAdvice[] =
    "write a repository as shop/orders, and an image as shop/orders:1.5.0 or shop/orders@sha256:HEX, without the "
    "registry's address";

bool begins_digest(std::string_view text) {
  if (!text.starts_with("sha256:") && !text.starts_with("sha512:")) return false;
  text.remove_prefix(text.find(':') + 1);
  return text.size() >= kShortDigestDigits && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

Bucket image_bucket(const Client& client) { return client.objects(std::string(kImageBucket), {.create = false}); }

Result<std::vector<std::string>> load_repository_names(const images::Store& store) {
  return outcome_of<std::vector<std::string>>([&](auto done) { store.repositories(std::move(done)); });
}

Result<images::Repository> load_repository(const images::Store& store, const std::string& name) {
  return outcome_of<images::Repository>([&](auto done) { store.repository(name, std::move(done)); });
}

Result<RunningVersions> running_versions(const Client& client, std::string_view repository) {
  RunningVersions running;
  const auto versions = outcome_of<std::vector<std::string>>(
      [&](auto done) { images::find_running(client.admin(), repository, std::move(done)); });
  if (!versions) return versions.error();
  for (const std::string& version : *versions) ++running[version];
  return running;
}

bool names_repository(const Session& session, std::string_view typed) {
  const auto checked = images::check_repository(typed);
  if (!checked) session.misused(visible(checked.error().message), kImageNameAdvice);
  return checked.ok();
}

std::optional<images::ImageName> typed_image(const Session& session, const std::string& typed) {
  const auto name = images::parse_image_name(typed);
  if (name) return *name;
  if (const std::size_t at = typed.find('@');
      at != std::string::npos && images::check_repository(typed.substr(0, at)) && begins_digest(typed.substr(at + 1)))
    return images::ImageName{typed.substr(0, at), typed.substr(at + 1)};
  session.misused(visible(name.error().message), kImageNameAdvice);
  return std::nullopt;
}

Result<std::string> whole_reference(const images::Repository& repository, const std::string& reference) {
  if (!images::names_digest(reference)) return reference;
  const auto first = repository.manifests.lower_bound(reference);
  const auto fits = [&](const auto& at) {
    return at != repository.manifests.end() && at->first.starts_with(reference);
  };
  if (!fits(first)) return images::unknown_manifest(repository.name, reference);
  if (fits(std::next(first)))
    return invalid_argument(fmt::format("several digests begin with {}; write more digits", reference));
  return first->first;
}

std::string short_digest(std::string_view digest) {
  return visible(digest.substr(0, digest.find(':') + 1 + kShortDigestDigits));
}

int complain_of_images(const Session& session, std::string_view attempt, const Error& error) {
  const auto report = [&](std::string_view reason, std::string_view advice, int status) {
    session.complain(error.code, fmt::format("{}: {}", attempt, visible(reason)), advice);
    return status;
  };
  switch (error.code) {
    case ErrorCode::unknown_topic:
      return report("this broker has no images", "start `sluice-gateway --registry 127.0.0.1:5000`, and push one there",
                    kNoSuchObject);
    case ErrorCode::not_found:
      return report(error.message,
                    "`sluice image list` shows the repositories, and `sluice image list REPO` the images of one. Their "
                    "names lack the registry's address",
                    kNoSuchObject);
    case ErrorCode::conflict:
    case ErrorCode::outcome_unknown:
      return report(error.message, "a part may be done, and all remaining images are whole; run the command again",
                    error.code == ErrorCode::conflict ? kObjectConflict : kFailed);
    case ErrorCode::unauthorized:
      if (!error.subject().starts_with(kBucketTopicPrefix)) return session.complain(attempt, error);
      return report(error.message,
                    "this verb needs the bucket's rights, which cover all repositories. With --pull or --own-images, "
                    "use `crane ls` or `crane delete` at the registry",
                    kUnauthorized);
    default: return complain_of_bucket(session, attempt, kImageBucket, error);
  }
}

Argument image_argument(std::string& into) {
  return {"IMAGE", "REPO:TAG, or REPO@DIGEST with 12 digits or more", &into, true, Completes::images};
}

Command image_verbs(Session& session) {
  const std::string by_registry =
      "docker, podman, skopeo or crane do that, at the address of `sluice-gateway --registry`";
  return {
      .name = "image",
      .summary = "list, remove and prune the images of the registry",
      .details = {"Images are pushed to `sluice-gateway --registry`, which keeps them in the bucket oci. These verbs "
                  "read that bucket, and need its rights. An image runs if a registered instance has its tag as the "
                  "version, and the repository's last name as the service.",
                  "The exit status is 3 if the repository or image does not exist, and 4 if it has changed meanwhile."},
      .commands = {image_list_verb(session), image_describe_verb(session), image_remove_verb(session),
                   image_prune_verb(session), image_collect_verb(session)},
      .foreign = {{"push", by_registry}, {"pull", by_registry}, {"tag", by_registry}, {"copy", by_registry}},
      .also = {"images"}};
}

}  // namespace sluice::cli
