#include "storage/objects/folder_store.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>

namespace sluice::storage {
namespace {

struct OpenedPath {
  OpenedPath(const std::string& path, int flags) : fd(::open(path.c_str(), flags | O_CLOEXEC, 0640)) {}
  OpenedPath(const OpenedPath&) = delete;
  OpenedPath& operator=(const OpenedPath&) = delete;
  ~OpenedPath() {
    if (fd >= 0) ::close(fd);
  }
  const int fd;
};

class FolderStore final : public ObjectStore {
 public:
  explicit FolderStore(std::string folder) : root_(std::move(folder)) {}

  Result<void> put(const std::string& name, ByteSpan content) override {
    std::vector<std::string> parents{root_};
    for (std::size_t slash = name.find('/'); slash != std::string::npos; slash = name.find('/', slash + 1)) {
      parents.push_back(path_of(name.substr(0, slash)));
      if (::mkdir(parents.back().c_str(), 0750) != 0 && errno != EEXIST) return failure(errno, "written");
    }
    const std::string path = path_of(name), partial = path + "-partial";
    Result<void> written = write_synced(partial, content);
    if (written && ::rename(partial.c_str(), path.c_str()) != 0) written = failure(errno, "written");
    if (!written) {
      ::unlink(partial.c_str());
      return written;
    }
    // Another writer may have made a parent, and not synced it yet. Some network file systems can't sync a folder.
    for (const std::string& parent : parents)
      if (const OpenedPath folder(parent, O_RDONLY); folder.fd < 0 || (::fsync(folder.fd) != 0 && errno != EINVAL))
        return failure(errno, "synced");
    return {};
  }

  Result<std::size_t> get(const std::string& name, std::uint64_t position, MutableByteSpan into) override {
    const OpenedPath file(path_of(name), O_RDONLY);
    if (const int why = errno; file.fd < 0)
      return is_missing(why) ? fail(Errc::not_found, path_of(name) + " is missing") : failure(why, "read");
    std::size_t filled = 0;
    while (filled < into.size()) {
      const ssize_t count =
          ::pread(file.fd, &into[filled], into.size() - filled, static_cast<off_t>(position + filled));
      if (count == 0) break;
      if (count < 0 && errno != EINTR) return failure(errno, "read");
      filled += static_cast<std::size_t>(std::max<ssize_t>(count, 0));
    }
    ::posix_fadvise(file.fd, 0, 0, POSIX_FADV_DONTNEED);
    return filled;
  }

  Result<std::vector<ListedObject>> list(const std::string& folder) override {
    std::vector<ListedObject> found;
    std::error_code error;
    std::filesystem::recursive_directory_iterator entry(path_of(folder), error);
    if (is_missing(error.value())) return found;
    for (; !error && entry != end(entry); entry.increment(error)) {
      struct stat file{};
      if (::stat(entry->path().c_str(), &file) != 0 && errno != ENOENT) return failure(errno, "read");
      if (!S_ISREG(file.st_mode)) continue;
      if (found.size() == max_listed_objects)
        return fail(Errc::limit_reached, fmt::format("{} has more than {} files", path_of(folder), found.size()));
      found.push_back({entry->path().string().substr(root_.size() + 1), static_cast<std::uint64_t>(file.st_size)});
    }
    if (error) return failure(error.value(), "read");
    std::ranges::sort(found, {}, &ListedObject::name);
    return found;
  }

  Result<std::vector<std::string>> folders() override {
    std::vector<std::string> found;
    std::error_code error, gone;
    for (std::filesystem::directory_iterator entry(root_, error); !error && entry != end(entry); entry.increment(error))
      if (entry->is_directory(gone)) found.push_back(entry->path().filename().string());
    if (error) return failure(error.value(), "read");
    std::ranges::sort(found);
    return found;
  }

  Result<void> remove(const std::string& name) override {
    const std::string path = path_of(name);
    if (const int why = ::unlink(path.c_str()) == 0 ? 0 : errno; why != 0)
      return is_missing(why) ? Result<void>() : failure(why, "written");
    // A manifest must not come back after the objects that it needs are gone.
    const OpenedPath folder(path.substr(0, path.rfind('/')), O_RDONLY);
    if (folder.fd < 0 || (::fsync(folder.fd) != 0 && errno != EINVAL)) return failure(errno, "synced");
    return {};
  }

  void close() override {}

 private:
  std::string path_of(const std::string& name) const { return root_ + "/" + name; }
  bool is_missing(int why) const { return why == ENOENT && ::access(root_.c_str(), F_OK) == 0; }

  Result<void> write_synced(const std::string& path, ByteSpan rest) const {
    const OpenedPath file(path, O_WRONLY | O_CREAT | O_TRUNC);
    if (file.fd < 0) return failure(errno, "written");
    while (!rest.empty()) {
      const ssize_t count = ::write(file.fd, rest.data(), rest.size());
      if (count < 0 && errno != EINTR) return failure(errno, "written");
      rest = rest.subspan(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    }
    if (::fdatasync(file.fd) != 0) return failure(errno, "synced");
    ::posix_fadvise(file.fd, 0, 0, POSIX_FADV_DONTNEED);  // the broker's readers need the page cache
    return {};
  }

  tl::unexpected<Error> failure(int why, std::string_view done) const {
    const std::string text =
        fmt::format("the archive's folder {} can't be {}: {}", root_, done, std::generic_category().message(why));
    if (why == ENOENT || why == ENOTDIR) return fail(Errc::config, text + "; make or mount it, or correct archive.url");
    if (why == EROFS || why == EACCES || why == EPERM)
      return fail(Errc::config, text + "; give it to the broker's user, and name it in the service's ReadWritePaths");
    if (why == ENOSPC || why == EDQUOT) return fail(Errc::no_space, text + "; make room on its disk");
    return fail(Errc::io_error, text);
  }

  const std::string root_;
};

}  // namespace

std::unique_ptr<ObjectStore> make_folder_store(std::string folder) {
  while (folder.size() > 1 && folder.ends_with('/')) folder.pop_back();
  return std::make_unique<FolderStore>(std::move(folder));
}

}  // namespace sluice::storage
