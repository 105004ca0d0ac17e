#include "client/cli/objects/download_file.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>

namespace sluice::cli {
namespace {

constexpr char kOwnDescriptors[] = "/proc/self/fd/";

Error last_file_error() { return {ErrorCode::io_error, std::strerror(errno)}; }

/// The shell has opened such a file, and may go on writing to it.
bool names_descriptor(const std::string& path) {
  return path == "/dev/stderr" || path.starts_with("/dev/fd/") || path.starts_with(kOwnDescriptors);
}

}  // namespace

DownloadFile::~DownloadFile() {
  if (has_draft_name_) ::unlink(draft_path_.c_str());
}

Result<void> DownloadFile::open(const std::string& path) {
  if (path == "-" || path == "/dev/stdout") return open_directly(::dup(STDOUT_FILENO));
  struct stat earlier{};
  if (::stat(path.c_str(), &earlier) != 0) {
    if (errno != ENOENT) return last_file_error();
    path_ = path;
    return open_draft(DEFFILEMODE);
  }
  if (!S_ISREG(earlier.st_mode) || names_descriptor(path))
    return open_directly(::open(path.c_str(), O_WRONLY | O_CLOEXEC | (S_ISREG(earlier.st_mode) ? O_APPEND : 0)));
  if (::access(path.c_str(), W_OK) != 0) return last_file_error();
  std::error_code error;
  path_ = std::filesystem::canonical(path, error);  // a symbolic link stays one
  if (error) return Error{ErrorCode::io_error, error.message()};
  if (auto opened = open_draft(S_IRUSR | S_IWUSR); !opened) return opened;
  // Only root can keep the owner, and some file systems have no permissions.
  if (::fchown(fd(), earlier.st_uid, earlier.st_gid) != 0) (void)!::fchown(fd(), ::geteuid(), earlier.st_gid);
  (void)::fchmod(fd(), earlier.st_mode & ACCESSPERMS);
  return {};
}

Result<void> DownloadFile::open_directly(int fd) {
  if (fd < 0) return last_file_error();
  file_.reset(fd);
  return {};
}

Result<void> DownloadFile::open_draft(mode_t mode) {
  const std::string directory = path_.substr(0, path_.rfind('/') + 1) + ".";
  draft_path_ = fmt::format("{}/.sluice-{}-{:x}.part", directory, ::getpid(),
                            std::chrono::system_clock::now().time_since_epoch().count());
  // A file without a name also vanishes after SIGKILL. Not all file systems offer one.
  if (::access(kOwnDescriptors, X_OK) == 0)
    file_.reset(::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, mode));
  if (fd() >= 0) return {};
  auto opened = open_directly(::open(draft_path_.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, mode));
  has_draft_name_ = opened.ok();
  return opened;
}

Result<void> DownloadFile::commit() {
  if (path_.empty()) return {};
  if (::fdatasync(fd()) != 0) return last_file_error();
  const std::string unnamed = kOwnDescriptors + std::to_string(fd());
  has_draft_name_ =
      has_draft_name_ || ::linkat(AT_FDCWD, unnamed.c_str(), AT_FDCWD, draft_path_.c_str(), AT_SYMLINK_FOLLOW) == 0;
  if (!has_draft_name_ || ::rename(draft_path_.c_str(), path_.c_str()) != 0) return last_file_error();
  has_draft_name_ = false;
  return {};
}

}  // namespace sluice::cli
