#include "broker/app/archive/archive_access.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include "broker/app/directory/auth_files.h"
#include "broker/app/directory/certificate_files.h"
#include "broker/archive/archive.pb.h"
#include "protocol/base/saved_text.h"
#include "storage/objects/folder_store.h"

namespace sluice::broker {
namespace {

bool is_bucket(const Settings& settings) { return settings.archive_url.starts_with("s3://"); }

Result<std::string> read_archive_secret(const std::string& path) {
  if (path.empty())
    return fail(Errc::config,
                "archive.url needs archive.key_file: a file with the same secret on each node; `openssl rand -hex 32` "
                "makes one. Keep a copy elsewhere, because a restore needs it");
  // People paste the secret itself into such a setting.
  const auto file = read_secret_file(path);
  if (!file) return fail(Errc::config, "archive.key_file names no file that the broker's user can read");
  std::string text = *file;
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) std::erase(text.erase(0, 2), '\0');  // UTF-16
  if (const std::string_view secret = trim_saved_text(text); secret.size() >= 32 && secret.size() <= 1024)
    return std::string(secret);
  return fail(
      Errc::config,
      fmt::format("archive.key_file: {} needs 32 to 1,024 characters; `openssl rand -hex 32` makes them", path));
}

}  // namespace

Result<ArchiveAccess> open_archive(const Settings& settings) {
  if (settings.archive_url.empty())
    return fail(Errc::config, "archive.url is not set; give the --config of the broker, or --set archive.url=...");
  auto secret = read_archive_secret(settings.archive_key_file);
  if (!secret) return fail(secret.error());
  if (!is_bucket(settings)) return ArchiveAccess{storage::make_folder_store(settings.archive_url), *std::move(secret)};
  if (settings.open_bucket == nullptr) return fail(Errc::config, "archive.url: this program has no client for S3");
  return settings.open_bucket(settings).map(
      [&](std::shared_ptr<storage::ObjectStore> store) { return ArchiveAccess{std::move(store), *secret}; });
}

bool is_archive_beside_data(const Settings& settings) {
  struct stat folder{}, data{};
  return !is_bucket(settings) && ::stat(settings.archive_url.c_str(), &folder) == 0 &&
         ::stat(settings.data_dir.c_str(), &data) == 0 && folder.st_dev == data.st_dev;
}

Result<void> read_keys(const std::string& data_directory, pb::ArchiveManifest& into) {
  for (const auto& [name, key] :
       {std::pair("/auth.key", into.mutable_auth_key()), {"/tls/ca.key", into.mutable_authority()}}) {
    auto text = read_secret_file(data_directory + name);
    if (!text && text.error().code != Errc::not_found) return fail(text.error());
    if (text) *key = *std::move(text);
  }
  return {};
}

Result<void> write_keys(const std::string& data_directory, const pb::ArchiveManifest& from) {
  if (!from.authority().empty()) {
    ::mkdir((data_directory + "/tls").c_str(), 0755);  // the write reports a failure
    if (auto written = write_key_file(data_directory + "/tls", "ca.key", from.authority(), 0600); !written)
      return written;
  }
  return from.auth_key().empty() ? Result<void>() : write_key_file(data_directory, "auth.key", from.auth_key(), 0600);
}

}  // namespace sluice::broker
