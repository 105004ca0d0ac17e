#include "client/agent/supervisor/copy_room.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstdlib>
#include <sstream>

#include "client/agent/process/kept_program.h"

namespace sluice::agent {
namespace {

/// Looks for a program as execvp() does. Returns 0, or an errno.
int why_not_runnable(const std::string& program) {
  if (program.empty() || program.find('/') != std::string::npos) return access(program.c_str(), X_OK) == 0 ? 0 : errno;
  const char* const path = std::getenv("PATH");
  std::istringstream folders(std::string(path != nullptr ? path : "/bin:/usr/bin") + ":");
  int reason = ENOENT;
  for (std::string folder; std::getline(folders, folder, ':');) {
    const std::string file = fmt::format("{}/{}", folder.empty() ? "." : folder, program);
    if (access(file.c_str(), X_OK) == 0) return 0;
    if (access(file.c_str(), F_OK) == 0) reason = EACCES;
  }
  return reason;
}

}  // namespace

int CopyRoom::claim(const Notes& notes, const RunOptions& given, const CopyPlan& plan,
                    const std::optional<std::string>& broker) {
  constexpr rlim_t kOwnFiles = 40, kFilesOfCopy = 2, kFilesForLogs = 5, kFilesForMesh = 20;
  if (plan.in_foreground) {
    sigemptyset(&foreground_mask_.emplace());
    pthread_sigmask(SIG_BLOCK, nullptr, &*foreground_mask_);
    return kDone;
  }
  if (const int reason = why_not_runnable(given.command.front()); reason != 0)
    return given.complain_of_start(notes, cannot_run(reason));
  open_files_ = raise_open_files();
  const rlim_t files =
      kOwnFiles +
      (kFilesOfCopy + (given.logs ? kFilesForLogs : 0) + (given.mesh ? kFilesForMesh : 0)) * plan.rules.most;
  if (files > open_files_.rlim_max)
    return notes.complain(
        fmt::format("the copies need {} open files, and the limit is {}", files, open_files_.rlim_max),
        "run fewer copies, or raise the limit: `ulimit -Hn`, or LimitNOFILE= in a systemd unit");
  no_input_.reset(open("/dev/null", O_RDONLY | O_CLOEXEC));
  for (int number = 0; broker && !plan.has_random_ids && number < plan.rules.most; ++number)
    if (const std::string id = plan.registration_of(number).id;
        !claim_id(fmt::format("{} {} {}", *broker, given.name, id)))
      return notes.complain(
          fmt::format("another `sluice service run --instances` on this machine has the instance '{}'", visible(id)),
          fmt::format("stop that one, or give this one another {}", given.instance.id.empty() ? "--port" : "--id"));
  return kDone;
}

/// A second supervisor would take the instances over for good, while its copies fail on ports that are in use. The lock
/// is the name of an abstract socket that never listens. Like a port, it ends with its process, and leaves no file.
bool CopyRoom::claim_id(const std::string& name) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  fmt::format_to(address.sun_path + 1, "sluice-instance-{:016x}", std::hash<std::string>()(name));
  const int lock = ids_.emplace_back(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)).fd();
  return lock < 0 || bind(lock, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 ||
         errno != EADDRINUSE;
}

void CopyRoom::prepare_process() const {
  if (foreground_mask_) {
    sigprocmask(SIG_SETMASK, &*foreground_mask_, nullptr);
    return;
  }
  dup2(no_input_.fd(), STDIN_FILENO);
  enter_own_session(open_files_);
}

}  // namespace sluice::agent
