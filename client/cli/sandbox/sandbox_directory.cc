#include "client/cli/sandbox/sandbox_directory.h"

#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "client/cli/base/errors.h"
#include "client/cli/base/terminal.h"

namespace sluice::cli {
namespace {

constexpr std::string_view kSandboxPrefix = "sluice-sandbox-";
constexpr int kOpenSandbox = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

/// The mark repeats the directory's name, so a copy that somebody keeps has none.
std::filesystem::path sandbox_mark(const std::filesystem::path& directory) {
  return directory / ("." + directory.filename().string());
}

void remove_abandoned_sandboxes(const std::filesystem::path& parent) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(parent, error), end; !error && at != end; at.increment(error)) {
    if (!at->path().filename().string().starts_with(kSandboxPrefix)) continue;
    const agent::Descriptor directory(::open(at->path().c_str(), kOpenSandbox));
    struct stat facts{};
    if (directory.fd() < 0 || ::fstat(directory.fd(), &facts) != 0 || facts.st_uid != ::geteuid()) continue;
    if (::access(sandbox_mark(at->path()).c_str(), F_OK) == 0 && ::flock(directory.fd(), LOCK_EX | LOCK_NB) == 0)
      remove_sandbox_directory(at->path());
  }
}

}  // namespace

Result<std::string> make_sandbox_directory(agent::Descriptor& lock) {
  const char* const named = std::getenv("TMPDIR");
  const std::string given = named != nullptr && *named != 0 ? named : "/tmp";
  std::error_code error;
  const std::filesystem::path parent = std::filesystem::canonical(given, error);
  if (!error) remove_abandoned_sandboxes(parent);
  std::string path = parent / fmt::format("{}XXXXXX", kSandboxPrefix);
  if (error || ::mkdtemp(path.data()) == nullptr) {
    const std::string reason = error ? error.message() : std::strerror(errno);
    return invalid_argument(fmt::format("cannot make a directory in {}: {}", visible(given), reason));
  }
  lock.reset(::open(path.c_str(), kOpenSandbox));
  // On a file system without locks it stays unmarked, and no other sandbox removes it.
  if (lock.fd() >= 0 && ::flock(lock.fd(), LOCK_EX | LOCK_NB) == 0) (void)::mkdir(sandbox_mark(path).c_str(), 0700);
  return path;
}

void remove_sandbox_directory(const std::string& path) {
  // The mark goes last, so the next sandbox completes an interrupted removal.
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator at(path, error), end; !error && at != end; at.increment(error))
    if (at->path() != sandbox_mark(path)) std::filesystem::remove_all(at->path(), ignored);
  std::filesystem::remove_all(path, ignored);
}

}  // namespace sluice::cli
