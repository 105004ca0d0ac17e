#include "broker/app/directory/running_broker.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

namespace sluice::broker {
namespace {

constexpr const char* kListening = "0A";  // the state of a listening socket in /proc/net/tcp

/// `socket:[INODE]` for each socket that listens on the port, as the links in /proc/PID/fd have it.
std::set<std::string> sockets_at(pid_t process, int port) {
  std::set<std::string> found;
  for (const char* table : {"tcp", "tcp6"}) {
    std::ifstream lines(fmt::format("/proc/{}/net/{}", process, table));
    std::string line;
    while (std::getline(lines, line)) {
      // sl local_address rem_address st queues timer retransmits uid timeout inode
      std::istringstream words(line);
      std::string word, local, state, inode;
      words >> word >> local >> word >> state >> word >> word >> word >> word >> word >> inode;
      if (state == kListening && local.ends_with(fmt::format(":{:04X}", port)))
        found.insert(fmt::format("socket:[{}]", inode));
    }
  }
  return found;
}

}  // namespace

std::optional<pid_t> find_running_broker(const std::string& data_dir) {
  struct stat file{};
  if (::stat((data_dir + "/lock").c_str(), &file) != 0) return std::nullopt;
  const std::string wanted = fmt::format("{:02x}:{:02x}:{}", major(file.st_dev), minor(file.st_dev), file.st_ino);
  std::ifstream locks("/proc/locks");
  std::string line;
  while (std::getline(locks, line)) {
    // 1: FLOCK  ADVISORY  WRITE 4711 fe:00:1234 0 EOF
    std::istringstream words(line);
    std::string word, kind, place;
    pid_t process = 0;
    words >> word >> kind >> word >> word >> process >> place;
    if (kind == "FLOCK" && place == wanted && process > 0) return process;
  }
  return std::nullopt;
}

bool may_listen_on(pid_t process, int port) {
  const std::set<std::string> sockets = sockets_at(process, port);
  std::error_code error;
  std::filesystem::directory_iterator files(fmt::format("/proc/{}/fd", process), error);
  if (error) return true;
  for (const std::filesystem::directory_entry& file : files) {
    std::error_code gone;
    if (sockets.contains(std::filesystem::read_symlink(file.path(), gone).string())) return true;
  }
  return false;
}

}  // namespace sluice::broker
