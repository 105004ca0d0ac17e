#include "client/agent/mesh/mesh_directory.h"

#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>

#include "protocol/base/plain_text.h"

namespace sluice::agent {
namespace {

constexpr char kMarkFile[] = ".sluice-mesh", kUnfinishedFile[] = ".sluice-mesh.new",
               kTemporaryPrefix[] = "sluice-mesh-";
constexpr const char* kAgentFiles[] = {MeshDirectory::kKey,
                                       MeshDirectory::kBundle,
                                       MeshDirectory::kCertificate,
                                       MeshDirectory::kCallers,
                                       MeshDirectory::kBootstrap,
                                       MeshDirectory::kReady,
                                       MeshDirectory::kCertificateSds,
                                       MeshDirectory::kBundleSds,
                                       MeshDirectory::kXdsSocket,
                                       MeshDirectory::kAdminSocket,
                                       kUnfinishedFile,
                                       kMarkFile};
constexpr std::size_t kLargestKeyFile = 16U << 10;

Error file_error(std::string_view attempt, const std::string& path, int reason) {
  return {ErrorCode::io_error, fmt::format("cannot {} {}: {}", attempt, visible(path), std::strerror(reason)), false,
          0};
}

struct stat facts_of(int fd) {
  struct stat facts{};
  if (fd >= 0) fstat(fd, &facts);
  return facts;
}

bool has_entry(int directory, const char* name) {
  struct stat facts{};
  return fstatat(directory, name, &facts, AT_SYMLINK_NOFOLLOW) == 0;
}

/// Returns nothing for a file that is larger, or that another user has put there.
std::optional<std::string> read_own_file(int directory, const std::string& name, std::size_t most_bytes) {
  const Descriptor file(openat(directory, name.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  const struct stat facts = facts_of(file.fd());
  if (file.fd() < 0 || !S_ISREG(facts.st_mode) || facts.st_uid != geteuid() ||
      std::cmp_greater(facts.st_size, most_bytes))
    return std::nullopt;
  std::string text(static_cast<std::size_t>(facts.st_size), '\0');
  if (read(file.fd(), text.data(), text.size()) != facts.st_size) return std::nullopt;
  return text;
}

void remove_agent_files(int directory) {
  for (const char* const name : kAgentFiles) unlinkat(directory, name, 0);
}

/// An agent that was killed has left its key behind. Only the marks of temporary directories are empty.
void remove_abandoned_directories(const std::string& parent) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(parent, error), end; !error && at != end; at.increment(error)) {
    if (!at->path().filename().string().starts_with(kTemporaryPrefix)) continue;
    const Descriptor found(open(at->path().c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (found.fd() < 0 || !read_own_file(found.fd(), kMarkFile, 0) || flock(found.fd(), LOCK_EX | LOCK_NB) != 0)
      continue;
    remove_agent_files(found.fd());
    rmdir(at->path().c_str());
  }
}

Result<std::string> make_temporary_directory() {
  const std::string name = fmt::format("/{}XXXXXX", kTemporaryPrefix);
  const char* const set = std::getenv("TMPDIR");
  const std::string parent =
      set != nullptr && *set == '/' && std::strlen(set) + name.size() <= MeshDirectory::kLongestPath ? set : "/tmp";
  remove_abandoned_directories(parent);
  std::string path = parent + name;
  if (mkdtemp(path.data()) == nullptr) return file_error("make a directory in", parent, errno);
  return path;
}

}  // namespace

MeshDirectory::~MeshDirectory() {
  if (locked_.fd() < 0) return;
  for (const char* const name : {kReady, kXdsSocket, kAdminSocket}) remove(name);
  if (leaves_files_ && has(kKey)) return;
  remove_agent_files(locked_.fd());
  if (was_made_) rmdir(path_.c_str());
}

Result<void> MeshDirectory::open(const std::string& path) {
  was_made_ = is_temporary_ = path.empty();
  const Result<std::string> chosen = is_temporary_ ? make_temporary_directory() : Result<std::string>(path);
  if (!chosen) return chosen.error();
  path_ = *chosen;
  if (auto locked = lock(); !locked) return locked;
  for (const char* const name : {kReady, kXdsSocket, kAdminSocket}) remove(name);
  return {};
}

Result<void> MeshDirectory::lock() {
  std::error_code ignored;  // mkdir() has the reason, too
  std::filesystem::create_directories(std::filesystem::path(path_).parent_path(), ignored);
  if (mkdir(path_.c_str(), S_IRWXU) == 0)
    was_made_ = true;
  else if (errno != EEXIST)
    return file_error("make", path_, errno);
  Descriptor opened(::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC | (is_temporary_ ? O_NOFOLLOW : 0)));
  if (opened.fd() < 0) return file_error("open", path_, errno);
  if (is_temporary_ && facts_of(opened.fd()).st_uid != geteuid()) return file_error("use", path_, EPERM);
  if (flock(opened.fd(), LOCK_EX | LOCK_NB) != 0)
    return errno == EWOULDBLOCK
               ? Error{ErrorCode::invalid_argument, fmt::format("another agent uses {}", visible(path_))}
               : file_error("lock", path_, errno);
  if (!has_entry(opened.fd(), kMarkFile))
    for (const std::string name : kAgentFiles)
      if (name != kUnfinishedFile && has_entry(opened.fd(), name.c_str()))
        return Error{ErrorCode::invalid_argument,
                     fmt::format("{} is not from an agent, and would be overwritten", visible(path_of(name)))};
  locked_.reset(opened.release());
  return {};
}

std::string MeshDirectory::earlier_key() const {
  if (locked_.fd() < 0 || read_own_file(locked_.fd(), kMarkFile, service_.size()) != service_) return {};
  return read_own_file(locked_.fd(), kKey, kLargestKeyFile).value_or("");
}

Result<bool> MeshDirectory::keep(const std::vector<File>& files) {
  const struct stat ours = facts_of(locked_.fd());
  if (struct stat named{};
      stat(path_.c_str(), &named) != 0 || named.st_ino != ours.st_ino || named.st_dev != ours.st_dev)
    if (const auto locked = lock(); !locked) return locked.error();
  bool has_written = false;
  const File mark{kMarkFile, is_temporary_ ? "" : service_};
  for (std::size_t nth = 0; nth <= files.size(); ++nth) {
    const File& file = nth == 0 ? mark : files[nth - 1];
    if (read_own_file(locked_.fd(), file.name, file.text.size()) == file.text) continue;
    if (const auto written = write(file); !written) return written.error();
    has_written = true;
  }
  return has_written;
}

Result<void> MeshDirectory::write(const File& file) const {
  remove(kUnfinishedFile);
  const mode_t mode = file.name != kKey ? 0644 : shares_with_group() ? 0640 : 0600;
  const Descriptor out(openat(locked_.fd(), kUnfinishedFile, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  bool is_sound = out.fd() >= 0 && fchmod(out.fd(), mode) == 0;
  for (std::string_view rest = file.text; is_sound && !rest.empty();) {
    const ssize_t size = ::write(out.fd(), rest.data(), rest.size());
    is_sound = size > 0;
    if (is_sound) rest.remove_prefix(static_cast<std::size_t>(size));
  }
  if (is_sound && renameat(locked_.fd(), kUnfinishedFile, locked_.fd(), file.name.c_str()) == 0) return {};
  const int reason = errno;
  remove(kUnfinishedFile);
  return file_error("write", path_of(file.name), reason);
}

bool MeshDirectory::has(const std::string& name) const { return has_entry(locked_.fd(), name.c_str()); }

void MeshDirectory::touch(const std::string& name) const {
  utimensat(locked_.fd(), name.c_str(), nullptr, AT_SYMLINK_NOFOLLOW);
}

void MeshDirectory::remove(const std::string& name) const { unlinkat(locked_.fd(), name.c_str(), 0); }

void MeshDirectory::share_socket(const std::string& name) const {
  fchmodat(locked_.fd(), name.c_str(), shares_with_group() ? 0660 : 0600, AT_SYMLINK_NOFOLLOW);
}

bool MeshDirectory::shares_with_group() const { return (facts_of(locked_.fd()).st_mode & S_ISGID) != 0; }

bool MeshDirectory::is_open_to_all() const { return (facts_of(locked_.fd()).st_mode & (S_IWOTH | S_ISGID)) == S_IWOTH; }

}  // namespace sluice::agent
