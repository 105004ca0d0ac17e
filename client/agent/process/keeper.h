// The keeper is the process between `sluice` and a program that it runs. It inherits the program's orphans, also those
// in other sessions, and ends them. It outlives a `sluice` that is killed, and then kills them all.
//
//   sluice --- signals ---> keeper --- signals ---> program
//          <-- the program's exit status, through a pipe
//
// If job control stops the program, the keeper reports that signal to `sluice` with sigqueue(), and later SIGCONT.
// `sluice` stops for that time, because a shell watches only its own child.
// A signal that `sluice` sends with sigqueue() is a request. The functions below make them.
#pragma once

#include <sys/types.h>

#include <chrono>

#include "client/agent/process/program_lease.h"

namespace sluice::agent {

/// Whether the signal is SIGTSTP, SIGTTIN or SIGTTOU.
bool is_job_stop(int signal);
/// Lets a keeper of this process send SIGTERM to its program. Each further process gets it only when its parent has ended.
/// So a worker below a script can let the processes of its jobs finish.
void stop_kept_processes(pid_t keeper);
/// Lets a keeper of this process send SIGKILL to its program, and to all processes of the program.
void kill_kept_processes(pid_t keeper);
/// Lets a keeper of this process send SIGKILL to its program alone, if that still runs. The keeper then ends as usual.
void release_keeper(pid_t keeper);
/// Makes the calling process a keeper. Call it in the child of a fork(), before the program starts.
void become_keeper();
/// Returns when no process of the program is left. `owner` is the parent. It gets the program's status from waitpid() in
/// `status_pipe`, and a SIGCHLD. The remaining processes then get SIGTERM, and SIGKILL after `kill_after`.
/// The end of a `lease` stops all processes in the same way. nullptr: the program has none.
void keep_program(pid_t owner, pid_t program, int status_pipe, std::chrono::milliseconds kill_after,
                  ProgramLease* lease);
/// The same for a command whose remaining processes live on, so the keeper inherits none. Its signals go to the command's
/// process group. It returns after release_keeper(), kill_kept_processes() or the end of the owner.
void keep_command(pid_t owner, pid_t command, int status_pipe);

}  // namespace sluice::agent
