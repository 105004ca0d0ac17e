#include "client/core/platform/row_cache.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "protocol/base/crc32c.h"

namespace sluice {
namespace {

constexpr Nanos kCacheEvery = std::chrono::seconds(1), kNoteCurrentEvery = std::chrono::seconds(10);
constexpr const char* kCurrentEnding = ".current";
constexpr std::size_t kCrcBytes = 4, kMostCacheBytes = 512U << 20;

/// Programs for staging and for production may share a directory. A rotated secret keeps the same files.
std::string cache_prefix(const ClientOptions& options) {
  std::uint32_t crc = 0;
  std::set<std::string> brokers;
  for (const std::string& broker : options.brokers) brokers.insert(native::without_secrets(broker));
  for (const std::string& broker : brokers) crc = crc32c(as_bytes(broker), crc);
  return fmt::format("{:08x}-", crc);
}

/// Returns 0, or errno.
int replace_file(const std::filesystem::path& path, std::string_view bytes) {
  std::error_code error;
  if (std::filesystem::create_directories(path.parent_path(), error)) ::chmod(path.parent_path().c_str(), S_IRWXU);
  std::string temporary = path.parent_path() / ".new-XXXXXX";
  const int fd = ::mkostemp(temporary.data(), O_CLOEXEC);  // its mode is 0600
  if (fd < 0) return error ? error.value() : errno;
  for (ssize_t written = 0; !bytes.empty() && (written = ::write(fd, bytes.data(), bytes.size())) > 0;)
    bytes.remove_prefix(static_cast<std::size_t>(written));
  // The program needs the file most after a power failure, when the broker is down, too.
  const bool done = bytes.empty() && ::fdatasync(fd) == 0 && ::rename(temporary.c_str(), path.c_str()) == 0;
  const int failure = done ? 0 : errno;
  ::close(fd);
  if (!done) ::unlink(temporary.c_str());
  return failure;
}

}  // namespace

RowCache::RowCache(Core& core, const std::string& name)
    : core_(core), path_(fmt::format("{}/{}{}", core.options.cache_dir, cache_prefix(core.options), name)) {}

bool RowCache::has_files(const ClientOptions& options) {
  const std::string prefix = cache_prefix(options);
  std::error_code error;
  for (std::filesystem::directory_iterator at(options.cache_dir, error), end; !error && at != end; at.increment(error))
    if (at->path().filename().string().starts_with(prefix)) return true;
  return false;
}

std::optional<ChangedRows> RowCache::load() const {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path_, error);
  if (error) return std::nullopt;
  std::string bytes(std::clamp<std::uintmax_t>(size, kCrcBytes, kMostCacheBytes), '\0');
  std::ifstream file(path_, std::ios::binary);
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  const std::string_view content = std::string_view(bytes).substr(kCrcBytes);
  native::pb::Config stored;
  if (!file || load_le<std::uint32_t>(as_bytes(bytes).data()) != crc32c(as_bytes(content)) ||
      !stored.ParseFromString(content) || !stored.whole()) {
    core_.cluster.log(LogLevel::warn, fmt::format("the cache {} is damaged or can't be read, and is ignored", path_));
    return std::nullopt;
  }
  ChangedRows rows{{}, true, stored.revision(), stored.profile(), !stored.synced()};
  for (const native::pb::Config::Entry& entry : stored.entries()) rows.by_key[entry.row().key()] = entry;
  return rows;
}

std::optional<ChangedRows> RowCache::load_private() const {
  struct stat facts{};
  if (::stat(path_.c_str(), &facts) != 0) return std::nullopt;
  if (facts.st_uid == ::geteuid() && (facts.st_mode & S_IRWXO) == 0) return load();
  core_.cluster.log(LogLevel::warn, fmt::format("the cache {} is not private to this user, and is ignored", path_));
  return std::nullopt;
}

void RowCache::take(const ChangedRows& changed) {
  if (changed.whole) rows_.by_key.clear();
  for (const auto& [key, entry] : changed.by_key) {
    if (entry.row().removed())
      rows_.by_key.erase(key);
    else
      rows_.by_key[key] = entry;
  }
  rows_.revision = changed.revision;
  rows_.profile = changed.profile;
  Clock& clock = core_.runtime->clock();
  if (timer_ != 0) return;
  if (clock.steady() >= next_write_) return write();
  timer_ = clock.call_at(next_write_, [this] { flush(); });
}

void RowCache::flush() {
  if (timer_ == 0) return;
  core_.runtime->clock().cancel(std::exchange(timer_, 0));
  write();
}

void RowCache::note_current(Nanos ago) {
  const SteadyTime now = core_.runtime->clock().steady();
  if (now < next_note_) return;
  next_note_ = now + kNoteCurrentEvery;
  flush();
  // After a failure the old time stays, which errs on the safe side.
  if (!failed_) replace_file(path_ + kCurrentEnding, fmt::format("{}\n", core_.runtime->wall_ms() - ago / Millis(1)));
}

Nanos RowCache::age() const {
  constexpr std::int64_t kMostSetBackMs = 60'000;
  std::int64_t current_ms = 0;
  std::ifstream(path_ + kCurrentEnding) >> current_ms;
  const std::int64_t now_ms = core_.runtime->wall_ms();
  if (current_ms < 0 || current_ms > now_ms + kMostSetBackMs) current_ms = 0;
  return Millis(std::max<std::int64_t>(now_ms - current_ms, 0));
}

void RowCache::write() {
  next_write_ = core_.runtime->clock().steady() + kCacheEvery;
  native::pb::Config stored;
  stored.set_whole(true);
  stored.set_synced(true);  // earlier libraries leave it out
  stored.set_revision(rows_.revision);
  stored.set_profile(rows_.profile);
  for (const auto& [key, entry] : rows_.by_key) *stored.add_entries() = entry;
  std::string bytes = std::string(kCrcBytes, '\0') + stored.SerializeAsString();
  store_le(reinterpret_cast<std::byte*>(bytes.data()), crc32c(as_bytes(bytes).subspan(kCrcBytes)));
  const int failure = replace_file(path_, bytes);
  if (!std::exchange(failed_, failure != 0) && failure != 0)
    core_.cluster.log(LogLevel::warn, fmt::format("the cache {} can't be written: {}", path_, std::strerror(failure)));
}

}  // namespace sluice
