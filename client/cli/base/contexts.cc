#include "client/cli/base/contexts.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <pwd.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "client/cli/base/errors.h"
#include "client/cli/base/output.h"
#include "client/cli/base/sandbox_path.h"

namespace sluice::cli {
namespace {

using nlohmann::json;

constexpr std::size_t kMostContexts = 1000;

Error failed(std::string_view what, const std::string& path, int reason) {
  return {ErrorCode::io_error, fmt::format("cannot {} {}: {}", what, path, std::strerror(reason)), false, 0};
}
Error damaged(const std::string& path, std::string_view why) {
  return {ErrorCode::malformed,
          fmt::format("{} is damaged ({}): mend it, or remove it and add the contexts anew", path, why), false, 0};
}

/// Locks the contexts of one user. The end of this object or of the process releases the lock.
class ContextsLock {
 public:
  explicit ContextsLock(const std::string& path) : fd_(open(path.c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600)) {
    if (fd_ >= 0 && flock(fd_, LOCK_EX) != 0) close(std::exchange(fd_, -1));
  }
  ~ContextsLock() {
    if (fd_ >= 0) close(fd_);
  }
  bool held() const { return fd_ >= 0; }

 private:
  int fd_;
};

Result<void> replace(const std::string& path, const std::string& text) {
  std::string temporary = path + ".XXXXXX";
  const int fd = mkostemp(temporary.data(), O_CLOEXEC);
  if (fd < 0) return failed("write beside", path, errno);
  int reason = write_whole(fd, text);
  if (reason == 0 && fsync(fd) != 0) reason = errno;
  close(fd);
  if (reason == 0 && rename(temporary.c_str(), path.c_str()) != 0) reason = errno;
  if (reason == 0) return {};
  unlink(temporary.c_str());
  return failed("write", path, reason);
}

}  // namespace

Result<void> Contexts::set(const std::string& name, std::string broker) {
  if (brokers.size() >= kMostContexts && !brokers.contains(name))
    return invalid_argument(fmt::format("there are {} contexts, which are the most", kMostContexts));
  brokers[name] = std::move(broker);
  members.erase(name);
  return {};
}

bool is_context_name(const std::string& name) {
  return !name.empty() && name.size() <= 100 &&
         std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) || c == '.' || c == '_' || c == '-'; });
}

std::string contexts_path() {
  if (const auto path = path_in_sandbox("contexts.json")) return *path;
  const char* config = std::getenv("XDG_CONFIG_HOME");
  const char* home = std::getenv("HOME");
  if (!home || !*home) {  // services may have no HOME
    const passwd* const user = ::getpwuid(::geteuid());
    home = user ? user->pw_dir : nullptr;
  }
  // According to XDG, a relative path has to be ignored.
  const std::string base = config && *config == '/' ? config : std::string(home ? home : "") + "/.config";
  return base + "/sluice/contexts.json";
}

Result<Contexts> read_contexts() {
  const std::string path = contexts_path();
  std::ifstream file(path, std::ios::binary);
  if (!file) {
    if (errno == ENOENT || errno == ENOTDIR) return Contexts{};
    return failed("read", path, errno);
  }
  std::stringstream text;
  text << file.rdbuf();
  const json read = json::parse(text.str(), nullptr, false);
  if (!read.is_object() || !read.contains("contexts") || !read["contexts"].is_object())
    return damaged(path, "no contexts in it");
  Contexts contexts;
  if (read.contains("current") && read["current"].is_string()) contexts.current = read["current"];
  for (const auto& [name, context] : read["contexts"].items()) {
    if (!context.is_object() || !context.contains("broker") || !context["broker"].is_string())
      return damaged(path, fmt::format("the context '{}' has no broker", name));
    contexts.brokers[name] = context["broker"];
    if (context.value("cluster_id", json()).is_string() && context.value("members", json()).is_string())
      contexts.members[name] = {context["cluster_id"], context["members"]};
  }
  return contexts;
}

Result<void> change_contexts(const std::function<Result<void>(Contexts&)>& change) {
  const std::string path = contexts_path();
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
  if (error) return failed("make the directory of", path, error.value());
  const ContextsLock lock(path + ".lock");
  if (!lock.held()) return failed("lock", path + ".lock", errno);
  auto contexts = read_contexts();
  if (!contexts) return contexts.error();
  if (auto changed = change(*contexts); !changed) return changed;
  json written = {{"current", contexts->current}, {"contexts", json::object()}};
  for (const auto& [name, broker] : contexts->brokers) {
    json& context = written["contexts"][name] = {{"broker", broker}};
    if (const ClusterMembers& members = contexts->members[name]; !members.addresses.empty())
      context.update({{"cluster_id", members.cluster_id}, {"members", members.addresses}});
  }
  return replace(path, written.dump(2) + "\n");
}

}  // namespace sluice::cli
